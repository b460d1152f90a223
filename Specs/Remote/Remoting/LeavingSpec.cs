using ActorUdp.Remote;
using Akka.Cluster;

namespace ActorUdp.Specs.Remote;

/// <summary>Nodes that terminate, or that the cluster removes.</summary>
[Trait("Category", "Slow")]
public sealed class LeavingSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(Remoting.Udp, false)]
    [InlineData(Remoting.Udp, true)]
    [InlineData(Remoting.DotNetty, false)]
    public async Task A_node_that_answers_its_first_message_and_terminates_delivers_the_answer(Remoting remoting, bool blocksUdp)
    {
        // The defaults of 2 and 5 s can be too short on a busy machine.
        const string Settings = """
            akka.remote.flush-wait-on-shutdown = 1 m
            akka.coordinated-shutdown.phases.before-actor-system-terminate.timeout = 1 m
            """;
        await using var asker = RemoteNode.Start("asker", remoting, Settings);
        for (var i = 0; i < 5; i++)
        {
            var node = RemoteNode.Start("node", remoting, Settings, firewall: new Firewall { IsClosed = blocksUdp });
            node.System.ActorOf(Props.Create(() => new AnswersOnce()), "once");
            Assert.Equal(i, await asker.Provider.ResolveActorRef($"{node.Address}/user/once").Ask<int>(i, _timeout));
            await node.System.WhenTerminated.WaitAsync(_timeout);
        }
    }

    [Fact]
    public async Task Nobody_contacts_a_member_that_has_left()
    {
        await using var cluster = new ClusterOfNodes();
        var first = await cluster.Add(Remoting.Udp);
        var second = await cluster.Add(Remoting.Udp);
        var gone = await cluster.Add(Remoting.Udp);
        var address = gone.Address;
        await gone.DisposeAsync();
        RemoteNode[] others = [first, second];
        await Eventually.Holds(
            () => others.All(node => Cluster.Get(node.System).State.Members.All(member => !member.Address.Equals(address))),
            () => "The member wasn't removed.");

        await Eventually.Holds(
            () => others.All(node => NodeWiring.Of(node.System) is { } remoting
                && remoting.Peers.Find(address) is null
                && remoting.Local.Core.Outbound.All(peer => peer.Peer.Port != address.Port)),
            () => "The other members still try to reach it.");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Messages_wait_for_a_process_at_the_address_of_a_removed_member(bool isMember)
    {
        const int RemovedUid = 7;
        var firewall = new Firewall();
        await using var node = RemoteNode.Start("node", firewall: firewall);
        await using var next = RemoteNode.Start("next");
        TestProbe here = node.Probe("here"), there = next.Probe("there");
        next.Provider.ResolveActorRef($"{node.Address}{here.Ref.Path.ToStringWithoutAddress()}").Tell("hello");
        await here.ExpectMsgAsync("hello", _timeout);

        // The first dial takes some time, because only TCP works.
        firewall.IsClosed = true;
        var peer = NodeWiring.Of(node.System)!.Peers.Of(next.Address);
        peer.Post((known, _) => known.OnMemberRemoved(peer, RemovedUid));
        if (isMember)
            peer.Post((known, _) => known.ForgetRemoval());
        node.Provider.ResolveActorRef($"{next.Address}{there.Ref.Path.ToStringWithoutAddress()}").Tell("waits");
        await there.ExpectMsgAsync("waits", _timeout);
    }

    /// <summary>Terminates its actor system after its first answer.</summary>
    public sealed class AnswersOnce : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            Sender.Tell(message);
            Context.System.Terminate();
        }
    }
}
