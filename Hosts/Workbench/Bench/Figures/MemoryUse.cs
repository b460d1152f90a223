using System.Diagnostics;

namespace ActorUdp.Workbench.Bench.Figures;

/// <summary>The memory and threads of a process.</summary>
/// <param name="Heap">The bytes of reachable managed objects.</param>
/// <param name="Resident">The memory in RAM in bytes, after a garbage collection that returns free memory.</param>
/// <param name="Threads">The number of threads.</param>
internal readonly record struct MemoryUse(long Heap, long Resident, int Threads)
{
    // A second collection frees the objects of finalizers.
    private const int Collections = 2;

    /// <summary>Returns the values of this process after a garbage collection.</summary>
    public static MemoryUse Now()
    {
        for (var i = 0; i < Collections; i++)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            GC.WaitForPendingFinalizers();
        }
        using var self = Process.GetCurrentProcess();
        return new MemoryUse(GC.GetTotalMemory(forceFullCollection: false), Environment.WorkingSet, self.Threads.Count);
    }
}
