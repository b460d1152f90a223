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

    private static readonly nint _setAttributes = RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 314,
        Architecture.Arm64 => 274,
        _ => 0,
    };

    /// <summary>Requests short time slices for the calling thread. Does nothing if the system doesn't support them.</summary>
    /// <param name="interrupts">
    /// Whether the thread preempts others when it wakes. If not (SCHED_BATCH), it waits until they sleep or their slice ends. Its
    /// work then accumulates, and the threads that produce this work are not interrupted each time.
    /// </param>
    public static unsafe void Shorten(bool interrupts)
    {
        if (!OperatingSystem.IsLinux() || _setAttributes == 0)
            return;
        var attributes = default(Attributes);
        var size = (uint)Unsafe.SizeOf<Attributes>();
        if (SystemCall(_setAttributes + 1, 0, &attributes, size, 0) != 0)
        {
            Report("sched_getattr");
            return;
        }
        if (attributes.Policy != Other)
            return;
        attributes.Size = size;
        attributes.Runtime = Shortest;
        attributes.Policy = interrupts ? Other : Batch;
        if (SystemCall(_setAttributes, 0, &attributes, 0, 0) != 0)
            Report("sched_setattr");
    }

    private static void Report(string call) => FailedCalls.OfProcess.Report(
        call, Marshal.GetLastPInvokeError(), "The transport's thread is scheduled like any other, so it may run later.");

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
