
namespace ActorUdp.Specs.Consensus;

/// <summary>Reports about peers that can't be reached, in virtual time.</summary>
public sealed class FailureSpec : IAsyncDisposable
{
    // While a spec awaits a task of its own, much virtual time can pass.
    private const string LongTimeouts = "give-up-timeout = 1 h, idle-timeout = 2 h";

    private readonly SimulatedEngines _engines = new();

    public ValueTask DisposeAsync() => _engines.DisposeAsync();

    [Fact]
    public async Task An_unknown_host_opens_the_circuit_which_closes_within_a_second_after_the_host_appears()
    {
        var a = _engines.Start("a");
        var address = new PeerAddress("b", 9000);
        a.Transport.Replicas.Add(1, 2, address);

        // It is accepted, unless the host name is already known to be wrong.
        a.Send(2, [1]);
        await _engines.Until(() => a.Unreachable.Count > 0);
        Assert.Equal(MessageResult.CircuitOpen, a.Send(2, [2]));
        Assert.Equal(UnavailableReason.Unresolvable, Assert.Single(a.Unreachable).Reason);

        // The first message is given up, and its memory is free.
        await _engines.Pass(31);
        Assert.Equal(0, a.Transport.QueuedBytes(address));

        var b = _engines.Start("b");
        await _engines.Pass(1.1);
        Assert.Equal(MessageResult.Accepted, a.Send(2, [3]));
        await _engines.Pass(0.1);
        Assert.Equal([3], Assert.Single(b.Messages).Payload);
    }

    [Fact]
    public async Task A_failed_dial_reports_the_peer_with_all_of_its_replicas_once()
    {
        (var a, var b) = _engines.StartPair();
        a.Transport.Replicas.Add(7, 2, b.Address);
        a.Transport.Replicas.Add(7, 5, b.Address);
        a.Transport.Replicas.Add(7, 6, new PeerAddress("c", 9000));
        await _engines.Network.Crash("b");

        a.Send(5, [1], shard: 7);
        await _engines.Pass(20);

        var report = Assert.Single(a.Unreachable);
        Assert.Equal((b.Address, UnavailableReason.Refused), (report.Peer, report.Reason));
        Assert.Equal([new(1, 2), new(7, 2), new(7, 5)], report.Replicas.OrderBy(id => id.Shard).ThenBy(id => id.Replica));
    }

    [Fact]
    public async Task A_silent_peer_is_reported_again_in_the_next_outage()
    {
        (var a, var b) = _engines.StartPair();
        a.Send(2, [1]);
        await _engines.Until(() => b.Messages.Count == 1);

        for (var outage = 1; outage <= 2; outage++)
        {
            _engines.Network.Between("a", "b").Blackhole();
            a.Send(2, [2]);
            await _engines.Pass(10);
            Assert.Equal(outage, a.Unreachable.Count);
            Assert.Equal(MessageResult.CircuitOpen, a.Send(2, [3]));

            _engines.Network.HealAll();
            await _engines.Pass(1.1);
            Assert.Equal(MessageResult.Accepted, a.Send(2, [4]));
        }
        Assert.All(a.Unreachable, report => Assert.Equal(UnavailableReason.Silent, report.Reason));
    }

    [Fact]
    public async Task An_open_circuit_refuses_20_messages_without_a_new_dial()
    {
        (var a, _) = _engines.StartPair();
        await _engines.Network.Crash("b");
        a.Send(2, [1]);
        await _engines.Until(() => a.Unreachable.Count == 1);
        var sent = _engines.Network.Traffic("a", "b").Offered;

        for (var i = 0; i < 20; i++)
            Assert.Equal(MessageResult.CircuitOpen, a.Send(2, [2]));
        await _engines.Pass(0);
        Assert.Equal(sent, _engines.Network.Traffic("a", "b").Offered);
    }

