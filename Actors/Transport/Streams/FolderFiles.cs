using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>A file that already has the name of a stream. It is accepted if its content is the same.</summary>
internal sealed class ExistingFile(string path) : StreamTarget
{
    public static StreamRefusedException Refusal() =>
        new(StreamRefusal.NameExists, "the receiver already has another file with this name; files are never replaced");

    public override Stream OpenStored() => File.OpenRead(path);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) => throw Refusal();

    public override ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken)
    {
        // Whoever stored it may have ended before it was durable.
        using (var file = File.OpenHandle(path))
            RandomAccess.FlushToDisk(file);
        DiskSync.FlushFolder(Path.GetDirectoryName(path)!);
        return ValueTask.CompletedTask;
    }

    public override ValueTask DiscardAsync() => throw Refusal();
}

/// <summary>
/// A hidden file that receives content, and gets its name when it is complete. Written data goes to the disk soon, so that
/// the end of a large file doesn't take long. It goes there in small parts, which never keep the processor busy for long.
/// </summary>
internal sealed class IncompleteFile : StreamTarget
{
    private const long FlushInterval = 16 << 20;

    private readonly string _folder;
    private readonly string _path;
    private readonly string _finalPath;
    private readonly SafeFileHandle _handle;
    private readonly Action<SafeFileHandle> _flushToDisk;
    private long _flushed;

    /// <param name="folder">An existing folder.</param>
    /// <param name="name">A name that <see cref="FileName"/> has checked.</param>
    /// <param name="id">Identifies the content.</param>
    /// <param name="flushToDisk">Makes the written content durable.</param>
    public IncompleteFile(string folder, string name, Guid id, Action<SafeFileHandle> flushToDisk)
    {
        _flushToDisk = flushToDisk;
        _folder = folder;
        _path = Path.Combine(folder, FileName.Partial(name, id));
        _finalPath = Path.Combine(folder, name);
        _handle = File.OpenHandle(_path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        Length = _flushed = RandomAccess.GetLength(_handle);
    }

    public long Length { get; private set; }

    public override Stream? OpenStored() => Length == 0
        ? null
        : new FileStream(new SafeFileHandle(_handle.DangerousGetHandle(), ownsHandle: false), FileAccess.Read, bufferSize: 0);

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        while (!bytes.IsEmpty)
        {
            var length = Math.Min(bytes.Length, StreamThreads.StepSize);
            RandomAccess.Write(_handle, bytes.Span[..length], Length);
            Length += length;
            bytes = bytes[length..];
            StreamThreads.Yield();
            if (Length - _flushed >= FlushInterval)
            {
                DiskSync.BeginFlush(_handle, _flushed, Length - _flushed);
                _flushed = Length;
                StreamThreads.Yield();
            }
        }
        return ValueTask.CompletedTask;
    }

    public override ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken)
    {
        _flushToDisk(_handle);

        // Windows can't move or delete open files.
        _handle.Dispose();
        if (!FileRename.TryRename(_path, _finalPath))
            throw ExistingFile.Refusal();
        DiskSync.FlushFolder(_folder);
        return ValueTask.CompletedTask;
    }

    public override ValueTask DiscardAsync()
    {
        _handle.Dispose();
        File.Delete(_path);
        return ValueTask.CompletedTask;
    }

    public override ValueTask DisposeAsync()
    {
        _handle.Dispose();
        return base.DisposeAsync();
    }
}

/// <summary>Renames files without replacing others.</summary>
internal static partial class FileRename
{
    // EEXIST, on all Unix systems.
    private const int Exists = 17;

    /// <summary>
    /// Renames a file unless the new name exists. Of several threads or processes that choose the same name at the same time, only one succeeds.
    /// <see cref="File.Move(string, string, bool)"/> guarantees this only on Windows: elsewhere, it looks for the new name before it renames.
    /// </summary>
    /// <returns>False if the new name exists.</returns>
    /// <exception cref="IOException">The file can't be renamed for another reason.</exception>
    public static bool TryRename(string path, string newPath)
    {
        if (OperatingSystem.IsWindows())
        {
            try
            {
                File.Move(path, newPath, overwrite: false);
                return true;
            }
            catch (IOException) when (Path.Exists(newPath))
            {
                return false;
            }
        }
        if (link(path, newPath) == 0)
        {
            File.Delete(path);
            return true;
        }

        // Some file systems have no hard links, for example FAT.
        return Marshal.GetLastPInvokeError() != Exists && TryRenameWithoutLink(path, newPath);
    }

    /// <summary>As <see cref="TryRename"/>, but the new name first belongs to an empty file for a moment.</summary>
    internal static bool TryRenameWithoutLink(string path, string newPath)
    {
        try
        {
            File.OpenHandle(newPath, FileMode.CreateNew, FileAccess.Write).Dispose();
        }
        catch (IOException) when (Path.Exists(newPath))
        {
            return false;
        }
        try
        {
            File.Move(path, newPath, overwrite: true);
            return true;
        }
        catch
        {
            File.Delete(newPath);
            throw;
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int link(string path, string newPath);
}
