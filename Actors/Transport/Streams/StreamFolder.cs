using ActorUdp.Streams;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp;

/// <summary>
/// Stores streams as files of a folder. A file appears under its name when it is complete, verified and durable. Files are never
/// replaced. Incomplete ones are hidden, and kept so that their senders can continue after a restart. Thread-safe.
/// </summary>
public sealed class StreamFolder : StreamStore
{
    private static readonly TimeSpan _keepIncomplete = TimeSpan.FromDays(7);
    private static readonly TimeSpan _cleanInterval = TimeSpan.FromHours(1);

    private readonly TimeProvider _time;
    private readonly Lock _lock = new();
    private DateTimeOffset _cleaned = DateTimeOffset.MinValue;

    /// <summary>
    /// Opens the folder, and creates it if necessary. Removes incomplete files that are older than seven days, now and later.
    /// </summary>
    /// <param name="path">The folder.</param>
    /// <exception cref="IOException">The folder can't be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The folder can't be created or read.</exception>
    public StreamFolder(string path)
        : this(path, TimeProvider.System)
    {
    }

    internal StreamFolder(string path, TimeProvider time)
    {
        _time = time;
        Path = Directory.CreateDirectory(path).FullName;
        RemoveOld();
    }

    /// <summary>The full path of the folder.</summary>
    public string Path { get; }

    /// <summary>Makes the written content of a file durable. Specs replace it.</summary>
    internal Action<SafeFileHandle> Flush { get; init; } = RandomAccess.FlushToDisk;

    /// <inheritdoc/>
    public override async ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken)
    {
        if (FileName.Fault(offer.Name, OperatingSystem.IsWindows()) is { } fault)
            throw new StreamRefusedException(StreamRefusal.BadName, fault);
        RemoveOld();
        var path = System.IO.Path.Combine(Path, offer.Name);
        if (File.Exists(path) && new FileInfo(path).Length == offer.Length)
        {
            // Probably the same content: this node ended before it could confirm it. The hash decides.
            return new ExistingFile(path);
        }
        if (System.IO.Path.Exists(path))
            throw ExistingFile.Refusal();
        var file = new IncompleteFile(Path, offer.Name, offer.ContentId, Flush);
        try
        {
            StorageFault.EnsureSpace(Path, (offer.Length ?? 0) - file.Length);
        }
        catch (IOException)
        {
            await file.DiscardAsync().ConfigureAwait(false);
            throw;
        }
        return file;
    }

    private void RemoveOld()
    {
        var now = _time.GetUtcNow();
        lock (_lock)
        {
            if (now - _cleaned < _cleanInterval)
                return;
            _cleaned = now;
        }
        foreach (var file in new DirectoryInfo(Path).EnumerateFiles())
        {
            if (FileName.IsPartial(file.Name) && now - file.LastWriteTimeUtc > _keepIncomplete)
                file.Delete();
        }
    }
}
