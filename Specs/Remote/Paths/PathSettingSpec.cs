using System.Collections.Concurrent;
using ActorUdp.Remote;
using ActorUdp.Remote.Failover;
using Akka.Cluster;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary><c>actor-udp.path</c> at an Akka node, and the settings that have no effect there.</summary>
public sealed class PathSettingSpec : TwoPathsSpec
{
    private const string Tcp = "actor-udp.path = tcp\n", Udp = "actor-udp.path = udp\n";

    private const string WithoutTcp = """
        akka.remote.enabled-transports = ["akka.remote.actor-udp"]
        akka.remote.actor-udp { transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote", port = 0 }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Tcp)]
    [InlineData("")]
    public async Task With_tcp_a_node_has_no_UDP_socket(string other)
    {
        var firewall = new Firewall();
        RemoteNode a = Start("a", Tcp, firewall: firewall), b = Start("b", other);

        await Task.WhenAll(NumberedMessages.BothWays(a, b).Select(messages => messages.Stop()));

        Assert.Equal(0, firewall.OpenSockets);
        await HavePath(a, b, RemotePath.Tcp);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Udp, "")]
    [InlineData("", Udp)]
    public async Task With_udp_at_either_node_messages_do_not_fall_back_to_TCP(string sender, string receiver)
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", GivesUpSoon + sender, firewall: firewall), b = Start("b", receiver);
        var probe = a.Probe();

        a.Provider.ResolveActorRef($"{b.Address}/user").Tell(new Identify(0), probe);

        Assert.IsType<Nobody>((await probe.ExpectMsgAsync<ActorIdentity>(_timeout)).Subject);
        firewall.IsClosed = false;
        await a.Reaches(b);
        Assert.Equal(0, NodeWiring.Of((sender == Udp ? a : b).System)!.Links.Socket.Sent);
    }

    [Theory]
    [InlineData(Tcp)]
    [InlineData(Udp)]
    public Task A_node_with_DotNetty_is_reached(string path) => Start("a", path).Reaches(Start("b", Remoting.DotNetty));

    [Theory]
    [InlineData("actor-udp.cluster-id = other", "ClusterMismatch")]
    [InlineData("actor-udp.application-version = 2", "ApplicationMismatch")]
    public async Task With_tcp_a_node_of_another_cluster_or_version_is_rejected(string other, string reason)
    {
        var a = Start("a", Tcp);
        var b = Start("b", $"akka.loggers = [\"{typeof(Recorder).AssemblyQualifiedName}\"]\n{Tcp}{other}");

        a.Provider.ResolveActorRef($"{b.Address}/user").Tell("hello");

        await Eventually.Holds(
            () => Recorder.Lines.Any(line => line.Node == b.Uid && line.Text.Contains(reason, StringComparison.Ordinal)),
            () => $"No line names {reason}.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_tcp_messages_do_not_wait_long_for_a_closed_port()
    {
        using var ports = new ClosedPorts();
        var node = Start("a", Tcp + "akka.remote { retry-gate-closed-for = 1 s, dot-netty.tcp.connection-timeout = 5 m }");
        var probe = node.Probe();

        node.Provider.ResolveActorRef($"akka.tcp://b@127.0.0.1:{ports.Next()}/user").Tell(new Identify(0), probe);

        Assert.IsType<Nobody>((await probe.ExpectMsgAsync<ActorIdentity>(_timeout)).Subject);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_tcp_the_reason_for_a_lost_message_does_not_name_UDP()
    {
        using var ports = new ClosedPorts();
        var node = Start("a", Tcp + "akka.remote.retry-gate-closed-for = 1 s");
        var warnings = node.Subscribe(typeof(Warning));
        var missing = $"127.0.0.1:{ports.Next()}";

        node.Provider.ResolveActorRef($"akka.tcp://b@{missing}/user").Tell("lost");

        var warning = await warnings.FishForMessageAsync(line => $"{line}".Contains(missing, StringComparison.Ordinal), _timeout);
        Assert.Matches($"(listens at|answer from) {missing}", $"{warning}");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_tcp_a_message_that_waits_for_a_crashed_system_does_not_disturb_one_with_another_name()
    {
        using var proxy = new TcpProxy();
        proxy.Stop();
        var a = Start("a", Tcp + "akka.remote { retry-gate-closed-for = 10 m, dot-netty.tcp.connection-timeout = 10 m }");
        var (events, old) = (a.Subscribe(typeof(AssociatedEvent)), Address.Parse($"akka.tcp://old@127.0.0.1:{proxy.Port}"));
        NodeWiring.Of(a.System)!.Events.OfTcp.Subscribe(events);
        a.Echo("echo");
        a.Provider.ResolveActorRef($"{old}/user").Tell("waits");
        var next = Start("next", Tcp + proxy.Settings);
        var echo = next.Provider.ResolveActorRef($"{a.Address}/user/echo");
        var first = echo.Ask<int>(0, _timeout);
        await events.FishForMessageAsync(happened => happened is AssociatedEvent, _timeout);

        proxy.Start();

        await first;
        for (var i = 1; i < 100; i++)
            Assert.Equal(i, await echo.Ask<int>(i, _timeout));
        var remoting = NodeWiring.Of(a.System)!;
        while (events.HasMessages)
        {
            if (await events.ExpectMsgAsync<AssociationEvent>(_timeout) is not AssociatedEvent happened)
                continue;
            Assert.True(remoting.Events.IsOwn(happened) || !old.Equals(happened.RemoteAddress), "Akka has dialed the old name.");
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_offers_no_idle_connection_while_its_UDP_port_is_taken()
    {
        using var other = Ports.OccupyUdp(out var number);
        var node = Start("a", port: number);
        using var port = new FailoverPort(UdpTransport.Get(node.System).Core, node.System.Log, node.Uid);
        var request = new FailoverMessage.Request(node.Uid, 1, 0);

        Assert.Null(port.Offer(request));
        other.Dispose();
        await Eventually.Holds(() => port.Offer(request) is not null, () => "There is no offer.");
    }

    /// <summary>It needs a real proxy. Nobody is downed automatically, so a false suspicion only delays it.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task The_restart_of_a_proxy_is_no_sign_of_a_crash()
    {
        const string Failover = "actor-udp.fast-failover = on\nakka.cluster.downing-provider-class = \"\"\n";
        using var proxy = new TcpProxy();
        await using var cluster = new ClusterOfNodes(pause: "3 s");
        var a = await cluster.Add(Remoting.Udp, settings: Failover);
        await cluster.Add(Remoting.Udp, settings: Failover);
        var ended = a.Subscribe(typeof(MemberEnded));

        // Otherwise, the connections that it has opened itself would carry all messages.
        const string OnlyThroughProxy = "akka.remote.use-passive-connections = off\n";
        var observer = await cluster.Add(Remoting.Udp, settings: Failover + OnlyThroughProxy);
        var behind = await cluster.Add(Remoting.Udp, settings: Failover + Tcp + OnlyThroughProxy + proxy.Settings);
        await Eventually.Holds(() => View().Failover == "it lacks the setting", () => $"{View()}");
        var link = NodeWiring.Of(observer.System)!.Peers.Find(behind.Address)!.Snapshot.Link!;

        proxy.Stop();
        var stopped = link.Services.Clock.Now;
        await Eventually.Holds(() => link.PortClosedAt > stopped && link.Waits.Unavailable is not null, () => $"{View()}");
        await Eventually.Holds(() => View() is { IsUnreachable: true, State: "Silent" }, () => $"{View()}");
        proxy.Start();

        await Eventually.Holds(() => !View().IsUnreachable, () => $"{View()}");
        Assert.Equal(MemberStatus.Up, Cluster.Get(behind.System).SelfMember.Status);
        Assert.False(ended.HasMessages);

        Endpoints.MemberView View() =>
            NodeWiring.Of(observer.System)!.ForTransport.Members.Single(member => member.Address == $"127.0.0.1:{proxy.Port}");
    }

    [Theory]
    [InlineData("path = tcp", WithoutTcp)]
    [InlineData("send-socket = shared", Tcp)]
    [InlineData("fast-failover = on", "")]
    [InlineData("fast-failover-port = 9100", "")]
    [InlineData("control-maximum-message-size = 1 MiB", "")]
    [InlineData("shutdown-flush-timeout = 9 s", "")]
    [InlineData("trace-message-types = on", "")]
    [InlineData("tls.validate-certificate-hostname = on", "")]
    public async Task A_setting_without_effect_causes_a_warning(string setting, string others)
    {
        var node = Start("a", $"akka.loggers = [\"{typeof(Recorder).AssemblyQualifiedName}\"]\nactor-udp.{setting}\n{others}");

        node.System.Log.Warning("started");

        await Eventually.Holds(() => Recorder.Lines.Contains((node.Uid, "started")), () => "The logger gets nothing.");
        var (_, text) = Assert.Single(
            Recorder.Lines, line => line.Node == node.Uid && line.Text.Contains("no effect", StringComparison.Ordinal));
        Assert.StartsWith($"actor-udp.{setting}", text, StringComparison.Ordinal);
    }

    public sealed class Recorder : ReceiveActor
    {
        public Recorder()
        {
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            Receive<Warning>(warning => Lines.Enqueue((AddressUidExtension.Uid(Context.System), $"{warning.Message}")));
        }

        public static ConcurrentQueue<(int Node, string Text)> Lines { get; } = [];
    }
}
