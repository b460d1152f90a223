using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using ActorUdp.Sockets;
using ActorUdp.Sockets.Linux;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Timing;

/// <summary>
/// Sleeps in ppoll(2) on an eventfd(2), with a resolution of some ten microseconds. A monitor has a resolution of one
/// millisecond, which is too coarse for pacing: at 100 Mbit/s, it would cause bursts of ten datagrams.
/// </summary>
internal sealed partial class LinuxSleeper : ISleeper
{
    /// <summary>What a transport loses without this class or without <see cref="SocketPoller"/>.</summary>
    public const string WithoutSleeper =
        "Each datagram needs a system call of its own, which is slower, and the transport's timers are up to 1 ms late.";

    // These values are the same on all architectures that .NET supports, and in glibc and musl.
    private const int CloseOnExec = 0x80000;
    private const int NonBlocking = 0x800;
    private const short PollIn = 1;
    private const int SetTimerSlack = 29;

    private readonly SafeFileHandle _event;
    private readonly MonitorSleeper _substitute = new();
    private bool _isTimerSlackSet;
    private volatile bool _isRefused;

    private LinuxSleeper(SafeFileHandle handle) => _event = handle;

    /// <summary>Returns null if the system doesn't support it.</summary>
    public static LinuxSleeper? TryCreate()
    {
        // On 32-bit systems, the size of time_t depends on the C library.
        if (!OperatingSystem.IsLinux() || IntPtr.Size != sizeof(long))
            return null;
        try
        {
            var handle = eventfd(0, CloseOnExec | NonBlocking);
            if (!handle.IsInvalid)
                return new LinuxSleeper(handle);
            FailedCalls.OfProcess.Report("eventfd", Marshal.GetLastPInvokeError(), WithoutSleeper);
            return null;
        }
        catch (Exception e) when (e is DllNotFoundException or EntryPointNotFoundException)
        {
            return null;
        }
    }

    /// <summary>The eventfd. It is readable from <see cref="Wake"/> until <see cref="Clear"/>.</summary>
    public SafeHandle Handle => _event;

    public void Sleep(long nanos)
    {
        // The first refused call returns early, because a wake-up may have missed the substitute.
        if (_isRefused)
            _substitute.Sleep(nanos);
        else if (TrySleepOn(_event, nanos, out var isWoken) && isWoken)
            Clear();
    }

    /// <summary>Resets the wake-up.</summary>
    public void Clear() => _ = read(_event, out _, sizeof(ulong));

    /// <summary>Sleeps until a descriptor is readable, or until the timeout.</summary>
    /// <param name="descriptor">The descriptor. It must also become readable when <see cref="Handle"/> does.</param>
    /// <param name="nanos">The timeout in nanoseconds. <see cref="long.MaxValue"/>: no timeout.</param>
    /// <param name="isReadable">Whether the descriptor is readable.</param>
    /// <returns>False if the system refuses the call. The caller must then sleep in another way.</returns>
    public bool TrySleepOn(SafeHandle descriptor, long nanos, out bool isReadable)
    {
        isReadable = false;
        if (_isRefused)
            return false;
        ShortenTimerSlack();
        var time = new TimeSpec(nanos / 1_000_000_000, nanos % 1_000_000_000);
        ref var timeout = ref nanos == long.MaxValue ? ref Unsafe.NullRef<TimeSpec>() : ref time;
        var poll = new PollDescriptor((int)descriptor.DangerousGetHandle(), PollIn);
        var ready = ppoll(ref poll, 1, in timeout, 0);
        isReadable = ready > 0;
        if (ready >= 0 || Marshal.GetLastPInvokeError() == SystemErrors.Interrupted)
            return true;
        FailedCalls.OfProcess.Report("ppoll", Marshal.GetLastPInvokeError(), "The transport's timers are up to 1 ms late.");
        _isRefused = true;
        return false;
    }

    public void Wake()
    {
        if (_isRefused)
            _substitute.Wake();
        try
        {
            _ = write(_event, 1, sizeof(ulong));
        }
        catch (ObjectDisposedException)
        {
            // The sleeper has been disposed, so there is no sleep to end.
        }
    }

    public void Dispose()
    {
        _event.Dispose();
        _substitute.Dispose();
    }

    // By default, the kernel may extend each sleep by 50 µs.
    private void ShortenTimerSlack()
    {
        if (_isTimerSlackSet)
            return;
        _isTimerSlackSet = true;
        if (prctl(SetTimerSlack, 1) != 0)
        {
            FailedCalls.OfProcess.Report(
                "PR_SET_TIMERSLACK", Marshal.GetLastPInvokeError(), "The system may delay the transport's timers slightly.");
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial SafeFileHandle eventfd(uint initial, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int ppoll(ref PollDescriptor descriptors, nuint count, in TimeSpec timeout, nint signals);

    [LibraryImport("libc")]
    private static partial nint read(SafeFileHandle handle, out ulong value, nuint size);

    [LibraryImport("libc")]
    private static partial nint write(SafeFileHandle handle, in ulong value, nuint size);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int prctl(int option, nuint value);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);

    [StructLayout(LayoutKind.Sequential)]
    private record struct PollDescriptor(int Handle, short Events, short ReturnedEvents = 0);
}
