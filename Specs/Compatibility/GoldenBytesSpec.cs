namespace ActorUdp.Specs.Compatibility;

/// <summary>The bytes of each packet, frame, envelope and message of streams. Golden files contain them.</summary>
public class GoldenBytesSpec
{
    [Fact]
    public async Task Nodes_of_the_last_release_understand_the_bytes()
    {
        var release = await Builds.Last;
        var files = Directory.GetFiles(Path.Combine(release.Source, "Specs"), "*.txt", SearchOption.AllDirectories);
        string[] golden = [.. files.Where(file => Path.GetFileName(Path.GetDirectoryName(file)) == "Golden")];
        Assert.NotEmpty(golden);
        Assert.All(golden, file =>
        {
            var current = Path.Combine(Readme.Repository, Path.GetRelativePath(release.Source, file));
            var name = Path.GetFileNameWithoutExtension(file);
            Assert.True(
                File.Exists(current) && Bytes(current) == Bytes(file),
                $"{release} doesn't understand '{name}': its bytes have changed.");
        });
    }

    /// <summary>The bytes, without comments and without the description that readers print.</summary>
    private static string Bytes(string file) => string.Join(' ', File.ReadLines(file)
        .Where(line => !line.StartsWith('='))
        .SelectMany(line => line.Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries)));
}
