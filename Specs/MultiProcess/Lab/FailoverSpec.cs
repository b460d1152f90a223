using ActorUdp.Harness;
using ActorUdp.Workbench.Bench.Failover;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Specs.MultiProcess.Lab;

/// <summary><c>fast-failover</c> with real processes and sockets, between network namespaces.</summary>
[Collection(nameof(LabNetwork))]
public sealed class FailoverSpec
{
    // Akka itself must not give up a node, however busy the machine is. Debug lines say when a connection is open.
    private static readonly string _settings = FailoverMember.WithActorUdp + """
        actor-udp.fast-failover = on
        akka { loglevel = DEBUG, cluster.failure-detector.acceptable-heartbeat-pause = 10 m }
        """;

    [LabFact]
    public async Task A_firewall_that_rejects_everything_removes_nobody_and_a_crash_afterwards_is_noticed()
    {
        await using var network = await LabNetwork.BuildAsync(new LabPlan(new(), Environment.ProcessId), CancellationToken.None);
        var plan = network.Plan;
        using FailoverMember a = new(default, plan.HostA), b = new(default, plan.HostA), c = new(default, plan.HostB);
        FailoverMember[] witnesses = [a, b];
        await a.StartAsync(_settings, seed: null, "198.18.1.2");
        await Task.WhenAll(b.StartAsync(_settings, a, "198.18.1.2"), c.StartAsync(_settings, a, LabPlan.ServerAddress));
        await a.DoAsync("regions", ("count", 3));
        await a.DoAsync("answers");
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
}
