using System.Runtime.InteropServices;
using ActorUdp.Sockets;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Streams;

/// <summary>
/// Makes all files and names on a disk durable with one wait, see syncfs(2). That only reports the errors since this object was
/// opened, so open it before the files are written.
/// </summary>
internal sealed partial class WholeDisk : IDisposable
{
    // EBADF.
    private const int BadDescriptor = 9;

    private readonly SafeFileHandle _folder;

    private WholeDisk(SafeFileHandle folder) => _folder = folder;

    /// <summary>Opens the disk of a folder. Returns null if each file must be flushed.</summary>
    /// <exception cref="IOException">The folder can't be opened.</exception>
    public static WholeDisk? TryOpen(string folder)
    {
        // Earlier kernels report no errors. An overlay reports success although the disk below it has lost data, and FUSE may
        // ignore the call. Nothing tells whether a file system reports its errors, so only known ones count.
        var isTrusted = Environment.OSVersion.Version >= new Version(5, 8)
            && Mount.Of(folder)?.Type is "ext4" or "xfs" or "btrfs" or "tmpfs";
        return isTrusted && IsCallAllowed() ? new(DiskSync.OpenFolder(folder)) : null;
    }

    /// <summary>Flushes what has been written so far, if that is possible.</summary>
    public static bool TryFlush(string folder)
    {
        using var disk = TryOpen(folder);
        disk?.Flush();
        return disk is not null;
    }

    /// <exception cref="IOException">Something couldn't be written, perhaps a file of another program.</exception>
    public void Flush() => DiskSync.ThrowIfFailed(DiskSync.Call(() => syncfs(_folder)));

    public void Dispose() => _folder.Dispose();

    // A container's profile may forbid it.
    private static bool IsCallAllowed()
    {
        using var none = new SafeFileHandle(-1, ownsHandle: false);
        var error = DiskSync.Call(() => syncfs(none));
        if (error != BadDescriptor)
            FailedCalls.OfProcess.Report("syncfs", error, "Each file is flushed on its own, which is slower.");
        return error == BadDescriptor;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int syncfs(SafeFileHandle folder);
}
