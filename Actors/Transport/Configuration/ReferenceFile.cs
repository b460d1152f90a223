namespace ActorUdp.Configuration;

/// <summary>Reads akka.hocon, which the assembly contains, and recognizes copies of it. Thread-safe.</summary>
internal static class ReferenceFile
{
    private const string Resource = "ActorUdp.akka.hocon";

    // Half of the file's keys. Nobody writes so many defaults by hand, and an edited or older copy still has more.
    private const int ValuesOfCopy = 42;

    /// <summary>The keys below section <c>actor-udp</c> with their values, in the order of the file.</summary>
    public static IReadOnlyDictionary<string, HoconValue> Values => Table.Values;

    /// <summary>The sections within <c>actor-udp</c>.</summary>
    public static IReadOnlySet<string> Sections => Table.Sections;

    /// <summary>The file as it is written, including the keys that a copy of it must not set.</summary>
    public static Config Parse()
    {
        // Most of the file consists of comments, which Akka's parser skips slowly.
        using StreamReader reader = new(typeof(ReferenceFile).Assembly.GetManifestResourceStream(Resource)!);
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
        var keys = lines.Where(line => !line.StartsWith('#')).Select(line => line.TrimStart('/'));
        return ConfigurationFactory.ParseString(string.Join('\n', keys));
    }

    /// <summary>Whether the values of a layer of a configuration are a copy of the file, which may have been edited.</summary>
    public static bool IsCopy(List<(string Name, HoconValue Value)> values) =>
        values.Count > ValuesOfCopy && values.Count(entry => Has(entry.Name, entry.Value)) > ValuesOfCopy;

    /// <summary>Whether the file has a key with a value that HOCON has, too.</summary>
    public static bool Has(string name, HoconValue value)
    {
        if (SettingText.IsChosen(value) || SettingText.IsOfReference(value) || !Values.TryGetValue(name, out var own))
            return false;
        return own.IsString()
            ? SettingText.Read(own) == SettingText.Read(value)
            : !value.IsString() && SettingText.IsBlank(value);
    }

    private static class Table
    {
        public static readonly OrderedDictionary<string, HoconValue> Values = [];
        public static readonly HashSet<string> Sections = [];

        static Table() => Add(Parse().GetValue(OwnSection.Name), "");

        private static void Add(HoconValue section, string prefix)
        {
            foreach (var (key, value) in section.GetObject().Items)
            {
                if (value.IsObject())
                {
                    Sections.Add(prefix + key);
                    Add(value, $"{prefix}{key}.");
                }
                else
                {
                    Values.Add(prefix + key, value);
                }
            }
        }
    }
}
