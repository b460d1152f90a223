using System.Diagnostics;
using System.Runtime.InteropServices;

namespace ActorUdp.Workbench.Fuzz.Engine;

/// <summary>
/// The processor time of the calling thread. Unlike elapsed time, it doesn't grow while other threads use the processor. On other
/// systems than Linux, this is the elapsed time.
/// </summary>
internal static class ThreadTime
{
    // CLOCK_THREAD_CPUTIME_ID
    private const int ThreadClock = 3;

    public static TimeSpan Now =>
        OperatingSystem.IsLinux() && Environment.Is64BitProcess && Read(ThreadClock, out var time) == 0
            ? new TimeSpan(time.Seconds * TimeSpan.TicksPerSecond + time.Nanoseconds / TimeSpan.NanosecondsPerTick)
            : Stopwatch.GetElapsedTime(0);

    [DllImport("libc", EntryPoint = "clock_gettime")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Read(int clock, out TimeSpec time);

    private readonly record struct TimeSpec(long Seconds, long Nanoseconds);
}
