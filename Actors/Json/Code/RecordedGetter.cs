namespace ActorUdp.Json;

/// <summary>
/// A getter that runs code of the application. If compiled code can't finish a message, Newtonsoft gets the values that the
/// getters returned before, so that each runs once.
/// </summary>
internal sealed class RecordedGetter(IValueProvider getter) : IValueProvider
{
    // The values for the message that Newtonsoft writes on this thread, in the order of the calls.
    [ThreadStatic]
    private static Queue<(RecordedGetter Getter, object? Value)>? _known;

    /// <summary>Makes Newtonsoft use the recorded getters of a type.</summary>
    public static RecordedGetter Of(JsonProperty property)
    {
        lock (property)
        {
            var getter = property.ValueProvider as RecordedGetter ?? new RecordedGetter(property.ValueProvider!);
            property.ValueProvider = getter;
            return getter;
        }
    }

    public static void Use(Queue<(RecordedGetter Getter, object? Value)>? values) => _known = values;

    /// <summary>Runs the getter.</summary>
    public object? Run(object target) => getter.GetValue(target);

    public object? GetValue(object target) =>
        _known is { Count: > 0 } && _known.Peek().Getter == this ? _known.Dequeue().Value : getter.GetValue(target);

    public void SetValue(object target, object? value) => getter.SetValue(target, value);
}
