using ActorUdp.Streams;

namespace ActorUdp.Specs.Consensus;

/// <summary>The folder for received snapshots, without a network.</summary>
public sealed class SnapshotStoreSpec : IDisposable
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    private readonly TempFolder _folder = new();
    private readonly Replica _replica = new();
    private readonly SnapshotStore _store;

    public SnapshotStoreSpec() => _store = NewStore(_folder.Path);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_snapshot_continues_after_a_restart_in_a_relative_folder_whose_disk_has_only_space_for_the_rest()
    {
        // The file takes no space, except on Windows.
        var stored = OperatingSystem.IsWindows() ? 5 : new DriveInfo(_folder.Path).AvailableFreeSpace;
        var offer = Offer(1, new("first", stored), new("second", 5));
        using (var first = File.Create(Path.Combine(FolderOf(offer), "first")))
            first.SetLength(stored);
        var restarted = NewStore(Path.GetRelativePath(Environment.CurrentDirectory, _folder.Path));
        await using var target = await restarted.OpenAsync(offer, default);

        await using var earlier = target.OpenStored();
        Assert.Equal(stored, earlier?.Length);
    }

    [Fact]
    public async Task Files_arrive_again_if_the_engine_had_moved_the_first_one_before_a_restart()
    {
        var offer = Offer(1, new("first", 1), new("second", 1));
        File.WriteAllBytes(Path.Combine(FolderOf(offer), "second"), [2]);

        await using var target = await _store.OpenAsync(offer, default);
        Assert.Null(target.OpenStored());
        await target.WriteAsync(new byte[] { 1, 2 }, default);
        await target.CompleteAsync(default, default);

        Assert.Equal([1, 2], _replica.Content);
    }

    /// <summary>An engine may just return when its token is cancelled, without having loaded the files.</summary>
    [Fact]
    public async Task A_snapshot_is_not_confirmed_if_its_engine_was_told_to_stop()
    {
        using var closing = new CancellationTokenSource();
        _replica.Installing = closing.Cancel;
        await using var target = await _store.OpenAsync(Offer(1, new SnapshotFile("main", 1)), default);
        await target.WriteAsync(new byte[1], default);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => target.CompleteAsync(default, closing.Token).AsTask());
    }

    [Fact]
    public async Task Content_that_is_shorter_than_its_files_is_refused()
    {
        await using var target = await _store.OpenAsync(Offer(1, new("first", 5), new("second", 5)), default);
        await target.WriteAsync(new byte[9], default);

        await Assert.ThrowsAsync<StreamRefusedException>(() => target.CompleteAsync(default, default).AsTask());
        Assert.Empty(_replica.Content);
    }

    [Fact]
    public async Task An_outdated_snapshot_removes_nothing_of_an_interrupted_newer_one()
    {
        var newer = Offer(9, new SnapshotFile("main", 5));
        await using (var target = await _store.OpenAsync(newer, default))
            await target.WriteAsync(new byte[3], default);
        _replica.Has = 8;
        await Assert.ThrowsAsync<StreamRefusedException>(
            () => _store.OpenAsync(Offer(8, new SnapshotFile("main", 5)), default).AsTask());

        await using var continued = await _store.OpenAsync(newer, default);
        await using var earlier = continued.OpenStored();
        Assert.Equal(3, earlier?.Length);
    }

    [Fact]
    public async Task A_newer_snapshot_begins_when_the_engine_has_finished_the_older_one()
    {
        var cancelled = new List<StreamOffer>();
        _store.Cancel = cancelled.Add;
        var older = Offer(1, new SnapshotFile("main", 0));
        var processed = await _store.OpenAsync(older, default);

        var newer = _store.OpenAsync(Offer(2, new SnapshotFile("main", 0)), default).AsTask();
        Assert.Equal([older], cancelled);
        Assert.False(newer.IsCompleted);

        await processed.DisposeAsync();
        await (await newer).DisposeAsync();
    }

    [Fact]
    public async Task The_files_of_a_folder_wait_for_the_disk_together()
    {
        using var flushing = new CountdownEvent(FileFlushes.MaximumRunning);
        _store.Flush = _ =>
        {
            flushing.Signal();
            Assert.True(flushing.Wait(_timeLimit), "the flushes take turns");
        };
        var (offer, content) = OfferOfFolder(FileFlushes.MaximumRunning);

        await using var target = await _store.OpenAsync(offer, default);
        await target.WriteAsync(content, default);
        await target.CompleteAsync(default, default);

        Assert.Equal(FileFlushes.MaximumRunning, _replica.Content.Count);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(20)]
    [InlineData(40)]
    public async Task The_engine_gets_no_snapshot_if_the_flush_of_one_file_fails(int failing)
    {
        var flushes = 0;
        _store.Flush = handle => _ = Interlocked.Increment(ref flushes) == failing ? throw new IOException() : handle;
        var (offer, content) = OfferOfFolder(40);

        await Assert.ThrowsAsync<IOException>(async () =>
        {
            await using var target = await _store.OpenAsync(offer, default);
            await target.WriteAsync(content, default);
            await target.CompleteAsync(default, default);
        });

        Assert.Empty(_replica.Content);
        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    [Fact]
    public async Task A_snapshot_whose_flush_fails_after_an_interruption_is_not_continued()
    {
        using var interrupted = new ManualResetEventSlim();
        _store.Flush = _ =>
        {
            interrupted.Wait(_timeLimit);
            throw new IOException();
        };
        var (offer, content) = OfferOfFolder(2);
        var target = await _store.OpenAsync(offer, default);
        await target.WriteAsync(content.AsMemory(..^1), default);

        interrupted.Set();
        await target.DisposeAsync();

        Assert.Empty(Directory.GetFileSystemEntries(_folder.Path));
    }

    // Each file has one byte.
    private static (StreamOffer Offer, byte[] Content) OfferOfFolder(int count)
    {
        SnapshotFile[] files = [.. Enumerable.Range(0, count).Select(i => new SnapshotFile($"tables/{i:00}", 1))];
        var list = FileList.Write(files);
        var metadata = SnapshotFormat.WriteForList(new Snapshot(1, 1, 2, 1, 1), files, list.Length);
        byte[] content = [.. list, .. new byte[count]];
        return (new StreamOffer(Guid.NewGuid(), new PeerAddress("sender", 1), "snapshot", content.Length, metadata), content);
    }

    private static StreamOffer Offer(ulong index, params SnapshotFile[] files)
    {
        var metadata = SnapshotFormat.Write(new Snapshot(1, 1, 2, 1, index), files);
        return new StreamOffer(
            Guid.NewGuid(), new PeerAddress("sender", 1), "snapshot", files.Sum(file => file.Length), metadata);
    }

    private SnapshotStore NewStore(string folder) =>
        new(new ConsensusOptions { SnapshotFolder = folder }, _replica, TimeProvider.System, Disk.OfProcess);

    private string FolderOf(StreamOffer offer) => Directory.CreateDirectory(_folder[$".1-2.{offer.ContentId:N}.part"]).FullName;

    private sealed class Replica : IConsensusHandler
    {
        public ulong Has { get; set; }

        public List<byte> Content { get; } = [];

        public Action? Installing { get; set; }

        public void OnMessages(in MessageBatch batch)
        {
        }

        public void OnUnreachable(UnreachablePeer peer)
        {
        }

        public bool AcceptsSnapshot(Snapshot snapshot) => snapshot.Index > Has;

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
        {
            Installing?.Invoke();
            Content.AddRange(snapshot.Files.SelectMany(File.ReadAllBytes));
            return ValueTask.CompletedTask;
        }
    }
}
