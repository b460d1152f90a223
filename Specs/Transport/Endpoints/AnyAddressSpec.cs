using System.Net;
using System.Net.NetworkInformation;
using ActorUdp.Sockets;
using ActorUdp.Specs.Transport.Sockets;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>A node that listens on all addresses, with peers that use different ones.</summary>
public sealed class AnyAddressSpec
{
    // Small messages fit into one datagram, large ones need batches.
    private static readonly int[] _sizes = [10, 300_000, 100, 1_000_000, 1];

    [LinuxSocketTheory]
    [Trait("Category", "Slow")]
    [InlineData("0.0.0.0", "")]
    [InlineData("0.0.0.0", "maximum-datagram-size = 1200")]
    [InlineData("0.0.0.0", "send-socket = shared")]
    [InlineData("::", "")]
    [InlineData("::", "maximum-datagram-size = 1200")]
    public async Task Each_peer_is_answered_from_the_address_that_it_dials(string hostname, string settings)
    {
        await using var server = Node.Start("server", $"hostname = \"{hostname}\", {Node.ShortShutdown}, {settings}");
        server.Udp.RegisterEcho();
        string[] addresses = hostname == "::" ? ["127.0.0.2", "127.0.0.3", "::1"] : ["127.0.0.2", "127.0.0.3"];
        foreach (var address in addresses)
        {
            // The peer advertises no address, so replies must use the path of its own datagrams.
            await using var peer = Node.Start(
                "peer", $"advertise = off, {settings.Replace("send-socket = shared", "", StringComparison.Ordinal)}");
            var replies = peer.Named("replies");
            var echo = peer.Udp.Open(new PeerAddress(address, server.Address.Port), ChannelKind.Ordinary, "echo", "replies");
            foreach (var size in _sizes)
                echo.TrySend(new byte[size]);
            foreach (var size in _sizes)
                Assert.Equal(size, (await replies.Next()).Payload.Length);
        }
    }

    [LinuxSocketFact]
    public async Task Peers_that_use_different_addresses_are_served_concurrently()
    {
        await using var server = Node.Start("server", $"hostname = \"0.0.0.0\", {Node.ShortShutdown}");
        server.Udp.RegisterEcho();
        await using var first = Node.Start("first", "advertise = off");
        await using var second = Node.Start("second", "advertise = off");
        (Node Node, string Address)[] peers = [(first, "127.0.0.2"), (second, "127.0.0.3")];
        Collector<PeerMessage>[] replies = [.. peers.Select(p => p.Node.Named("replies"))];
        PeerChannel[] channels =
            [.. peers.Select(
                p => p.Node.Udp.Open(new PeerAddress(p.Address, server.Address.Port), ChannelKind.Ordinary, "echo", "replies"))];
        const int Messages = 500;
        for (var i = 0; i < Messages; i++)
        {
            foreach (var channel in channels)
                channel.TrySend(BitConverter.GetBytes(i));
        }
        foreach (var inbox in replies)
        {
            for (var i = 0; i < Messages; i++)
                Assert.Equal(i, BitConverter.ToInt32((await inbox.Next()).Payload));
        }
    }

    [LinuxSocketFact]
    public async Task A_connection_continues_when_its_peer_switches_to_another_address_of_the_node()
    {
        await using var server = Node.Start("server", "hostname = \"0.0.0.0\"");
        server.Udp.RegisterEcho();
        using var relay = new UdpRelay(new IPEndPoint(IPAddress.Parse("127.0.0.2"), server.Address.Port));
        await using var peer = Node.Start("peer", "advertise = off, send-socket = shared");
        var connected = peer.Events<PeerConnected>();
        Assert.Equal("before", await peer.Udp.Ask(relay.Address, "echo", "before"));
        await connected.Next();
        var before = server.Udp.Core.Inbound.Single().Path;

        relay.Node = new IPEndPoint(IPAddress.Parse("127.0.0.3"), server.Address.Port);
        Assert.Equal("after", await peer.Udp.Ask(relay.Address, "echo", "after"));

        var after = server.Udp.Core.Inbound.Single().Path;
        Assert.Equal(before.Source, after.Source);
        Assert.NotEqual(PathAddress.LocalOf(before.Source), PathAddress.LocalOf(after.Source));
        connected.AssertNoMore();
    }

    [LinuxSocketFact]
    public async Task The_interfaces_are_not_listed_for_each_dialer()
    {
        await using var server = Node.Start("server", "hostname = \"0.0.0.0\"");
        var dialed = $"203.0.113.1:{server.Address.Port}";

        var listing = LeastAllocated(
            () => Array.ForEach(NetworkInterface.GetAllNetworkInterfaces(), device => device.GetIPProperties()));
        var check = LeastAllocated(() => Assert.False(server.Udp.Core.Identity.IsDialedAs(dialed)));

        Assert.True(check < listing / 2, $"A check allocates {check} bytes, and a list of the interfaces {listing}.");
    }

    private static long LeastAllocated(Action action) => Enumerable.Range(0, 5).Min(_ =>
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    });
}
