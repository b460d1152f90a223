using System.Runtime.InteropServices;
using ActorUdp.Sockets;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>
/// Makes files and names durable, and throws <see cref="IOException"/> unless the system confirms that. <b>Never repeat a failed
/// flush.</b> Linux reports lost data only once, and keeps it in its cache as if it were written.
/// </summary>
internal static partial class DiskSync
{
    // Values of errno that Linux and macOS share.
    private const int Interrupted = 4;
    private const int DeviceFailed = 5;
    private const int BadDescriptor = 9;
    private const int AccessDenied = 13;
    private const int Invalid = 22;
    private const int WrongDevice = 25;
    private const int NoSpace = 28;

    // F_FULLFSYNC, SYNC_FILE_RANGE_WRITE and POSIX_FADV_DONTNEED.
    private const int FullFlush = 51;
    private const uint BeginWriting = 2;
    private const int DontNeed = 4;

    // FILE_FLAG_BACKUP_SEMANTICS, with which Windows opens a folder.
    private const FileOptions OfFolder = (FileOptions)0x0200_0000;

    /// <summary>What a handle needs for <see cref="Flush"/>. On Windows, .NET silently skips one that can't write.</summary>
    public static FileAccess Access => OperatingSystem.IsWindows() ? FileAccess.ReadWrite : FileAccess.Read;

    /// <summary>
    /// Makes the content of a file durable. A file system that can't do that confirms nothing, so this fails there.
    /// </summary>
    public static void Flush(SafeFileHandle file)
    {
        // Elsewhere, this method ignores a file system that can't flush.
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }
        var error = FlushOnUnix(file);
        if (IsUnsupported(error))
        {
            throw new IOException(
                "The file system can't flush files, so it can't confirm a transfer. Use a folder on another one.", error);
        }
        ThrowIfFailed(error);
    }

    /// <summary>
    /// Makes the names in a folder durable. Some file systems have no such call, because they write names at once.
    /// </summary>
    public static void FlushFolder(string folder)
    {
        if (OperatingSystem.IsWindows())
        {
            FlushFolderOnWindows(folder);
            return;
        }
        using var handle = OpenFolder(folder);
        var error = FlushOnUnix(handle);
        if (error != BadDescriptor && !IsUnsupported(error))
            ThrowIfFailed(error);
    }

    /// <summary>Creates a folder and its parents if they are missing, with durable names.</summary>
    /// <returns>Its full path.</returns>
    public static string CreateFolder(string path)
    {
        var folder = new DirectoryInfo(path);
        if (folder.Exists || folder.Parent is not { } parent)
            return Directory.CreateDirectory(path).FullName;
        CreateFolder(parent.FullName);
        folder.Create();
        try
        {
            FlushFolder(parent.FullName);
        }
        catch (UnauthorizedAccessException)
        {
            // The parent belongs to somebody else, and may only allow writing.
        }
        catch (IOException)
        {
            // Otherwise, the next call would trust it.
            folder.Delete();
            throw;
        }
        return folder.FullName;
    }

    /// <summary>Asks the system to write a part of a file soon, without waiting. Only Linux can do this.</summary>
    public static void BeginFlush(SafeFileHandle file, long offset, long length)
    {
        if (!OperatingSystem.IsLinux() || sync_file_range(file, offset, length, BeginWriting) == 0)
            return;

        // Other errors say that the call isn't available.
        var error = Marshal.GetLastPInvokeError();
        if (error is DeviceFailed or NoSpace)
            ThrowIfFailed(error);
        FailedCalls.OfProcess.Report("sync_file_range", error, "The flush at the end of a file may take longer.");
    }

    /// <summary>
    /// Lets the next reads of a flushed file come from the disk. After a failed flush of an earlier process, Linux's cache has
    /// bytes that the disk lacks.
    /// </summary>
    public static void DropCache(SafeFileHandle file)
    {
        var error = OperatingSystem.IsLinux() ? posix_fadvise(file, 0, 0, DontNeed) : 0;
        if (error != 0)
            FailedCalls.OfProcess.Report("posix_fadvise", error, "A resumed transfer checks the cache, and not the disk.");
    }

    /// <summary>Opens a folder on Unix, where .NET refuses that.</summary>
    internal static SafeFileHandle OpenFolder(string folder)
    {
        var readOnlyAndCloseOnExec = OperatingSystem.IsLinux() ? 0x8_0000 : 0x100_0000;
        SafeFileHandle handle = null!;
        var error = Call(() => (handle = open(folder, readOnlyAndCloseOnExec)).IsInvalid ? -1 : 0);
        if (error == AccessDenied)
            throw new UnauthorizedAccessException($"The folder {folder} can't be read.");
        ThrowIfFailed(error);
        return handle;
    }

    /// <summary>Repeats a system call while signals interrupt it.</summary>
    /// <returns>Its errno; 0 if it has succeeded.</returns>
    internal static int Call(Func<int> call)
    {
        while (call() < 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error != Interrupted)
                return error;
        }
        return 0;
    }

    internal static void ThrowIfFailed(int error)
    {
        if (error != 0)
        {
            throw new IOException(
                $"The system hasn't confirmed that data is on the disk: {Marshal.GetPInvokeErrorMessage(error)}", error);
        }
    }

    private static int FlushOnUnix(SafeFileHandle file)
    {
        if (!OperatingSystem.IsMacOS())
            return Call(() => fsync(file));

        // There, fsync leaves the data in the drive's cache. But not all file systems have the other call.
        var error = Call(() => fcntl(file, FullFlush));
        return IsUnsupported(error) ? Call(() => fsync(file)) : error;
    }

    // The last numbers are ENOSYS, ENOTSUP and EOPNOTSUPP.
    private static bool IsUnsupported(int error) =>
        error is Invalid or WrongDevice || (OperatingSystem.IsMacOS() ? error is 78 or 45 or 102 : error is 38 or 95);

    private static void FlushFolderOnWindows(string folder)
    {
        const int InvalidFunction = 1, NotSupported = 50, InvalidParameter = 87;
        try
        {
            using var handle = File.OpenHandle(
                folder, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, OfFolder);
            RandomAccess.FlushToDisk(handle);
        }
        catch (UnauthorizedAccessException)
        {
            // An account may create files without having all write access to their folder. It can't flush that folder.
        }
        catch (IOException e) when ((e.HResult & 0xFFFF) is InvalidFunction or NotSupported or InvalidParameter)
        {
        }
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle open(string path, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fsync(SafeFileHandle file);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fcntl(SafeFileHandle file, int command);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int sync_file_range(SafeFileHandle file, long offset, long length, uint flags);

    [LibraryImport("libc")]
    private static partial int posix_fadvise(SafeFileHandle file, nint offset, nint length, int advice);
}
