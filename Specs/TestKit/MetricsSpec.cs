using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

public sealed class MetricsSpec : NetworkSpec
{
    // Metrics belong to the process, in which other specs have nodes at the same time. These names are not used there.
    private const string A = "metrics-a", B = "metrics-b", C = "metrics-c";

    private readonly CollectedMetrics _metrics = new();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Loss_is_not_confused_with_reordering()
    {
        SimulatedNode a = Network.CreateNode(A), b = Network.CreateNode(B);
        Named(b, "sink");
        Network.Between(A, B).Lose(0.05).Reorder(0.1, Ms(3)).Delay(Ms(5), Ms(1));
        var channel = a.Udp.Open(b.Address, ChannelKind.Ordinary, "sink");

        for (var i = 0; i < 200; i++)
        {
            Assert.Equal(SendResult.Accepted, channel.TrySend(new byte[20_000]));
            await Network.Advance(Ms(100));
        }
        await Network.Advance(S(10));
        var lost = Network.Traffic(A, B).Lost;
        Assert.InRange(_metrics.Read("actorudp.packet.lost", a.Address), 0.8 * lost, 1.2 * lost);
    }

    [Fact]
    public async Task Round_trip_times_are_recorded_once_a_second()
    {
        SimulatedNode a = Network.CreateNode(A), b = Network.CreateNode(B);
        Named(b, "sink");
        Network.Between(A, B).Delay(Ms(20));
        var channel = a.Udp.Open(b.Address, ChannelKind.Ordinary, "sink");

        for (var i = 0; i < 100; i++)
        {
            channel.TrySend("hello");
            await Network.Advance(Ms(100));
        }
        var times = _metrics.Recorded("actorudp.peer.rtt", a.Address);
        Assert.InRange(times.Count, 9, 10);
        Assert.All(times, time => Assert.InRange(time, 0.040, 0.045));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Undelivered_messages_are_counted_as_in_the_events()
    {
        SimulatedNode a = Network.CreateNode(A), b = Network.CreateNode(B), c = Network.CreateNode(C);
        var events = Events(a, typeof(MessagesUndelivered));
        foreach (var receiver in new[] { b, c })
        {
            Named(receiver, "sink");
            await Network.Until(a.Udp.ConnectAsync(receiver.Address), S(5));
        }

        // One peer restarts, and the other is silent until the messages are given up.
        Network.Isolate(B);
        Network.Isolate(C);
        for (var i = 0; i < 30; i++)
        {
            Assert.Equal(
                SendResult.Accepted, a.Udp.Open(i < 10 ? b.Address : c.Address, ChannelKind.Ordinary, "sink").TrySend("hello"));
        }
        Assert.InRange(_metrics.Read("actorudp.queue.size", a.Address, "ordinary"), 30 * 5, 30 * 50);
        await Network.Crash(B);
        await Network.Restart(B);
        Network.HealAll();
        Network.Isolate(C);
        await Network.Advance(S(40));
        Assert.Equal(1, _metrics.Read("actorudp.peer.disconnected", a.Address));
        await Network.Advance(S(80));

        var reports = All<MessagesUndelivered>(events);
        Assert.Equal((10, 20), (Sum(reports, UndeliveredReason.PeerRestarted), Sum(reports, UndeliveredReason.GaveUp)));
        Assert.Equal(10, _metrics.Read("actorudp.message.undelivered", a.Address, "peer_restarted"));
        Assert.Equal(20, _metrics.Read("actorudp.message.undelivered", a.Address, "gave_up"));
        Assert.Equal(30, _metrics.Read("actorudp.message.undelivered", a.Address));
        Assert.Equal(0, _metrics.Read("actorudp.queue.size", a.Address));
    }

    protected override void AfterAll()
    {
        _metrics.Dispose();
        base.AfterAll();
    }

    private static long Sum(List<MessagesUndelivered> reports, UndeliveredReason reason) =>
        reports.Where(report => report.Reason == reason).Sum(report => report.Count);
}
