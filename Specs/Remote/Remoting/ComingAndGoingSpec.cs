using System.Net;
using System.Net.Sockets;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>Nodes that start, crash, and restart at the same address.</summary>
public sealed class ComingAndGoingSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("")]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 32000b")]
    public async Task Each_restart_of_a_crashed_node_gets_its_first_reply(string settings)
    {
        await using var server = RemoteNode.Start("server");
        server.Echo("echo");
        var port = 0;
        for (var start = 0; start < 6; start++)
        {
            await using var client = RemoteNode.Start("client", settings: settings, port: port);
            port = client.Address.Port!.Value;
            Assert.Equal(start, await client.Provider.ResolveActorRef($"{server.Address}/user/echo").Ask<int>(start, _timeout));
            await client.Vanish();
        }
    }

    /// <summary>Name servers return the old address of a restarted node for a while.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty)]
    [InlineData(Remoting.Udp)]
    public async Task A_node_gets_answers_while_its_name_has_its_old_address(Remoting remoting)
    {
        var names = new Firewall { Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Parse("127.0.0.2")]) };
        await using var server = RemoteNode.Start("server", remoting, firewall: remoting == Remoting.Udp ? names : null);
        server.Echo("echo");
        await using var moved = RemoteNode.Start(
            "moved", remoting, "akka.remote.dot-netty.tcp.public-hostname = moved.localhost");

        Assert.Equal(1, await moved.Provider.ResolveActorRef($"{server.Address}/user/echo").Ask<int>(1, _timeout));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_at_the_address_of_a_crashed_one_with_another_name_gets_the_first_message()
    {
        await using var asker = RemoteNode.Start("asker");
        var port = 0;
        for (var start = 0; start < 6; start++)
        {
            await using var node = RemoteNode.Start($"node{start}", port: port);
            node.Echo("echo");
            port = node.Address.Port!.Value;
            Assert.Equal(start, await asker.Provider.ResolveActorRef($"{node.Address}/user/echo").Ask<int>(start, _timeout));
            await node.Vanish();
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_connection_to_an_address_no_longer_serves_a_name_that_is_gone()
    {
        await using var asker = RemoteNode.Start("asker");
        await using var old = RemoteNode.Start("old");
        await asker.Reaches(old);
        await old.Vanish();
        asker.Provider.ResolveActorRef($"{old.Address.WithSystem("next")}/user").Tell("waits");
        await using var next = RemoteNode.Start("next", port: old.Address.Port!.Value);
        await asker.Reaches(next);

        var remoting = NodeWiring.Of(asker.System)!;
        await Eventually.Holds(
            () => remoting.Peers.Find(next.Address) is { } peer && remoting.Peers.At(peer.Name).Length == 1
                && remoting.Peers.Find(old.Address) is null,
            () => "It still serves the old one.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_wait_as_long_for_a_first_answer_as_with_DotNetty()
    {
        // A machine that is too busy to answer: connections are accepted, but nothing is read.
        using var tcp = new TcpListener(IPAddress.Loopback, 0);
        tcp.Start();
        using var udp = new UdpClient((IPEndPoint)tcp.LocalEndpoint);
        var firewall = new Firewall();
        await using var node = RemoteNode.Start("node", firewall: firewall);
        var deadLetters = node.Subscribe(typeof(DeadLetter));
        var busy = new Address("akka.tcp", "busy", "127.0.0.1", ((IPEndPoint)tcp.LocalEndpoint).Port);
        node.Provider.ResolveActorRef($"{busy}/user/x").Tell("waits");
        var peer = NodeWiring.Of(node.System)!.Peers.Of(busy);

        firewall.Skip(TimeSpan.FromSeconds(10));
        for (var i = 0; i < 3; i++)
        {
            var turn = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            peer.Link().Post(_ => turn.SetResult());
            await turn.Task.WaitAsync(_timeout);
        }
        Assert.True(peer.HasWaiting);
        firewall.Skip(TimeSpan.FromSeconds(6));
        await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: "waits" }, _timeout);
    }

    [Fact]
    public async Task The_first_message_to_a_node_waits_although_a_channel_has_waited_for_long()
    {
        var firewall = new Firewall();
        await using var node = RemoteNode.Start("node", settings: "akka.remote.retry-gate-closed-for = 15 s", firewall: firewall);
        await using var plain = RemoteNode.Start("plain", Remoting.DotNetty);
        plain.Echo("echo");
        var address = new PeerAddress("127.0.0.1", plain.Address.Port!.Value);
        await Assert.ThrowsAsync<PeerUnavailableException>(() => UdpTransport.Get(node.System).ConnectAsync(address));
        firewall.Skip(TimeSpan.FromSeconds(16));

        Assert.Equal(1, await node.Provider.ResolveActorRef($"{plain.Address}/user/echo").Ask<int>(1, _timeout));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_closed_UDP_port_counts_although_another_program_has_the_TCP_port()
    {
        using var tcp = new TcpListener(IPAddress.Loopback, 0);
        tcp.Start();
        await using var node = RemoteNode.Start("node", settings: "akka.remote.dot-netty.tcp.connection-timeout = 10 m");
        var deadLetters = node.Subscribe(typeof(DeadLetter));

        node.Provider.ResolveActorRef($"akka.tcp://other@{tcp.LocalEndpoint}/user/x").Tell("lost");

        await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: "lost" }, _timeout);
    }

    [Fact]
    public async Task A_burst_may_use_half_of_the_memory()
    {
        await using var node = RemoteNode.Start("node");
        var available = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

        Assert.InRange(
            NodeWiring.Of(node.System)!.Local.Services.Settings.OverflowQueue,
            Math.Min(available / 2, 64L << 30) - (1 << 20),
            Math.Max(available / 2, 256 << 20));
    }
}
