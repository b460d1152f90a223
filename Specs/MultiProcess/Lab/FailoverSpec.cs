using ActorUdp.Cli.Application;
using ActorUdp.Cli.Clusters;
using ActorUdp.Harness;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Specs.MultiProcess.Lab;

/// <summary><c>fast-failover</c> with real processes and sockets, between network namespaces.</summary>
[Collection(nameof(LabNetwork))]
public sealed class FailoverSpec
{
    private const string First = "198.18.1.2";

    // Akka itself must not give up a node, however busy the machine is. Debug lines say when a connection is open.
    private const string Settings = """
        actor-udp.fast-failover = on
        akka { loglevel = DEBUG, cluster.failure-detector.acceptable-heartbeat-pause = 10 m }
        """;

    [LabFact]
    [Trait("Runs", "Audit")]
    public async Task A_firewall_that_rejects_everything_removes_nobody_and_a_crash_afterwards_is_noticed()
    {
        await using var network = await LabNetwork.BuildAsync(new LabPlan(new(), Environment.ProcessId), CancellationToken.None);
        var plan = network.Plan;
        using Member a = On(plan.HostA, First), b = On(plan.HostA, First), c = On(plan.HostB, LabPlan.ServerAddress);
        Member[] witnesses = [a, b];
        await a.StartAsync();
        await Task.WhenAll(b.StartAsync(a), c.StartAsync(a));
        await a.DoAsync("regions", ("count", 3));
        await a.DoAsync("request");
        await a.DoAsync("check");
        await Task.WhenAll(witnesses.Select(witness => witness.SeesAsync("Log", $"watches {c.Address}")));

        int[] marks = [.. witnesses.Select(witness => witness.Process.Mark)];
        new ToolCall("nft", "add table inet wall; add chain inet wall input { type filter hook input priority 0; }; "
            + "add rule inet wall input meta l4proto tcp reject with tcp reset; add rule inet wall input meta l4proto udp reject")
                .In(plan.HostB).Run();
        await Task.WhenAll(
            witnesses.Zip(marks, (witness, mark) => witness.SeesAsync("Log", $"connection to {c.Address} is interrupted", mark)));
        new ToolCall("nft", "delete", "table", "inet", "wall").In(plan.HostB).Run();
        await Task.WhenAll(witnesses.Zip(marks, (witness, mark) => witness.SeesAsync("Log", $"watches {c.Address}", mark)));
        Assert.All(witnesses, witness => Assert.Empty(witness.Process.Events(e => e.Is("MemberEnded") || e.Is("MemberDowned"))));

        c.Process.Kill();

        await Task.WhenAll(witnesses.Select(witness => witness.SeesAsync("MemberEnded", c.Address)));
        await a.DoAsync("answers");
    }

    private static Member On(string host, string address)
    {
        var options = new MemberOptions(Settings: Settings, Service: new([Traffic.Queries], Entities: 200, Shards: 30));
        return new(address, options with { Host = address }) { Program = LabNetwork.ProgramOn(host, MemberNode.VerbName) };
    }
}
