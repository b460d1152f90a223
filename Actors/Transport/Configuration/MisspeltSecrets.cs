namespace ActorUdp.Configuration;

/// <summary>
/// Finds ignored keys that were meant to be <c>tls.secret-file</c> or <c>tls.mode</c>. Other unknown keys only cause a warning,
/// but these would leave a node without TLS.
/// </summary>
internal static class MisspeltSecrets
{
    private const string SecretFile = "tls.secret-file", Mode = "tls.mode";

    /// <summary>The keys in section <c>actor-udp</c>.</summary>
    public static IEnumerable<ConfigurationProblem> InSection(Config section, UdpSettings settings) =>
        from found in Oversights.Settings(section.Root, "")
        where !found.Value.IsObject() && !SettingKeys.Names.Contains(found.Path)
        let meant = Meant(found.Path, TextOf(found.Value))
        where IsMissing(meant, settings)
        select Problem($"{SettingKeys.Section}.{found.Path}", $"{SettingKeys.Section}.{meant}");

    /// <summary>The keys in a section that is misspelt, or that is inside Akka's.</summary>
    public static IEnumerable<ConfigurationProblem> BesideSection(Config root, Func<UdpSettings> settings) =>
        from found in root.IsEmpty ? [] : Oversights.Settings(root.Root, "")
        where !found.Path.StartsWith($"{SettingKeys.Section}.", StringComparison.Ordinal)
        let name = NameInSection(found.Path)
        where name is not null && !found.Value.IsObject()
        let meant = Meant(name, TextOf(found.Value))
        where meant is not null && IsMissing(meant, settings())
        select Problem(found.Path, $"{SettingKeys.Section}.{meant}");

    /// <summary>The rest of a path that begins with something like the section's name; otherwise null.</summary>
    public static string? NameInSection(string path)
    {
        // An application may have a configuration for each of its environments, and choose one. So other parents don't count.
        var isOfAkka = path.StartsWith("akka.", StringComparison.Ordinal);
        if (isOfAkka && !path.Contains("udp", StringComparison.OrdinalIgnoreCase))
            return null;
        var parts = path.Split('.');
        var at = Array.FindIndex(parts, 0, isOfAkka ? parts.Length : 1, part => IsNear(Letters(part), "actorudp", 1));
        return at < 0 ? null : string.Join('.', parts[(at + 1)..]);
    }

    /// <summary>Which of the two keys a name below the section looks like; null: none.</summary>
    public static string? Meant(string name, string? value)
    {
        string[] parts = [.. UnknownKeys.Shortened(name).Split('.').Select(Letters)];
        var (all, last) = (string.Concat(parts), parts[^1]);
        if (value?.ToLowerInvariant() is "accept" or "use" or "require" && (IsNear(last, "mode", 2) || IsNear(all, "tlsmode", 2)))
            return Mode;
        var isOfTls = parts is ["tls" or "ssl", var key, ..] && (key.Contains("secret") || IsNear(key, "secret", 1));
        var isSecret = isOfTls || all is "tlssecret" || all.EndsWith("secretfile", StringComparison.Ordinal)
            || IsNear(last, "secretfile", 2) || IsNear(last, "secretpath", 1) || IsNear(all, "tlssecretfile", 2);

        // There is also a key reset-secret.
        return isSecret && !all.Contains("reset") ? SecretFile : null;
    }

    /// <summary>Whether a node lacks the key that was meant, and doesn't require TLS anyway.</summary>
    public static bool IsMissing(string? meant, UdpSettings settings) =>
        settings is not { TlsEnabled: true, TlsAcceptPlain: false }
        && (meant == Mode ? settings.TlsMode == TlsMode.Auto : meant == SecretFile && settings.TlsSecretFile.Length == 0);

    // Without the value, which may be the secret.
    public static ConfigurationProblem Problem(string key, string meant) => new(
        ProblemSeverity.Error, UnknownKeys.Shortened(key), null,
        $"unknown key, so this node wouldn't use TLS as intended. Did you mean {meant}?", ProblemKind.UnknownKey);

    private static string? TextOf(HoconValue value) => value.IsString() ? value.GetString() : null;

    private static string Letters(string text) => string.Concat(text.Where(char.IsLetter)).ToLowerInvariant();

    private static bool IsNear(string word, string other, int distance) =>
        Math.Abs(word.Length - other.Length) <= distance && EditDistance.Between(word, other) <= distance;
}
