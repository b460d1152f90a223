using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Attackers that claim addresses, flood, replay or redirect can't harm other connections.</summary>
public sealed class HostilePeerSpec
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_that_claims_the_address_of_a_peer_does_not_end_its_connection(bool isUnix)
    {
        await using var node = Node.Start("node", isUnix);
        await using var victim = Node.Start("victim", isUnix);
        var inbox = node.Named("inbox");
        var events = victim.Events<TransportEvent>();
        var remote = victim.Open(node, "inbox");
        remote.TrySend("before");
        Assert.Equal("before", await inbox.NextText());
        await events.Next<PeerConnected>();
        var connection = node.Udp.Core.Inbound.Single().Connection.LocalConnectionId;

        for (var i = 0; i < 10; i++)
        {
            using var claimant = new HostilePeer(node.EndPoint, victim.Address.HostAndPort);
            Assert.True(claimant.Connect());
            remote.TrySend("after " + i);
            Assert.Equal("after " + i, await inbox.NextText());
        }
        Assert.NotNull(node.Udp.Core.Connections.Find(connection));
        events.AssertNoMore();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_that_claims_the_address_of_a_peer_can_not_say_goodbye_for_it(bool isUnix)
    {
        await using var node = Node.Start("node", isUnix);
        await using var peer = Node.Start("peer", isUnix);
        var closed = node.Events<PeerClosed>();
        var left = node.Events<PeerLeft>();
        await node.Udp.ConnectAsync(peer.Address);

        using var claimant = new HostilePeer(node.EndPoint, peer.Address.HostAndPort);
        Assert.True(claimant.Connect());
        claimant.Connection.Close(CloseReason.Shutdown, HostilePeer.Now);
        claimant.Run(() => claimant.Connection.State == OutboundState.Closed);

        Assert.Equal(peer.Address, (await left.Next()).Peer);
        closed.AssertNoMore();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Two_nodes_that_advertise_one_address_keep_their_connections(bool isUnix)
    {
        var time = new FastForwardTime();
        await using var node = Node.Start("node", time, "", Node.NewAddress(isUnix));
        var inbox = node.Named("inbox");
        var shared = Node.NewAddress(isUnix);
        var settings = shared.UnixPath is null ? "public-hostname = shared, public-port = 9999" : "";
        await using var first = Node.Start("first", new FastForwardTime(), settings, shared);
        if (shared.UnixPath is { } path)
        {
            // The first node would create its file again after five seconds, but its clock doesn't get there.
            File.Delete(path);
        }
        await using var second = Node.Start("second", settings, shared);
        var warnings = node.Events<Akka.Event.Warning>();
        var connected = first.Events<PeerConnected>();

        for (var i = 0; i < 20; i++)
        {
            first.Open(node, "inbox").TrySend("first");
            Assert.Equal("first", await inbox.NextText());
            second.Open(node, "inbox").TrySend("second");
            Assert.Equal("second", await inbox.NextText());
        }
        await connected.Next();
        connected.AssertNoMore();
        time.Pass(TimeSpan.FromSeconds(10));
        var warning = (await warnings.Next()).ToString();
        Assert.Contains($"2 nodes advertise the same address {first.Address.HostAndPort}", warning, StringComparison.Ordinal);
        Assert.Contains(
            shared.UnixPath is null ? "Set actor-udp.public-hostname and actor-udp.public-port" : "Set actor-udp.hostname",
            warning,
            StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_host_that_claims_the_uid_of_a_peer_does_not_get_its_replies(bool isUnix)
    {
        await using var node = Node.Start("node", isUnix, Node.ShortShutdown);
        var inbox = node.Named("inbox");
        await using var client = Node.Start("client", isUnix, "advertise = off");
        var replies = client.Named("replies");
        client.Open(node, "inbox", "replies").TrySend("question");
        var question = await inbox.Next();

        using var claimant = new HostilePeer(node.EndPoint, uid: client.Udp.Uid);
        Assert.True(claimant.Connect());
        question.ReplyTo!.TrySend("answer");

        Assert.Equal("answer", await replies.NextText());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("connected", false)]
    [InlineData("shared", false)]
    [InlineData("connected", true)]
    public async Task A_hello_that_is_replayed_to_another_node_does_not_end_the_connection(string socket, bool isUnix)
    {
        await using var node = Node.Start("node", isUnix, $"send-socket = {socket}, {Node.ShortShutdown}");
        using var peer = new ManualListener(Node.NewAddress(isUnix).Host);
        using var other = new MuteSocket(isUnix);
        var events = node.Events<TransportEvent>();
        var remote = node.Udp.Open(PeerAddress.Parse(peer.Address), ChannelKind.Ordinary, "inbox");
        remote.TrySend("before");
        peer.Run(() => peer.Messages == 1);
        await events.Next<PeerConnected>();

        // The peer doesn't answer, so the node asks whether it is still the same. The other node answers instead.
        remote.TrySend("after");
        var hello = peer.CaptureHello(out var source);
        var retry = new byte[Datagram.HelloMinimumSize];
        var length = new RetryMessage { Uid = 1, Cookie = new byte[8], Fields = new() { Version = 2 } }
            .Write(retry, hello.ConnectionId, hello.PacketNumber);
        other.Socket.SendTo(retry.AsSpan(0, length), SocketFlags.None, source);
        other.Socket.SendTo(retry.AsSpan(0, length), node.EndPoint);

        peer.Run(() => peer.Messages == 2);
        events.AssertNoMore();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Forged_source_addresses_get_no_more_bytes_than_they_send(bool isUnix)
    {
        await using var node = Node.Start("node", isUnix);
        using var dialer = new HostilePeer(node.EndPoint);
        Assert.True(dialer.Connect());
        using var mute = new MuteSocket(isUnix);
        var victim = mute.Socket;

        // Sending from the victim's socket has the same effect as forging its address.
        long sent = 0;
        for (var i = 0; i < 100; i++)
        {
            dialer.Connection.Send(new OutboundMessage { Lane = LaneIds.FirstOrdinary, Body = new byte[1] }, out _);
            dialer.Transmit(datagram =>
            {
                victim.SendTo(datagram, node.EndPoint);
                sent += datagram.Length;
            });
            dialer.Receive();
        }
        long received = 0;
        var buffer = new byte[ushort.MaxValue];
        while (victim.Poll(TimeSpan.FromMilliseconds(500), SelectMode.SelectRead))
            received += victim.Receive(buffer);
        Assert.InRange(received, 1, sent);
        var isDrained = SpinWait.SpinUntil(
            () =>
            {
                dialer.Receive();
                return dialer.Connection.IsDrained;
            },
            TimeSpan.FromSeconds(20));
        Assert.True(isDrained, "acknowledgements go to the validated address");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_handshake_flood_from_one_host_neither_blocks_new_peers_nor_ends_active_connections(bool isUnix)
    {
        await using var node = Node.Start(
            "node", isUnix, "maximum-inbound-connections = 10, maximum-inbound-connections-per-host = 6");
        var inbox = node.Named("inbox");
        await using var busy = Node.Start("busy", isUnix);
        busy.Open(node, "inbox").TrySend("one");
        Assert.Equal("one", await inbox.NextText());
        var used = node.Udp.Core.Inbound.Single().Connection.LocalConnectionId;

        for (var i = 0; i < 40; i++)
        {
            using var flood = new HostilePeer(node.EndPoint, local: i % 2 == 0 ? "127.0.0.1" : "127.0.0.2");
            Assert.True(flood.Connect());
            Assert.InRange(node.Udp.Core.Connections.InboundCount, 1, 10);
        }
        await using var late = Node.Start("late", isUnix);
        late.Open(node, "inbox").TrySend("late");
        Assert.Equal("late", await inbox.NextText());
        Assert.NotNull(node.Udp.Core.Connections.Find(used));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Links_created_for_replies_are_removed_when_their_clients_stop(bool isUnix)
    {
        await using var node = Node.Start("node", isUnix, Node.ShortShutdown);
        node.Udp.RegisterEcho();
        for (var i = 0; i < 5; i++)
        {
            await using var client = Node.Start("client", isUnix);
            Assert.Equal("hi", await client.Udp.Ask(node.Address, "echo", "hi"));
        }
        await Task.Run(() => SpinWait.SpinUntil(
            () => node.Udp.Core.Outbound.Count == 0 && node.Udp.Core.Connections.InboundCount == 0, TimeSpan.FromSeconds(20)));
        Assert.Empty(node.Udp.Core.Outbound);
        Assert.Empty(node.Udp.Core.Inbound);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Peers_named_by_messages_get_limited_traffic_and_are_removed()
    {
        await using var node = Node.Start(
            "node",
            "heartbeat-interval = 100 ms, unreachable-timeout = 400 ms, give-up-timeout = 2 s, idle-timeout = 1 m, "
            + "handshake-timeout = 1 s, maximum-inbound-connections-per-host = 64");
        NamedPeers.Register(node);
        using var victim = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        victim.Bind(new IPEndPoint(IPAddress.Any, 0));
        using var dialer = new HostilePeer(node.EndPoint);
        Assert.True(dialer.Connect());

        for (var i = 0; i < 300; i++)
        {
            // Many addresses that all lead to the same victim.
            NamedPeers.Send(dialer, $"127.0.{i / 250}.{(i % 250) + 1}:{((IPEndPoint)victim.LocalEndPoint!).Port}");
        }
        dialer.Run(() => dialer.Connection.IsDrained);
        await Task.Run(() => SpinWait.SpinUntil(() => node.Udp.Core.Outbound.Count > 0, TimeSpan.FromSeconds(20)));
        Assert.InRange(node.Udp.Core.Outbound.Count, 1, 64);

        dialer.Run(() => node.Udp.Core.Outbound.Count == 0);
        long received = 0;
        var buffer = new byte[ushort.MaxValue];
        while (victim.Available > 0)
            received += victim.Receive(buffer);
        Assert.InRange(received, 0, 3 * dialer.BytesSent);
    }
}
