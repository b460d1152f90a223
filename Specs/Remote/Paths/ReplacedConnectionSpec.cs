using ActorUdp.Remote;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>A connection says which ones it replaces. Their messages are delivered first, and no others end.</summary>
public sealed class ReplacedConnectionSpec : TwoPathsSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_connection_to_a_second_name_replaces_none()
    {
        RemoteNode a = Start("a"), b = Start("b");
        await a.Reaches(b);
        var (core, dropped) = (NodeWiring.Of(b.System)!.Local.Core, b.Subscribe(typeof(MessageDropped)));
        var first =
            (InboundPeer)NodeWiring.Of(b.System)!.Flows.OriginOf(core.Inbound.Single(link => !link.Connection.Peer.IsOverFlow))!;

        // Without a channel, the handshake would refuse that name.
        await UdpTransport.Get(a.System).ConnectAsync(new PeerAddress("localhost", b.Address.Port!.Value)).WaitAsync(_timeout);
        a.System.ActorSelection($"{b.Address.WithHost("localhost")}/user").Tell("hello");
        await dropped.ExpectMsgAsync<MessageDropped>(_timeout);

        var lanes = Enumerable.Range(0, core.Services.Protocol.LaneCount).Select(first.Find).OfType<InboundLane>().ToArray();
        Assert.NotEmpty(lanes);
        Assert.All(lanes, lane => Assert.Equal(0UL, lane.Barrier));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_host_names_a_connection_over_TCP_waits_for_the_last_one_over_UDP()
    {
        const string Named = $"akka.remote.dot-netty.tcp.public-hostname = localhost\n{ObservedSerializer.Settings}";
        var firewall = new Firewall();
        RemoteNode a = Start("a", Named, firewall: firewall), b = Start("b", Named);
        var inbox = b.Probe();
        var (target, core) =
            (a.Provider.ResolveActorRef(inbox.Ref.Path.ToStringWithAddress(b.Address)), NodeWiring.Of(b.System)!.Local.Core);
        using SemaphoreSlim entered = new(0), released = new(0);
        ObservedSerializer.Observer.Of(b.System).Deserializing = message =>
        {
            if (message.Number == 1 && entered.Release() == 0)
                released.Wait(_timeout);
        };
        await a.Reaches(b);
        await a.HasPath(b.Address, RemotePath.Udp);
        target.Tell(new Numbered("e", 1));
        Assert.True(await entered.WaitAsync(_timeout));

        firewall.IsClosed = true;
        var link = NodeWiring.Of(a.System)!.Peers.Find(b.Address)!.Snapshot.Link!;
        link.Drop(UndeliveredReason.GaveUp);
        await Eventually.Holds(() => link.IsRemoved, () => "The link hasn't ended.");
        target.Tell(new Numbered("e", 2));
        InboundPeer? Next() =>
            core.Inbound.Where(next => next.Path.IsTcp).Select(NodeWiring.Of(core.Services.System)!.Flows.OriginOf)
                .OfType<InboundPeer>().FirstOrDefault();
        await Eventually.Holds(() => Next() is not null, () => "No message has arrived over TCP.");
        var waits = Next()!.MustWait(isControl: false);
        released.Release();

        Assert.True(waits);
        await inbox.ExpectMsgAsync(new Numbered("e", 1), _timeout);
        await inbox.ExpectMsgAsync(new Numbered("e", 2), _timeout);
    }
}
