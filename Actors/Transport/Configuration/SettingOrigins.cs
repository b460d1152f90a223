namespace ActorUdp.Configuration;

/// <summary>
/// Remembers which values a configuration has chosen, so that writing the settings back changes nothing. A value alone doesn't tell,
/// because defaults depend on the node. Immutable.
/// </summary>
/// <param name="chosen">The keys that the configuration has set.</param>
/// <param name="adapted">The defaults that had to follow them.</param>
internal sealed class SettingOrigins(HashSet<string> chosen, Dictionary<string, object> adapted)
{
    public static SettingOrigins OfCode { get; } = new([], []);

    /// <summary>Whether a configuration needs a value to have the same meaning.</summary>
    public bool MustWrite(string key, object value, object standard)
    {
        // An Akka node refuses an address. So its default has only one meaning, and writing it could only prevent a start.
        if (chosen.Contains(key) && !OwnSection.IsAddress(key))
            return true;
        return !value.Equals(standard) && !value.Equals(adapted.GetValueOrDefault(key));
    }

    /// <summary>Settings with the same values are equal, wherever those come from.</summary>
    public override bool Equals(object? obj) => obj is SettingOrigins;

    public override int GetHashCode() => 0;
}
