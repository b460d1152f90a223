using System.Globalization;
using System.Reflection;

namespace ActorUdp.Configuration;

/// <summary>A key of akka.hocon and its property in <see cref="UdpSettings"/>. Immutable.</summary>
/// <param name="name">The path below section <c>actor-udp</c>.</param>
/// <param name="kind">The kind of its values.</param>
/// <param name="property">The property that has the value.</param>
internal sealed class UdpSettingKey(string name, SettingKind kind, PropertyInfo property) : SettingKey(name, kind)
{
    // Through the property, .NET would compile four methods for each key.
    private readonly FieldInfo _field =
        property.DeclaringType!.GetField($"<{property.Name}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic)!;

    public PropertyInfo Property { get; } = property;

    /// <summary>The value in settings. Integers are <see cref="long"/>.</summary>
    public object ValueIn(UdpSettings settings)
    {
        var value = _field.GetValue(settings)!;
        return value is int number ? (long)number : value;
    }

    /// <summary>The value in settings as written in HOCON; secrets are masked.</summary>
    public string TextIn(UdpSettings settings) => Kind.Masked(Kind.Format(ValueIn(settings)));

    /// <summary>The key and its value in settings as written in HOCON; secrets are masked.</summary>
    public string LineIn(UdpSettings settings) => $"{FullName} = {TextIn(settings)}";

    /// <summary>Sets the property. Only for settings that no other code uses yet, because they are immutable.</summary>
    public void Set(UdpSettings settings, object value) => _field.SetValue(
        settings, value is long ? Convert.ChangeType(value, Property.PropertyType, CultureInfo.InvariantCulture) : value);

    /// <summary>Checks the value in settings. Returns null if it is valid.</summary>
    public ConfigurationProblem? Check(UdpSettings settings)
    {
        if (_field.GetValue(settings) is null)
            return Error(null, $"is null, but must be {Kind.Allowed}");
        return Kind.IsAllowed(ValueIn(settings)) ? null : Error(TextIn(settings), $"must be {Kind.Allowed}");
    }
}
