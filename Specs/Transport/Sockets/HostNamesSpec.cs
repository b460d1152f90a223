using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>The choice between the addresses of a host name. Akka's TCP transport makes the same one.</summary>
public sealed class HostNamesSpec
{
    private const AddressFamily V4 = AddressFamily.InterNetwork;
    private const AddressFamily V6 = AddressFamily.InterNetworkV6;

    [Theory]
    [InlineData("169.254.3.4 10.0.0.1 10.0.0.2", V4, "10.0.0.1")]
    [InlineData("fe80::1 fd00::1 169.254.3.4", V6, "fd00::1")]
    [InlineData("fd00::1 10.0.0.1", V4, "10.0.0.1")]
    [InlineData("10.0.0.1 fd00::1", V6, "fd00::1")]
    [InlineData("169.254.3.4", V4, "169.254.3.4")]
    [InlineData("fd00::1", V4, "fd00::1")]
    public async Task A_link_local_address_is_only_used_if_there_is_no_other(
        string addresses, AddressFamily family, string expected)
    {
        IPAddress[] known = [.. addresses.Split(' ').Select(IPAddress.Parse)];
        var network = new FaultyNetwork { Names = _ => Task.FromResult(known) };

        var first = await HostNames.Resolve(
            network, family, new PeerAddress("peer.test", 1), current: null, avoidsCurrent: false);

        Assert.Equal(IPAddress.Parse(expected), first.EndPoint.Address);
        Assert.Equal(first.EndPoint.Address, HostNames.Prefer(known, family));
    }

    [Fact]
    public async Task The_search_for_a_silent_peer_skips_link_local_addresses()
    {
        IPAddress[] known = [.. new[] { "10.0.0.1", "169.254.3.4", "fe80::1", "10.0.0.2" }.Select(IPAddress.Parse)];
        var network = new FaultyNetwork { Names = _ => Task.FromResult(known) };

        var next = await HostNames.Resolve(network, V4, new PeerAddress("peer.test", 1), known[0], avoidsCurrent: true);

        Assert.Equal(known[3], next.EndPoint.Address);
    }

    /// <summary>Name servers return the old address of a restarted node for a while.</summary>
    [Theory]
    [InlineData("198.51.100.2", null, false, "198.51.100.2")]
    [InlineData("198.51.100.2", null, true, "198.51.100.2")]
    [InlineData("198.51.100.2", "198.51.100.1", false, "198.51.100.2")]
    [InlineData("198.51.100.2", "198.51.100.2", false, "198.51.100.2")]
    [InlineData("198.51.100.2", "198.51.100.2", true, "198.51.100.1")]
    [InlineData("127.0.0.1", null, false, "198.51.100.1")]
    public async Task The_address_that_a_node_on_another_machine_has_connected_from_is_tried_first(
        string claimed, string? current, bool avoidsCurrent, string expected)
    {
        var network = new FaultyNetwork { Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Parse("198.51.100.1")]) };
        var hint = new AddressHint(IPAddress.Parse(claimed), Uid: 7);

        var next = await HostNames.Resolve(
            network, V4, new PeerAddress("peer.test", 1), current is null ? null : IPAddress.Parse(current), avoidsCurrent, hint);

        Assert.Equal(IPAddress.Parse(expected), next.EndPoint.Address);
        Assert.Equal(expected == claimed ? hint : null, next.Hint);
    }

    [Theory]
    [InlineData("off", "127.0.0.1")]
    [InlineData("on", "::1")]
    public async Task A_node_listens_at_the_address_that_dns_use_ipv6_selects(string isV6, string expected)
    {
        var network =
            new FaultyNetwork { Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Loopback, IPAddress.IPv6Loopback]) };

        await using var node = Node.Start(
            "node", network, $"hostname = peer.test }}\nakka.remote.dot-netty.tcp {{ dns-use-ipv6 = {isV6}");

        Assert.Equal(IPAddress.Parse(expected), node.EndPoint.Address);
    }
}
