using System.Diagnostics;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Hosts that use up the limits of inbound connections.</summary>
public sealed class InboundLimitsSpec
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_handshake_flood_does_not_end_a_connection_whose_first_message_is_arriving(bool isUnix)
    {
        await using var node = Node.Start("node", isUnix, "maximum-inbound-connections-per-host = 6");
        using var sender = new HostilePeer(node.EndPoint);
        Assert.True(sender.Connect());
        var connection = sender.Connection.RemoteConnectionId;
        sender.Connection.Send(new OutboundMessage { Lane = LaneIds.FirstOrdinary, Body = new byte[4 << 20] }, out _);
        var before = sender.BytesSent;
        sender.Run(() => sender.BytesSent > before + 20_000);
        Assert.False(sender.Connection.IsDrained);

        for (var i = 0; i < 10; i++)
        {
            using var flood = new HostilePeer(node.EndPoint);
            Assert.True(flood.Connect());
        }
        Assert.NotNull(node.Udp.Core.Connections.Find(connection));
    }

    [Fact]
    public async Task An_idle_peer_that_a_handshake_flood_replaced_connects_again()
    {
        await using var node = Node.Start("node", "maximum-inbound-connections = 10, maximum-inbound-connections-per-host = 6");
        var inbox = node.Named("inbox");
        await using var peer = Node.Start("peer");
        var events = peer.Events<TransportEvent>();
        await peer.Udp.ConnectAsync(node.Address);
        await events.Next<PeerConnected>();
        List<HostilePeer> flood = [];
        for (var i = 0; i < 12; i++)
        {
            flood.Add(new HostilePeer(node.EndPoint, local: $"127.0.0.{2 + i}"));
            Assert.True(flood[^1].Connect());
        }
        peer.Open(node, "inbox").TrySend("lost");
        await events.Next<MessagesUndelivered>();
        peer.Open(node, "inbox").TrySend("hello");

        Assert.Equal("hello", await inbox.NextText());
        flood.ForEach(f => f.Dispose());
    }

    [Fact]
    public async Task Hosts_that_fill_all_connections_do_not_block_new_peers()
    {
        await using var node = Node.Start("node", "maximum-inbound-connections = 10, maximum-inbound-connections-per-host = 6");
        var inbox = node.Named("inbox");
        List<HostilePeer> flood = [];
        for (var i = 0; i < 10; i++)
        {
            var peer = new HostilePeer(node.EndPoint, local: $"127.0.0.{2 + i}");
            flood.Add(peer);
            Assert.True(peer.Connect());
        }
        await using var late = Node.Start("late");
        late.Open(node, "inbox").TrySend("late");

        Assert.Equal("late", await inbox.NextText());
        flood.ForEach(peer => peer.Dispose());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Replayed_datagrams_do_not_keep_the_connection_of_a_crashed_client(bool isUnix)
    {
        await using var node = Node.Start(
            "node",
            isUnix,
            "heartbeat-interval = 100 ms, unreachable-timeout = 400 ms, give-up-timeout = 500 ms, idle-timeout = 1 s");
        using var client = new HostilePeer(node.EndPoint);
        Assert.True(client.Connect());
        client.Connection.Send(new OutboundMessage { Lane = LaneIds.FirstOrdinary, Body = new byte[1] }, out _);
        using var attacker = new MuteSocket(isUnix);
        byte[] captured = [];
        client.Transmit(datagram => captured = datagram);

        // If they kept it, this would never end.
        var watch = Stopwatch.StartNew();
        do
        {
            Assert.True(watch.Elapsed < TimeSpan.FromSeconds(20), "The connection is still there.");
            attacker.Socket.SendTo(captured, node.EndPoint);
        }
        while (!SpinWait.SpinUntil(() => node.Udp.Core.Connections.InboundCount == 0, TimeSpan.FromMilliseconds(50)));
    }
}
