using ActorUdp.Cli.Clusters;
using ActorUdp.Workbench;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>An application blocks all threads of .NET's pool. <c>BusyNodeSpec</c> has the rules, in virtual time.</summary>
public sealed class BlockedPoolSpec
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_blocked_process_stays_reachable(bool hasTlsAndPortableSockets)
    {
        using var certificates = RunCertificates.If(hasTlsAndPortableSockets);

        // The longer pause is for a busy machine. Akka alone would suspect the node after 7.5 s.
        var settings = $$"""
            akka { loglevel = WARNING, cluster.failure-detector.acceptable-heartbeat-pause = 6 s }
            actor-udp.busy-node-patience = 60 s
            """ + (certificates is null ? "" : $$"""

            actor-udp { batch-io = off, tls { enabled = on, certificate.path = "{{certificates.NodeFolder}}" } }
            actor-udp.tls.trusted-ca = "{{certificates.NodeFolder}}/ca.crt"
            akka.remote.enabled-transports = [akka.remote.actor-udp]
            akka.remote.actor-udp.transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
            akka.remote.actor-udp { hostname = 127.0.0.1, port = 0 }
            """);
        using var cluster = new ProcessCluster(new(Settings: settings), CancellationToken.None);
        Member other = cluster.Add(), blocked = cluster.Add();
        await cluster.StartAsync(other, blocked);
        await Task.WhenAll(other.DoAsync("monitors"), blocked.DoAsync("monitors"));
        var mark = other.Process.Mark;

        blocked.Process.Do("block", ("id", 0), ("seconds", 11));

        await other.SeesAsync(
            "Log", $"{blocked.Address} is busy: its process answers, but its actors don't. It says that its thread pool", mark);
        await blocked.SeesAsync("Log", "This node has stalled: the thread pool was blocked");
        await Task.WhenAll(other.DoAsync("monitors"), blocked.DoAsync("monitors"));
        Assert.All([other, blocked], member => Assert.Empty(member.Process.Events(happened => happened.Is("UnreachableMember"))));
    }
}
