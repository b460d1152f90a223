using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>
/// All calls with which the stores of this library change a disk. The TestKit derives a disk with faults. Thread-safe. Calls may
/// block.
/// </summary>
/// <param name="room">The space on the disk.</param>
internal class Disk(DiskRoom room)
{
    public static Disk OfProcess { get; } = new(DiskRoom.OfProcess);

    public DiskRoom Room => room;

    /// <summary>
    /// Completes when the earlier calls have ended. Await it before a success is reported: a simulated call can't block.
    /// </summary>
    public virtual Task WhenDone(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc cref="Readers.OpenFile"/>
    public virtual SafeFileHandle OpenFile(string path, FileMode mode, bool isPublic) => Readers.OpenFile(path, mode, isPublic);

    /// <summary>Opens an existing file only for <see cref="Flush"/>.</summary>
    public virtual SafeFileHandle OpenForFlush(string path, FileShare share) =>
        File.OpenHandle(path, FileMode.Open, DiskSync.Access, share);

    public virtual void Write(SafeFileHandle file, ReadOnlySpan<byte> bytes, long offset) =>
        RandomAccess.Write(file, bytes, offset);

    /// <inheritdoc cref="DiskSync.Flush"/>
    public virtual void Flush(SafeFileHandle file) => DiskSync.Flush(file);

    /// <inheritdoc cref="DiskSync.FlushFolder"/>
    public virtual void FlushFolder(string folder) => DiskSync.FlushFolder(folder);

    /// <summary>Runs a flush beside the caller, who may block until it has ended.</summary>
    public virtual void StartFlush(Action flush) => StreamThreads.OfProcess.Start(flush);

    /// <inheritdoc cref="WholeDisk.TryOpen"/>
    public virtual WholeDisk? TryOpenWhole(string folder) => WholeDisk.TryOpen(folder);

    /// <inheritdoc cref="Readers.CreateFolder"/>
    public virtual void CreateFolder(string path, bool isPublic) => Readers.CreateFolder(path, isPublic);

    /// <inheritdoc cref="FileRename.Replace"/>
    public virtual void Replace(string path, string newPath) => FileRename.Replace(path, newPath);

    /// <inheritdoc cref="FileRename.TryRename"/>
    public virtual bool TryRename(string path, string newPath) => FileRename.TryRename(path, newPath);

    /// <summary>Removes a file, or a folder with its content.</summary>
    /// <exception cref="IOException">Another process uses it, for example.</exception>
    public virtual void Delete(string path)
    {
        if (IdleParts.AttributesOf(path) is not { } attributes)
            return;
        if (attributes.HasFlag(FileAttributes.Directory))
            Directory.Delete(path, recursive: true);
        else
            File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.None, FileOptions.DeleteOnClose).Dispose();

        // .NET ignores the errors of the second kind of removal.
        if (IdleParts.AttributesOf(path) is not null)
            throw new IOException($"{path} can't be removed.");
    }
}
