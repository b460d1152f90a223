using System.Collections.Immutable;

namespace ActorUdp;

/// <summary>
/// The settings that somebody has chosen, by the names of their properties. A value alone doesn't tell, because a choice may
/// equal the default, and defaults depend on the node. Immutable.
/// </summary>
internal sealed class ChosenSettings
{
    private readonly ImmutableDictionary<string, Choice> _choices;

    private ChosenSettings(ImmutableDictionary<string, Choice> choices) => _choices = choices;

    public static ChosenSettings None { get; } = new([]);

    public Choice this[string property] => _choices.GetValueOrDefault(property);

    public ChosenSettings With(string property, Choice choice) => new(_choices.SetItem(property, choice));

    /// <summary>Settings with the same values are equal, whoever has chosen them.</summary>
    public override bool Equals(object? obj) => obj is ChosenSettings;

    public override int GetHashCode() => 0;
}

/// <summary>What was chosen for a setting.</summary>
[Flags]
internal enum Choice
{
    /// <summary>Nothing, so another source may choose.</summary>
    None = 0,

    /// <summary>Its value.</summary>
    Value = 1,

    /// <summary>The node's default, whatever a source with a lower priority says.</summary>
    Auto = 2,

    /// <summary>A source has a value for it, which lies below a blank one, or below one from the reference file.</summary>
    Hidden = 4,
}
