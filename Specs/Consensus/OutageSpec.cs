namespace ActorUdp.Specs.Consensus;

/// <summary>What a node keeps and reports while a replica is away, in virtual time.</summary>
public sealed class OutageSpec : IAsyncLifetime
{
    private const int MiB = 1 << 20;

    private static readonly Snapshot _snapshot = new(Shard: 1, From: 1, To: 2, Term: 1, Index: 1);

    private readonly SimulatedEngines _engines = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _engines.DisposeAsync().AsTask();

    [Theory]
    [InlineData("file")]
    [InlineData("stream")]
    [InlineData("changed stream")]
    public async Task A_snapshot_that_is_sent_again_continues(string kind)
    {
        Engine a = _engines.Start("a", "give-up-timeout = 6 s"), b = _engines.StartWithDisk("b");
        a.Transport.Replicas.Add(1, 2, b.Address);
        var content = new byte[MiB];
        var file = new FileInfo(Path.Combine(_engines.Network.DiskOf("a").Folder, "state"));
        await File.WriteAllBytesAsync(file.FullName, content);

        // The rest of the snapshot must not have arrived when the network fails.
        var cut = await _engines.Begin("a", () => Send(new Reports(_ => _engines.Network.Isolate("b"))));
        await _engines.Until(() => cut.IsCompleted);
        Assert.Equal(SnapshotStatus.Unreachable, (await cut).Status);
        Assert.Empty(b.Snapshots);
        var stored = Directory.GetFiles(_engines.Network.DiskOf("b").Folder, "*", SearchOption.AllDirectories);
        var missing = MiB - new FileInfo(Assert.Single(stored)).Length;
        Assert.InRange(missing, 1, MiB * 0.8);

        _engines.Network.HealAll();
        await _engines.Call("a", () => a.Transport.WaitUntilReachableAsync(1, 2));
        var isChanged = kind == "changed stream";
        if (isChanged)
            content[0] = 1;
        var before = a.Transport.Udp.Counters.BytesSent;
        Assert.Equal(SnapshotStatus.Delivered, (await _engines.Call("a", () => Send(progress: null))).Status);

        Assert.Equal(content, Assert.Single(b.Snapshots).Files[0].Content);
        var needed = isChanged ? missing + MiB : missing;
        Assert.InRange(a.Transport.Udp.Counters.BytesSent - before, missing, needed * 1.15);

        Task<SnapshotResult> Send(IProgress<long>? progress) => kind == "file"
            ? a.Transport.SendSnapshotAsync(_snapshot, [file], progress)
            : a.Transport.SendSnapshotAsync(_snapshot, new MemoryStream(content), progress);
    }

    [Fact]
    public async Task A_snapshot_that_has_arrived_is_still_processed_when_its_sender_gives_up()
    {
        Engine a = _engines.Start("a", "give-up-timeout = 6 s"), b = _engines.StartWithDisk("b");
        a.Transport.Replicas.Add(1, 2, b.Address);
        _engines.Network.DiskOf("b").BytesPerSecond = 5_000;
        var sending = await _engines.Begin(
            "a", () => a.Transport.SendSnapshotAsync(_snapshot, new MemoryStream(new byte[10_000])));
        await _engines.Pass(1);

        _engines.Network.Isolate("b");
        await _engines.Until(() => sending.IsCompleted);

        Assert.Equal(SnapshotStatus.Unreachable, (await sending).Status);
        Assert.Single(b.Snapshots);
    }

    [Fact]
    public async Task A_replica_that_has_crashed_is_a_problem_until_it_is_back()
    {
        var (a, b) = _engines.StartPair();
        a.Transport.Replicas.Add(9, 3, b.Address);
        await _engines.Call("a", () => a.Transport.WaitUntilReachableAsync(1, 2));

        await _engines.Network.Crash("b");
        await _engines.Until(() => a.Unreachable.Count > 0);

        var text = Assert.Single(Problems()).Text;
        Assert.Equal("Replica 2 of shard 1 and 1 more can't be reached: nobody listens at udp://b:9000.", text);
        await _engines.Network.Restart("b");
        await _engines.Until(() => Problems() is []);
    }

    [Fact]
    public async Task A_replica_that_rejects_this_node_is_a_problem_with_its_cause()
    {
        Engine a = _engines.Start("a", "cluster-id = orders"), b = _engines.Start("b", "cluster-id = other");
        a.Transport.Replicas.Add(1, 2, b.Address);

        a.Send(to: 2, [1]);
        await _engines.Until(() => a.Unreachable.Count > 0);

        var text = Assert.Single(Problems()).Text;
        Assert.StartsWith("Replica 2 of shard 1 can't be reached: udp://b:9000 rejected the connection (ClusterMismatch)", text);
    }

    private IReadOnlyList<NodeProblem> Problems() => NodeProblem.Of(_engines.Network["a"].System);

    private sealed class Reports(Action<long> report) : IProgress<long>
    {
        public void Report(long value) => report(value);
    }
}
