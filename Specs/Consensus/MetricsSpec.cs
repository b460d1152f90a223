namespace ActorUdp.Specs.Consensus;

/// <summary>
/// What the metrics count of an engine. They are those of the whole process, so each spec has its own names for nodes.
/// </summary>
public sealed class MetricsSpec : IAsyncLifetime
{
    private readonly SimulatedEngines _engines = new();
    private readonly CollectedMetrics _metrics = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        _metrics.Dispose();
        await _engines.DisposeAsync();
    }

    [Fact]
    public async Task Messages_count_one_by_one_when_they_are_sent_delivered_refused_or_lost()
    {
        Engine a = _engines.Start("counting"), b = _engines.Start("counted");
        a.Transport.Replicas.Add(1, 2, b.Address);
        OutgoingMessage[] messages =
            [.. Enumerable.Repeat(new OutgoingMessage(new(1, 1, 2, TrafficClass.Heartbeat), new byte[1]), 200)];
        await _engines.Network.AtOnce(() => a.Transport.SendBatch(messages));
        await _engines.Pass(1);
        Assert.Equal(200, _metrics.Read("actorudp.message.sent", a.Address));
        Assert.Equal(200, _metrics.Read("actorudp.message.delivered", b.Address));

        _engines.Network.Isolate("counted");
        await _engines.Network.AtOnce(() => a.Transport.SendBatch(messages.AsSpan(0, 50)));
        await _engines.Pass(40);
        a.Send(2, []);
        a.Send(3, []);

        Assert.Equal(50, _metrics.Read("actorudp.message.undelivered", a.Address));
        Assert.Equal(1, _metrics.Read("actorudp.consensus.refused", a.Address, "circuit_open"));
        Assert.Equal(1, _metrics.Read("actorudp.consensus.refused", a.Address, "unknown_replica"));
    }

    [Fact]
    public async Task Messages_that_no_send_queue_has_taken_count_as_lost_too()
    {
        Engine a = _engines.Start("flooding", "send-queue.ordinary = 64 KiB"), b = _engines.Start("flooded");
        a.Transport.Replicas.Add(1, 2, b.Address);
        _engines.Network.Isolate("flooded");

        await _engines.Network.AtOnce(() =>
            Assert.All(new int[1_000], _ => Assert.Equal(MessageResult.Accepted, a.Send(2, new byte[1_000]))));
        await _engines.Pass(40);

        Assert.InRange(_metrics.Read("actorudp.message.undelivered", a.Address, "no_answer"), 1, 999);
        Assert.Equal(1_000, _metrics.Read("actorudp.message.undelivered", a.Address));
    }

    [Fact]
    public async Task Snapshots_count_by_their_outcome()
    {
        Engine a = _engines.Start("leading"), b = _engines.StartWithDisk("following");
        a.Transport.Replicas.Add(1, 2, b.Address);
        b.Accepts = snapshot => snapshot.Index > 1;

        for (ulong index = 1; index <= 3; index++)
            await _engines.Call("leading", () => a.Transport.SendSnapshotAsync(new(1, 1, 2, 1, index), new MemoryStream([1])));

        Assert.Equal(1, _metrics.Read("actorudp.snapshot.sent", a.Address, "refused"));
        Assert.Equal(2, _metrics.Read("actorudp.snapshot.sent", a.Address, "delivered"));
        Assert.Equal(2, _metrics.Read("actorudp.snapshot.received", b.Address));
    }
}
