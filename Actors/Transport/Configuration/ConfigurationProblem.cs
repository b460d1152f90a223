namespace ActorUdp.Configuration;

/// <summary>The severity of a problem.</summary>
public enum ProblemSeverity
{
    /// <summary>The transport starts, but probably not as intended.</summary>
    Warning,

    /// <summary>The transport refuses to start, or it ignores a setting or reads another value than intended.</summary>
    Error,

    /// <summary>The setting works, but there is something to know about it. A node logs it at the level Info.</summary>
    Note,
}

/// <summary>The kind of a problem.</summary>
public enum ProblemKind
{
    /// <summary>The text is not HOCON, or the file can't be read. Error.</summary>
    Syntax,

    /// <summary>A value has the wrong type or is out of range. Error.</summary>
    WrongValue,

    /// <summary>Two values conflict. Error.</summary>
    Relation,

    /// <summary>
    /// The key doesn't exist, and is probably misspelt: warning. Or it looks like that of the secret or the mode, or a section is
    /// in the wrong place: error.
    /// </summary>
    UnknownKey,

    /// <summary>The files of section <c>actor-udp.tls</c> are missing here, or contain no valid certificate. Error.</summary>
    Certificate,

    /// <summary>A limit of this machine is below the value. Warning.</summary>
    MachineLimit,

    /// <summary>
    /// The file alone doesn't show whether the setting works, because that depends on the program. Warning or note.
    /// </summary>
    Unverified,
}

/// <summary>An error or a warning about a configuration. Immutable.</summary>
/// <param name="Severity">The severity.</param>
/// <param name="Key">
/// The full path of the key, such as <c>actor-udp.port</c>. For <see cref="ProblemKind.Syntax"/>, the path of the file.
/// </param>
/// <param name="Value">The value, or null if there is none. Secrets are masked.</param>
/// <param name="Message">The problem, and what is allowed.</param>
/// <param name="Kind">The kind of problem.</param>
public sealed record ConfigurationProblem(ProblemSeverity Severity, string Key, string? Value, string Message, ProblemKind Kind)
{
    /// <summary>Key, value and message in one line.</summary>
    public override string ToString() =>
        SecretText.Mask(Value is null ? $"{Key}: {Message}" : $"{Key} = {Shortened(Value)}: {Message}");

    /// <summary>A doubtful setting. The program may have a reason for it, so it isn't a mistake.</summary>
    internal static ConfigurationProblem Warning(string key, string? value, string message) =>
        new(ProblemSeverity.Warning, key, value, message, ProblemKind.Unverified);

    internal static ConfigurationProblem Note(string key, string? value, string message) =>
        new(ProblemSeverity.Note, key, value, message, ProblemKind.Unverified);

    private static string Shortened(string value) => value.Length <= 100 ? value : value[..100] + "…";
}
