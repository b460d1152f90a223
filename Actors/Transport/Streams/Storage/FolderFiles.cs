using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>A file that already has the name of a stream. It is accepted if its content is the same.</summary>
internal sealed class ExistingFile(Disk disk, string path) : StreamTarget
{
    public static StreamRefusedException Refusal() =>
        new(StreamRefusal.NameExists, "the receiver already has another file with this name; files are never replaced");

    public override Stream OpenStored()
    {
        // Whoever stored it may have ended before it was durable.
        using (var file = TryOpenForFlush())
        {
            if (file is not null)
            {
                disk.Flush(file);
                DiskSync.DropCache(file);
            }
        }
        return File.OpenRead(path);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) => throw Refusal();

    public override ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken)
    {
        disk.FlushFolder(Path.GetDirectoryName(path)!);
        return new(disk.WhenDone(cancellationToken));
    }

    public override ValueTask DiscardAsync() => throw Refusal();

    /// <returns>
    /// Null if Windows refuses the write access that a flush needs: the file is read-only, or a program reads it. If a transfer
    /// has stored the file, it was flushed before it got its name.
    /// </returns>
    private SafeFileHandle? TryOpenForFlush()
    {
        const int WriteProtected = 19, SharingViolation = 32;
        try
        {
            return disk.OpenForFlush(path, FileShare.ReadWrite);
        }
        catch (UnauthorizedAccessException) when (OperatingSystem.IsWindows())
        {
            return null;
        }
        catch (IOException e) when (OperatingSystem.IsWindows() && (e.HResult & 0xFFFF) is WriteProtected or SharingViolation)
        {
            return null;
        }
    }
}

/// <summary>A hidden file that receives content, and gets its name when it is complete.</summary>
/// <param name="part">The hidden file. This object disposes it.</param>
/// <param name="finalPath">The path of the complete file.</param>
/// <param name="flushToDisk">Makes the written content durable.</param>
/// <param name="idle">The other parts of the folder.</param>
internal sealed class IncompleteFile(
    Part part, string finalPath, Action<SafeFileHandle> flushToDisk, IdleParts idle) : StreamTarget
{
    private readonly FileWriter _file = new(idle.Disk, part.Path, FileMode.OpenOrCreate, part.IsPublic);
    private bool _isStored;

    public override Stream? OpenStored()
    {
        if (_file.Length == 0)
            return null;

        // The hash must be that of the bytes on the disk.
        Flush();
        DiskSync.DropCache(_file.Handle);
        return new FileStream(
            new SafeFileHandle(_file.Handle.DangerousGetHandle(), ownsHandle: false), FileAccess.Read, bufferSize: 0);
    }

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        await part.MakeRoomAsync(bytes.Length, cancellationToken).ConfigureAwait(true);
        _file.Write(bytes.Span);
        part.OnStored(bytes.Length);
        await idle.Disk.WhenDone(cancellationToken).ConfigureAwait(true);
    }

    public override ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken)
    {
        Flush();

        // Windows can't move or delete open files.
        _file.Dispose();
        if (!idle.Disk.TryRename(part.Path, finalPath))
            throw ExistingFile.Refusal();
        part.Discard();
        FlushName();
        _isStored = true;

        // The file has its name, so it is too late to cancel.
        return new(idle.Disk.WhenDone(CancellationToken.None));
    }

    public override ValueTask DiscardAsync()
    {
        _file.Dispose();
        part.Discard();
        part.Dispose();
        return ValueTask.CompletedTask;
    }

    public override ValueTask DisposeAsync()
    {
        _file.Dispose();
        part.Dispose();
        if (_isStored)
            idle.RemoveAllOf(Path.GetFileName(finalPath));
        return base.DisposeAsync();
    }

    private void Flush()
    {
        ObjectDisposedException.ThrowIf(_file.Handle.IsClosed, this);
        try
        {
            flushToDisk(_file.Handle);
        }
        catch
        {
            _file.Dispose();
            part.Discard();
            throw;
        }
    }

    private void FlushName()
    {
        try
        {
            idle.Disk.FlushFolder(Path.GetDirectoryName(finalPath)!);
        }
        catch
        {
            // Otherwise, the next attempt would find the file, and flush the folder a second time.
            idle.Discard(finalPath);
            throw;
        }
    }
}
