using System.Runtime.CompilerServices;

namespace ActorUdp.Specs.Consensus;

/// <summary>Snapshots between nodes on loopback.</summary>
public sealed class SnapshotSpec : IDisposable
{
    // The size of the parts in which streams are read.
    private const int Chunk = 256 << 10;

    private readonly List<ActorSystem> _systems = [];
    private readonly TempFolder _source = new();
    private readonly TempFolder _target = new();

    public void Dispose()
    {
        Task.WhenAll(_systems.Select(system => system.Terminate())).Wait();
        _source.Dispose();
        _target.Dispose();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0)]
    [InlineData(Chunk / 2)]
    [InlineData(Chunk - 1)]
    [InlineData(Chunk)]
    [InlineData(Chunk + 1)]
    [InlineData((3 * Chunk) - 1)]
    [InlineData(3 * Chunk)]
    [InlineData((3 * Chunk) + 1)]
    public async Task A_snapshot_is_delivered_once_with_and_without_external_files(int size)
    {
        (var a, var b) = Pair();
        var main = NoiseFile("main", size);
        FileInfo[] all = [NoiseFile("first", size), NoiseFile("empty", 0), main, NoiseFile("last", size + 1)];

        Assert.Equal(
            new SnapshotResult(SnapshotStatus.Delivered),
            await a.Transport.SendSnapshotAsync(New(1) with { Data = new byte[] { 7 } }, [main]));
        Assert.Equal(new SnapshotResult(SnapshotStatus.Delivered), await a.Transport.SendSnapshotAsync(New(2), all));

        Assert.Equal([1, 2], b.Snapshots.Select(received => (int)received.Snapshot.Index));
        Assert.Equal([7], b.Snapshots.First().Snapshot.Data.ToArray());
        Assert.Equal(File.ReadAllBytes(main.FullName), Assert.Single(b.Snapshots.First().Files).Content);
        Assert.Equal(all.Select(file => (file.Name, Convert.ToHexString(File.ReadAllBytes(file.FullName)))),
            b.Snapshots.Last().Files.Select(file => (file.Name, Convert.ToHexString(file.Content))));
        Assert.Empty(_target.Names);
    }

    [Fact]
    public async Task A_snapshot_that_is_produced_while_it_is_sent_arrives_whole()
    {
        (var a, var b) = Pair();

        var result = await a.Transport.SendSnapshotAsync(New(1), Blocks(100, Task.CompletedTask));

        Assert.Equal(SnapshotStatus.Delivered, result.Status);
        Assert.Equal(
            Enumerable.Range(0, 100).SelectMany(i => Enumerable.Repeat((byte)i, 10_000)).ToArray(),
            Assert.Single(b.Snapshots).Files[0].Content);
    }

    [Fact]
    public async Task A_producer_that_fails_leaves_nothing_at_the_receiver()
    {
        (var a, var b) = Pair();

        var result = await a.Transport.SendSnapshotAsync(
            New(1), Blocks(100, Task.FromException(new InvalidDataException("broken"))));

        Assert.Equal(SnapshotStatus.ContentFailed, result.Status);
        await NothingIsLeft();
        Assert.Empty(b.Snapshots);
    }

    [Fact]
    public async Task A_missing_file_is_reported()
    {
        (var a, _) = Pair();

        var result = await a.Transport.SendSnapshotAsync(New(1), [new FileInfo(_source["missing"])]);

        Assert.Equal(SnapshotStatus.ContentFailed, result.Status);
        Assert.Contains("missing", result.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_snapshot_never_blocks_its_producer()
    {
        (var a, var b) = Pair();
        b.Accepts = snapshot => snapshot.Index > 5;
        var producing = 0;

        var result = await a.Transport.SendSnapshotAsync(New(5), Endless());

        Assert.Equal(SnapshotStatus.Refused, result.Status);
        Assert.Equal(0, producing);
        await NothingIsLeft();

        async IAsyncEnumerable<ReadOnlyMemory<byte>> Endless()
        {
            producing++;
            try
            {
                while (true)
                {
                    yield return new byte[10_000];
                    await Task.Yield();
                }
            }
            finally
            {
                producing--;
            }
        }
    }

    [Fact]
    public async Task A_snapshot_that_the_engine_cannot_process_is_refused_and_removed()
    {
        (var a, var b) = Pair();
        b.IsBroken = true;

        var result = await a.Transport.SendSnapshotAsync(New(1), [NoiseFile("main", 10)]);

        Assert.Equal(SnapshotStatus.Refused, result.Status);
        await NothingIsLeft();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_replica_that_is_removed_while_its_snapshot_arrives_refuses_the_rest_and_keeps_nothing()
    {
        (var a, var b) = Pair();
        var sending = a.Transport.SendSnapshotAsync(New(1), Blocks(2, new TaskCompletionSource().Task));
        await Eventually.Holds(() => _target.Names.Any(), () => "the snapshot has not begun");

        b.Accepts = _ => false;
        await b.DisposeAsync();
        await using var restarted = new Engine(
            b.Transport.Udp.Core.Services.System,
            new ConsensusOptions { SnapshotFolder = _target.Path })
        { Accepts = _ => false };

        Assert.Equal(SnapshotStatus.Refused, (await sending).Status);
        Assert.Empty(restarted.Snapshots);
        await NothingIsLeft();
    }

    [Fact]
    public async Task A_node_without_a_folder_refuses_snapshots()
    {
        (var a, var b) = Pair();
        b.Transport.Replicas.Add(1, 1, a.Address);

        var result = await b.Transport.SendSnapshotAsync(new Snapshot(1, 2, 1, 1, 1), [NoiseFile("main", 10)]);

        Assert.Equal(SnapshotStatus.Refused, result.Status);
        Assert.Contains("SnapshotFolder", result.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Of_more_than_64_snapshots_the_others_wait_for_a_slot()
    {
        (var a, var b) = Pair();
        var gate = new TaskCompletionSource();
        Task<SnapshotResult>[] running = [.. Enumerable.Range(1, 64).Select(shard => Send(shard, gate.Task))];
        await Eventually.Holds(() => _target.Names.Count() == 64, () => "not all snapshots have begun");

        Task<SnapshotResult>[] excess = [.. Enumerable.Range(65, 10).Select(shard => Send(shard, Task.CompletedTask))];
        var waiting = a.Transport.Udp.Counters.WaitingStreams;
        await Eventually.Holds(() => waiting.Of(Diagnostics.StreamWaitReason.Slot) == 10, () => "the others don't wait");

        gate.SetResult();
        Assert.All(await Task.WhenAll([.. running, .. excess]), result => Assert.Equal(SnapshotStatus.Delivered, result.Status));
        Assert.Equal(74, b.Snapshots.Count);

        Task<SnapshotResult> Send(int shard, Task gate)
        {
            a.Transport.Replicas.Add((ulong)shard, 2, b.Address);
            return a.Transport.SendSnapshotAsync(new Snapshot((ulong)shard, 1, 2, 1, 1), Blocks(2, gate));
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task All_64_snapshots_to_a_node_can_be_replaced_at_once()
    {
        (var a, var b) = Pair();
        Task<SnapshotResult>[] older =
            [.. Enumerable.Range(1, 64).Select(shard => Send(shard, 1, new TaskCompletionSource().Task))];
        await Eventually.Holds(() => _target.Names.Count() == 64, () => "not all snapshots have begun");

        var newer = await Task.WhenAll(Enumerable.Range(1, 64).Select(shard => Send(shard, 2, Task.CompletedTask)));

        Assert.All(newer, result => Assert.Equal(SnapshotStatus.Delivered, result.Status));
        Assert.All(await Task.WhenAll(older), result => Assert.Equal(SnapshotStatus.Superseded, result.Status));

        Task<SnapshotResult> Send(int shard, ulong index, Task gate)
        {
            a.Transport.Replicas.Add((ulong)shard, 2, b.Address);
            return a.Transport.SendSnapshotAsync(new Snapshot((ulong)shard, 1, 2, 1, index), Blocks(2, gate));
        }
    }

    [UnixFact]
    public async Task A_symbolic_link_is_sent_as_the_file_that_it_refers_to()
    {
        (var a, var b) = Pair();
        FileInfo first = NoiseFile("first", 5), second = NoiseFile("second", 1_000);
        File.CreateSymbolicLink(_source["link"], first.FullName);

        Assert.Equal(
            new SnapshotResult(SnapshotStatus.Delivered),
            await a.Transport.SendSnapshotAsync(New(1), [new FileInfo(_source["link"]), second]));

        Assert.Equal(
            [File.ReadAllBytes(first.FullName), File.ReadAllBytes(second.FullName)],
            Assert.Single(b.Snapshots).Files.Select(file => file.Content));
    }

    [Fact]
    public async Task A_newer_snapshot_replaces_an_older_one_at_the_sender()
    {
        (var a, var b) = Pair();
        var older = a.Transport.SendSnapshotAsync(New(5), Blocks(2, new TaskCompletionSource().Task));
        var same = await a.Transport.SendSnapshotAsync(New(5), [NoiseFile("same", 10)]);

        var newer = await a.Transport.SendSnapshotAsync(New(6), [NoiseFile("newer", 10)]);

        Assert.Equal(
            [SnapshotStatus.Superseded, SnapshotStatus.Superseded, SnapshotStatus.Delivered],
            new[] { same, await older, newer }.Select(result => result.Status));
        Assert.Equal(6ul, Assert.Single(b.Snapshots).Snapshot.Index);
        await NothingIsLeft();
    }

    [Fact]
    public async Task A_snapshot_of_a_new_leader_replaces_that_of_the_old_one()
    {
        (var old, var b) = Pair();
        var leader = Start();
        leader.Transport.Replicas.Add(1, 2, b.Address);
        var outdated = old.Transport.SendSnapshotAsync(New(9), Blocks(2, new TaskCompletionSource().Task));
        await Eventually.Holds(() => _target.Names.Any(), () => "the old leader's snapshot has not begun");

        var gate = new TaskCompletionSource();
        var current = leader.Transport.SendSnapshotAsync(New(8, term: 2), Blocks(2, gate.Task));
        Assert.Equal(SnapshotStatus.Superseded, (await outdated).Status);
        Assert.Equal(SnapshotStatus.Superseded, (await old.Transport.SendSnapshotAsync(New(10), [NoiseFile("late", 10)])).Status);

        gate.SetResult();
        Assert.Equal(SnapshotStatus.Delivered, (await current).Status);
        Assert.Equal(2ul, Assert.Single(b.Snapshots).Snapshot.Term);
        await NothingIsLeft();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_snapshot_continues_after_the_receiver_has_restarted()
    {
        (var a, var b) = Pair();
        FileInfo[] files = [NoiseFile("first", Chunk + 5), NoiseFile("second", 20 << 20)];
        var begun = new TaskCompletionSource<long>();
        var sending = a.Transport.SendSnapshotAsync(New(1), files, new Observer(begun));
        Assert.InRange(await begun.Task, 1, 20 << 20);
        await b.DisposeAsync();
        var folder = Assert.Single(_target.Names);

        await using var restarted = new Engine(
            b.Transport.Udp.Core.Services.System, new ConsensusOptions { SnapshotFolder = _target.Path });
        Assert.Equal([folder], _target.Names);

        Assert.Equal(SnapshotStatus.Delivered, (await sending).Status);
        Assert.Equal(
            files.Select(file => File.ReadAllBytes(file.FullName)),
            Assert.Single(restarted.Snapshots).Files.Select(file => file.Content),
            (x, y) => x.AsSpan().SequenceEqual(y));
        await NothingIsLeft();
    }

    [Fact]
    public async Task A_cancelled_snapshot_is_removed()
    {
        (var a, _) = Pair();
        using var cancellation = new CancellationTokenSource();
        var sending = a.Transport.SendSnapshotAsync(
            New(1), Blocks(2, new TaskCompletionSource().Task), cancellationToken: cancellation.Token);
        await Eventually.Holds(() => _target.Names.Any(), () => "the snapshot has not begun");

        await cancellation.CancelAsync();

        Assert.Equal(
            cancellation.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending)).CancellationToken);
        await NothingIsLeft();
    }

    [Theory]
    [InlineData("../outside")]
    [InlineData("")]
    public async Task A_file_name_that_leaves_the_folder_is_refused(string name)
    {
        (var a, var b) = Pair();
        var options = new StreamOptions
        {
            Recipient = "consensus.snapshots",
            Metadata = SnapshotFormat.Write(New(1), [new SnapshotFile(name, 1)]),
        };

        var result = await a.Transport.Udp.SendStreamAsync(b.Address, "x", new MemoryStream([1]), options);

        Assert.Equal(StreamRefusal.BadName, result.Refusal);
        Assert.Empty(_target.Names);
    }

    [Fact]
    public async Task Snapshots_with_too_many_files_or_too_much_data_are_refused()
    {
        (var a, _) = Pair();
        var file = NoiseFile("main", 1);

        await Assert.ThrowsAnyAsync<ArgumentException>(() => a.Transport.SendSnapshotAsync(New(1), []));
        Assert.Equal(
            SnapshotStatus.TooLarge, (await a.Transport.SendSnapshotAsync(New(1), [.. Enumerable.Repeat(file, 250_001)])).Status);
        await Assert.ThrowsAsync<ArgumentException>(
            () => a.Transport.SendSnapshotAsync(New(1) with { Data = new byte[2_049] }, [file]));
    }

    private static Snapshot New(ulong index, ulong term = 1) => new(1, 1, 2, term, index);

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks(
        int count, Task gate, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (var i = 0; i < count; i++)
        {
            yield return Enumerable.Repeat((byte)i, 10_000).ToArray();
            await gate.WaitAsync(cancellationToken);
        }
    }

    private FileInfo NoiseFile(string name, int size) => new(_source.NoiseFile(name, size));

    private Task NothingIsLeft() => Eventually.Holds(() => !_target.Names.Any(), () => string.Join(", ", _target.Names));

    /// <summary>Replica 1 on one node, replica 2 on the other, which receives snapshots.</summary>
    private (Engine A, Engine B) Pair()
    {
        Engine a = Start(), b = Start(_target.Path);
        a.Transport.Replicas.Add(1, 2, b.Address);
        return (a, b);
    }

    private Engine Start(string folder = "")
    {
        var system = ActorSystem.Create("node", """
            akka { loglevel = WARNING, loggers = [], stdout-loglevel = OFF }
            actor-udp { hostname = "127.0.0.1", port = 0 }
            """);
        _systems.Add(system);
        return new Engine(system, new ConsensusOptions { SnapshotFolder = folder });
    }

    private sealed class Observer(TaskCompletionSource<long> begun) : IProgress<long>
    {
        public void Report(long value)
        {
            if (value > 0)
                begun.TrySetResult(value);
        }
    }
}
