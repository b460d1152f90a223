using ActorUdp.TestKit;

namespace ActorUdp.Specs.Consensus;

/// <summary>Snapshots and streams in virtual time, on a disk with faults.</summary>
public sealed class SimulatedDiskSpec : IAsyncLifetime
{
    private const int MiB = 1 << 20;

    private static readonly Snapshot _snapshot = new(Shard: 1, From: 1, To: 2, Term: 1, Index: 1);

    private readonly SimulatedEngines _engines = new();

    private SimulatedDisk Disk => _engines.Network.DiskOf("b");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _engines.DisposeAsync().AsTask();

    [Fact]
    public async Task A_seed_repeats_the_time_of_a_snapshot()
    {
        var first = await MeasureAsync();

        Assert.InRange(first, TimeSpan.FromMilliseconds(40), TimeSpan.FromSeconds(5));
        Assert.Equal(first, await MeasureAsync());

        static async Task<TimeSpan> MeasureAsync()
        {
            await using var engines = new SimulatedEngines();
            Engine a = engines.Start("a"), b = engines.StartWithDisk("b");
            a.Transport.Replicas.Add(1, 2, b.Address);
            engines.Network.Between("a", "b").Delay(TimeSpan.FromMilliseconds(10)).Lose(0.02);
            var path = Path.Combine(engines.Network.DiskOf("a").Folder, "state");
            await File.WriteAllBytesAsync(path, Noise(MiB / 2));
            await using var file = File.OpenRead(path);
            Assert.Equal(
                SnapshotStatus.Delivered, (await engines.Call("a", () => a.Transport.SendSnapshotAsync(_snapshot, file))).Status);
            return engines.Network.Elapsed;
        }
    }

    [Fact]
    public async Task A_slow_disk_takes_virtual_time()
    {
        var (a, _) = Pair();
        Disk.BytesPerSecond = 10_000;

        Assert.Equal(SnapshotStatus.Delivered, (await SendAsync(a, 100_000)).Status);

        Assert.InRange(_engines.Network.Elapsed.TotalSeconds, 10, 10.5);
    }

    [Fact]
    public async Task A_full_disk_and_a_failed_flush_refuse_a_snapshot_and_keep_nothing()
    {
        var (a, b) = Pair();

        Disk.Capacity = 50_000;
        Assert.Equal(new(SnapshotStatus.Refused, "the receiver has no space left"), await SendAsync(a, 100_000));
        Disk.Capacity = null;
        Disk.FailFlushes();
        Assert.Equal(SnapshotStatus.Refused, (await SendAsync(a, 100_000)).Status);

        Assert.Empty(b.Snapshots);
        Assert.Empty(Directory.GetFileSystemEntries(Disk.Folder));
        Assert.Equal(SnapshotStatus.Delivered, (await SendAsync(a, 100_000)).Status);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stream_continues_after_a_crash_with_what_the_disk_has_kept(bool losesUnflushed)
    {
        SimulatedNode a = _engines.Network.CreateNode("a"), b = _engines.Network.CreateNode("b");
        b.Udp.ReceiveStreams(new StreamFolder(Disk.Folder));
        Disk.BytesPerSecond = MiB / 10;
        Disk.LosesUnflushed = losesUnflushed;
        var content = Noise(MiB);
        var sending = await _engines.Begin("a", () => a.Udp.SendStreamAsync(b.Address, "film", new MemoryStream(content)));
        await _engines.Pass(4);

        await _engines.Network.Crash("b");
        Assert.Equal(losesUnflushed ? 0 : 1, Directory.GetFiles(Disk.Folder).Length);
        (await _engines.Network.Restart("b")).Udp.ReceiveStreams(new StreamFolder(Disk.Folder));
        await _engines.Until(() => sending.IsCompleted);
        Assert.Equal(StreamStatus.Stored, (await sending).Status);

        // What is confirmed survives.
        await _engines.Network.Crash("b");
        Assert.Equal(content, await File.ReadAllBytesAsync(Path.Combine(Disk.Folder, "film")));
    }

    [Fact]
    public async Task A_loss_of_power_during_a_flush_leaves_no_file_under_its_name()
    {
        SimulatedNode a = _engines.Network.CreateNode("a"), b = _engines.Network.CreateNode("b");
        b.Udp.ReceiveStreams(new StreamFolder(Disk.Folder));
        Disk.FlushTime = TimeSpan.FromSeconds(1);
        Disk.LosesUnflushed = true;
        var sending = await _engines.Begin("a", () => a.Udp.SendStreamAsync(b.Address, "film", new MemoryStream([1, 2, 3])));

        // The file is flushed, and its folder not yet.
        await _engines.Pass(1.5);
        await _engines.Network.Crash("b");

        Assert.False(sending.IsCompleted);
        Assert.Empty(Directory.GetFiles(Disk.Folder));
    }

    private static byte[] Noise(int size)
    {
        var bytes = new byte[size];
        new Random(size).NextBytes(bytes);
        return bytes;
    }

    private (Engine A, Engine B) Pair()
    {
        Engine a = _engines.Start("a"), b = _engines.StartWithDisk("b");
        a.Transport.Replicas.Add(1, 2, b.Address);
        return (a, b);
    }

    private Task<SnapshotResult> SendAsync(Engine from, int size) =>
        _engines.Call("a", () => from.Transport.SendSnapshotAsync(_snapshot, new MemoryStream(Noise(size))));
}
