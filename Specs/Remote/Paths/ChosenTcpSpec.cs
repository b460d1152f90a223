using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Remote;
using ActorUdp.Remote.Tcp;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>A transfer uses TCP while that is faster than UDP. No message, and no subscriber of events, notices that.</summary>
public sealed class ChosenTcpSpec : TwoPathsSpec
{
    /// <summary>Far below what TCP carries over loopback, also on a busy machine.</summary>
    internal const int UdpLimit = 200_000;

    internal const string Ethernet = "actor-udp.maximum-datagram-size = 1472 B\n";

    private readonly Firewall _limited = new() { Limit = UdpLimit };

    [Theory]
    [InlineData("", true, "use TCP while that is faster")]
    [InlineData(RemoteNode.FewThreads, true, "use TCP while that is faster")]
    [InlineData("", false, "Long transfers to")]
    [Trait("Category", "Slow")]
    public async Task A_network_that_limits_UDP_is_bypassed_and_the_log_says_so(string settings, bool hasBatches, string words)
    {
        var a = Start("a", Ethernet + settings, firewall: new() { Limit = UdpLimit, HasBatches = true });
        var b = Start("b", settings, firewall: new() { HasBatches = hasBatches });
        var log = a.Subscribe(typeof(Info));
        var transfer = new Transfer(a.System, b.System);

        await log.FishForMessageAsync(line => $"{line}".Contains(words, StringComparison.Ordinal), TimeSpan.FromMinutes(2));
        await transfer.Stop();

        Assert.InRange(NodeWiring.Of(a.System)!.Links.Socket.Connections.Carried, 10 * Transfer.MessageSize, long.MaxValue);
    }

    [Fact]
    public async Task The_route_and_the_acknowledgements_stay_on_UDP()
    {
        RemoteNode a = Start("a", Ethernet, firewall: _limited), b = Start("b");
        var transfer = new Transfer(a.System, b.System, burst: 5);

        await IsCarriedByTcp(a.System, transfer);

        Assert.Equal(RemotePath.Udp, a.PathTo(b.Address));
        Assert.False(NodeWiring.Of(b.System)!.Local.Inbound.Single().Path.IsTcp);
        _limited.Limit = 0;
        await transfer.Stop();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    public async Task A_broken_TCP_connection_costs_no_message_and_causes_no_event(bool isTcpFirst)
    {
        const string Settings = Ethernet + "akka.remote.retry-gate-closed-for = 200 ms";
        RemoteNode a = Start("a", Settings, firewall: _limited), b = Start("b", Settings);
        TestProbe[] events = [a.Subscribe(typeof(AssociationEvent)), b.Subscribe(typeof(AssociationEvent))];
        if (isTcpFirst)
        {
            // As on a busy machine, where the first answer over UDP is late.
            _limited.IsClosed = true;
            await a.Reaches(b);
            _limited.IsClosed = false;
            await HavePath(a, b, RemotePath.Udp);
        }
        var transfer = new Transfer(a.System, b.System);
        var connections = NodeWiring.Of(a.System)!.Links.Socket.Connections;

        for (var breaks = 0; breaks < 2; breaks++)
        {
            await IsCarriedByTcp(a.System, transfer);
            ((BatchConnection)connections.Find(b.Address)!).Disassociate("the spec breaks it", a.System.Log);
        }
        await IsCarriedByTcp(a.System, transfer);
        await transfer.Stop();

        foreach (var probe in events)
        {
            await probe.ExpectMsgAsync<AssociatedEvent>();
            Assert.False(probe.HasMessages, probe.HasMessages ? $"{probe.ReceiveOne()}" : null);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_stops_sends_its_last_messages_before_TCP_ends()
    {
        // UDP would need two minutes for them.
        const int Count = 120 * UdpLimit / Transfer.MessageSize;
        RemoteNode a = Start("a", Ethernet + "akka.remote.flush-wait-on-shutdown = 60 s", firewall: _limited), b = Start("b");
        var last = b.Probe();
        var recipient = a.Provider.ResolveActorRef(last.Ref.Path.ToStringWithAddress(b.Address));
        await a.Reaches(b);
        var message = new byte[Transfer.MessageSize];

        for (var i = 0; i < Count; i++)
            recipient.Tell(message);
        await a.System.Terminate();

        Assert.Equal(Count, last.ReceiveN(Count, TimeSpan.FromSeconds(30)).Count);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_only_allows_UDP_gets_no_batch()
    {
        RemoteNode a = Start("a", Ethernet, firewall: _limited), b = Start("b", "actor-udp.path = udp");
        var transfer = new Transfer(a.System, b.System, burst: 5);

        // Two seconds of a backlog.
        await transfer.Flows(2 * UdpLimit / Transfer.MessageSize);
        await transfer.Stop();

        Assert.Equal(0, NodeWiring.Of(a.System)!.Links.Socket.Sent);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_flow_if_each_send_over_UDP_finds_the_buffer_full()
    {
        var firewall = new Firewall { Error = SocketError.NoBufferSpaceAvailable };
        RemoteNode a = Start("a", firewall: firewall), b = Start("b");
        var messages = NumberedMessages.BothWays(a, b);
        await Flow(messages);

        firewall.IsClosed = true;

        await HavePath(a, b, RemotePath.Tcp);
        await Task.WhenAll(messages.Select(flow => flow.Stop()));
    }

    /// <summary>Waits until TCP carries a part of the transfer, although UDP works.</summary>
    internal static async Task IsCarriedByTcp(ActorSystem sender, Transfer transfer)
    {
        var connections = NodeWiring.Of(sender)!.Links.Socket.Connections;
        var wanted = connections.Carried + (50 * Transfer.MessageSize);
        await Eventually.Holds(
            () => connections.Carried > wanted && LinkOf(sender).HasChosenTcp, () => $"{LinkOf(sender).Rates}");
        await transfer.Flows();
    }

    private static OutboundLink LinkOf(ActorSystem node) => NodeWiring.Of(node)!.Local.Outbound.Single();
}