    [Fact]
    public async Task The_circuit_to_a_peer_that_is_known_only_from_its_messages_closes_too()
    {
        (var a, var b) = _engines.StartPair();
        a.Send(2, [1]);
        await _engines.Until(() => b.Messages.Count == 1);
        await _engines.Network.Crash("a");

        b.Send(1, [2], from: 2);
        await _engines.Until(() => b.Unreachable.Count == 1);
        var sent = _engines.Network.Traffic("b", "a").Offered;
        Assert.Equal(
            Enumerable.Repeat(MessageResult.CircuitOpen, 20), Enumerable.Range(0, 20).Select(_ => b.Send(1, [2], from: 2)));
        await _engines.Pass(0);
        Assert.Equal(sent, _engines.Network.Traffic("b", "a").Offered);

        await using var restarted = new Engine((await _engines.Network.Restart("a")).System);
        await _engines.Pass(1);
        Assert.Equal(MessageResult.Accepted, b.Send(1, [3], from: 2));
        await _engines.Pass(1);

        // The first message was accepted before the outage was known. It has waited.
        Assert.Equal([2, 3], restarted.Messages.SelectMany(message => message.Payload));
    }

    [Fact]
    public async Task An_unknown_replica_does_not_affect_a_known_one()
    {
        (var a, var b) = _engines.StartPair();

        Assert.Equal(MessageResult.UnknownReplica, a.Send(3, [1]));
        Assert.Equal(MessageResult.UnknownReplica, a.Send(2, [1], shard: 2));
        Assert.Equal(MessageResult.Accepted, a.Send(2, [2]));

        await _engines.Until(() => b.Messages.Count == 1);
        Assert.Empty(a.Unreachable);
    }

    [Fact]
    public async Task A_blocked_peer_fills_the_queue_which_refuses_bulk_first_and_heartbeats_last_and_is_empty_after_draining()
    {
        const int Limit = 1 << 20;
        (var a, var b) = _engines.StartPair("send-queue.replicas = 1 MiB");
        a.Send(2, []);
        await _engines.Until(() => b.Messages.Count == 1);
        _engines.Network.Between("a", "b").Blackhole();

        var sent = 1;
        foreach ((var traffic, var share) in new[]
        {
            (TrafficClass.Bulk, 0.5),
            (TrafficClass.Replication, 0.9),
            (TrafficClass.Heartbeat, 1.0),
        })
        {
            while (a.Send(2, new byte[1_000], traffic) == MessageResult.Accepted)
            {
                sent++;

                // Let the transport move the messages to its own queue.
                await _engines.Pass(0);
            }
            Assert.Equal(MessageResult.QueueFull, a.Send(2, [1], traffic));
            Assert.InRange(a.Transport.QueuedBytes(b.Address), share * Limit, (share * Limit) + 2_000);
        }
        _engines.Network.HealAll();
        await _engines.Pass(5);
        Assert.Equal(sent, b.Messages.Count);
        Assert.Equal(0, a.Transport.QueuedBytes(b.Address));
    }

    [Fact]
    public async Task Many_messages_arrive_under_latency()
    {
        (var a, var b) = _engines.StartPair();
        _engines.Network.Between("a", "b").Delay(TimeSpan.FromMilliseconds(100));

        for (var i = 0; i < 128; i++)
            Assert.Equal(MessageResult.Accepted, a.Send(2, [(byte)i, .. new byte[1_023]]));
        await _engines.Pass(2);
        Assert.Equal(Enumerable.Range(0, 128), b.Messages.Select(message => (int)message.Payload[0]));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("cluster-id = blue", RejectReason.ClusterMismatch)]
    [InlineData("application-version = 3", RejectReason.ApplicationMismatch)]
    public async Task Nothing_is_delivered_to_another_deployment_or_version_and_both_nodes_know_why(
        string settings, RejectReason reason)
    {
        Engine a = _engines.Start("a"), b = _engines.Start("b", settings);
        a.Transport.Replicas.Add(1, 2, b.Address);
        var rejected = Next<DialerRejected>(b);

        a.Send(2, [1]);
        await _engines.Pass(10);

        var report = Assert.Single(a.Unreachable);
        Assert.Equal((UnavailableReason.Rejected, reason), (report.Reason, report.Reject));
        Assert.Equal(reason, (await rejected).Reason);
        Assert.Empty(b.Messages);
    }

