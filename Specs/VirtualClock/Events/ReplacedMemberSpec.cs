using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;

namespace ActorUdp.Specs.VirtualClock.Events;

/// <summary>If one gossip replaces a member, Akka 1.5.75 publishes the successor first, and later versions the removal.</summary>
public sealed class ReplacedMemberSpec
{
    private const string Clustered = "akka.actor.provider = cluster\nakka.cluster.seed-nodes = []";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_wait_for_the_successor_in_either_order(bool isRemovalFirst)
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        var observer = await Witness.Start(network, "a", Clustered);
        await Witness.Start(network, "b", Clustered);
        var removed = new ClusterEvent.MemberRemoved((await Join(network)).Copy(MemberStatus.Removed), MemberStatus.Down);
        await network.Crash("b");
        await network.Restart("b");
        var successor = await Witness.Attach(network, "b");
        var added = new ClusterEvent.MemberUp(await Join(network));
        var feature = network["a"].System.ActorSelection("/system/actor-udp-cluster");
        await network.Until(feature.ResolveOne(TimeSpan.FromSeconds(1)), TimeSpan.FromSeconds(1));
        network.Isolate("b");

        object[] changes = isRemovalFirst ? [removed, added] : [added, removed];
        await network.AtOnce(() => Array.ForEach(changes, change => feature.Tell(change)));
        await network.Advance(TimeSpan.FromMilliseconds(100));
        await network.AtOnce(() => observer.Provider.ResolveActorRef($"{added.Member.Address}/user/inbox-0").Tell("welcome"));
        await network.Advance(TimeSpan.FromSeconds(2));
        network.HealAll();

        await network.Until(() => successor.All<string>() is ["welcome"], TimeSpan.FromSeconds(10));
    }

    private static async Task<Member> Join(SimulatedNetwork network)
    {
        var cluster = Cluster.Get(network["b"].System);
        await network.AtOnce(() => cluster.Join(cluster.SelfAddress));
        await network.Until(() => cluster.SelfMember.Status == MemberStatus.Up, TimeSpan.FromSeconds(10));
        return cluster.SelfMember;
    }
}
