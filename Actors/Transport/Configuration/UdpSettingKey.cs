using System.Globalization;
using System.Reflection;

namespace ActorUdp.Configuration;

/// <summary>A key of akka.hocon and its property in <see cref="UdpSettings"/>. Immutable.</summary>
/// <remarks>If the property has a nullable field, the key also has the value <c>auto</c>, for which that field is null.</remarks>
internal sealed class UdpSettingKey : SettingKey
{
    // Through the property, .NET would compile four methods for each key.
    private readonly FieldInfo _field;

    /// <param name="setting">The attribute of the property.</param>
    /// <param name="property">The property that has the value.</param>
    public UdpSettingKey(SettingAttribute setting, PropertyInfo property)
        : this(setting, property, FieldOf(property))
    {
    }

    private UdpSettingKey(SettingAttribute setting, PropertyInfo property, FieldInfo field)
        : base(setting.Key, SettingKind.Of(field.FieldType, setting))
    {
        Property = property;
        _field = field;
    }

    public PropertyInfo Property { get; }

    private bool MayBeAuto => Nullable.GetUnderlyingType(_field.FieldType) is not null;

    /// <summary>Whether a section has the key, but leaves the choice to the node.</summary>
    public bool IsLeftOpen(Config section) => !Kind.IsText && section.HasPath(Name) && !OwnSection.Sets(section, Name);

    public Choice ChoiceIn(UdpSettings settings) => settings.Chosen[Property.Name];

    /// <summary>Whether somebody has chosen the value in settings.</summary>
    public bool IsChosenIn(UdpSettings settings) => ChoiceIn(settings).HasFlag(Choice.Value);

    /// <summary>Only for settings that no other code uses yet.</summary>
    public void SetChoice(UdpSettings settings, Choice choice) => settings.Chosen = settings.Chosen.With(Property.Name, choice);

    /// <summary>The value in settings. Integers are <see cref="long"/>.</summary>
    public object ValueIn(UdpSettings settings)
    {
        var value = _field.GetValue(settings) ?? (MayBeAuto ? SettingKind.Auto : null!);
        return value is int number ? (long)number : value;
    }

    /// <summary>The value in settings as written in HOCON; secrets are masked.</summary>
    public string TextIn(UdpSettings settings) => Kind.Masked(Kind.Format(ValueIn(settings)));

    /// <summary>The key and its value in settings as written in HOCON; secrets are masked.</summary>
    public string LineIn(UdpSettings settings) => $"{FullName} = {TextIn(settings)}";

    /// <summary>
    /// Sets the property, without making it a choice. Only for settings that no other code uses yet, because they are immutable.
    /// </summary>
    public void Set(UdpSettings settings, object value) => _field.SetValue(settings, value switch
    {
        long => Convert.ChangeType(value, Property.PropertyType, CultureInfo.InvariantCulture),
        SettingKind.Auto when MayBeAuto => null,
        _ => value,
    });

    /// <summary>Checks the value in settings. Returns null if it is valid.</summary>
    public ConfigurationProblem? Check(UdpSettings settings)
    {
        if (ValueIn(settings) is null)
            return Error(null, $"is null, but must be {Kind.Allowed}");
        return Kind.IsAllowed(ValueIn(settings)) ? null : Error(TextIn(settings), $"must be {Kind.Allowed}");
    }

    private static FieldInfo FieldOf(PropertyInfo property)
    {
        const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;
        var name = property.Name;
        return property.DeclaringType!.GetField($"<{name}>k__BackingField", Private)
            ?? property.DeclaringType.GetField($"_{char.ToLowerInvariant(name[0])}{name[1..]}", Private)!;
    }
}
