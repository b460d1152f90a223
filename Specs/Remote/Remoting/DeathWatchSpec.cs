namespace ActorUdp.Specs.Remote;

/// <summary>Actors that watch actors of other nodes. The project VirtualClock has further specs with failure detectors.</summary>
public sealed class DeathWatchSpec : NodesSpec
{
    // No pause of a busy machine looks like the end of a node.
    private const string LongPause = "akka.remote.watch-failure-detector.acceptable-heartbeat-pause = 1 h";

    private const string ShortPause = """
        akka.remote.watch-failure-detector {
          heartbeat-interval = 100 ms
          unreachable-nodes-reaper-interval = 100 ms
          acceptable-heartbeat-pause = 2 s
          expected-response-after = 500 ms
        }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Terminated_follows_all_messages_of_the_stopped_actor(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting, LongPause), b = Start("b", remoting, LongPause);
        var watcher = a.Subscribe(typeof(DeadLetter));

        for (var round = 0; round < 20; round++)
        {
            // Messages to missing actors become dead letters at once, without another mailbox that could change the order.
            string[] targets = [.. Enumerable.Range(0, 40).Select(i => $"{a.Address}/user/missing-{round}-{i}")];
            b.System.ActorOf(Props.Create(() => new Leaver(targets)), $"leaver-{round}");
            var leaver = await a.Resolve(b, $"leaver-{round}");
            await watcher.WatchAsync(leaver);
            leaver.Tell("leave");

            HashSet<string> received = [];
            while (await watcher.ReceiveOneAsync(_timeout) is var message && message is not Terminated)
                Assert.True(received.Add(Assert.IsType<DeadLetter>(message).Recipient.Path.Name));
            Assert.Equal(targets.Length, received.Count);
        }
    }

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_watcher_notices_that_a_node_terminates(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        (var echo, var watcher) = await Watch(a, b);

        await b.DisposeAsync();

        await watcher.ExpectTerminatedAsync(echo, _timeout);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_watcher_notices_that_a_node_vanishes(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting, ShortPause), b = Start("b", remoting);
        (var echo, var watcher) = await Watch(a, b);

        await b.Vanish();

        await watcher.ExpectTerminatedAsync(echo, _timeout);
    }

    private static async Task<(IActorRef Echo, TestProbe Watcher)> Watch(RemoteNode a, RemoteNode b)
    {
        b.Echo("echo");
        var echo = await a.Resolve(b, "echo");
        var watcher = a.Probe();
        await watcher.WatchAsync(echo);
        Assert.Equal("hi", await echo.Ask<string>("hi", _timeout));
        return (echo, watcher);
    }

    /// <summary>Sends a message to each target and stops.</summary>
    private sealed class Leaver(string[] targets) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            for (var i = 0; i < targets.Length; i++)
            {
                var target = ((ExtendedActorSystem)Context.System).Provider.ResolveActorRef(targets[i]);
                target.Tell(i % 8 == 0 ? new byte[50_000] : i);
            }
            Context.Stop(Self);
        }
    }
}
