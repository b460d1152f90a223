using ActorUdp.Simulation.Faults;
using ActorUdp.Simulation.Runs;
using Xunit.Abstractions;

namespace ActorUdp.Specs.Simulation.Seeds;

/// <summary>
/// Runs the simulator with a fixed set of seeds, and with new ones each time. For more seeds use
/// <c>./actorudp simulate --seeds 20000</c>. To replay one use <c>./actorudp simulate --seed N --trace</c>.
/// </summary>
[Trait("Category", "Slow")]
public class RandomSeedsSpec(ITestOutputHelper output)
{
    private const int FixedSeeds = 300;
    private const int FurtherSeeds = 500;

    [Fact]
    [Trait("Runs", "Audit")]
    public void Fixed_seeds_pass_and_contain_every_kind_of_fault()
    {
        var counters = Run(0, FixedSeeds);
        Assert.All(Enum.GetValues<FaultKind>(), kind => Assert.True(counters.FaultsOf(kind) > 0, $"{kind} was never injected"));
        Assert.True(counters.DatagramsDuplicated > 0, "no datagram was duplicated");
        Assert.True(counters.DatagramsReordered > 0, "no datagram was reordered");
        Assert.True(counters.DatagramsDamaged > 0, "no datagram was damaged");
        Assert.True(counters.DatagramsOverflowed > 0, "no queue was full");
        Assert.True(counters.DatagramsTooLarge > 0, "no datagram exceeded an MTU");
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public void Further_seeds_pass() => Run(1_000_000 + (int)SpecSeed.Value, FurtherSeeds);

    /// <summary>Changes to the simulator can give these seeds other faults than those that once failed.</summary>
    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(200_237)] // BBR estimated the bandwidth from three control bytes
    [InlineData(81_446_750)] // BBR estimated the bandwidth from heartbeats while data waited
    [InlineData(2_038_155)] // after a decrease of the RTT, the reordering window was longer than a probe timeout
    [InlineData(3_018_218)] // bytes in flight were too low after a path MTU probe had been forgotten
    [InlineData(306_498)] // many short gaps exceeded the limit of the reassembly
    [InlineData(42_482)] // the sender ran all the time while CLOSE waited behind too many datagrams
    [InlineData(180_071_401)] // the simulator took the expiry of ended TLS handshakes for timers without an effect
    public void Seeds_that_once_failed_pass(int seed) =>
        Assert.Null(SimulationBatch.Run(seed, 1, 1).Failure);

    private SimulationCounters Run(int first, int count)
    {
        output.WriteLine($"seeds {first} to {first + count - 1}");
        var summary = SimulationBatch.Run(first, count, Environment.ProcessorCount);
        Assert.True(
            summary.Failure is null,
            $"seed {summary.Failure?.Seed} of {first} to {first + count - 1}: {summary.Failure?.Failure}; "
            + $"replay it with ./actorudp simulate --seed {summary.Failure?.Seed} --trace\n{summary.Failure?.Exception}");
        var counters = summary.Counters;
        output.WriteLine(
            $"{counters.MessagesDelivered} messages, {counters.DatagramsSent} datagrams, {counters.VirtualTime} of virtual time");
        Assert.Equal(count, counters.Seeds);
        Assert.True(counters.MessagesDelivered > 100L * count, $"only {counters.MessagesDelivered} messages were delivered");
        Assert.True(counters.MessagesUndelivered > count, $"only {counters.MessagesUndelivered} messages were undelivered");
        return counters;
    }
}
