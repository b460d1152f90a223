namespace ActorUdp.Configuration;

/// <summary>
/// Finds ignored keys that were meant to be one of the <see cref="ProtectionKeys"/>. Other unknown keys only cause a warning,
/// but these would leave a node without its protection.
/// </summary>
internal static class MisspeltSecrets
{
    private const string SecretFile = ProtectionKeys.SecretFile, Mode = ProtectionKeys.Mode;

    /// <summary>The keys in section <c>actor-udp</c>.</summary>
    public static IEnumerable<ConfigurationProblem> InSection(Config section, UdpSettings settings) =>
        from found in Oversights.Settings(section.Root, "")
        where !found.Value.IsObject() && !ReferenceFile.Values.ContainsKey(found.Path)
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
        where meant is not null && (meant == SecretFile || !SettingText.IsBlank(found.Value))
        where IsMissing(meant, settings())
        select Problem(found.Path, $"{SettingKeys.Section}.{meant}");

    /// <summary>The rest of a path that begins with something like the section's name; otherwise null.</summary>
    public static string? NameInSection(string path)
    {
        // An application may have a configuration for each of its environments, and choose one. So other parents don't count.
        var isOfAkka = path.StartsWith("akka.", StringComparison.OrdinalIgnoreCase);
        if (isOfAkka && !path.Contains("udp", StringComparison.OrdinalIgnoreCase))
            return null;
        var parts = path.Split('.');
        var at = Array.FindIndex(parts, 0, isOfAkka ? parts.Length : 1, part => IsNear(Letters(part), "actorudp", 1));
        return at < 0 ? null : string.Join('.', parts[(at + 1)..]);
    }

    /// <summary>Which of these keys a name below the section looks like; null: none.</summary>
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
        if (isSecret && !all.Contains("reset"))
            return SecretFile;
        if (value?.ToLowerInvariant() is "auto" or "off" or "false" or "no")
            return null;

        // The name may be one of Akka's, and a list has a part for each item.
        if (last is "enablessl" or "enabletls")
            return ProtectionKeys.Enabled;
        var spelt = all.StartsWith("ssl", StringComparison.Ordinal) ? $"tls{all[3..]}" : all;
        return ProtectionKeys.All.Except([SecretFile, Mode]).FirstOrDefault(
            key => IsNear(spelt, Letters(key), 2) || spelt == Letters(key["tls.".Length..]) || $"{spelt}path" == Letters(key));
    }

    /// <summary>Whether a node lacks the key that was meant, and nothing else gives it the same protection.</summary>
    public static bool IsMissing(string? meant, UdpSettings settings)
    {
        if (meant is null || ProtectionKeys.IsNamed(meant, settings))
            return false;
        var requiresTls = settings is { TlsEnabled: true, TlsAcceptPlain: false };
        return !requiresTls || meant is not (SecretFile or Mode or ProtectionKeys.Enabled);
    }

    // Without the value, which may be the secret.
    public static ConfigurationProblem Problem(string key, string meant) => new(
        ProblemSeverity.Error, UnknownKeys.Shortened(key), null,
        $"unknown key, so this node wouldn't use TLS as intended. Did you mean {meant}?", ProblemKind.UnknownKey);

    private static string? TextOf(HoconValue value) => value.IsString() ? value.GetString() : null;

    private static string Letters(string text) => string.Concat(text.Where(char.IsLetter)).ToLowerInvariant();

    private static bool IsNear(string word, string other, int distance) =>
        Math.Abs(word.Length - other.Length) <= distance && EditDistance.Between(word, other) <= distance;
}
