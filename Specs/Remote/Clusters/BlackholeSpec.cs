using ActorUdp.Remote;
using ActorUdp.Specs.Remote.Paths;
using Akka.Cluster;
using Akka.Remote.Transport;
using Direction = Akka.Remote.Transport.ThrottleTransportAdapter.Direction;

namespace ActorUdp.Specs.Remote.Clusters;

/// <summary>
/// A partition as Akka's TestConductor makes it: only one end of each link gets the command. This spec has a real failure
/// detector. Nobody is downed automatically, so a false suspicion only delays it.
/// </summary>
[Trait("Category", "Slow")]
public sealed class BlackholeSpec
{
    private const string Settings = TestAdaptersSpec.Adapters + """
        akka.cluster.downing-provider-class = ""
        actor-udp { fast-failover = on, busy-node-patience = 5 m }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(Direction.Both, true)]
    [InlineData(Direction.Send, false)]
    public async Task A_member_behind_a_blackhole_is_silent_and_learns_nothing(Direction direction, bool isAtMinority)
    {
        await using var cluster = new ClusterOfNodes(pause: "3 s");
        var a = await cluster.Add(Remoting.Udp, settings: Settings);
        var b = await cluster.Add(Remoting.Udp, settings: Settings);

        // If only messages to c are dropped, its gossip arrives until the others miss it. They would adopt its suspicions.
        const string Later = "akka.cluster.failure-detector.acceptable-heartbeat-pause = 7 s";
        var c = await cluster.Add(Remoting.Udp, settings: $"{Settings}\n{Later}");
        TestProbe ended = a.Subscribe(typeof(MemberEnded)), quarantined = c.Subscribe(typeof(ThisActorSystemQuarantinedEvent));

        await Set(Blackhole.Instance);
        await Task.WhenAll(Misses(a, c), Misses(b, c), Misses(c, a, b));
        await Set(Unthrottled.Instance);
        await Task.WhenAll(Misses(a), Misses(b), Misses(c));

        await Set(Blackhole.Instance);
        await Misses(a, c);
        Cluster.Get(a.System).Down(c.Address);
        await Misses(a);
        await quarantined.ExpectNoMsgAsync(TimeSpan.FromSeconds(3));
        await Misses(c, a, b);
        Assert.Equal(MemberStatus.Up, Cluster.Get(c.System).SelfMember.Status);

        await Set(Unthrottled.Instance);
        await c.System.WhenTerminated.WaitAsync(_timeout);
        Assert.False(ended.HasMessages);

        async Task Set(ThrottleMode mode)
        {
            foreach (var other in (RemoteNode[])[a, b])
            {
                var (node, target) = isAtMinority ? (c, other) : (other, c);
                var transport = ((IRemoteActorRefProvider)node.Provider).Transport;
                Assert.True(await transport.ManagementCommand(new SetThrottle(target.Address, direction, mode)));
            }
        }
    }

    private static Task Misses(RemoteNode node, params RemoteNode[] others) => Eventually.Holds(
        () => Cluster.Get(node.System).State.Unreachable.Select(member => member.Address).ToHashSet()
                .SetEquals(others.Select(other => other.Address))
            && others.All(other => NodeWiring.Of(node.System)!.Statuses.IsSilent(other.Address)),
        () => $"{node.Address} must miss {others.Length}, but sees {string.Join(", ", RemotePeerStatus.Of(node.System))}. "
            + $"Unreachable: {string.Join(", ", Cluster.Get(node.System).State.Unreachable)}.");
}
