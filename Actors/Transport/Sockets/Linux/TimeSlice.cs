using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ActorUdp.Sockets.Linux;

/// <summary>
/// Requests short time slices for a thread. The thread doesn't get more processor time, but it runs sooner after it wakes: it can
/// preempt a thread with a longer slice. Older kernels than Linux 6.12 ignore the length of the slice. Needs no privilege.
/// </summary>
internal static partial class TimeSlice
{
    // Nanoseconds. The scheduler doesn't allow less.
    private const ulong Shortest = 100_000;

    // SCHED_OTHER and SCHED_BATCH.
    private const uint Other = 0;
    private const uint Batch = 3;

    // SCHED_FLAG_RESET_ON_FORK. The thread may start one of .NET's pool, which would otherwise inherit its slices.
    private const ulong ResetOnFork = 1;

    private static readonly nint _setAttributes = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 314,
        Architecture.Arm64 => 274,
        _ => 0,
    };

    /// <summary>Requests short time slices for the calling thread. Does nothing if the system doesn't support them.</summary>
    /// <returns>False if they aren't supported, or if the operator has chosen another policy.</returns>
    public static bool Shorten() => Change(from: Other, to: Other);

    /// <summary>Changes how a thread wakes for which <see cref="Shorten"/> has succeeded.</summary>
    /// <param name="interrupts">
    /// Whether the calling thread preempts others when it wakes. If not (SCHED_BATCH), it waits until they sleep or their slice
    /// ends. Its work then accumulates, and the threads that produce this work are not interrupted each time.
    /// </param>
    public static void SetInterrupts(bool interrupts) => Change(from: interrupts ? Batch : Other, to: interrupts ? Other : Batch);

    private static unsafe bool Change(uint from, uint to)
    {
        if (!OperatingSystem.IsLinux() || _setAttributes == 0)
            return false;
        var attributes = default(Attributes);
        var size = (uint)Unsafe.SizeOf<Attributes>();
        if (!Works("sched_getattr", SystemCall(_setAttributes + 1, 0, &attributes, size, 0)) || attributes.Policy != from)
            return false;
        attributes.Size = size;
        attributes.Runtime = Shortest;
        attributes.Policy = to;
        attributes.Flags |= ResetOnFork;
        return Works("sched_setattr", SystemCall(_setAttributes, 0, &attributes, 0, 0));
    }

    private static bool Works(string call, nint result)
    {
        const string Effect = "The transport's thread is scheduled like any other, so it may run later.";
        if (result != 0)
            FailedCalls.OfProcess.Report(call, Marshal.GetLastPInvokeError(), Effect);
        return result == 0;
    }

    [LibraryImport("libc", EntryPoint = "syscall", SetLastError = true)]
    private static unsafe partial nint SystemCall(nint number, nint thread, Attributes* attributes, nuint first, nuint second);

    /// <summary>struct sched_attr, its first published size.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Attributes
    {
        public uint Size;
        public uint Policy;
        public ulong Flags;
        public int Nice;
        public uint Priority;
        public ulong Runtime;
        public ulong Deadline;
        public ulong Period;
    }
}
