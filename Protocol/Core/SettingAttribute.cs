namespace ActorUdp;

/// <summary>
/// Binds a property to a key in akka.hocon, which documents the setting and contains its default. Limits are written as in HOCON,
/// for example <c>64 KiB</c> or <c>500 ms</c>.
/// </summary>
/// <param name="key">The path of the key within the section <c>actor-udp</c>.</param>
/// <param name="minimum">The minimum, or null for types without a range.</param>
/// <param name="maximum">The maximum, or null for types without a range.</param>
[AttributeUsage(AttributeTargets.Property)]
internal class SettingAttribute(string key, string? minimum = null, string? maximum = null) : Attribute
{
    /// <summary>The path of the key within the section <c>actor-udp</c>.</summary>
    public string Key { get; } = key;

    /// <summary>The minimum, or null for types without a range.</summary>
    public string? Minimum { get; } = minimum;

    /// <summary>The maximum, or null for types without a range.</summary>
    public string? Maximum { get; } = maximum;

    /// <summary>Whether the value must be a power of two.</summary>
    public bool IsPowerOfTwo { get; init; }

    /// <summary>Whether a duration may also be <c>off</c>, which is zero.</summary>
    public bool MayBeOff { get; init; }
}
