using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Network;
using ActorUdp.Specs.Simulation.Scenarios;
using static System.TimeSpan;

namespace ActorUdp.Specs.Simulation.Efficiency;

/// <summary>
/// Two processes on one busy machine. Each often waits up to 12 ms for a processor, and then runs for up to 3 ms.
/// </summary>
public class BusyMachineSpec
{
    private const int Size = 100_000;

    [Fact]
    [Trait("Category", "Slow")]
    public void The_window_does_not_shrink_while_both_processes_wait_for_a_processor()
    {
        for (var seed = 1; seed <= 10; seed++)
        {
            var nodes = new TwoNodes(
                new LinkConditions { Bandwidth = 2_000_000_000, Latency = FromMicroseconds(10), Queue = 4 << 20 }, seed: seed);
            nodes.Link.Connection.IsSameMachine = true;
            nodes.Connected();
            var random = new Random(seed);
            nodes.Feed(LaneIds.Bulk, Size, long.MaxValue);
            nodes.RunBusy(FromSeconds(1), random, longestRun: 3_000, longestStall: 12_000, unit: FromMicroseconds(1));
            var before = nodes.Delivered;
            nodes.RunBusy(FromSeconds(2), random, longestRun: 3_000, longestStall: 12_000, unit: FromMicroseconds(1));
            var rate = (nodes.Delivered - before) * Size / 2 / 1e6;
            Assert.True(rate >= 2, $"seed {seed}: {rate:f1} MB/s; {nodes.Stats}");
        }
    }
}
