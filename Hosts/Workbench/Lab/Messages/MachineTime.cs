using System.Globalization;

namespace ActorUdp.Workbench.Lab.Messages;

/// <summary>The time of all processors of this machine so far, in Linux's ticks.</summary>
internal readonly record struct MachineTime(long Idle, long All)
{
    // The columns of /proc/stat: user, nice, system, idle, iowait, irq, softirq and steal.
    private const int Columns = 8, IdleColumn = 3, WaitingColumn = 4;

    public static MachineTime Now()
    {
        var words = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var ticks = Array.ConvertAll(words[1..(Columns + 1)], word => long.Parse(word, CultureInfo.InvariantCulture));
        return new(ticks[IdleColumn] + ticks[WaitingColumn], ticks.Sum());
    }

    public double BusyShareSince(MachineTime earlier) =>
        All == earlier.All ? 0 : 1 - ((double)(Idle - earlier.Idle) / (All - earlier.All));
}
