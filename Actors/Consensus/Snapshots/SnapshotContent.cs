using System.Security.Cryptography;
using ActorUdp.Streams;
using StreamContent = ActorUdp.Streams.StreamContent;

namespace ActorUdp.Consensus;

/// <summary>
/// The content of a snapshot to send, for each address that its replica gets meanwhile. Used by one caller at a time.
/// </summary>
internal sealed class SnapshotContent : IDisposable
{
    private const string SingleFile = "snapshot";

    private readonly Func<StreamContent> _open;
    private StreamContent? _last;

    private SnapshotContent(StreamOptions options, Func<StreamContent> open)
    {
        Options = options;
        _open = open;
    }

    /// <summary>What the stream says about the content.</summary>
    public StreamOptions Options { get; }

    private Stream? Owned { get; init; }

    /// <param name="snapshot">The snapshot.</param>
    /// <param name="source">Files in which <see cref="FileList.FindExcess"/> finds nothing.</param>
    /// <exception cref="IOException">A file can't be read.</exception>
    /// <exception cref="UnauthorizedAccessException">A file can't be read.</exception>
    public static SnapshotContent Of(Snapshot snapshot, SnapshotSource source)
    {
        var hasList = !SnapshotFormat.CanName(snapshot, source.Entries);
        var list = hasList ? FileList.Write(source.Entries) : [];
        var metadata = hasList
            ? SnapshotFormat.WriteForList(snapshot, source.Entries, list.Length)
            : SnapshotFormat.Write(snapshot, source.Entries);
        var options =
            new StreamOptions { Metadata = metadata, ContentId = source.IdWith(metadata, list), IsPublic = source.IsPublic };
        var files = source.Open(list);
        return new(options, () => new ReaderContent(files)) { Owned = files };
    }

    public static SnapshotContent Of(Snapshot snapshot, Stream stream) =>
        new(OfSingleFile(snapshot, stream.CanSeek ? stream.Length - stream.Position : null), () => new ReaderContent(stream));

    public static SnapshotContent Of(Snapshot snapshot, IAsyncEnumerable<ReadOnlyMemory<byte>> blocks) =>
        new(OfSingleFile(snapshot, length: null), () => new SequenceContent(blocks));

    /// <summary>Returns the content from its beginning.</summary>
    /// <exception cref="IOException">
    /// It can't be read twice. A second enumeration of blocks may only yield their rest, which would pass for the whole snapshot.
    /// </exception>
    public StreamContent Open()
    {
        if (_last is { IsBegun: true } && !_last.TryRewind(0))
            throw new IOException("the replica has moved, and this content can't be read twice; send the snapshot again");
        _last = _open();
        return _last;
    }

    public void Dispose() => Owned?.Dispose();

    /// <param name="snapshot">The snapshot.</param>
    /// <param name="length">Null if the content can't be read twice.</param>
    private static StreamOptions OfSingleFile(Snapshot snapshot, long? length)
    {
        var metadata = SnapshotFormat.Write(snapshot, [new SnapshotFile(SingleFile, length)]);

        // With an ID, a later send continues this one. If its bytes differ, the hash shows that, and it is read again.
        Guid? id = length is null ? null : new Guid(SHA256.HashData(metadata).AsSpan(0, 16));
        return new() { Metadata = metadata, ContentId = id };
    }
}
