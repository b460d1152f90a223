using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>The end of an actor system.</summary>
public sealed class ShutdownSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp, false)]
    [InlineData(Remoting.Udp, true)]
    [InlineData(Remoting.DotNetty, false)]
    public async Task The_last_messages_of_a_node_arrive(Remoting remoting, bool blocksUdp)
    {
        // The default of 2 s is too short for this many messages on a busy machine.
        const string Settings = "akka.remote.flush-wait-on-shutdown = 1 m";
        var a = RemoteNode.Start("a", remoting, Settings, firewall: new Firewall { IsClosed = blocksUdp });
        await using var b = RemoteNode.Start("b", remoting);
        TestProbe[] targets = [.. Enumerable.Range(0, 20).Select(i => b.Probe($"target-{i}"))];
        await a.Reaches(b);

        for (var i = 0; i < 20_000; i++)
            a.Provider.ResolveActorRef($"{b.Address}/system/target-{i % targets.Length}").Tell(i);
        await a.DisposeAsync();

        for (var i = 0; i < 20_000; i++)
            await targets[i % targets.Length].ExpectMsgAsync(i, _timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_slow_subscriber_gets_the_last_events()
    {
        var a = RemoteNode.Start("a", settings: "akka.remote.shutdown-timeout = 1 m");
        await using var b = RemoteNode.Start("b");
        await a.Reaches(b);
        var subscriber = new SlowSubscriber(a.Provider);
        a.System.EventStream.Subscribe(subscriber, typeof(DisassociatedEvent));

        await a.DisposeAsync();

        Assert.NotEmpty(subscriber.Handled);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task A_node_does_not_wait_for_nodes_that_are_gone(Remoting remoting)
    {
        var a = RemoteNode.Start("a", remoting, "akka.remote.flush-wait-on-shutdown = 2 m");
        RemoteNode[] others = [.. Enumerable.Range(0, 3).Select(i => RemoteNode.Start($"b{i}", remoting))];
        foreach (var other in others)
        {
            other.Echo("echo");
            var echo = await a.Resolve(other, "echo");
            Assert.Equal("hi", await echo.Ask<string>("hi", _timeout));
            await other.Vanish();
            echo.Tell("waits");
        }
        var started = Stopwatch.GetTimestamp();
        await a.DisposeAsync();

        Assert.True(Stopwatch.GetElapsedTime(started) < TimeSpan.FromSeconds(30));
        await Task.WhenAll(others.Select(other => other.DisposeAsync().AsTask()));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_shuts_down_says_how_many_messages_wait_for_one_that_is_gone()
    {
        var a = RemoteNode.Start("a", settings: """
            akka.remote.retry-gate-closed-for = 10 m
            akka.remote.dot-netty.tcp.connection-timeout = 10 m
            """);
        await using var b = RemoteNode.Start("b");
        await a.Reaches(b);
        var log = new LogReader(a.Provider);
        a.System.EventStream.Subscribe(log, typeof(Warning));
        await b.Vanish();
        var recipient = a.Provider.ResolveActorRef($"{b.Address}/user/shop");
        var sent = 0;
        await Eventually.Holds(
            () =>
            {
                recipient.Tell(++sent);
                return NodeWiring.Of(a.System)!.Peers.Of(b.Address).HasWaiting;
            },
            () => "No message waits.");

        await a.DisposeAsync();

        // Others may have been on their way when the node vanished.
        var count = int.Parse(log.Lines.Last().Split("hasn't confirmed them: ")[1].TrimEnd('.'), null);
        Assert.InRange(count, sent, sent + 100);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_message_to_a_node_that_has_only_sent_and_then_shut_down_causes_no_warning()
    {
        await using var a = RemoteNode.Start("a", settings: "akka.remote.retry-gate-closed-for = 1 s");
        var b = RemoteNode.Start("b");
        var events = a.Subscribe(typeof(PeerLeft));
        b.Provider.ResolveActorRef(events.Ref.Path.ToSerializationFormatWithAddress(a.Address)).Tell("hello");
        await events.ExpectMsgAsync("hello", _timeout);
        await b.DisposeAsync();
        await events.ExpectMsgAsync<PeerLeft>(_timeout);
        var log = new LogReader(a.Provider);
        a.System.EventStream.Subscribe(log, typeof(Warning));

        var identity = await a.System.ActorSelection($"{b.Address}/user/shop").Ask<ActorIdentity>(new Identify(1), _timeout);
        EventQueue.Of(a.System).Flush(_timeout);

        Assert.Null(identity.Subject);
        Assert.DoesNotContain(log.Lines, line => line.Contains("isn't delivered", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Over_TCP_a_node_says_that_it_shuts_down_and_is_reached_when_it_returns()
    {
        const string Tcp = "actor-udp.path = tcp\n";

        // Only a pause that doesn't depend on the gate lets the message arrive in time.
        await using var a = RemoteNode.Start("a", settings: Tcp + "akka.remote.retry-gate-closed-for = 10 m");
        var b = RemoteNode.Start("b", settings: Tcp);
        await a.Reaches(b);
        var events = a.Subscribe(typeof(PeerLeft));

        await b.DisposeAsync();

        await events.ExpectMsgAsync<PeerLeft>(_timeout);
        await Eventually.Holds(
            () => NodeWiring.Of(a.System)!.Departed.LeftAt(new("127.0.0.1", b.Address.Port!.Value)) is not null,
            () => "The node doesn't count as ended.");
        await using var next = RemoteNode.Start("b", settings: Tcp, port: b.Address.Port!.Value);
        await next.Reaches(a);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_that_a_node_has_not_confirmed_when_it_shuts_down_are_not_logged()
    {
        const string WithoutTcp = """
            akka.remote {
              enabled-transports = ["akka.remote.actor-udp"]
              actor-udp { transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote", hostname = "127.0.0.1", port = 0 }
            }
            """;
        var firewall = new Firewall();
        await using var a = RemoteNode.Start("a", settings: WithoutTcp, firewall: firewall);
        var b = RemoteNode.Start("b", settings: WithoutTcp);
        await a.Reaches(b);
        var events = a.Subscribe(typeof(MessagesUndelivered));
        a.System.EventStream.Subscribe(events, typeof(Warning));

        // A message that hasn't been sent when the node ends would wait for its next process.
        var isSent = false;
        firewall.OnDropped = datagram => isSent = isSent || datagram.IndexOf("last"u8) >= 0;
        firewall.IsClosed = true;
        a.Provider.ResolveActorRef($"{b.Address}/user/shop").Tell("last");
        await Eventually.Holds(() => Volatile.Read(ref isSent), () => "The message isn't sent.");
        await b.DisposeAsync();

        // The line in the log would precede it. On a busy machine, there is another one before: that the node has stopped
        // answering.
        var first = await events.FishForMessageAsync(
            happened => happened is MessagesUndelivered || $"{happened}".Contains("may be lost", StringComparison.Ordinal),
            _timeout);
        Assert.Equal(UndeliveredReason.ClosedByPeer, Assert.IsType<MessagesUndelivered>(first).Reason);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp)]
    [InlineData(Remoting.DotNetty)]
    public async Task Events_announce_when_a_connection_begins_and_ends(Remoting remoting)
    {
        await using var a = RemoteNode.Start("a", remoting);
        var b = RemoteNode.Start("b", remoting);
        var events = a.Subscribe(typeof(AssociationEvent));

        await a.Reaches(b);
        Assert.Equal(b.Address, (await events.ExpectMsgAsync<AssociatedEvent>(_timeout)).RemoteAddress);
        await b.DisposeAsync();

        // On a busy machine, the node is also asked through Akka's own remoting, which publishes events of its own.
        var ended = await events.FishForMessageAsync(happened => happened is DisassociatedEvent, _timeout);
        Assert.Equal(b.Address, Assert.IsType<DisassociatedEvent>(ended).RemoteAddress);
    }

    [Fact]
    public async Task A_connection_that_existed_before_the_first_message_is_announced()
    {
        await using var a = RemoteNode.Start("a");
        await using var b = RemoteNode.Start("b");
        var events = a.Subscribe(typeof(AssociatedEvent));
        await UdpTransport.Get(a.System).ConnectAsync(UdpTransport.Get(b.System).LocalAddress).WaitAsync(_timeout);

        await a.Reaches(b);

        Assert.Equal(b.Address, (await events.ExpectMsgAsync<AssociatedEvent>(_timeout)).RemoteAddress);
    }

    /// <summary>Reads the log until the end, when no actor runs any more.</summary>
    private sealed class LogReader(IActorRefProvider provider) : MinimalActorRef
    {
        public ConcurrentQueue<string> Lines { get; } = [];

        public override ActorPath Path { get; } = provider.TempPath();

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef sender) => Lines.Enqueue($"{((LogEvent)message).Message}");
    }

    /// <summary>Takes its time on the thread that publishes.</summary>
    private sealed class SlowSubscriber(IActorRefProvider provider) : MinimalActorRef
    {
        public ConcurrentQueue<object> Handled { get; } = new();

        public override IActorRefProvider Provider => provider;

        public override ActorPath Path => provider.RootPath / "slow";

        protected override void TellInternal(object message, IActorRef sender)
        {
            Thread.Sleep(3_000);
            Handled.Enqueue(message);
        }
    }
}
