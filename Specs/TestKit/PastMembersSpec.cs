using System.Runtime.CompilerServices;
using ActorUdp.Messaging;
using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit;

/// <summary>Akka's caches, and applications, keep references to the actors of members that will never return.</summary>
public sealed class PastMembersSpec : NetworkSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("leaves", "off")]
    [InlineData("crashes", "off")]
    [InlineData("crashes", "on")]
    [InlineData("is silent", "off")]
    public async Task A_reference_keeps_neither_the_queues_nor_the_connections_of_a_past_member(string end, string failover)
    {
        var settings = $"""
            akka.actor.provider = cluster
            akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
            actor-udp.fast-failover = {failover}
            """;
        SimulatedNode[] nodes = [.. "abc".Select(name => Network.CreateNode($"{name}", settings))];
        var (cluster, past) = (Cluster.Get(nodes[0].System), Cluster.Get(nodes[2].System).SelfAddress);
        await Network.Until(() => cluster.State.Members.Count(member => member.Status == MemberStatus.Up) == 3, S(60));
        var actor = ((ExtendedActorSystem)nodes[0].System).Provider.ResolveActorRef($"{past}/user");
        await Network.Until(actor.Ask<ActorIdentity>(new Identify(0)), S(10));
        var parts = PartsOf(nodes[0], past);

        if (end == "is silent")
            Network.Isolate("c");
        await (end == "leaves" ? Network.Stop("c") : Network.Crash("c"));
        await Network.Until(() => cluster.State.Members.Count == 2, S(120));

        // Until the last timers of the connections are over.
        await Network.Advance(S(400));

        GC.Collect();
        Assert.Empty(parts.Select(part => part.Target?.GetType().Name).OfType<string>());
        GC.KeepAlive(actor);
    }

    [Fact]
    public void The_path_in_a_reference_does_not_keep_the_numbers_of_a_connection()
    {
        var path = new EnvelopePart([1], PartKind.Actor);
        var table = Number(path);

        GC.Collect();

        Assert.False(table.IsAlive);
        GC.KeepAlive(path);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference Number(EnvelopePart path)
    {
        var table = new NumberTable(new(capacity: 1, highWatermark: 1), epoch: 0, new(() => []));
        Assert.Equal(1, path.NumberIn(table)!.Number);
        return new(table);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference[] PartsOf(SimulatedNode node, Address member)
    {
        var peer = NodeWiring.Of(node.System)!.Peers.Find(member)!;
        return [new(peer), new(peer.Snapshot.Link), new(node.Udp.Core.Inbound.DialersAt(peer.Name)[0])];
    }
}
