using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Sets a member whose setter may change the value. The sender's setter has already done that once. Thread-safe.
/// </summary>
internal sealed class KeptMember(MemberShape member, SameValues values) : IValueProvider
{
    private const double PrecisionOfFloat = 1e-6;

    /// <summary>Makes a member show the value that its setter or constructor has just got.</summary>
    /// <exception cref="JsonSerializationException">That is impossible.</exception>
    public static void Keep(MemberShape member, object target, object? value, SameValues values)
    {
        // A parameter may have another type than its member.
        if (value is not null && !member.Contract.PropertyType!.IsInstanceOfType(value))
            return;
        if (!member.TryGet(target, out var current) || values.Are(current, value))
            return;

        // A constructor may copy the items into a collection of its own kind.
        if (values.HaveSameItems(current, value))
            return;
        if (member.TryStore(target, value, keepsType: current?.GetType() == value?.GetType()))
            return;
        if (!IsRounded(current, value))
            throw member.Refusal("Its getter doesn't return what was stored.");
    }

    public object? GetValue(object target) => member.Contract.ValueProvider!.GetValue(target);

    public void SetValue(object target, object? value)
    {
        member.Set(target, value);
        Keep(member, target, value, values);
    }

    /// <summary>A setter and a getter that convert to another unit and back may change the last digits.</summary>
    private static bool IsRounded(object? current, object? value) => (current, value) switch
    {
        (double first, double second) => AreClose(first, second),
        (float first, float second) => AreClose(first, second),
        (decimal first, decimal second) => AreClose((double)first, (double)second),
        (TimeSpan first, TimeSpan second) => (first - second).Duration().Ticks <= 1,
        _ => Equals(current, value),
    };

    private static bool AreClose(double first, double second) => Math.Abs(first - second) <= Math.Abs(second) * PrecisionOfFloat;
}
