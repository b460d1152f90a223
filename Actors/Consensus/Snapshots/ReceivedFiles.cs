using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>Divides the content of a snapshot into its files, and continues what an earlier attempt has stored of them.</summary>
/// <param name="disk">The disk.</param>
/// <param name="folder">The folder for the files.</param>
/// <param name="files">Their checked paths, and their lengths.</param>
/// <param name="hiddenId">
/// The ID in the hidden name that a file has until it is complete, as earlier releases need it to continue. Null if they can't
/// continue the snapshot anyway: each file then has its name at once.
/// </param>
/// <param name="flushes">Flushes single files. After <see cref="Dispose"/>, some may still run.</param>
/// <param name="isPublic">Whether other accounts may read the files.</param>
internal sealed class ReceivedFiles(
    Disk disk, string folder, SnapshotFile[] files, Guid? hiddenId, FileFlushes flushes, bool isPublic) : IDisposable
{
    // Null if each file is flushed. Each flush waits for the device, but that of the whole disk also waits for the files of
    // others.
    private readonly WholeDisk? _whole =
        files.Length > SnapshotFormat.FewFiles ? disk.TryOpenWhole(Path.GetDirectoryName(folder)!) : null;

    private FileWriter? _file;
    private string? _existingFolder;

    // The number of complete files, and whether an earlier attempt has begun the next one.
    private int _complete;
    private bool _isBegun;

    public string Folder => folder;

    public string[] Paths => [.. files.Where(file => !file.IsFolder).Select(PathOf)];

    /// <summary>Finds what an earlier attempt has stored, and removes what is behind a gap.</summary>
    /// <returns>The files with the beginning of the content.</returns>
    public List<SourceFile> Resume()
    {
        List<SourceFile> stored = [];
        while (_complete < files.Length && !_isBegun && TryResume(files[_complete], stored))
        {
            if (!_isBegun)
                _complete++;
        }

        // The engine may have moved a file before the process ended. That file and all later ones are received again.
        var later = files.Skip(_complete + (_isBegun ? 1 : 0));
        foreach (var path in later.SelectMany(file => (string[])[PathOf(file), IncompletePathOf(file)]).Where(File.Exists))
            disk.Delete(path);
        FlushAndDropCache(stored);
        return stored;
    }

    public void Write(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_complete == files.Length)
                throw new StreamRefusedException(StreamRefusal.ProtocolViolation, "the content is longer than the files");
            var room = (files[_complete].Length ?? long.MaxValue) - OpenNext();
            var length = (int)Math.Min(bytes.Length, room);
            _file?.Write(bytes[..length]);
            bytes = bytes[length..];
            if (length == room)
                CloseFile();
        }
    }

    /// <summary>Ends the content, and makes all files and their names durable.</summary>
    public void Complete(CancellationToken cancellationToken)
    {
        // Only empty files and one of unknown length are left.
        disk.CreateFolder(folder, isPublic);
        while (_complete < files.Length)
        {
            if (OpenNext() < files[_complete].Length)
                throw new StreamRefusedException(StreamRefusal.ProtocolViolation, "the content is shorter than the files");
            CloseFile();
        }
        flushes.Finish();
        if (_whole is null)
            FlushFolders(cancellationToken);
        else
            _whole.Flush();
    }

    public void Dispose()
    {
        _file?.Dispose();
        _whole?.Dispose();
    }

    private string PathOf(SnapshotFile file) =>
        Path.Join(folder, file.Name.TrimEnd('/').Replace('/', Path.DirectorySeparatorChar));

    private string IncompletePathOf(SnapshotFile file) =>
        hiddenId is { } id ? Path.Join(folder, FileName.Partial(file.Name, id)) : PathOf(file);

    /// <returns>False if nothing of the file can be used.</returns>
    private bool TryResume(SnapshotFile file, List<SourceFile> stored)
    {
        var path = PathOf(file);
        if (file.IsFolder)
            return Directory.Exists(path);
        var isNamed = File.Exists(path);
        if (!isNamed && !File.Exists(IncompletePathOf(file)))
            return false;
        var found = SourceFile.At(isNamed ? path : IncompletePathOf(file));
        var isComplete = isNamed && found.Length == (file.Length ?? found.Length);
        if (found.Length > file.Length || (!isComplete && found.Path != IncompletePathOf(file)))
            return false;
        stored.Add(found);
        _isBegun = !isComplete;
        return true;
    }

    /// <returns>The number of bytes that the next file already has.</returns>
    private long OpenNext()
    {
        if (_file is not null)
            return _file.Length;
        var file = files[_complete];
        var path = IncompletePathOf(file);
        var parent = file.IsFolder ? path : Path.GetDirectoryName(path)!;
        if (parent != _existingFolder)
            disk.CreateFolder(parent, isPublic);
        _existingFolder = parent;
        try
        {
            _file = file.IsFolder ? null : new FileWriter(disk, path, _isBegun ? FileMode.Open : FileMode.CreateNew, isPublic);
            return _file?.Length ?? 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException && !_isBegun && Path.Exists(path))
        {
            throw FileList.BadName(file.Name, "two files have the same path on the receiver's file system");
        }
    }

    private void CloseFile()
    {
        var written = _file;
        _file = null;

        // Only the handle that has written a file is sure to learn of its errors.
        if (written is not null && _whole is null)
            flushes.Add(written.Handle);
        else
            written?.Dispose();
        if (hiddenId is not null)
        {
            // Windows can't move open files.
            flushes.Finish();
            disk.Replace(IncompletePathOf(files[_complete]), PathOf(files[_complete]));
        }
        _isBegun = false;
        _complete++;
    }

    /// <summary>The hash of what an earlier attempt has stored must be that of the bytes on the disk.</summary>
    private void FlushAndDropCache(List<SourceFile> stored)
    {
        if (_whole is null)
            stored.ForEach(file => flushes.Add(disk.OpenForFlush(file.Path, FileShare.Read)));
        else
            _whole.Flush();
        flushes.Finish();
        foreach (var file in stored)
        {
            using var handle = File.OpenHandle(file.Path);
            DiskSync.DropCache(handle);
        }
    }

    private void FlushFolders(CancellationToken cancellationToken)
    {
        HashSet<string> folders = [folder];
        foreach (var file in files)
        {
            for (var parent = Path.GetDirectoryName(PathOf(file))!; folders.Add(parent);)
                parent = Path.GetDirectoryName(parent)!;
        }
        foreach (var changed in folders)
        {
            cancellationToken.ThrowIfCancellationRequested();
            disk.FlushFolder(changed);
        }
    }
}