    [Fact]
    public async Task Messages_that_are_lost_because_a_peer_restarts_are_reported()
    {
        (var a, var b) = _engines.StartPair();
        a.Send(2, [1]);
        await _engines.Until(() => b.Messages.Count == 1);

        a.Send(2, [2]);
        await _engines.Network.Crash("b");
        await using var restarted = new Engine((await _engines.Network.Restart("b")).System);
        await _engines.Pass(10);

        Assert.Equal(b.Address, Assert.Single(a.Unreachable).Peer);
        Assert.Equal(MessageResult.Accepted, a.Send(2, [3]));
        await _engines.Pass(1);
        Assert.Equal([3], Assert.Single(restarted.Messages).Payload);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_path_that_is_full_of_bulk_messages_keeps_the_circuit_of_heartbeats_closed()
    {
        (var a, var b) = _engines.StartPair("send-queue.replicas = 1 MiB");
        a.Send(2, []);
        await _engines.Until(() => b.Messages.Count == 1);
        _engines.Network.OneWay("a", "b").Throttle(bytesPerSecond: 100_000);

        for (byte second = 1; second <= 60; second++)
        {
            MessageResult bulk;
            while ((bulk = a.Send(2, new byte[10_000], TrafficClass.Bulk)) == MessageResult.Accepted)
            {
            }
            Assert.Equal(MessageResult.QueueFull, bulk);
            Assert.Equal(MessageResult.Accepted, a.Send(2, [second], TrafficClass.Heartbeat));
            await _engines.Pass(3);
            Assert.Equal(second, b.Messages.Last(message => message.Traffic == TrafficClass.Heartbeat).Payload[0]);
        }
        Assert.Empty(a.Unreachable);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_snapshot_that_its_engine_never_finishes_keeps_the_circuit_of_messages_closed()
    {
        using var folder = new TempFolder();
        Engine a = _engines.Start("a", LongTimeouts),
            b = _engines.Start("b", LongTimeouts, new() { SnapshotFolder = folder.Path });
        a.Transport.Replicas.Add(1, 2, b.Address);
        b.Processing = new TaskCompletionSource().Task;
        var snapshot = a.Transport.SendSnapshotAsync(new Snapshot(1, 1, 2, 1, 1), Content(10));
        await Until(() => b.Snapshots.Count == 1);

        for (var second = 1; second <= 60; second++)
        {
            Assert.All(Enum.GetValues<TrafficClass>(), traffic => Assert.Equal(MessageResult.Accepted, a.Send(2, [1], traffic)));
            await Until(() => b.Messages.Count == 3 * second);
        }
        Assert.False(snapshot.IsCompleted);
        Assert.Empty(a.Unreachable);

        Task Until(Func<bool> condition) =>
            _engines.Network.Until(
                Eventually.Holds(condition, () => $"{b.Snapshots.Count} snapshots, {b.Messages.Count} messages"),
                TimeSpan.FromHours(1));
    }

    [Fact]
    public async Task Refused_snapshots_and_messages_of_one_class_leave_the_circuit_of_the_others_closed()
    {
        using var folder = new TempFolder();
        var a = _engines.Start("a", $"control-maximum-message-size = 64 KiB, {LongTimeouts}");
        var b = _engines.Start("b", LongTimeouts, new() { SnapshotFolder = folder.Path });
        a.Transport.Replicas.Add(1, 2, b.Address);
        b.Accepts = snapshot => snapshot.Index > 10;
        for (ulong index = 1; index <= 10; index++)
        {
            Assert.Equal(SnapshotStatus.Refused, await Send(index));
            Assert.Equal(MessageResult.TooLarge, a.Send(2, new byte[64 << 10], TrafficClass.Heartbeat));
            Assert.All(Enum.GetValues<TrafficClass>(), traffic => Assert.Equal(MessageResult.Accepted, a.Send(2, [1], traffic)));
        }
        Assert.Equal(SnapshotStatus.Delivered, await Send(11));
        await _engines.Until(() => b.Messages.Count == 30);
        Assert.Empty(a.Unreachable);

        async Task<SnapshotStatus> Send(ulong index)
        {
            var sending = a.Transport.SendSnapshotAsync(new Snapshot(1, 1, 2, 1, index), Content(10));
            return (await _engines.Network.Until(sending, TimeSpan.FromHours(1))).Status;
        }
    }

    [Fact]
    public async Task A_peer_that_stays_silent_frees_its_queue_and_keeps_that_of_another_peer()
    {
        (var a, var b) = _engines.StartPair();
        var c = _engines.Start("c");
        a.Transport.Replicas.Add(1, 3, c.Address);
        a.Send(2, [1]);
        a.Send(3, [1]);
        await _engines.Until(() => b.Messages.Count == 1 && c.Messages.Count == 1);
        _engines.Network.Isolate("b");

        a.Send(2, new byte[100_000]);
        a.Send(3, [2]);
        await _engines.Pass(45);

        Assert.Equal(0, a.Transport.QueuedBytes(b.Address));
        Assert.Equal([b.Address], a.Unreachable.Select(report => report.Peer).Distinct());
        Assert.Equal(MessageResult.Accepted, a.Send(3, [3]));
        await _engines.Until(() => c.Messages.Count == 3);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_snapshot_to_an_unknown_replica_or_to_a_host_that_does_not_answer_fails()
    {
        (var a, _) = _engines.StartPair();
        await _engines.Network.Crash("b");
        var snapshot = new Snapshot(1, 1, 2, 1, 1);

        Assert.Equal(
            SnapshotStatus.UnknownReplica, (await a.Transport.SendSnapshotAsync(snapshot with { To = 3 }, Content(10))).Status);
        var result = await _engines.Network.Until(a.Transport.SendSnapshotAsync(snapshot, Content(10)), TimeSpan.FromMinutes(2));
        Assert.Equal(SnapshotStatus.Unreachable, result.Status);

        a.Transport.Replicas.Add(1, 4, new PeerAddress("missing", 9000));
        result = await _engines.Network.Until(
            a.Transport.SendSnapshotAsync(snapshot with { To = 4 }, Content(10)), TimeSpan.FromMinutes(2));
        Assert.Equal(SnapshotStatus.Unreachable, result.Status);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_incomplete_snapshot_that_nobody_continues_is_removed_after_a_while()
    {
        using var folder = new TempFolder();
        Engine a = _engines.Start("a"), b = _engines.Start("b", options: new() { SnapshotFolder = folder.Path });
        a.Transport.Replicas.Add(1, 2, b.Address);
        var hangs = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);

        // As for files, the ID lets a later send continue the content.
        var metadata = SnapshotFormat.Write(new Snapshot(1, 1, 2, 1, 1), [new SnapshotFile("snapshot", Length: null)]);
        var options = new StreamOptions { Recipient = "consensus.snapshots", Metadata = metadata, ContentId = Guid.NewGuid() };
        var sending = a.Transport.Udp.SendStreamAsync(b.Address, "snapshot", Endless(), options);
        await _engines.Network.Until(hangs.Task, TimeSpan.FromHours(1));
        await _engines.Network.Until(
            Eventually.Holds(
                () => folder.Names.Any(name => Streams.IdleParts.SizeOf(folder[name]) > 0), () => "the snapshot has not begun"),
            TimeSpan.FromHours(1));
        var interrupted = Next<StreamInterrupted>(b);
        await _engines.Network.Crash("a");
        await _engines.Network.Until(interrupted, TimeSpan.FromMinutes(2));
        Assert.Equal(StreamStatus.Unreachable, (await sending).Status);

        await _engines.Pass(14 * 60);
        Assert.Single(folder.Names);
        await _engines.Pass(2 * 60);
        await Eventually.Holds(() => !folder.Names.Any(), () => "the part stays");

        async IAsyncEnumerable<ReadOnlyMemory<byte>> Endless()
        {
            yield return new byte[1 << 20];
            hangs.SetResult();
            await new TaskCompletionSource().Task;
        }
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> Content(int size)
    {
        await Task.CompletedTask;
        yield return new byte[size];
    }

    private static Task<T> Next<T>(Engine engine)
        where T : TransportEvent
    {
        var next = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        ActorSystem system = engine.Transport.Udp.Core.Services.System;
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener<T>(next))), typeof(T));
        return next.Task;
    }

    private sealed class Listener<T> : ReceiveActor
    {
        public Listener(TaskCompletionSource<T> next) => Receive<T>(happened => next.TrySetResult(happened));
    }
}
