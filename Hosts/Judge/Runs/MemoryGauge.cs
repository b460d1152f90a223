using ActorUdp.TestKit;

namespace ActorUdp.Judge.Runs;

/// <summary>
/// Measures how the heap of the process grows. That finds waiting messages wherever they are, on both sides alike. Only large
/// ones stand out from what else changes.
/// </summary>
internal sealed class MemoryGauge(SimulatedNetwork network, Recorder recorder)
{
    // Each measurement needs full garbage collections.
    private static readonly TimeSpan _interval = TimeSpan.FromSeconds(4);

    private readonly long _atFirst = LiveBytes();
    private TimeSpan _measuredAt = network.Elapsed;

    public void Look()
    {
        if (network.Elapsed - _measuredAt < _interval)
            return;
        _measuredAt = network.Elapsed;
        recorder.Measure(Outcome.Memory, (LiveBytes() - _atFirst) / 1_000_000);
    }

    private static long LiveBytes()
    {
        // Objects that wait for their finalizers can still hold all the nodes of an earlier run.
        GC.Collect();
        GC.WaitForPendingFinalizers();
        GC.Collect();
        return GC.GetTotalMemory(forceFullCollection: false);
    }
}
