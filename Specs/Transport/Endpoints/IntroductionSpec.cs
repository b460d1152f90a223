using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>
/// Peers that received messages name: as the dialer's advertised address, or in the message, as those of ActorUdp.Remote do.
/// </summary>
public sealed class IntroductionSpec
{
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Replies_reach_all_clients_that_a_gateway_names()
    {
        await using var service = Node.Start("service");
        NamedPeers.Register(service);
        await using var gateway = Node.Start("gateway");
        var channel = gateway.Open(service, NamedPeers.Recipient);
        for (var i = 0; i < 12; i++)
        {
            await using var client = Node.Start("client");
            var inbox = client.Named(NamedPeers.Target);

            channel.TrySend(client.Address.HostAndPort);

            Assert.Equal(client.Address.HostAndPort, await inbox.NextText());
        }
    }

    [Fact]
    public async Task Messages_of_the_application_reach_a_peer_that_an_attacker_has_named()
    {
        await using var node = Node.Start("node", Node.ShortShutdown);
        NamedPeers.Register(node);
        await using var peer = Node.Start("peer");
        var inbox = peer.Named("inbox");
        using var mute = new MuteSocketOfAllAddresses();
        using var attacker = new HostilePeer(node.EndPoint);
        Assert.True(attacker.Connect());
        for (var i = 1; i <= 40; i++)
            NamedPeers.Send(attacker, $"127.0.1.{i}:{mute.Port}");
        NamedPeers.Send(attacker, peer.Address.HostAndPort);
        attacker.Run(() => attacker.Connection.IsDrained);
        await Task.Run(
            () => SpinWait.SpinUntil(() => node.Udp.Core.Outbound.Find(peer.Address) is not null, TimeSpan.FromSeconds(20)));

        node.Open(peer, "inbox").TrySend("hello");

        Assert.Equal("hello", await inbox.NextText());
    }

    [Fact]
    public async Task A_client_gets_replies_while_an_attacker_at_its_host_names_peers_that_do_not_answer()
    {
        await using var node = Node.Start("node", Node.ShortShutdown);
        node.Udp.RegisterEcho();
        NamedPeers.Register(node);
        using var mute = new MuteSocketOfAllAddresses();
        using var attacker = new HostilePeer(node.EndPoint);
        Assert.True(attacker.Connect());
        for (var i = 1; i <= 100; i++)
            NamedPeers.Send(attacker, $"127.0.1.{i}:{mute.Port}");
        attacker.Run(() => attacker.Connection.IsDrained);
        await using var client = Node.Start("client");

        Assert.Equal("hi", await client.Udp.Ask(node.Address, "echo", "hi"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_first_question_of_a_client_is_answered_although_its_address_did_not_answer_before()
    {
        // Replies are accepted for this time after the client has connected. A busy machine needs more than a second.
        await using var node = Node.Start("node", "handshake-timeout = 4 s");
        var replied = new TaskCompletionSource<SendResult>(TaskCreationOptions.RunContinuationsAsynchronously);
        node.Udp.Register(
            "echo", (in ReceivedPayload message) => replied.TrySetResult(message.ReplyTo!.TrySend(message.Payload)));
        NamedPeers.Register(node);
        using var attacker = new HostilePeer(node.EndPoint);
        Assert.True(attacker.Connect());
        PeerAddress address;
        using (var mute = new ManualListener("127.0.0.1"))
        {
            address = PeerAddress.Parse(mute.Address);
            NamedPeers.Send(attacker, mute.Address);
            attacker.Run(() => node.Udp.Core.Outbound.Find(address)?.Connection.State == OutboundState.BackingOff);
        }
        await using var client = Node.Start("client", at: address);
        var answer = client.Udp.Ask(node.Address, "echo", "hi");

        Assert.Equal(SendResult.Accepted, await replied.Task.WaitAsync(TimeSpan.FromSeconds(20)));
        Assert.Equal("hi", await answer);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_client_gets_a_reply_although_a_datagram_from_before_its_start_is_refused()
    {
        await using var node = Node.Start("node", $"path = udp, {Node.ShortShutdown}");
        node.Udp.RegisterEcho();
        NamedPeers.Register(node);
        using var attacker = new HostilePeer(node.EndPoint);
        Assert.True(attacker.Connect());
        using var listener = new ManualListener("127.0.0.1");
        NamedPeers.Send(attacker, listener.Address);
        OutboundLink? link = null;
        attacker.Run(() =>
            (link = node.Udp.Core.Outbound.Find(PeerAddress.Parse(listener.Address)))?.Connection.State == OutboundState.Dialing);
        link!.OnRefused();
        attacker.Run(() => link.Connection.Refusal == SendResult.NotConnected);

        using var client = new HostilePeer(node.EndPoint, listener.Address);
        Assert.True(client.Connect());
        client.Run(() => link.Connection.Refusal is null && link.Connection.IsExpected(node.Udp.Core.Services.Clock.Now));
        link.OnRefused();
        client.Send("echo", [], "x");
        client.Run(() => client.Connection.IsDrained);

        // The first message is that of the attacker.
        listener.Run(() => listener.Messages == 2);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_hundred_clients_of_one_host_that_ask_at_the_same_time_get_answers()
    {
        const int Count = 100;
        await using var node = Node.Start("node", Node.ShortShutdown);
        node.Udp.RegisterEcho();
        List<ManualListener> listeners = [];
        List<HostilePeer> dialers = [];
        for (var i = 0; i < Count; i++)
        {
            var listener = new ManualListener("127.0.0.1");
            var dialer = new HostilePeer(node.EndPoint, listener.Address);
            Assert.True(dialer.Connect());
            listeners.Add(listener);
            dialers.Add(dialer);
        }
        foreach (var dialer in dialers)
        {
            dialer.Send("echo", [], "x");
            var isSent = false;
            dialer.Run(() => isSent | !(isSent = true));
        }
        var watch = Stopwatch.StartNew();
        while (listeners.Sum(l => l.Messages) < Count && watch.Elapsed < TimeSpan.FromSeconds(15))
        {
            listeners.ForEach(l => l.Receive());
            await Task.Delay(1);
        }
        var answered = listeners.Count(l => l.Messages > 0);
        listeners.ForEach(l => l.Dispose());
        dialers.ForEach(d => d.Dispose());
        Assert.Equal(Count, answered);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_host_can_not_make_a_node_open_any_number_of_connections()
    {
        using var listener = new ManualListener("127.0.0.1");
        var names = new FaultyNetwork { Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Loopback]) };
        await using var node = Node.Start(
            "node", names, $"maximum-inbound-connections = 100, maximum-inbound-connections-per-host = 10, {Node.ShortShutdown}");
        NamedPeers.Register(node);
        using var attacker = new HostilePeer(node.EndPoint);
        Assert.True(attacker.Connect());
        var most = 0;
        for (var i = 0; i < 500; i++)
        {
            NamedPeers.Send(attacker, $"a{i}.test:{listener.Port}", padding: 2_000);
            attacker.Run(() => attacker.Connection.IsDrained);
            for (var j = 0; j < 10; j++)
                listener.Receive();
            most = Math.Max(most, node.Udp.Core.Outbound.Count);
        }
        Assert.InRange(most, 1, 100);
    }

    private sealed class MuteSocketOfAllAddresses : IDisposable
    {
        private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);

        public MuteSocketOfAllAddresses() => _socket.Bind(new IPEndPoint(IPAddress.Any, 0));

        public int Port => ((IPEndPoint)_socket.LocalEndPoint!).Port;

        public void Dispose() => _socket.Dispose();
    }
}
