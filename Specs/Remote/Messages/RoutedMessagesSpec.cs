using ActorUdp.Remote;
using Akka.Remote.Routing;
using Akka.Routing;

namespace ActorUdp.Specs.Remote;

/// <summary>A router gets a message whose serializer doesn't return until the spec allows it.</summary>
public sealed class RoutedMessagesSpec : HeapNodesSpec
{
    private const int Heap = 64 << 20;

    // All recipients share one lane.
    private const string Settings = $"{ObservedSerializer.ParallelSettings}\nactor-udp.ordinary-lanes = 1\n";

    private static readonly Numbered _slow = new("slow", 0);

    private readonly RemoteNode _host;
    private readonly TestProbe _routee;
    private RemoteNode _client = null!;

    public RoutedMessagesSpec()
    {
        _host = Start(Settings);
        _routee = _host.Probe("routee");
    }

    private string RouteePath => $"{_host.Address}/system/routee";

    private Props Group => new RoundRobinGroup(RouteePath).Props();

    [Fact]
    public async Task No_Tell_to_a_pool_or_a_group_waits()
    {
        StartClient();
        var pool = Props.Create<RemoteNode.EchoActor>()
            .WithRouter(new RemoteRouterConfig(new BroadcastPool(1), [_host.Address]));
        _host.Echo("echo");
        var group = new BroadcastGroup($"{_host.Address}/user/echo").Props();
        var sender = _client.Probe();

        foreach (var props in (Props[])[pool, group])
        {
            foreach (var router in (IActorRef[])[_client.System.ActorOf(props), await StartAsChild(props)])
            {
                await router.Ask("has started", TimeLimit);
                using var gate = new SerializerGate(_client, _slow);

                await Task.Run(() => router.Tell(_slow, sender)).WaitAsync(TimeLimit);

                gate.Open();
                await sender.ExpectMsgAsync(_slow, TimeLimit);
            }
        }
    }

    [Fact]
    public async Task Routees_survive_if_their_node_watches_the_pool_before_its_parent_knows_it()
    {
        StartClient();
        var resizer = new FirstResize(() =>
        {
            // The deployment, the host's watch, and an answer to that.
            for (var step = 0; step < 3; step++)
                AwaitSystemMessages().Wait();
        });
        var routees = new RemoteRouterConfig(new BroadcastPool(1).WithResizer(resizer), [_host.Address]);

        var pool = await StartAsChild(Props.Create<RemoteNode.EchoActor>().WithRouter(routees));

        Assert.True(resizer.HasRun);
        for (var number = 0; number < 3; number++)
            Assert.Equal(number, await pool.Ask<int>(number, TimeLimit));
    }

