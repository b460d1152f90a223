using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>The order of messages to a node that turns out to use DotNetty, as during a rolling upgrade.</summary>
public sealed class DotNettyNodeSpec : NodesSpec
{
    private const string Settings = "akka.log-dead-letters = off\nakka.remote.dot-netty.tcp.connection-timeout = 1 m";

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
        var arrivals = old.Probe();
        Subscriber.Add<DeadLetter>(old, letter => arrivals.Ref.Tell(letter.Message));
        IActorRef[] targets = [.. Enumerable.Range(0, 40).Select(i => a.Provider.ResolveActorRef($"{old.Address}/user/no-{i}"))];

        for (var i = 0; i < Backlog; i++)
            targets[i % targets.Length].Tell(i);
        Assert.True(SpinWait.SpinUntil(() => ((UdpActorRef)targets[0]).Peer.Node.IsPlain, _timeout));
        for (var i = Backlog; i < Backlog + Later; i++)
            targets[i % targets.Length].Tell(i);

        for (var i = 0; i < Backlog + Later; i++)
            Assert.Equal(i, await arrivals.FishForMessageAsync(message => message is int, _timeout));
    }

    private sealed class Boss(Address at, IActorRef probe) : UntypedActor
    {
        protected override void PreStart() =>
            Context.Watch(Context.ActorOf(Props.Create<Worker>().WithDeploy(new Deploy(new RemoteScope(at))))).Tell("go");

        protected override void OnReceive(object message) => probe.Tell(message is Terminated ? "terminated" : message);
    }

    private sealed class Worker : UntypedActor
    {
        public const int Results = 200;

        protected override void OnReceive(object message)
        {
            for (var i = 0; i < Results; i++)
                Sender.Tell(i);
            Context.Stop(Self);
        }
    }
}
