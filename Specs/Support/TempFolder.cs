namespace ActorUdp.Specs;

/// <summary>A temporary folder, deleted when disposed.</summary>
public sealed class TempFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("actorudp-spec-").FullName;

    public IEnumerable<string> Names =>
        Directory.EnumerateFileSystemEntries(Path).Select(p => System.IO.Path.GetFileName(p)).Order();

    /// <summary>The path of a file in the folder.</summary>
    public string this[string name] => System.IO.Path.Combine(Path, name);

    /// <summary>Writes a file of random bytes, which are the same in each run.</summary>
    public string NoiseFile(string name, int size)
    {
        var noise = new byte[size];
        new Random(name.Aggregate(size, (seed, letter) => unchecked((seed * 31) + letter))).NextBytes(noise);
        File.WriteAllBytes(this[name], noise);
        return this[name];
    }

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
