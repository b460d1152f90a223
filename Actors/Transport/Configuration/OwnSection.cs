namespace ActorUdp.Configuration;

/// <summary>Finds the transport's section in a configuration.</summary>
internal static class OwnSection
{
    public const string Name = "actor-udp";

    /// <summary>The keys of the address, with their values in akka.hocon.</summary>
    private static readonly (string Key, string Default)[] _address =
        [("hostname", "127.0.0.1"), ("port", "0"), ("public-hostname", ""), ("public-port", "0")];

    /// <summary>The keys of the address. Akka's transports have the same ones.</summary>
    public static IEnumerable<string> AddressKeys => _address.Select(part => part.Key);

    /// <summary>
    /// Whether a section chooses a value for a key that isn't a text. <c>auto</c> is the same as no value, so that a copy of akka.hocon
    /// changes no default.
    /// </summary>
    public static bool Sets(Config section, string key) => section.GetValue(key) is { } value && !AutoValue.Is(value);

    /// <summary>Whether a section has the whole address as akka.hocon has it. That is no choice either.</summary>
    public static bool HasCopiedAddress(Config section) => Array.TrueForAll(_address, part => TextOf(section, part.Key) == part.Default);

    /// <summary>The full names of the keys with which a whole configuration chooses an address for ActorUdp.</summary>
    public static string[] ChosenAddressKeys(Config root)
    {
        var section = In(root);
        if (section.IsEmpty || !section.Root.IsObject() || HasCopiedAddress(section))
            return [];
        return [.. AddressKeys.Where(section.HasPath).Select(key => $"{Name}.{key}")];
    }

    public static bool IsAddress(string key) => Array.Exists(_address, part => part.Key == key);

    /// <summary>Section <c>actor-udp</c> of a whole configuration, with the keys at its root. Empty if there is none.</summary>
    public static Config In(Config root)
    {
        // Akka.Hosting adds an empty text for a section that appsettings.json doesn't have. It hides the section of the fallbacks.
        var section = Config.Empty;
        for (var config = root; config is { IsEmpty: false }; config = config.Fallback)
        {
            var value = config.GetValue(Name);
            if (value is null || value.IsEmpty || (value.IsString() && string.IsNullOrEmpty(value.GetString())))
                continue;
            if (!value.IsObject())
                return section.IsEmpty ? value.ToConfig() : section;
            section = section.WithFallback(value.ToConfig());
        }
        return section;
    }

    private static string? TextOf(Config section, string key) => section.GetValue(key) is { } value && value.IsString() ? value.GetString() : null;
}
