using ActorUdp.TestKit;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>
/// A member tries TCP for a transfer, and one end of it fails meanwhile. No entity or singleton may run twice, which the search
/// checks. No other member may be downed.
/// </summary>
[Trait("Category", "Slow")]
public sealed class FaultsDuringTriesSpec
{
    private const int LinkRate = 100_000;

    public enum Fault
    {
        Crash,
        MachineFailure,
        ShortPause,
        LongPause,
        ShortBlock,
        LongBlock,
    }

    public static TheoryData<Fault, bool> Cases => new()
    {
        { Fault.Crash, true },
        { Fault.LongBlock, false },
    };

    public static TheoryData<Fault, bool> FurtherCases => new()
    {
        { Fault.Crash, false },
        { Fault.LongBlock, true },
        { Fault.MachineFailure, false },
        { Fault.MachineFailure, true },
        { Fault.ShortPause, false },
        { Fault.ShortPause, true },
        { Fault.LongPause, false },
        { Fault.LongPause, true },
        { Fault.ShortBlock, false },
        { Fault.ShortBlock, true },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public Task A_crash_or_a_blocked_thread_pool_harms_no_other_member(Fault fault, bool failsOver) => Search(fault, failsOver);

    [Theory]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(FurtherCases))]
    public Task Nor_does_another_fault(Fault fault, bool failsOver) => Search(fault, failsOver);

    private static Task<IReadOnlyList<string>> Search(Fault fault, bool failsOver) => FaultSearch.RunThorough(
        network => Run(network, fault, failsOver), Setting("ACTORUDP_PATH_SEEDS", usual: 1), firstSeed: (int)SpecSeed.Value);

    private static async Task Run(SimulatedNetwork network, Fault fault, bool failsOver)
    {
        var random = Draws.For(network.Seed, $"{fault} {failsOver}");
        var isPatient = random.Next(2) == 0;
        var cluster = new BusyCluster(network, $"""
            actor-udp.fast-failover = {(failsOver ? "on" : "off")}
            actor-udp.busy-node-patience = {(isPatient ? "60 s" : "off")}
            """);
        await cluster.Start([.. BusyCluster.Names.OrderBy(_ => random.Next())]);
        var victim = await BeginTry(network, cluster, random);
        string[] others = [.. BusyCluster.Names.Except([victim])];

        await Cause(fault, network, victim, random);

        if (fault == Fault.Crash && failsOver)
            await network.Until(() => cluster.Downed.Contains(victim), S(2));
        await network.Advance(S(45));
        await cluster.AllAnswer(others);
        var survives = fault is Fault.ShortPause or Fault.ShortBlock || (fault == Fault.LongBlock && isPatient);
        Assert.Equal(survives ? [] : [victim], cluster.Downed);
        Assert.All(others, name => Assert.True(network[name].IsRunning, $"{name} has ended."));
        if (survives)
            Assert.Empty(cluster.Unreachable);
    }

    /// <returns>One end of the transfer.</returns>
    private static async Task<string> BeginTry(SimulatedNetwork network, BusyCluster cluster, Random random)
    {
        string[] ends = [.. BusyCluster.Names.OrderBy(_ => random.Next()).Take(2)];

        // If only UDP is limited, TCP is kept. On a full link, the try ends without a gain.
        var limit = UdpFault.Limit(LinkRate, network);
        if (random.Next(2) == 0)
            network.DropUdp(sent => sent.From == ends[0] && sent.To == ends[1] && limit.Drops(sent));
        else
            network.OneWay(ends[0], ends[1]).Throttle(LinkRate, queue: 15_000);
        await cluster.BeginTransfer(ends[0], ends[1], rate: 2 * LinkRate, length: S(15));
        var earliest = network.Elapsed + (random.NextDouble() * S(3));
        var sender = network[ends[0]].System;
        await network.Until(() => network.Elapsed >= earliest && TcpPath.IsTried(sender), S(15));
        return random.GetItems(ends, 1)[0];
    }

    private static async Task Cause(Fault fault, SimulatedNetwork network, string victim, Random random)
    {
        if (fault == Fault.MachineFailure)
            network.Isolate(victim);
        if (fault is Fault.Crash or Fault.MachineFailure)
        {
            await network.Crash(victim);
            return;
        }
        if (fault is Fault.ShortPause or Fault.LongPause)
            network.Pause(victim);
        else
            network.Block(victim);

        // Akka accepts a pause of 3 s, and downs a member after about 25 s.
        await network.Advance(fault is Fault.ShortPause or Fault.ShortBlock ? random.NextDouble() * S(2) : S(40));
        network.Resume(victim);
    }

    private static TimeSpan S(double seconds) => TimeSpan.FromSeconds(seconds);
}
