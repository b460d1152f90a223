using System.Text;

namespace ActorUdp.Cli.Application;

/// <summary>The entries of several processes. Each has its own file without a buffer, so a killed one loses no entry.</summary>
/// <param name="path">An existing folder.</param>
internal sealed class LedgerFolder(string path) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly FileStream _own =
        new(Path.Combine(path, $"{Guid.NewGuid():N}"), FileMode.CreateNew, FileAccess.Write, FileShare.Read, bufferSize: 0);

    public string FullName => path;

    /// <summary>The size of all entries, in bytes.</summary>
    public long Length => EachFile(file => file.Length).Sum();

    /// <summary>Thread-safe.</summary>
    public void Add(Entry entry)
    {
        var line = Encoding.UTF8.GetBytes($"{entry}\n");
        lock (_gate)
            _own.Write(line);
    }

    /// <summary>Returns the complete lines. Another process may be writing.</summary>
    public List<Entry> Read() =>
        [.. EachFile(file => new StreamReader(file).ReadToEnd()).SelectMany(text => text.Split('\n')[..^1]).Select(Entry.Parse)];

    public void Dispose() => _own.Dispose();

    private IEnumerable<T> EachFile<T>(Func<FileStream, T> read)
    {
        foreach (var name in Directory.GetFiles(path))
        {
            using var file = File.Open(name, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            yield return read(file);
        }
    }
}
