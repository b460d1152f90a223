using ActorUdp.Remote;
using ActorUdp.Remote.Messages;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>The order of messages to a node that turns out to use DotNetty, as during a rolling upgrade.</summary>
public sealed class DotNettyNodeSpec : NodesSpec
{
    private const string Settings = "akka.log-dead-letters = off\nakka.remote.dot-netty.tcp.connection-timeout = 1 m";

    private const string UdpOnly = """
        akka.remote.enabled-transports = ["akka.remote.actor-udp"]
        akka.remote.actor-udp {
          transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
          hostname = "127.0.0.1", port = 0, connection-timeout = 1 m
        }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Terminated_follows_the_first_messages_to_the_node(Remoting remoting)
    {
        RemoteNode workers = Start("workers", remoting, Settings), old = Start("old", Remoting.DotNetty, Settings);
        var probe = old.Probe();

        old.System.ActorOf(Props.Create(() => new Boss(workers.Address, probe)));

        for (var i = 0; i < Worker.Results; i++)
            await probe.ExpectMsgAsync(i, _timeout);
        await probe.ExpectMsgAsync("terminated", _timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_to_all_actors_keep_their_order_while_the_path_is_found()
    {
        const int Backlog = 5_000, Later = 100;
        RemoteNode a = Start("a", Remoting.Udp, Settings), old = Start("old", Remoting.DotNetty, Settings);

        // Messages to missing actors become dead letters at once, without another mailbox that could change the order.
        var arrivals = old.Subscribe(typeof(DeadLetter));
        IActorRef[] targets = [.. Enumerable.Range(0, 40).Select(i => a.Provider.ResolveActorRef($"{old.Address}/user/no-{i}"))];

        for (var i = 0; i < Backlog; i++)
            targets[i % targets.Length].Tell(i);
        Assert.True(SpinWait.SpinUntil(() => ((UdpActorRef)targets[0]).Peer.Snapshot.UsesAkkaRemote, _timeout));
        for (var i = Backlog; i < Backlog + Later; i++)
            targets[i % targets.Length].Tell(i);

        for (var i = 0; i < Backlog + Later; i++)
            Assert.Equal(i, (await arrivals.FishForMessageAsync<DeadLetter>(letter => letter.Message is int, _timeout)).Message);
    }

    [Fact]
    public async Task No_lane_waits_for_a_deployment_that_took_the_other_path()
    {
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", Remoting.Udp, UdpOnly, firewall: firewall), b = Start("b", Remoting.Udp, UdpOnly);
        var probe = b.Probe("target");
        var deadLetters = a.Subscribe(typeof(AllDeadLetters));
        a.System.ActorOf(Props.Create<Heavy>(new string('x', 300_000)).WithDeploy(new Deploy(new RemoteScope(b.Address))));
        a.Provider.ResolveActorRef($"{b.Address}/system/target").Tell("later");
        var peer = NodeWiring.Of(a.System)!.Peers.Of(b.Address);
        var moved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        // Akka's own remoting refuses the deployment, which is so large that it ends the turn. Then the route changes back.
        await a.Provider.Transport.Shutdown().WaitAsync(_timeout);
        peer.Post((_, _) =>
        {
            peer.OverflowQueue.Move(RouteState.AkkaRemote);
            moved.SetResult();
        });
        await moved.Task.WaitAsync(_timeout);
        await deadLetters.FishForMessageAsync<AllDeadLetters>(letter =>
            letter.Message.GetType().Name == "DaemonMsgCreate", _timeout);
        firewall.IsClosed = false;

        await probe.ExpectMsgAsync("later", _timeout);
    }

    [Fact]
    public async Task The_link_to_the_node_rests_until_a_channel_needs_it()
    {
        RemoteNode a = Start("a", Remoting.Udp, Settings), old = Start("old", Remoting.DotNetty, Settings);
        await a.Reaches(old);
        var (transport, peer) = (UdpTransport.Get(a.System), NodeWiring.Of(a.System)!.Peers.Of(old.Address));
        var link = peer.Link();

        Assert.True(link.IsResting);
        Assert.Empty(transport.Peers());

        // Nobody listens at its UDP port.
        await Assert.ThrowsAsync<PeerUnavailableException>(() => transport.ConnectAsync(peer.Name).WaitAsync(_timeout));
        Assert.Single(transport.Peers());
        Assert.True(peer.Snapshot.UsesAkkaRemote);
        await a.Reaches(old);
    }

    [Fact]
    public async Task The_node_is_forgotten_when_it_has_ended()
    {
        RemoteNode a = Start("a", Remoting.Udp, Settings), old = Start("old", Remoting.DotNetty, Settings);
        await a.Reaches(old);
        var remoting = NodeWiring.Of(a.System)!;

        await old.DisposeAsync();

        await Eventually.Holds(() => remoting.Peers.Count + remoting.Local.Core.Outbound.Count == 0, () => "It is still known.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_link_that_rests_has_no_socket()
    {
        var firewall = new Firewall();
        RemoteNode a = Start("a", Remoting.Udp, Settings, firewall: firewall), old = Start("old", Remoting.DotNetty, Settings);
        var listening = firewall.OpenSockets;

        await a.Reaches(old);

        await Eventually.Holds(() => firewall.OpenSockets == listening, () => "The link keeps its socket.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Replies_reach_more_of_these_nodes_than_one_host_may_have_dialed()
    {
        var a = Start("a", Remoting.Udp, $"{Settings}\nactor-udp.maximum-inbound-connections-per-host = 1");
        var gateway = Start("gateway", Remoting.Udp, Settings);
        a.Echo("echo");
        var echo = await gateway.Resolve(a, "echo");

        for (var i = 0; i < 2; i++)
        {
            var client = Start("client", Remoting.DotNetty, Settings);
            var probe = client.Probe("probe");
            echo.Tell("reply", gateway.Provider.ResolveActorRef($"{client.Address}/system/probe"));
            await probe.ExpectMsgAsync("reply", _timeout);
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Messages_that_only_wait_for_a_turn_may_exceed_the_limit(Remoting remoting)
    {
        const int Messages = 15;
        var a = Start("a", Remoting.Udp, $"{Settings}\nactor-udp.send-queue.overflow = 1 MiB");
        var b = Start("b", remoting, Settings);
        var (probe, stopped) = (b.Probe("probe"), a.Probe());
        var target = (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/system/probe");
        await a.Reaches(b);

        // They all arrive before the next turn, behind the end of a watched actor.
        target.Peer.Post((_, _) =>
        {
            target.SendSystemMessage(new DeathWatchNotification(stopped, existenceConfirmed: true, addressTerminated: false));
            for (var i = 0; i < Messages; i++)
                target.Tell(new byte[100_000]);
        });

        for (var i = 0; i < Messages; i++)
            await probe.ExpectMsgAsync<byte[]>(_timeout);
    }

    [Fact]
    public async Task Too_many_system_messages_before_the_first_answer_cost_no_earlier_message()
    {
        var firewall = new Firewall { IsClosed = true };
        var a = Start("a", Remoting.Udp, $"{Settings}\n{UdpOnly}", firewall: firewall);
        var b = Start("b", Remoting.Udp, UdpOnly);
        var probe = b.Probe("probe");
        var target = (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/system/probe");
        var missing = (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/user/missing");
        target.Tell("first");

        for (var i = 0; i < 20_100; i++)
            missing.SendSystemMessage(new Terminate());
        await Eventually.Holds(() => target.Peer.Snapshot.RefusesSystemMessages, () => "There is no limit.");
        var deadLetters = a.Subscribe(typeof(AllDeadLetters));
        missing.SendSystemMessage(new Terminate());
        await deadLetters.ExpectMsgAsync<AllDeadLetters>(_timeout);
        firewall.IsClosed = false;

        await probe.ExpectMsgAsync("first", _timeout);
    }

    private sealed class Heavy(string load) : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(load);
    }

    private sealed class Boss(Address at, IActorRef probe) : UntypedActor
    {
        protected override void PreStart() =>
            Context.Watch(Context.ActorOf(Props.Create<Worker>().WithDeploy(new Deploy(new RemoteScope(at))))).Tell("go");

        protected override void OnReceive(object message) => probe.Tell(message is Terminated ? "terminated" : message);
    }

    private sealed class Worker : UntypedActor
    {
        public const int Results = 3_000;

        protected override void OnReceive(object message)
        {
            for (var i = 0; i < Results; i++)
                Sender.Tell(i);
            Context.Stop(Self);
        }
    }
}
