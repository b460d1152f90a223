using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>
/// A snapshot that is being received. Its files are in a hidden folder until the engine has processed them. If it has a list,
/// that folder contains the file <c>list</c> and the folder <c>files</c>.
/// </summary>
/// <param name="metadata">The snapshot.</param>
/// <param name="offer">Its stream.</param>
/// <param name="part">The hidden folder. It may have files of an earlier attempt. This object disposes it.</param>
/// <param name="flushes">Flushes its files.</param>
/// <param name="handler">The engine.</param>
/// <param name="onProcessed">Called when the engine has taken the snapshot.</param>
/// <param name="onClosed">Called when nothing uses the files any more.</param>
internal sealed class SnapshotTarget(
    SnapshotMetadata metadata, StreamOffer offer, Part part, FileFlushes flushes, IConsensusHandler handler, Action onProcessed,
    Action onClosed)
    : StreamTarget
{
    // Null until the list is complete.
    private ReceivedFiles? _files =
        metadata.Files is { } named ? new(part.Disk, part.Path, named, offer.ContentId, flushes, part.IsPublic) : null;

    private FileWriter? _list;
    private List<SourceFile> _stored = [];

    private string ListPath => Path.Combine(part.Path, "list");

    /// <summary>Creates the folder, or finds what an earlier attempt has stored in it.</summary>
    public void Begin()
    {
        try
        {
            if (IdleParts.AttributesOf(part.Path) is not null)
                Resume();
        }
        catch (StreamRefusedException)
        {
            // The stored list is damaged.
            _stored = [];
            part.Disk.Delete(part.Path);
        }
        catch
        {
            CloseFiles();
            throw;
        }
        part.Disk.CreateFolder(part.Path, part.IsPublic);
    }

    public override Stream? OpenStored() =>
        _stored.Count == 0 ? null : new FileSequence(head: default, _stored, keepsOpen: false);

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        await part.MakeRoomAsync(bytes.Length, cancellationToken).ConfigureAwait(true);
        var ofList = _files is null ? WriteList(bytes.Span) : 0;
        _files?.Write(bytes.Span[ofList..]);
        part.OnStored(bytes.Length);
        await part.Disk.WhenDone(cancellationToken).ConfigureAwait(true);
    }

    public override async ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken)
    {
        // The list of an empty folder has no bytes.
        if (_files is null)
            WriteList([]);
        var files = _files ?? throw FileList.Invalid();
        files.Complete(cancellationToken);
        part.Disk.FlushFolder(part.Path);
        part.Disk.FlushFolder(Path.GetDirectoryName(part.Path)!);
        await part.Disk.WhenDone(cancellationToken).ConfigureAwait(true);
        try
        {
            var received = new ReceivedSnapshot(metadata.Snapshot, offer.Peer, files.Paths) { Folder = files.Folder };
            await handler.OnSnapshotAsync(received, cancellationToken).ConfigureAwait(true);
        }
        catch (Exception e) when (e is not StreamRefusedException
            && !(e is OperationCanceledException && cancellationToken.IsCancellationRequested))
        {
            throw new EngineFailedException(nameof(handler.OnSnapshotAsync), e);
        }

        // An engine that was told to stop may have returned without taking the snapshot.
        cancellationToken.ThrowIfCancellationRequested();
        onProcessed();
        part.Discard();
    }

    public override ValueTask DiscardAsync()
    {
        CloseFiles();
        part.Discard();
        part.Dispose();
        return ValueTask.CompletedTask;
    }

    public override ValueTask DisposeAsync()
    {
        try
        {
            CloseFiles();
            part.Dispose();
        }
        finally
        {
            onClosed();
        }
        return base.DisposeAsync();
    }

    private void Resume()
    {
        if (_files is null)
        {
            var list = File.Exists(ListPath) ? SourceFile.At(ListPath) : throw FileList.Invalid();
            _stored.Add(list);
            if (list.Length < metadata.ListLength && !Directory.Exists(Path.Combine(part.Path, "files")))
                return;
            _files = list.Length == metadata.ListLength ? ReadList() : throw FileList.Invalid();
        }
        _stored.AddRange(_files.Resume());
    }

    /// <returns>How many of the bytes belong to the list.</returns>
    private int WriteList(ReadOnlySpan<byte> bytes)
    {
        _list ??= new FileWriter(part.Disk, ListPath, FileMode.OpenOrCreate, part.IsPublic);
        var length = (int)Math.Min(bytes.Length, metadata.ListLength - _list.Length);
        _list.Write(bytes[..length]);
        if (_list.Length == metadata.ListLength)
        {
            _list.Dispose();
            _files = ReadList();
        }
        return length;
    }

    private ReceivedFiles ReadList()
    {
        var files = FileList.Read(File.ReadAllBytes(ListPath), offer.Length!.Value - metadata.ListLength);
        return new ReceivedFiles(part.Disk, Path.Combine(part.Path, "files"), files, hiddenId: null, flushes, part.IsPublic);
    }

    private void CloseFiles()
    {
        _list?.Dispose();
        _files?.Dispose();

        // A flush may fail after the transfer was interrupted. The next attempt wouldn't learn of that.
        if (!flushes.TryFinish())
            part.Discard();
    }
}
