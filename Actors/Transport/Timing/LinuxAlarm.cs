using System.Runtime.InteropServices;
using ActorUdp.Sockets;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Timing;

/// <summary>
/// A timerfd(2). With it, a thread can shorten the sleep of another one without waking it. Only where there is a
/// <see cref="LinuxSleeper"/>. Thread-safe.
/// </summary>
internal sealed partial class LinuxAlarm : IDisposable
{
    // These values are the same on all architectures that .NET supports, and in glibc and musl.
    private const int Monotonic = 1;
    private const int CloseOnExec = 0x80000;

    private readonly SafeFileHandle _timer;
    private volatile bool _isSet;

    private LinuxAlarm(SafeFileHandle timer) => _timer = timer;

    /// <summary>It is readable from the time of the alarm until <see cref="Clear"/>.</summary>
    public SafeHandle Handle => _timer;

    /// <summary>Whether <see cref="Clear"/> has anything to do. That can be a moment late.</summary>
    public bool IsSet => _isSet;

    /// <summary>Returns null if the system refuses it.</summary>
    public static LinuxAlarm? TryCreate()
    {
        var timer = timerfd_create(Monotonic, CloseOnExec);
        if (!Works("timerfd_create", timer))
            return null;
        var alarm = new LinuxAlarm(new(timer, ownsHandle: true));
        if (alarm.TryChange(0))
            return alarm;
        alarm.Dispose();
        return null;
    }

    /// <summary>Replaces the alarm with one in so many nanoseconds.</summary>
    public bool TrySet(long nanos)
    {
        _isSet = true;
        return TryChange(Math.Max(nanos, 1));
    }

    public void Clear()
    {
        _isSet = false;
        TryChange(0);
    }

    public void Dispose() => _timer.Dispose();

    private static bool Works(string call, int result)
    {
        if (result < 0)
            FailedCalls.OfProcess.Report(call, Marshal.GetLastPInvokeError(), "The transport's thread is woken more often.");
        return result >= 0;
    }

    private bool TryChange(long nanos)
    {
        try
        {
            var time = new TimerSpec(0, 0, nanos / 1_000_000_000, nanos % 1_000_000_000);
            return Works("timerfd_settime", timerfd_settime(_timer, 0, in time, 0));
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int timerfd_create(int clock, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int timerfd_settime(SafeFileHandle timer, int flags, in TimerSpec value, nint previous);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct TimerSpec(long IntervalSeconds, long IntervalNanoseconds, long Seconds, long Nanoseconds);
}
