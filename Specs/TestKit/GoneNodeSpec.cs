using ActorUdp.Remote;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;

namespace ActorUdp.Specs.TestKit;

/// <summary>What a node stops doing for another one, after Akka's failure detectors have given that up.</summary>
public sealed class GoneNodeSpec : NetworkSpec
{
    [Fact]
    public async Task System_messages_to_a_node_that_never_answers_are_given_up()
    {
        var a = Network.CreateNode("a", "akka.actor.provider = remote");
        var b = (ExtendedActorSystem)Network.CreateNode("b", "akka.actor.provider = remote").System;
        var address = b.Provider.DefaultAddress;
        Network.Isolate("b");
        var missing = ((ExtendedActorSystem)a.System).Provider.ResolveActorRef($"{address}/user/echo");
        var watcher = CreateTestProbe(a.System);

        await watcher.WatchAsync(missing);
        await Network.Until(() => watcher.HasMessages, S(60));

        Assert.Equal(missing, Assert.Single(All<Terminated>(watcher)).ActorRef);
        var peer = NodeWiring.Of(a.System)!.Peers.Find(address)!;
        Assert.True(peer.HasWaiting);
        await Network.Until(() => !peer.HasWaiting, S(240));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Nobody_contacts_a_member_that_was_downed_and_removed()
    {
        const string Settings = """akka { actor.provider = cluster, cluster.seed-nodes = ["akka.tcp://shop@a:9000"] }""";
        SimulatedNode[] nodes = [.. "abc".Select(name => Network.CreateNode($"{name}", Settings))];
        var others = nodes[..2];
        var gone = Cluster.Get(nodes[2].System).SelfAddress;
        await Network.Until(() => nodes.All(node => MembersUp(node) == 3), S(60));

        await Network.Crash("c");
        await Network.AtOnce(() => Cluster.Get(nodes[0].System).Down(gone));
        await Network.Until(() => others.All(node => Cluster.Get(node.System).State.Members.Count == 2), S(60));

        await Network.Until(() => !others.Any(Contacts), S(60));

        bool Contacts(SimulatedNode node) => NodeWiring.Of(node.System)!.Peers.Find(gone) is not null
            || node.Udp.Core.Outbound.Any(link => link.Peer.Host == gone.Host);
    }

    private static int MembersUp(SimulatedNode node) =>
        Cluster.Get(node.System).State.Members.Count(member => member.Status == MemberStatus.Up);
}
