namespace ActorUdp.Specs.Consensus;

/// <summary>Replicas that move, and peers that must not hold up others, in virtual time.</summary>
public sealed class MovesSpec : IAsyncLifetime
{
    private readonly SimulatedEngines _engines = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _engines.DisposeAsync().AsTask();

    [Fact]
    public async Task Snapshots_for_a_dead_node_delay_no_other_peer_and_follow_their_replicas()
    {
        const int Shards = 10;
        var leader = _engines.Start("a", options: new() { MaximumSnapshots = 4 });
        Engine old = _engines.Start("old"), healthy = _engines.StartWithDisk("healthy"), moved = _engines.StartWithDisk("moved");
        Place(2, old);
        Place(3, healthy);
        await _engines.Network.Crash("old");
        var toMoved = await _engines.Begin("a", () => SendAll(2));
        await _engines.Pass(1);

        var toHealthy = await _engines.Begin("a", () => SendAll(3));
        await _engines.Network.Until(() => toHealthy.IsCompleted, TimeSpan.FromMilliseconds(100));
        await _engines.Network.AtOnce(() => Place(2, moved));
        await _engines.Network.Until(() => toMoved.IsCompleted, TimeSpan.FromMilliseconds(100));

        Assert.All([.. await toHealthy, .. await toMoved], (SnapshotResult result) =>
            Assert.Equal(SnapshotStatus.Delivered, result.Status));
        Assert.Equal((Shards, Shards), (healthy.Snapshots.Count, moved.Snapshots.Count));

        void Place(ulong replica, Engine node)
        {
            for (ulong shard = 0; shard < Shards; shard++)
                leader.Transport.Replicas.Add(shard, replica, node.Address);
        }

        Task<SnapshotResult[]> SendAll(ulong replica) => Task.WhenAll(Enumerable.Range(0, Shards).Select(shard =>
            leader.Transport.SendSnapshotAsync(new((ulong)shard, 1, replica, 1, 1), new MemoryStream([1]))));
    }

    [Fact]
    public void A_peer_gets_its_share_at_once_and_the_total_returns_to_the_limit()
    {
        var slots = new SnapshotSlots(4);
        var first = Request("first");
        Assert.Equal(4, Granted(first));

        var second = Request("second");
        Assert.Equal((4, 2), (Granted(first), Granted(second)));

        first[0].Dispose();
        first[1].Dispose();
        Assert.Equal((2, 2), (Granted(first[2..]), Granted(second)));
        first[2].Dispose();
        Assert.Equal((2, 2), (Granted(first[3..]), Granted(second)));

        SnapshotSlots.Slot[] Request(string host) => [.. Enumerable.Range(0, 8).Select(_ => slots.Request(new(host, 1)))];

        static int Granted(SnapshotSlots.Slot[] all) => all.Count(slot => slot.Granted.IsCompleted);
    }

    [Theory]
    [InlineData(true, SnapshotStatus.Delivered)]
    [InlineData(false, SnapshotStatus.ContentFailed)]
    public async Task A_begun_snapshot_only_follows_if_it_can_be_read_twice(bool canSeek, SnapshotStatus status)
    {
        Engine a = _engines.Start("a"), old = _engines.StartWithDisk("old"), moved = _engines.StartWithDisk("moved");
        a.Transport.Replicas.Add(1, 2, old.Address);
        var disk = _engines.Network.DiskOf("old");
        disk.BytesPerSecond = 1_000;
        byte[] content = [.. Enumerable.Range(0, 300_000).Select(i => (byte)(i % 251))];
        var snapshot = new Snapshot(1, 1, 2, 1, 1);
        var sending = await _engines.Begin("a", () => canSeek
            ? a.Transport.SendSnapshotAsync(snapshot, new MemoryStream([0, .. content]) { Position = 1 })
            : a.Transport.SendSnapshotAsync(snapshot, new ReadOnlyMemory<byte>[] { content }.ToAsyncEnumerable()));
        await _engines.Pass(1);

        // The same address again is no move.
        await _engines.Network.AtOnce(() => a.Transport.Replicas.Add(1, 2, old.Address));
        await _engines.Pass(1);
        Assert.False(sending.IsCompleted);
        await _engines.Network.AtOnce(() => a.Transport.Replicas.Add(1, 2, moved.Address));
        await _engines.Pass(1);

        Assert.True(sending.IsCompleted);
        Assert.Equal(status, (await sending).Status);
        Assert.Equal(canSeek ? [content] : [], moved.Snapshots.Select(received => received.Files[0].Content));
        Assert.Empty(Directory.GetFileSystemEntries(disk.Folder));
    }

    [Fact]
    public async Task The_node_that_a_replica_has_left_is_forgotten_unless_a_channel_wants_it()
    {
        Engine a = _engines.Start("a"), old = _engines.StartWithDisk("old"), wanted = _engines.Start("wanted");
        a.Transport.Udp.Open(wanted.Address, ChannelKind.Ordinary, "orders");
        a.Transport.Replicas.Add(1, 2, old.Address);
        a.Transport.Replicas.Add(1, 3, wanted.Address);
        a.Send(2, [1]);
        a.Send(3, [1]);
        await _engines.Call("a", () => a.Transport.SendSnapshotAsync(new(1, 1, 2, 1, 1), new MemoryStream([1])));
        await _engines.Pass(1);
        await _engines.Network.Crash("old");
        await _engines.Network.Crash("wanted");
        await _engines.Pass(60);
        Assert.Equal(2, a.Transport.Udp.Peers().Count);

        await _engines.Network.AtOnce(() => a.Transport.Replicas.RemoveShard(1));

        Assert.Equal(wanted.Address, Assert.Single(a.Transport.Udp.Peers()).Peer);
        Assert.DoesNotContain("old", Assert.Single(a.Transport.Udp.Core.Problems()).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_snapshot_for_another_deployment_is_refused_at_once_with_the_cause()
    {
        Engine a = _engines.Start("a"), b = _engines.StartWithDisk("b", "cluster-id = blue");
        a.Transport.Replicas.Add(1, 2, b.Address);

        var result = await _engines.Call("a", () => a.Transport.SendSnapshotAsync(new(1, 1, 2, 1, 1), new MemoryStream([1])));

        Assert.Equal(SnapshotStatus.Refused, result.Status);
        Assert.Contains(nameof(RejectReason.ClusterMismatch), result.Text, StringComparison.Ordinal);
        Assert.InRange(_engines.Network.Elapsed.TotalSeconds, 0, 0.2);
    }
}
