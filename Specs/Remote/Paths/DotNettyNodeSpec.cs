using ActorUdp.Remote;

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
    public async Task Messages_to_all_actors_keep_their_order_while_the_path_is_found()
    {
        const int Backlog = 5_000, Later = 100;
        RemoteNode a = Start("a", Remoting.Udp, Settings), old = Start("old", Remoting.DotNetty, Settings);

        // Messages to missing actors become dead letters at once, without another mailbox that could change the order.
        var arrivals = old.Subscribe(typeof(DeadLetter));
        IActorRef[] targets = [.. Enumerable.Range(0, 40).Select(i => a.Provider.ResolveActorRef($"{old.Address}/user/no-{i}"))];

        for (var i = 0; i < Backlog; i++)
            targets[i % targets.Length].Tell(i);
        Assert.True(SpinWait.SpinUntil(() => ((UdpActorRef)targets[0]).Peer.Node.IsPlain, _timeout));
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
        a.System.ActorOf(Props.Create<Worker>().WithDeploy(new Deploy(new RemoteScope(b.Address))));
        a.Provider.ResolveActorRef($"{b.Address}/system/target").Tell("later");
        var node = UdpRemoting.Of(a.System)!.PeerOf(b.Address).Node;

        // Akka's own remoting refuses the deployment, and the dead letter is the moment to change back.
        await a.Provider.Transport.Shutdown().WaitAsync(_timeout);
        Subscriber.Add<AllDeadLetters>(a, letter =>
        {
            if (letter.Message.GetType().Name == "DaemonMsgCreate")
            {
                node.OnDisassociated(b.Address);
                firewall.IsClosed = false;
            }
        });
        node.Link!.Post(_ => node.OnPlain(b.Address));

        await probe.ExpectMsgAsync("later", _timeout);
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
