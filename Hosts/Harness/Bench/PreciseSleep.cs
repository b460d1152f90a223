using System.Diagnostics;
using System.Runtime.InteropServices;

namespace ActorUdp.Workbench.Bench.Subjects;

/// <summary>Sleeps until a time, more exactly than .NET, which counts in milliseconds.</summary>
public static class PreciseSleep
{
    /// <summary>Returns at this time or soon after it. On Windows, it may be a millisecond late.</summary>
    /// <param name="moment">A time on the clock of <see cref="Stopwatch"/>.</param>
    public static void Until(long moment)
    {
        while (Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), moment) is var left && left > TimeSpan.Zero)
        {
            if (OperatingSystem.IsWindows())
                Thread.Sleep((int)Math.Ceiling(left.TotalMilliseconds));
            else
                _ = Sleep((uint)Math.Min(left.TotalMicroseconds + 1, 100_000));
        }
    }

    [DllImport("libc", EntryPoint = "usleep")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Sleep(uint microseconds);
}
