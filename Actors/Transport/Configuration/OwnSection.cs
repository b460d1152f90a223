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

    /// <summary>Whether choices have a value for a key that isn't a text. <c>auto</c> is none.</summary>
    public static bool Sets(Config choices, string key) =>
        choices.GetValue(key) is { } value && value.GetString() != SettingKind.Auto;

    /// <summary>The keys with which a whole configuration chooses an address for ActorUdp.</summary>
    public static string[] ChosenAddressKeys(Config root)
    {
        var section = In(root);
        if (section.IsEmpty || !section.Root.IsObject())
            return [];
        var isCopied = Array.TrueForAll(_address, part => section.GetString(part.Key) == part.Default);
        return isCopied ? [] : [.. AddressKeys.Where(section.HasPath)];
    }

    public static bool IsAddress(string key) => Array.Exists(_address, part => part.Key == key);

    /// <summary>
    /// What a whole configuration chooses in section <c>actor-udp</c>, with the keys at its root. Empty if there is nothing.
    /// This is the only way to read that section.
    /// </summary>
    public static Choices In(Config root) =>
        Choices.Of([.. Choices.LayersOf(root).Select(layer => layer.GetValue(Name)).OfType<HoconValue>().Where(IsSection)]);

    // Akka.Hosting adds an empty text for a section that appsettings.json doesn't have. It hides the section of the fallbacks.
    private static bool IsSection(HoconValue value) =>
        !value.IsEmpty && !(value.IsString() && string.IsNullOrEmpty(value.GetString()));
}
