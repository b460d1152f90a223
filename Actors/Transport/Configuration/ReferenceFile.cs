namespace ActorUdp.Configuration;

/// <summary>Reads akka.hocon, which the assembly contains, and recognizes copies of it. Thread-safe.</summary>
internal static class ReferenceFile
{
    private const string Resource = "ActorUdp.akka.hocon";

    // Half of the file's keys. Nobody writes so many defaults by hand, and an edited or older copy still has more.
    private const int ValuesOfCopy = 42;

    private static readonly Lazy<Config> _section = new(() => Parse().GetConfig(OwnSection.Name));

    /// <summary>The file as it is written.</summary>
    public static Config Parse()
    {
        // Most of the file consists of comments, which Akka's parser skips slowly.
        using StreamReader reader = new(typeof(ReferenceFile).Assembly.GetManifestResourceStream(Resource)!);
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
        return ConfigurationFactory.ParseString(string.Join('\n', lines.Where(line => !line.StartsWith('#'))));
    }

    /// <summary>
    /// The file with marked values. Programs can read the keys that say <c>auto</c> as numbers, durations and switches.
    /// </summary>
    public static Config Marked()
    {
        UdpSettings defaults = new() { LosslessHandOff = true };
        return SettingText.ToConfig(SettingKeys.All.Select(key => (key.FullName, ValueOf(key))));

        HoconValue ValueOf(UdpSettingKey key)
        {
            var written = _section.Value.GetValue(key.Name);
            return SettingText.Read(written) is { } text
                ? SettingText.OfReference(text == SettingKind.Auto ? key.TextIn(defaults) : text, $"{written}")
                : SettingText.EmptyListOfReference();
        }
    }

    /// <summary>Whether the values of a layer of a configuration are a copy of the file, which may have been edited.</summary>
    public static bool IsCopy(List<(string Name, HoconValue Value)> values) =>
        values.Count > ValuesOfCopy && values.Count(entry => Has(entry.Name, entry.Value)) > ValuesOfCopy;

    /// <summary>Whether the file has a key with a value that HOCON has, too.</summary>
    public static bool Has(string name, HoconValue value)
    {
        if (SettingText.IsChosen(value) || SettingText.IsOfReference(value) || !SettingKeys.Names.Contains(name))
            return false;
        var own = _section.Value.GetValue(name);
        return own.IsString() ? SettingText.Read(own) == SettingText.Read(value) : !value.IsString() && SettingText.IsBlank(value);
    }
}
