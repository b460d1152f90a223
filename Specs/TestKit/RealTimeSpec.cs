using System.Threading.Channels;

namespace ActorUdp.Specs.TestKit;

/// <summary>The simulated network in real time. Actor systems use their own schedulers and dispatchers.</summary>
public sealed class RealTimeSpec : AkkaTestKit
{
    private static readonly TimeSpan _long = TimeSpan.FromSeconds(60);

    private readonly SimulatedNetwork _network = new(seed: 3);

    [Fact]
    public async Task Messages_cross_a_bad_network_once_and_in_order()
    {
        var a = _network.CreateNode("a");
        var b = _network.CreateNode("b");
        _network.Between("a", "b").Lose(0.1).Reorder(0.2).Duplicate(0.1).Corrupt(0.05).Delay(TimeSpan.FromMilliseconds(1));
        var received = Channel.CreateUnbounded<string>();
        b.Udp.Register("sink", b.System.ActorOf(Props.Create(() => new Sink(received.Writer))));
        var channel = a.Udp.Open("b:9000", ChannelKind.Ordinary, "sink");

        for (var i = 0; i < 500; i++)
            Assert.Equal(SendResult.Accepted, channel.TrySend($"{i} {new string('x', 500)}"));

        using var late = new CancellationTokenSource(_long);
        for (var i = 0; i < 500; i++)
            Assert.StartsWith($"{i} ", await received.Reader.ReadAsync(late.Token), StringComparison.Ordinal);
        Assert.True(await a.Udp.FlushAsync(b.Address, _long));
        Assert.False(received.Reader.TryRead(out _));
        Assert.True(_network.Traffic("a", "b").Lost > 0);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_crash_and_a_restart_are_reported()
    {
        var a = _network.CreateNode("a", "actor-udp.reconnect-backoff { initial = 20 ms, maximum = 50 ms }");
        var b = _network.CreateNode("b");
        var unreachable = CreateTestProbe(a.System);
        var restarted = CreateTestProbe(a.System);
        a.System.EventStream.Subscribe(unreachable.Ref, typeof(PeerUnreachable));
        a.System.EventStream.Subscribe(restarted.Ref, typeof(PeerRestarted));
        await a.Udp.ConnectAsync("b:9000").WaitAsync(_long);
        var first = b.Udp.Uid;

        await _network.Crash("b");
        a.Udp.Open("b:9000", ChannelKind.Ordinary, "anybody").TrySend("hello");
        Assert.Equal(UnavailableReason.Refused, unreachable.ExpectMsg<PeerUnreachable>(_long).Reason);
        var again = await _network.Restart("b");

        var happened = restarted.ExpectMsg<PeerRestarted>(_long);
        Assert.Equal((first, again.Udp.Uid), (happened.OldUid, happened.NewUid));
    }

    [Fact]
    public async Task The_system_of_a_test_kit_can_be_a_node()
    {
        var test = _network.Attach(Sys);
        var a = _network.CreateNode("a");
        a.Udp.RegisterEcho();

        // Its configuration doesn't mention the network. Loopback then means the address of the simulated host.
        Assert.Equal(test.HostAddress.ToString(), test.Address.Host);
        Assert.Equal("hello", await _network.Until(test.Udp.Ask(PeerAddress.Parse("a:9000"), "echo", "hello"), _long));
        test.Udp.Register("test-actor", TestActor);
        test.Udp.Open("a:9000", ChannelKind.Ordinary, "echo", "test-actor").TrySend("to the test actor");
        Assert.Equal("to the test actor", ExpectMsg<PeerMessage>(_long).Text());
    }

    [Fact]
    public async Task Shutdown_is_orderly()
    {
        var a = _network.CreateNode("a");
        var b = _network.CreateNode("b");
        var received = Channel.CreateUnbounded<string>();
        b.Udp.Register("sink", b.System.ActorOf(Props.Create(() => new Sink(received.Writer))));
        a.Udp.Open("b:9000", ChannelKind.Ordinary, "sink").TrySend("last words");

        await _network.Stop("a");
        Assert.Equal("last words", await received.Reader.ReadAsync());
        await _network.Shutdown();

        Assert.False(a.IsRunning || b.IsRunning);
    }

    protected override void AfterAll()
    {
        _network.Dispose();
        base.AfterAll();
    }

    private sealed class Sink(ChannelWriter<string> writer) : UntypedActor
    {
        protected override void OnReceive(object message) => writer.TryWrite(((PeerMessage)message).Text());
    }
}
