using System.Runtime.CompilerServices;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>Restores a member after all others of its object, because its getter may depend on them. Thread-safe.</summary>
internal sealed class LateMember(IValueProvider restored) : ExactMember
{
    private readonly ConditionalWeakTable<object, StrongBox<object?>> _sent = [];

    /// <summary>Changes the copies of the contracts of a member and its owner.</summary>
    public static void Apply(JsonProperty property, JsonContract owner)
    {
        var late = new LateMember(property.ValueProvider!);
        property.ValueProvider = late;
        owner.OnDeserializedCallbacks.Add((target, _) => late.Finish(target));
    }

    public override void SetValue(object target, object? value) => _sent.AddOrUpdate(target, new(value));

    private void Finish(object target)
    {
        if (_sent.Remove(target, out var sent))
            restored.SetValue(target, sent.Value);
    }
}
