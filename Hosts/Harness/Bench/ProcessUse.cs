namespace ActorUdp.Workbench.Bench.Figures;

/// <summary>The resources that a process has used since its start, or during a measurement.</summary>
/// <param name="Processor">The processor time of all threads.</param>
/// <param name="Allocated">The allocated bytes on the managed heap.</param>
/// <param name="Wire">The bytes that its sockets have sent. Null: unknown.</param>
/// <param name="Collector">The work of the garbage collector.</param>
public readonly record struct ProcessUse(TimeSpan Processor, long Allocated, long? Wire, CollectorUse Collector)
{
    /// <summary>The part of <see cref="Processor"/> that ActorUdp's own thread has used. Known only on Linux.</summary>
    public TimeSpan TransportThread { get; init; }

    /// <summary>Returns the values of this process.</summary>
    public static ProcessUse Now(long? wire) =>
        new(Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(), wire, CollectorUse.Now()) { TransportThread = TimeOfThread("actor-udp") };

    public static ProcessUse operator -(ProcessUse after, ProcessUse before) =>
        new(after.Processor - before.Processor, after.Allocated - before.Allocated, after.Wire - before.Wire, after.Collector - before.Collector)
        {
            TransportThread = after.TransportThread - before.TransportThread,
        };

    private static TimeSpan TimeOfThread(string name)
    {
        long nanoseconds = 0;
        foreach (var thread in OperatingSystem.IsLinux() ? Directory.GetDirectories("/proc/self/task") : [])
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm") == $"{name}\n")
                    nanoseconds += long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], provider: null);
            }
            catch (IOException)
            {
                // The thread has ended, or the kernel doesn't count.
            }
        }
        return TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick);
    }
}
