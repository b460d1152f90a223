using System.Net;
using ActorUdp.Endpoints;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>Only an address that has reached a node's TCP port may dial it over UDP.</summary>
public sealed class TcpVisitorsSpec : NodesSpec
{
    private static readonly IPAddress _member = IPAddress.Parse("192.0.2.1");
    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData("")]
    [InlineData(RemoteNode.FewThreads)]
    [InlineData(RemoteNode.FewThreads + "akka.remote.dot-netty.tcp.applied-adapters = [gremlin]")]
    public async Task A_visit_opens_UDP_whoever_serves_the_port(string settings)
    {
        RemoteNode client = Start("client", Remoting.Udp, settings), server = Start("server", Remoting.Udp, settings);
        var visitors = NodeWiring.Of(server.System)!.Local.Visitors;
        Assert.False(visitors.Contains(IPAddress.Loopback));

        await client.Reaches(server);

        await client.HasPath(server.Address, RemotePath.Udp);
        Assert.True(visitors.Contains(IPAddress.Loopback));
    }

    [Fact]
    public async Task Datagrams_from_another_address_than_TCP_get_no_answer_and_the_node_is_healthy()
    {
        var server = Start("server", Remoting.Udp, firewall: new() { Nat = IPAddress.Parse("127.0.0.9"), HasTcpProxy = true });
        var warnings = server.Subscribe(typeof(Warning));
        var client = Start("client", Remoting.Udp);

        await client.Reaches(server);

        await warnings.FishForMessageAsync(line => $"{line}".Contains("127.0.0.9", StringComparison.Ordinal), _limit);
        Assert.Equal((RemotePath.Tcp, RemotePath.Tcp), (client.PathTo(server.Address), server.PathTo(client.Address)));
        Assert.Empty(NodeProblem.Of(server.System));
    }

    [Fact]
    public void A_flood_displaces_former_visitors_but_nobody_who_is_connected()
    {
        var visitors = new TcpVisitors(TimeProvider.System);
        using var connection = visitors.Add(_member.MapToIPv6());
        IPAddress[] flood = [.. Enumerable.Range(1, 3 * TcpVisitors.GenerationSize).Select(number => new IPAddress(number))];

        Array.ForEach(flood, address => visitors.Add(address).Dispose());

        Assert.True(visitors.Contains(_member) && visitors.Contains(flood[^1]));
        Assert.False(visitors.Contains(flood[0]));
    }

    [Fact]
    public void A_visit_answers_the_earlier_Hello_and_is_forgotten_later()
    {
        var (clock, answers) = (new SkippingClock(), 0);
        var visitors = new TcpVisitors(clock);
        Assert.True(visitors.TryKeep(_member, uid: 1, () => answers++));

        visitors.Add(_member).Dispose();
        clock.Now += TcpVisitors.GenerationTime.Ticks;
        Assert.Equal((1, true), (answers, visitors.Contains(_member)));

        clock.Now += TcpVisitors.GenerationTime.Ticks;
        Assert.False(visitors.Contains(_member));
    }

    private sealed class SkippingClock : TimeProvider
    {
        public long Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now;
    }
}
