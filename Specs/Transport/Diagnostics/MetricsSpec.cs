using System.Diagnostics.Metrics;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Diagnostics;

/// <summary>Metrics of nodes with real sockets. Specs/TestKit has those that need a simulated network.</summary>
public sealed class MetricsSpec : IDisposable
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    private readonly CollectedMetrics _metrics = new();

    public void Dispose() => _metrics.Dispose();

    [Fact]
    public async Task The_document_lists_all_metrics()
    {
        await using var node = Node.Start("a");

        Assert.Equal(
            _metrics.Instruments.Select(i =>
                $"`{i.Name}`, {TypeOf(i)}, {i.Unit}, "
                + $"{string.Join(' ', _metrics.AttributesOf(i.Name).Select(name => $"`{name}`"))}")
                .Order(),
            DocumentTables.Load("metrics.md")["metrics"].Select(row => string.Join(", ", row[..4])).Order());
        Assert.All(_metrics.Instruments, instrument => Assert.False(string.IsNullOrEmpty(instrument.Description)));
    }

    [Fact]
    public async Task Only_round_trip_times_and_events_of_the_cluster_are_recorded_before_somebody_collects()
    {
        await using var node = Node.Start("a");

        Assert.Equal(
            ["actorudp.failover.duration", "actorudp.handoff.timeouts", "actorudp.peer.rtt"],
            _metrics.Instruments.Where(instrument => !instrument.IsObservable).Select(instrument => instrument.Name).Order());
    }

    [Fact]
    public async Task Nodes_of_one_process_have_metrics_of_their_own()
    {
        await using var other = Node.Start("member");
        await using var receiver = Node.Start("member");
        var inbox = receiver.Named("inbox");
        await using (var sender = Node.Start("member"))
        {
            var channel = sender.Open(receiver, "inbox");
            for (var i = 0; i < 3; i++)
            {
                channel.TrySend("hello");
                await inbox.Next();
            }
            Assert.Equal(3, _metrics.Read("actorudp.message.sent", sender.Address));
            Assert.Equal(1, _metrics.Read("actorudp.peer.connected", sender.Address, "udp"));
        }
        Assert.True(SpinWait.SpinUntil(() => _metrics.Read("actorudp.message.delivered", receiver.Address) == 3, _timeLimit));
        Assert.Equal(0, _metrics.Read("actorudp.message.sent", receiver.Address));
        Assert.Equal(0, _metrics.Read("actorudp.message.delivered", other.Address));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1)]
    [InlineData(2)]
    public async Task At_5_percent_loss_they_report_it_within_a_fifth(int seed)
    {
        // With TCP's window, this transfer would take half a minute. The fixed one fits into the relay's socket.
        const string Window = "congestion-control = fixed, fixed-window = 32 KiB";
        await using var a = Node.Start("a", $"maximum-datagram-size = 1200, {Window}, {Node.ShortShutdown}");
        await using var b = Node.Start("b");
        using var relay = new UdpRelay(b.EndPoint, seed: seed);
        relay.BothWays.Lose(0.05);
        b.Udp.Register("sink", static (in ReceivedPayload _) => { });
        var channel = a.Udp.Open(relay.Address, ChannelKind.Bulk, "sink");

        for (var i = 0; i < 100; i++)
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(new byte[100_000]));
        Assert.True(await a.Udp.FlushAsync(relay.Address, _timeLimit));
        double lost = relay.TrafficToNode.Lost, share = lost / relay.TrafficToNode.Offered;
        var reported = _metrics.Read("actorudp.packet.lost", a.Address);
        Assert.InRange(reported, 0.8 * lost, 1.2 * lost);
        Assert.InRange((double)reported / _metrics.Read("actorudp.packet.sent", a.Address), 0.8 * share, 1.2 * share);
        Assert.InRange(_metrics.Read("actorudp.message.retransmitted", a.Address), 0.8 * lost * 1_100, 1.2 * lost * 1_200);
    }

    [Fact]
    public async Task Rejected_handshakes_are_counted_at_both_nodes()
    {
        await using var a = Node.Start("a", "cluster-id = one");
        await using var b = Node.Start("b", "cluster-id = other");
        var rejected = a.Events<PeerRejected>();

        a.Open(b, "inbox").TrySend("hello");
        await rejected.Next();

        Assert.Equal((1, 1), (
            _metrics.Read("actorudp.handshake.rejected", a.Address, "cluster_mismatch"),
            _metrics.Read("actorudp.handshake.rejected", b.Address, "cluster_mismatch")));
    }

    [Fact]
    public async Task They_show_that_a_peer_is_reached_over_TCP()
    {
        await using var a = Node.Start("a", "path = tcp");
        await using var b = Node.Start("b", "path = tcp");

        await a.Udp.ConnectAsync(b.Address);

        Assert.Equal((0, 1), (
            _metrics.Read("actorudp.peer.connected", a.Address, "udp"),
            _metrics.Read("actorudp.peer.connected", a.Address, "tcp")));
    }

    private static string TypeOf(Instrument instrument) => instrument switch
    {
        Histogram<double> => "histogram",
        ObservableGauge<long> or ObservableGauge<double> => "gauge",
        ObservableUpDownCounter<long> or ObservableUpDownCounter<double> => "up-down counter",
        ObservableCounter<long> or ObservableCounter<double> or Counter<long> => "counter",
        _ => $"{instrument.GetType()}",
    };
}