    [Fact]
    public async Task Only_messages_for_its_recipient_wait_and_Terminated()
    {
        StartClient();
        var watched = _client.Echo("watched");
        var remote = await _host.Resolve(_client, "watched");
        await _routee.WatchAsync(remote);
        await _host.Provider.RemoteWatcher.Ask(new Identify(0), TimeLimit);
        await remote.Ask("follows the watch", TimeLimit);
        var other = _client.Provider.ResolveActorRef(_host.Echo("other").Path.ToStringWithAddress(_host.Address));
        using var gate = new SerializerGate(_client, _slow);
        var router = await BlockAsync(gate);

        _client.Provider.ResolveActorRef(RouteePath).Tell("by reference");
        router.Tell("by router");
        _client.System.ActorSelection(RouteePath).Tell("by selection");
        await watched.GracefulStop(TimeLimit);

        // Akka repeats a watch after its first heartbeat, which may cause a second notification.
        await Eventually.Holds(() => Waiting() >= 5, () => $"{Waiting()} messages wait.");
        await other.Ask("doesn't wait", TimeLimit);

        Assert.False(_routee.HasMessages);
        gate.Open();
        Assert.Equal([_slow, "by reference", "by router", "by selection"], _routee.ReceiveN(4, TimeLimit));
        await _routee.ExpectTerminatedAsync(remote, TimeLimit);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_applications_own_memory_costs_no_message()
    {
        StartClient();
        using var gate = new SerializerGate(_client, _slow);
        var router = await BlockAsync(gate);

        router.Tell("beside a cache");
        router.Tell("last");
        gate.Open();

        Assert.Equal([_slow, "beside a cache", "last"], _routee.ReceiveN(3, TimeLimit));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_shutdown_waits_for_later_messages_or_reports_them(bool endsInTime)
    {
        StartClient(endsInTime ? "akka.remote.flush-wait-on-shutdown = 60 s" : "");
        var (deadLetters, endings) = (Collect<DeadLetter>(_client), Collect<RemotingShutdownEvent>(_client));
        using var gate = new SerializerGate(_client, _slow);
        (await BlockAsync(gate)).Tell("later");

        _ = _client.System.Terminate();

        await Eventually.Holds(
            () => endsInTime ? !endings.IsEmpty : deadLetters.Any(letter => ContentOf(letter) is "later"),
            () => "The shutdown hasn't got that far.");
        gate.Open();
        if (endsInTime)
            Assert.Equal([_slow, "later"], _routee.ReceiveN(2, TimeLimit));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_ordinary_sender_serializes_on_its_own_thread()
    {
        StartClient();
        await _client.System.ActorOf(Group).Ask(new GetRoutees(), TimeLimit);
        await _client.Reaches(_host);
        List<Thread> threads = [];
        ObservedSerializer.Observer.Of(_client.System).Serializing = _ => threads.Add(Thread.CurrentThread);

        _client.Provider.ResolveActorRef(RouteePath).Tell(_slow);
        _client.System.ActorSelection(RouteePath).Tell(_slow);

        Assert.Equal([Thread.CurrentThread, Thread.CurrentThread], threads);
    }

    private static object ContentOf(DeadLetter letter) => WrappedMessage.Unwrap(letter.Message);

    private void StartClient(string settings = "") =>
        _client = Start(Settings + settings, new() { Heap = Heap });

    /// <summary>Waits until both nodes have handled the deployments and system messages that are on their way.</summary>
    private async Task AwaitSystemMessages()
    {
        var atHost = Deploy.None.WithScope(new RemoteScope(_host.Address));
        await _client.System.ActorOf(Props.Create<RemoteNode.EchoActor>().WithDeploy(atHost)).GracefulStop(TimeLimit);
        await _host.Provider.RemoteWatcher.Ask(new Identify(0), TimeLimit);
    }

    /// <summary>Akka starts a child of the guardian later, and any other one at once.</summary>
    private Task<IActorRef> StartAsChild(Props props) =>
        _client.System.ActorOf(Props.Create(() => new Parent())).Ask<IActorRef>(props, TimeLimit);

    private long Waiting() => NodeWiring.Of(_client.System)!.Peers.Unserialized;

    /// <summary>Returns a router whose message is inside the serializer.</summary>
    private async Task<IActorRef> BlockAsync(SerializerGate gate)
    {
        var router = _client.System.ActorOf(Group);
        router.Tell("has started");
        await _routee.ExpectMsgAsync("has started", TimeLimit);
        await Task.Run(() => router.Tell(_slow)).WaitAsync(TimeLimit);
        await gate.Reached.WaitAsync(TimeLimit);
        return router;
    }

    private sealed class Parent : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(Context.ActorOf((Props)message));
    }

    /// <summary>Akka calls it after a pool has deployed its first routees, and before the pool's parent knows it.</summary>
    private sealed class FirstResize(Action action) : Resizer
    {
        public bool HasRun { get; private set; }

        public override bool IsTimeForResize(long messageCounter) => !HasRun;

        public override int Resize(IEnumerable<Routee> currentRoutees)
        {
            action();
            HasRun = true;
            return 0;
        }
    }
}
