namespace ActorUdp.Configuration;

/// <summary>A key of the configuration and its allowed values. Immutable.</summary>
/// <param name="name">The path below section <c>actor-udp</c>.</param>
/// <param name="kind">The kind of its values.</param>
internal class SettingKey(string name, SettingKind kind)
{
    /// <summary>The path below section <c>actor-udp</c>.</summary>
    public string Name { get; } = name;

    /// <summary>The path from the root of a configuration.</summary>
    public string FullName => $"{OwnSection.Name}.{Name}";

    /// <summary>The kind of its values.</summary>
    public SettingKind Kind { get; } = kind;

    /// <summary>Reads the value of the key from a section.</summary>
    /// <param name="section">A section with the key at its root.</param>
    /// <param name="problems">Receives a problem if the value is invalid.</param>
    /// <returns>The value, or null if it is missing or invalid.</returns>
    public object? Read(Config section, List<ConfigurationProblem> problems)
    {
        if (section.GetValue(Name) is not { } found)
            return null;
        var value = Kind.Read(found);
        if (value is not null && Kind.IsAllowed(value))
            return value;
        var text = SettingText.Read(found);
        var type = found.IsObject() ? "a section" : found.IsArray() ? "an array" : "null";
        problems.Add(
            text is null
                ? Error(null, $"is {type}, but must be {Kind.Allowed}")
                : Error(Kind.Masked(text), $"must be {Kind.Allowed}{Advice(text)}"));
        return null;
    }

    private string Advice(string text) =>
        (Typography.FindIn(text) ?? Kind.FindUnitProblem(text)) is { } advice ? $". {advice}" : "";

    protected ConfigurationProblem Error(string? value, string message) =>
        new(ProblemSeverity.Error, FullName, value, message, ProblemKind.WrongValue);
}
