using System.Runtime.InteropServices;
using ActorUdp.Cli.Console;

[assembly: DefaultDllImportSearchPaths(DllImportSearchPath.System32)]

namespace ActorUdp.Workbench.Lab.Forwarding;

/// <summary>
/// System calls that .NET doesn't offer. All signatures are blittable, so they need neither generated code nor unsafe blocks.
/// 64-bit Linux only.
/// </summary>
internal static class LinuxCalls
{
    private const short PollIn = 1;
    private const int OpenReadWrite = 0x2;
    private const int OpenNonBlocking = 0x800;
    private const int OpenCloseOnExec = 0x80000;
    private const nuint TunSetInterface = 0x400454ca;
    private const short TunMode = 0x0001;
    private const short TunNoHeader = 0x1000;
    private const int InterfaceNameLength = 16;
    private const int InterfaceRequestLength = 40;
    private const int SetTimerSlack = 29;
    private const int FirstInFirstOut = 1;
    private const int LeastNice = -20;

    public readonly record struct PollEntry(int Descriptor, short Events = PollIn, short Happened = 0);

    private readonly record struct TimeSpec(long Seconds, long Nanos);

    /// <summary>Creates a TUN device in the current network namespace. It exists as long as the descriptor.</summary>
    public static int OpenTun(string name)
    {
        var descriptor = Check(
            Open("/dev/net/tun\0"u8.ToArray(), OpenReadWrite | OpenNonBlocking | OpenCloseOnExec), "open /dev/net/tun");
        var request = new byte[InterfaceRequestLength];
        System.Text.Encoding.ASCII.GetBytes(name, request.AsSpan(0, InterfaceNameLength - 1));
        BitConverter.TryWriteBytes(request.AsSpan(InterfaceNameLength), (short)(TunMode | TunNoHeader));
        Check(Control(descriptor, TunSetInterface, request), "make the device " + name);
        return descriptor;
    }

    /// <summary>Waits for an event on a descriptor, a signal, or the end of the time.</summary>
    public static void Poll(PollEntry[] entries, long nanos) =>
        _ = PollFor(entries, (nuint)entries.Length, new TimeSpec(nanos / 1_000_000_000, nanos % 1_000_000_000), 0);

    /// <summary>Makes the timers of the calling thread exact. By default, they may be 50 µs late.</summary>
    public static void MakeTimersPrecise() => _ = ProcessControl(SetTimerSlack, 1, 0, 0, 0);

    /// <summary>
    /// Gives the calling thread priority over ordinary ones. If control groups don't allow that, it gets the largest share of the
    /// processor.
    /// </summary>
    /// <returns>The new priority, for the result.</returns>
    public static string Prioritise() => SetScheduler(0, FirstInFirstOut, 1) == 0 ? "real time"
        : SetPriority(0, 0, LeastNice) == 0 ? "nice -20"
        : "ordinary";

    private static int Check(int result, string what) =>
        result >= 0 ? result : throw new CommandException($"can't {what}: {Marshal.GetLastPInvokeErrorMessage()}");

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open(byte[] path, int flags);

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    private static extern int Control(int descriptor, nuint request, byte[] argument);

    [DllImport("libc", EntryPoint = "read")]
    public static extern nint Read(int descriptor, byte[] buffer, nint length);

    [DllImport("libc", EntryPoint = "write")]
    public static extern nint Write(int descriptor, byte[] buffer, nint length);

    [DllImport("libc", EntryPoint = "ppoll")]
    private static extern int PollFor([In, Out] PollEntry[] entries, nuint count, in TimeSpec time, nint signals);

    [DllImport("libc", EntryPoint = "prctl")]
    private static extern int ProcessControl(int option, nuint first, nuint second, nuint third, nuint fourth);

    [DllImport("libc", EntryPoint = "sched_setscheduler")]
    private static extern int SetScheduler(int thread, int policy, in int priority);

    [DllImport("libc", EntryPoint = "setpriority")]
    private static extern int SetPriority(int which, int thread, int nice);
}
