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
}
