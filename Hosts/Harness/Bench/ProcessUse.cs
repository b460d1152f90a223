namespace ActorUdp.Workbench.Bench.Figures;

/// <summary>The resources that a process has used since its start, or during a measurement.</summary>
/// <param name="Processor">The processor time of all threads.</param>
/// <param name="Allocated">The allocated bytes on the managed heap.</param>
/// <param name="Wire">The bytes that its sockets have sent. Null: unknown.</param>
/// <param name="Collector">The work of the garbage collector.</param>
public readonly record struct ProcessUse(TimeSpan Processor, long Allocated, long? Wire, CollectorUse Collector)
{
    /// <summary>The parts of <see cref="Processor"/> that ActorUdp's threads have used, by name. Only on Linux.</summary>
    public Dictionary<string, TimeSpan>? TransportThreads { get; init; }

    /// <summary>The number of methods that .NET has compiled.</summary>
    public long Compiled { get; init; }

    /// <summary>The part of the busiest one.</summary>
    public TimeSpan TransportThread => TransportThreads?.Values.DefaultIfEmpty().Max() ?? default;

    /// <summary>Returns the values of this process.</summary>
    public static ProcessUse Now(long? wire) =>
        new(Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes(), wire, CollectorUse.Now())
        {
            TransportThreads = ReadThreads(),
            Compiled = System.Runtime.JitInfo.GetCompiledMethodCount(),
        };

    public static ProcessUse operator -(ProcessUse after, ProcessUse before) =>
        new(
            after.Processor - before.Processor,
            after.Allocated - before.Allocated,
            after.Wire - before.Wire,
            after.Collector - before.Collector)
        {
            Compiled = after.Compiled - before.Compiled,
            TransportThreads = after.TransportThreads?.ToDictionary(
                thread => thread.Key,
                thread => thread.Value - (before.TransportThreads?.GetValueOrDefault(thread.Key) ?? default)),
        };

    private static Dictionary<string, TimeSpan> ReadThreads()
    {
        Dictionary<string, TimeSpan> times = [];
        foreach (var thread in OperatingSystem.IsLinux() ? Directory.GetDirectories("/proc/self/task") : [])
        {
            try
            {
                if (File.ReadAllText($"{thread}/comm").TrimEnd() is var name && name.TrimEnd([.. "-0123456789"]) == "actor-udp")
                {
                    var nanoseconds = long.Parse(File.ReadAllText($"{thread}/schedstat").Split(' ')[0], provider: null);
                    times[name] = times.GetValueOrDefault(name) + TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick);
                }
            }
            catch (IOException)
            {
                // The thread has ended, or the kernel doesn't count.
            }
        }
        return times;
    }
}
