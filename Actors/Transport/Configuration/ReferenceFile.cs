namespace ActorUdp.Configuration;

/// <summary>Reads akka.hocon, which the assembly contains. Thread-safe.</summary>
internal static class ReferenceFile
{
    private const string Resource = "ActorUdp.akka.hocon";

    /// <summary>The file as it is written.</summary>
    public static Config Parse()
    {
        // Most of the file consists of comments, which Akka's parser skips slowly.
        using StreamReader reader = new(typeof(ReferenceFile).Assembly.GetManifestResourceStream(Resource)!);
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
        return ConfigurationFactory.ParseString(string.Join('\n', lines.Where(line => !line.StartsWith('#'))));
    }

    /// <summary>The file, in which programs can also read the keys that say <c>auto</c> as numbers, durations and switches.</summary>
    public static Config WithReadableDefaults()
    {
        var root = Parse();
        UdpSettings defaults = new();
        foreach (var key in SettingKeys.All.Where(key => AutoValue.Is(root.GetValue(key.FullName))))
        {
            var dot = key.FullName.LastIndexOf('.');
            var section = root.GetValue(key.FullName[..dot]).GetObject();
            section.Items[key.FullName[(dot + 1)..]] = new AutoValue(key.TextIn(defaults));
        }
        return root;
    }
}
