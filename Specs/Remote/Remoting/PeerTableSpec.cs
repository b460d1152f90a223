using System.Net;
using System.Runtime.Serialization;
using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote;

/// <summary>What a node remembers about others, and when it forgets them.</summary>
public sealed class PeerTableSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);
    private static readonly ManualResetEventSlim _mayRead = new();

    private readonly Firewall _firewall = new();
    private readonly RemoteNode _node;

    public PeerTableSpec() =>
        _node = RemoteNode.Start("node", settings: "actor-udp.maximum-inbound-connections-per-host = 4", firewall: _firewall);

    private NodeWiring Remoting => NodeWiring.Of(_node.System)!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_node_that_only_messages_name_is_forgotten()
    {
        const int Named = 100;
        using var peer = Connect();
        var deadLetters = _node.Subscribe(typeof(DeadLetter));
        var echo = _node.Echo("echo");
        using var closed = new ClosedPorts();
        for (var i = 0; i < Named; i++)
            peer.SendRecord(Records.Message(PathOf(echo), $"akka.tcp://x@127.0.0.1:{closed.Next()}/user/x", [1]));

        // Those beyond the limit at once, and the others when it is known that nobody listens.
        for (var i = 0; i < Named; i++)
            await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: byte[] }, _timeout);
        await Eventually.Holds(() => Remoting.Peers.Count == 0, () => $"{Remoting.Peers.Count} nodes are still known.");
    }

    [Fact]
    public async Task The_limits_of_a_peer_that_names_a_node_do_not_apply_to_the_application()
    {
        await using var other = RemoteNode.Start("other");
        other.Echo("echo");
        using var peer = Connect();
        var echo = _node.Echo("echo");
        peer.SendRecord(Records.Message(PathOf(echo), $"{other.Address}/user/x", [1]));
        await Eventually.Holds(() => Remoting.Peers.Find(other.Address) is not null, () => "The node wasn't named.");

        await _node.Resolve(other, "echo");

        Assert.True(Remoting.Peers.Find(other.Address)!.Link().IsRequested);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_peer_cannot_answer_for_another_one()
    {
        using var peer = Connect();
        var deadLetters = _node.Subscribe(typeof(DeadLetter));
        using var closed = new ClosedPorts();
        Address missing = new("akka.tcp", "x", "127.0.0.1", closed.Next());
        _node.Provider.ResolveActorRef($"{missing}/user/x").Tell("lost");
        var other = Remoting.Peers.Of(missing);

        var attempts = 0;
        await Eventually.Holds(
            () =>
            {
                var question = 2 + (2 * (attempts++ % 5));
                Answer(peer, new ActorIdentity($"{question} {missing}/system/actor-udp", null));
                Answer(peer, new ActorIdentity($"{question} {missing}/system", deadLetters));
                Assert.False(other.Snapshot.UsesAkkaRemote);
                return deadLetters.HasMessages;
            },
            () => "The message isn't given up.");
    }

    [Fact]
    public async Task Messages_arrive_although_their_connection_closes()
    {
        await using var other = RemoteNode.Start("other");
        other.Echo("echo");
        var echo = await _node.Resolve(other, "echo");
        for (var i = 0; i < 10; i++)
        {
            var link = Remoting.Peers.Of(other.Address).Link();
            var closed = link.Close(CloseReason.Requested);
            await Eventually.Holds(
                () => link.Connection.State != OutboundState.Established || closed.IsCompleted,
                () => "The connection doesn't close.");

            Assert.Equal(i, await echo.Ask<int>(i, TimeSpan.FromSeconds(20)));
        }
    }

    private void Answer(HostilePeer peer, ActorIdentity answer)
    {
        var serializer = _node.System.Serialization.FindSerializerFor(answer);
        peer.SendRecord(Records.Message(
            WireRecordKind.Message,
            $"{_node.Address}/system/actor-udp",
            null,
            serializer.Identifier,
            serializer.ToBinary(answer),
            manifest: Serialization.ManifestFor(serializer, answer)));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(false, true)]
    public async Task Messages_stay_in_order_when_a_new_connection_replaces_one(bool isClosed, bool endsOnTcp)
    {
        await using var other = RemoteNode.Start("other");
        var probe = other.Probe("probe");
        var target = _node.Provider.ResolveActorRef(probe.Ref.Path.ToStringWithAddress(other.Address));
        await target.Ask<ActorIdentity>(new Identify(0), _timeout);
        _mayRead.Reset();
        target.Tell(new SlowlyRead(0));
        var sent = 0;
        for (var i = 0; i < 4; i++)
        {
            for (var j = 0; j < 100; j++)
                target.Tell(++sent);
            await AllConfirmed(other);
            _firewall.IsClosed = endsOnTcp && i >= 2;
            var link = Remoting.Peers.Of(other.Address).Link();
            if (isClosed)
            {
                await link.Close(CloseReason.Requested);
            }
            else
            {
                // The other node isn't told.
                link.Drop(UndeliveredReason.GaveUp);
                await Eventually.Holds(() => link.IsRemoved, () => "The connection still exists.");
            }
        }
        _mayRead.Set();
        await probe.ExpectMsgAsync<SlowlyRead>(_timeout);
        for (var number = 1; number <= sent; number++)
            Assert.Equal(number, await probe.ExpectMsgAsync<int>(_timeout));
    }

    private Task AllConfirmed(RemoteNode other) => Eventually.Holds(
        () => Remoting.Peers.Of(other.Address) is
        { HasWaiting: false, Snapshot: { IsConnected: true, Link.Connection: { Epoch: not 0, IsDrained: true } } },
        () => "Messages are not confirmed.");

    private sealed record SlowlyRead(int Number)
    {
        [OnDeserialized]
        private void OnRead(StreamingContext context) => _mayRead.Wait(_timeout);
    }

    private HostilePeer Connect()
    {
        var peer = new HostilePeer(new IPEndPoint(IPAddress.Loopback, _node.Address.Port!.Value));
        Assert.True(peer.Connect());
        return peer;
    }

    private string PathOf(IActorRef actor) => actor.Path.ToStringWithAddress(_node.Address);
}
