using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Sockets.Linux;

/// <summary>System calls for files that .NET doesn't have.</summary>
internal static partial class FileCalls
{
    private const int ReadOnly = 0;
    private const int NonBlocking = 0x800;
    private const int CloseOnExec = 0x80000;
    private const int ExclusiveWithoutWaiting = 2 | 4;

    // Other processes keep a lock for less than a millisecond.
    private const int LockAttempts = 500;

    /// <summary>
    /// Locks a folder for all processes that call this method, see flock(2). Disposing the handle, or the end of the process,
    /// releases the lock.
    /// </summary>
    /// <returns>Null if the folder can't be read or locked, or is still locked after half a second.</returns>
    public static SafeFileHandle? LockFolder(string folder)
    {
        var handle = Open(folder, ReadOnly | CloseOnExec);
        for (var i = 0; !handle.IsInvalid && i < LockAttempts; i++)
        {
            if (Lock(handle, ExclusiveWithoutWaiting) == 0)
                return handle;
            var error = Marshal.GetLastPInvokeError();
            if (error is not (SystemErrors.Again or SystemErrors.Interrupted))
            {
                FailedCalls.OfProcess.Report("flock", error, "The file of a closed unix socket stays until a node replaces it.");
                break;
            }
            Thread.Sleep(1);
        }
        handle.Dispose();
        return null;
    }

    /// <summary>
    /// Whether a file is a socket. Null if there is no file. False also for a file that this process can't read.
    /// </summary>
    public static bool? IsSocket(string path)
    {
        // Sockets can't be opened.
        using var handle = Open(path, ReadOnly | NonBlocking | CloseOnExec);
        return !handle.IsInvalid ? false : Marshal.GetLastPInvokeError() switch
        {
            SystemErrors.NoEntry => null,
            SystemErrors.NoDevice => true,
            _ => false,
        };
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "flock", SetLastError = true)]
    private static partial int Lock(SafeFileHandle handle, int operation);
}
