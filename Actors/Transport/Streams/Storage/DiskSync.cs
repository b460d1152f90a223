using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>Control of when the system writes files to the disk, as far as .NET doesn't have it.</summary>
internal static partial class DiskSync
{
    private const int ReadOnly = 0;

    // EPERM and ENOSYS.
    private const int NotPermitted = 1;
    private const int NotImplemented = 38;

    // SYNC_FILE_RANGE_WRITE.
    private const uint BeginWriting = 2;

    /// <summary>Makes the names in a folder durable. Windows has a journal for names.</summary>
    public static void FlushFolder(string folder)
    {
        if (!OperatingSystem.IsLinux() && !OperatingSystem.IsMacOS())
            return;
        var descriptor = open(folder, ReadOnly);
        if (descriptor >= 0)
        {
            _ = fsync(descriptor);
            _ = close(descriptor);
        }
    }

    /// <summary>Makes all files and names on the disk of a folder durable, with one wait. Only Linux can do this.</summary>
    /// <returns>False if it can't be done.</returns>
    /// <exception cref="IOException">Something couldn't be written.</exception>
    public static bool TryFlushDisk(string folder)
    {
        if (!OperatingSystem.IsLinux())
            return false;
        var descriptor = open(folder, ReadOnly);
        if (descriptor < 0)
            return false;
        var error = syncfs(descriptor) == 0 ? 0 : Marshal.GetLastPInvokeError();
        _ = close(descriptor);

        // A container's profile may forbid the call.
        return error is 0 or NotPermitted or NotImplemented
            ? error == 0
            : throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
    }

    /// <summary>
    /// Asks the system to write a part of a file soon. Doesn't wait, and says nothing about errors: the next flush reports them.
    /// Only Linux can do this.
    /// </summary>
    public static void BeginFlush(SafeFileHandle file, long offset, long length)
    {
        if (OperatingSystem.IsLinux())
            _ = sync_file_range(file, offset, length, BeginWriting);
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int open(string path, int flags);

    [LibraryImport("libc")]
    private static partial int fsync(int descriptor);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int syncfs(int descriptor);

    [LibraryImport("libc")]
    private static partial int close(int descriptor);

    [LibraryImport("libc")]
    private static partial int sync_file_range(SafeFileHandle file, long offset, long length, uint flags);
}
