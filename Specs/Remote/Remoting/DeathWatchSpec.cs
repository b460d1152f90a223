using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>Actors that watch actors of other nodes.</summary>
[Trait("Guards", "Change")]
public sealed class DeathWatchSpec : NodesSpec
{
    // Nodes that don't answer are noticed soon. A node that is noticed too early doesn't change what these specs expect.
    private const string Settings = """
        akka.remote.retry-gate-closed-for = 500 ms
        akka.remote.watch-failure-detector {
          heartbeat-interval = 100 ms
          unreachable-nodes-reaper-interval = 100 ms
          acceptable-heartbeat-pause = 2 s
          expected-response-after = 500 ms
        }
        """;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Terminated_follows_all_messages_of_the_stopped_actor(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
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
        RemoteNode a = Start("a", remoting), b = Start("b", remoting);
        (var echo, var watcher) = await Watch(a, b);

        await b.Vanish();

        await watcher.ExpectTerminatedAsync(echo, _timeout);
    }

    [Theory]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_restarted_node_gets_new_messages_and_none_for_actors_of_the_old_one(Remoting remoting)
    {
        RemoteNode a = Start("a", remoting), old = Start("b", remoting);
        (var echo, var watcher) = await Watch(a, old);
        await old.Vanish();

        var restarted = Start("b", remoting, old.Address.Port!.Value);
        var deadLetters = restarted.Subscribe(typeof(DeadLetter));
        restarted.Echo("echo");

        await watcher.ExpectTerminatedAsync(echo, _timeout);
        await a.Reaches(restarted);
        echo.Tell("old", watcher);
        await deadLetters.FishForMessageAsync(message => message is DeadLetter { Message: "old" }, _timeout);
        Assert.Equal("new", await (await a.Resolve(restarted, "echo")).Ask<string>("new", _timeout));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task System_messages_to_a_node_that_never_answers_are_given_up()
    {
        // No answer arrives, not even that nobody listens.
        var firewall = new Firewall { IsClosed = true };
        RemoteNode a = Start("a", Remoting.Udp, firewall: firewall), b = Start("b", Remoting.Udp);
        await b.Vanish();
        var missing = a.Provider.ResolveActorRef($"{b.Address}/user/echo");
        var watcher = a.Probe();
        await watcher.WatchAsync(missing);
        await watcher.ExpectTerminatedAsync(missing, _timeout);
        var peer = NodeWiring.Of(a.System)!.Peers.Find(b.Address)!;
        Assert.True(peer.IsHolding);

        firewall.Skip(TimeSpan.FromMinutes(4));

        await Eventually.Holds(() => !peer.IsHolding, () => "System messages still wait.");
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

    private RemoteNode Start(string name, Remoting remoting, int port = 0, Firewall? firewall = null) =>
        Start(name, remoting, Settings, port, firewall);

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
