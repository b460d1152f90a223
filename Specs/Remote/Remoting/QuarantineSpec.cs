using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.Remote;

/// <summary>Nodes that refuse messages from an incarnation of another node.</summary>
public sealed class QuarantineSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task The_next_message_after_a_quarantine_does_not_arrive(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        var atB = b.Probe("target");
        var toB = a.Provider.ResolveActorRef($"{b.Address}/system/target");
        toB.Tell("first");
        await atB.ExpectMsgAsync("first", _timeout);
        var deadLetters = a.Subscribe(typeof(DeadLetter));

        ((IRemoteActorRefProvider)a.Provider).Transport.Quarantine(b.Address, b.Uid);
        toB.Tell("blocked");

        await deadLetters.FishForMessageAsync(letter => letter is DeadLetter { Message: "blocked" }, _timeout);
        Assert.False(atB.HasMessages);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_quarantine_is_published_once_also_while_Akka_connects_to_the_node(bool isConnecting)
    {
        using var mute = new TcpListener(IPAddress.Loopback, 0);
        mute.Start();
        var a = Start("a", Remoting.Udp, "akka.remote.dot-netty.tcp.connection-timeout = 2 m");
        var other = new Address("akka.tcp", "b", "127.0.0.1", ((IPEndPoint)mute.LocalEndpoint).Port);
        var events = a.Subscribe(typeof(QuarantinedEvent));
        if (isConnecting)
            a.Provider.ResolveActorRef($"{other}/system/actor-udp").Tell(new Identify(0));
        using var connection = isConnecting ? await mute.AcceptSocketAsync().WaitAsync(_timeout) : null;

        for (var uid = 1; uid <= 3; uid++)
        {
            ((IRemoteActorRefProvider)a.Provider).Quarantine(other, uid);

            var published = await events.ExpectMsgAsync<QuarantinedEvent>(_timeout);
            Assert.Equal((other, uid), (published.Address, published.Uid));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_node_that_shuts_down_can_quarantine_others()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp), plain = Start("c", Remoting.DotNetty);
        await a.Reaches(b);
        await a.Reaches(plain);
        var deadLetters = a.Subscribe(typeof(DeadLetter));

        // From now on, it throws a RemoteTransportException for each message.
        await a.Provider.Transport.Shutdown().WaitAsync(_timeout);
        ((IRemoteActorRefProvider)a.Provider).Quarantine(b.Address, b.Uid);
        foreach (var other in (RemoteNode[])[b, plain])
        {
            a.Provider.ResolveActorRef($"{other.Address}/user/shop").Tell(other.Address);
            await deadLetters.FishForMessageAsync(
                letter => letter is DeadLetter { Message: Address to } && to == other.Address, _timeout);
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_quarantine_blocks_both_directions_until_the_node_restarts(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        TestProbe atA = a.Probe("target"), atB = b.Probe("target");
        var toA = b.Provider.ResolveActorRef($"{a.Address}/system/target");
        var toB = a.Provider.ResolveActorRef($"{b.Address}/system/target");
        toA.Tell("first");
        toB.Tell("first");
        await atA.ExpectMsgAsync("first", _timeout);
        await atB.ExpectMsgAsync("first", _timeout);
        var eventsOfA = a.Subscribe(typeof(QuarantinedEvent));
        var eventsOfB = b.Subscribe(typeof(ThisActorSystemQuarantinedEvent));
        var mistakesOfA = a.Subscribe(typeof(ThisActorSystemQuarantinedEvent));
        var refusalsOfA = a.Subscribe(typeof(PeerRejected));

        ((IRemoteActorRefProvider)a.Provider).Quarantine(b.Address, b.Uid);

        var quarantined = await eventsOfA.ExpectMsgAsync<QuarantinedEvent>(_timeout);
        Assert.Equal((b.Address, b.Uid), (quarantined.Address, quarantined.Uid));

        // B learns it when it connects again. Until then, messages that were on their way may arrive.
        await Eventually.Holds(
            () =>
            {
                toA.Tell("blocked");
                toB.Tell("blocked");
                return eventsOfB.HasMessages;
            },
            () => $"{b.Address} doesn't learn that it is quarantined.");
        var told = await eventsOfB.ExpectMsgAsync<ThisActorSystemQuarantinedEvent>(_timeout);
        Assert.Equal((b.Address, a.Address), (told.LocalAddress, told.RemoteAddress));
        toA.Tell("refused");
        toB.Tell("refused");
        if (remoting == Remoting.Udp)
        {
            // A has dialed B, and refuses it. A mistaken event would have come first.
            await refusalsOfA.ExpectMsgAsync<PeerRejected>(_timeout);
        }
        Assert.False(mistakesOfA.HasMessages);
        await b.DisposeAsync();
        var restarted = Start("b", remoting, port: b.Address.Port!.Value);
        await restarted.Reaches(a);
        await a.Reaches(restarted);
        restarted.Provider.ResolveActorRef($"{a.Address}/system/target").Tell("last");
        await atA.FishForMessageAsync(
            message =>
            {
                Assert.NotEqual("refused", message);
                return message is "last";
            },
            _timeout);
    }
}
