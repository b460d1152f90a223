namespace ActorUdp.Specs.Consensus;

/// <summary>What an engine awaits instead of polling, in virtual time.</summary>
public sealed class WaitingSpec : IAsyncLifetime
{
    private const string SmallQueues = "send-queue.replicas = 1 MiB";

    private static readonly MessageHeader _entry = new(Shard: 1, From: 1, To: 2, TrafficClass.Replication);

    private readonly SimulatedEngines _engines = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _engines.DisposeAsync().AsTask();

    [Fact]
    public async Task A_receiver_that_pauses_slows_its_sender_down_and_still_gets_heartbeats()
    {
        const int Entries = 400;
        var (a, b) = _engines.StartPair(SmallQueues);
        var room = new TaskCompletionSource();
        b.Room = room.Task;
        var sending = await _engines.Begin("a", async () =>
        {
            for (var i = 0; i < Entries; i++)
                Assert.Equal(MessageResult.Accepted, await a.Transport.SendAsync(_entry, (byte[])[(byte)i, .. new byte[10_000]]));
            return true;
        });

        // Longer than give-up-timeout.
        await _engines.Pass(40);
        Assert.Equal(1, b.Batches);
        Assert.False(sending.IsCompleted);
        for (var beat = 1; beat <= 2; beat++)
        {
            Assert.Equal(MessageResult.Accepted, a.Send(2, [], TrafficClass.Heartbeat));
            await _engines.Until(() => b.Batches == 1 + beat);
        }

        await _engines.Network.AtOnce(room.SetResult);
        await _engines.Until(() => b.Messages.Count == Entries + 2);
        Assert.True(await sending);
        var entries = b.Messages.Where(message => message.Traffic == TrafficClass.Replication);
        Assert.Equal(Enumerable.Range(0, Entries).Select(i => (byte)i), entries.Select(message => message.Payload[0]));
        Assert.Empty(a.Unreachable);
    }

    [Fact]
    public async Task Messages_that_a_paused_receiver_has_acknowledged_are_delivered_when_their_connection_ends()
    {
        var (a, b) = _engines.StartPair();
        b.Room = new TaskCompletionSource().Task;
        for (byte i = 0; i < 3; i++)
        {
            a.Send(2, [i]);
            await _engines.Pass(1);
        }
        Assert.Single(b.Messages);

        await _engines.Network.Stop("a");

        await _engines.Until(() => b.Messages.Count == 3);
    }

    [Theory]
    [InlineData("outage", MessageResult.CircuitOpen)]
    [InlineData("move", MessageResult.Accepted)]
    [InlineData("removal", MessageResult.UnknownReplica)]
    [InlineData("disposal", MessageResult.Closed)]
    [InlineData("token", null)]
    public async Task A_wait_for_room_ends_with_its_cause(string cause, MessageResult? expected)
    {
        var (a, b) = _engines.StartPair(SmallQueues);
        a.Send(2, []);
        await _engines.Until(() => b.Messages.Count == 1);
        _engines.Network.Isolate("b");
        await _engines.Network.AtOnce(() => a.Send(2, new byte[1 << 20]));
        using var cancellation = new CancellationTokenSource();
        var sending = await _engines.Begin("a", () => a.Transport.SendAsync(_entry, new byte[1], cancellation.Token).AsTask());
        Assert.False(sending.IsCompleted);

        Action change = cause switch
        {
            "move" => () => a.Transport.Replicas.Add(1, 2, new("c", 9000)),
            "removal" => () => a.Transport.Replicas.Remove(1, 2),
            "disposal" => () => _ = a.DisposeAsync().AsTask(),
            "token" => cancellation.Cancel,
            _ => () => { }
            ,
        };
        await _engines.Network.AtOnce(change);
        await _engines.Pass(cause == "outage" ? 6 : 0);

        Assert.True(sending.IsCompleted);
        Assert.Equal(expected, sending.IsCanceled ? null : await sending);
    }

    [Fact]
    public async Task A_wait_for_a_replica_ends_when_its_node_returns_or_it_moves_or_is_removed()
    {
        var (a, _) = _engines.StartPair();
        Assert.True(await _engines.Call("a", Wait));
        await _engines.Network.Crash("b");
        await _engines.Until(() => a.Unreachable.Count == 1);

        // Longer than a link to a missing node lives.
        var returned = await _engines.Begin("a", Wait);
        await _engines.Pass(11 * 60);
        Assert.False(returned.IsCompleted);
        await using var restarted = new Engine((await _engines.Network.Restart("b")).System);
        await _engines.Network.Until(() => returned.IsCompleted, TimeSpan.FromSeconds(2));
        Assert.True(await returned);
        Assert.Equal(MessageResult.Accepted, a.Send(2, [1]));

        await _engines.Network.Crash("b");
        await _engines.Pass(6);
        var moved = await _engines.Begin("a", Wait);
        var c = _engines.Start("c");
        await _engines.Network.AtOnce(() => a.Transport.Replicas.Add(1, 2, c.Address));
        await _engines.Network.Until(() => moved.IsCompleted, TimeSpan.FromMilliseconds(100));
        Assert.True(await moved);

        a.Transport.Replicas.Remove(1, 2);
        Assert.False(await Wait());

        Task<bool> Wait() => a.Transport.WaitUntilReachableAsync(1, 2);
    }

    [Fact]
    public async Task A_token_ends_the_wait_for_a_replica_a_flush_and_a_slot()
    {
        var a = _engines.Start("a", options: new() { MaximumSnapshots = 1 });
        var missing = new PeerAddress("b", 9000);
        a.Transport.Replicas.Add(1, 2, missing);
        a.Transport.Replicas.Add(2, 2, missing);
        a.Send(2, [1]);
        using var cancellation = new CancellationTokenSource();
        var running = await _engines.Begin("a", () => a.Transport.SendSnapshotAsync(new(1, 1, 2, 1, 1), new MemoryStream([1])));
        Task[] waits =
        [
            await _engines.Begin("a", () => a.Transport.WaitUntilReachableAsync(1, 2, cancellation.Token)),
            await _engines.Begin("a", () => a.Transport.Udp.FlushAsync(missing, cancellation.Token)),
            await _engines.Begin("a", () =>
                a.Transport.SendSnapshotAsync(new(2, 1, 2, 1, 1), Stream.Null, null, cancellation.Token)),
        ];

        await _engines.Network.AtOnce(cancellation.Cancel);
        Assert.All(waits, wait => Assert.True(wait.IsCanceled));

        await _engines.Network.AtOnce(() => _ = a.DisposeAsync().AsTask());
        Assert.Equal(SnapshotStatus.Closed, (await running).Status);
    }

    [Fact]
    public async Task A_file_that_cannot_be_read_is_a_result_of_a_stream_too()
    {
        var (a, b) = _engines.StartPair();

        var result = await a.Transport.Udp.SendStreamAsync(
            b.Address, "x", new FileInfo(Path.Combine(_engines.Network.DiskOf("a").Folder, "x")));

        Assert.Equal(StreamStatus.ContentFailed, result.Status);
    }
}
