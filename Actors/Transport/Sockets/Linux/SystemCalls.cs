using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static ActorUdp.Sockets.Linux.LibC;

namespace ActorUdp.Sockets.Linux;

/// <summary>
/// The system calls for batches. They don't block. Each returns the result of the system call, or the negative error number.
/// Specs override them to simulate errors. Thread-safe.
/// </summary>
internal unsafe partial class SystemCalls
{
    private const string OneByOne = "Each datagram needs a system call of its own, which is slower.";

    private static readonly SafeFileHandle _noSocket = new(-1, ownsHandle: false);

    protected SystemCalls()
    {
    }

    /// <summary>The system calls of the operating system.</summary>
    public static SystemCalls Instance { get; } = new() { Failed = FailedCalls.OfProcess };

    public FailedCalls Failed { get; private init; } = new();

    /// <summary>sendmsg(2). Returns the number of sent bytes.</summary>
    public virtual int SendMessage(SafeHandle socket, in MessageHeader message) =>
        Result((int)Send(socket, message, MsgDontWait));

    /// <summary>
    /// sendmmsg(2). Returns the number of sent messages, at least one. If it is less than the count, the next call returns the
    /// error.
    /// </summary>
    public virtual int SendMessages(SafeHandle socket, MultiMessageHeader* messages, uint count) =>
        Result(SendMany(socket, messages, count, MsgDontWait));

    /// <summary>recvmmsg(2). Returns the number of received messages, at least one.</summary>
    public virtual int ReceiveMessages(SafeHandle socket, MultiMessageHeader* messages, uint count) =>
        Result(ReceiveMany(socket, messages, count, MsgDontWait, null));

    /// <summary>recvmsg(2). Returns the number of received bytes.</summary>
    public virtual int ReceiveMessage(SafeHandle socket, ref MessageHeader message) =>
        Result((int)Receive(socket, ref message, MsgDontWait));

    /// <summary>Whether an error of <see cref="SendMessages"/> means that the call isn't available. Reports that.</summary>
    public bool RefusesSending(int error) => IsRefused("sendmmsg", error, sends: true);

    /// <summary>The same for <see cref="ReceiveMessages"/>.</summary>
    public bool RefusesReceiving(int error) => IsRefused("recvmmsg", error, sends: false);

    /// <summary>The error of one of these calls without a socket. It is EBADF if the call is available.</summary>
    protected virtual int ErrorWithoutSocket(bool sends)
    {
        var message = default(MultiMessageHeader);
        return sends
            ? -Result(SendMany(_noSocket, &message, 1, MsgDontWait))
            : -Result(ReceiveMany(_noSocket, &message, 1, MsgDontWait, null));
    }

    // A seccomp profile can choose any error, also one that a firewall or ICMP causes. But it doesn't look at the socket.
    private bool IsRefused(string call, int error, bool sends)
    {
        if (error is <= 0 or SystemErrors.Again or SystemErrors.Interrupted or SystemErrors.BadDescriptor)
            return false;
        if (ErrorWithoutSocket(sends) != error)
            return false;
        Failed.Report(call, error, OneByOne);
        return true;
    }

    private static int Result(int returned) => returned < 0 ? -Marshal.GetLastPInvokeError() : returned;

    [LibraryImport("libc", EntryPoint = "sendmsg", SetLastError = true)]
    private static partial nint Send(SafeHandle socket, in MessageHeader message, int flags);

    [LibraryImport("libc", EntryPoint = "recvmsg", SetLastError = true)]
    private static partial nint Receive(SafeHandle socket, ref MessageHeader message, int flags);

    [LibraryImport("libc", EntryPoint = "sendmmsg", SetLastError = true)]
    private static partial int SendMany(SafeHandle socket, MultiMessageHeader* messages, uint count, int flags);

    [LibraryImport("libc", EntryPoint = "recvmmsg", SetLastError = true)]
    private static partial int ReceiveMany(SafeHandle socket, MultiMessageHeader* messages, uint count, int flags, void* timeout);
}
