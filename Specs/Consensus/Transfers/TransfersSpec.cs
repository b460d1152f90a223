using System.Collections.Concurrent;
using ActorUdp.Diagnostics;
using ActorUdp.Streams;

namespace ActorUdp.Specs.Consensus.Transfers;

/// <summary>Streams, snapshots and answers beside failing engines, small disks and outages.</summary>
public sealed class TransfersSpec : IAsyncLifetime
{
    private const int Disk = 2_000_000;

    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(60);

    private readonly SkippingTime _time = new() { SkipsDate = true };
    private readonly TempFolder _source = new();
    private readonly ManualResetEventSlim _gate = new();
    private TransferNode _sender = null!;
    private TransferNode _receiver = null!;

    private string Secret { get; } = $"private {Guid.NewGuid()}";

    public Task InitializeAsync()
    {
        _sender = new TransferNode(_time);
        _receiver = new TransferNode(_time, Disk);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        _gate.Set();
        await _sender.DisposeAsync();
        await _receiver.DisposeAsync();
        _source.Dispose();
        _gate.Dispose();
    }

    [Fact]
    public async Task A_request_can_be_answered_although_the_way_back_was_unreachable()
    {
        var results = new ConcurrentQueue<SendResult>();
        var answers = 0;
        _receiver.Udp.Register(
            "work", (in ReceivedPayload request) => results.Enqueue(request.ReplyTo!.TrySend(request.Payload)));
        _sender.Udp.Register("answers", (in ReceivedPayload _) => Interlocked.Increment(ref answers));
        var requests = _sender.Udp.Open(_receiver.Address, ChannelKind.Ordinary, "work", "answers");
        requests.TrySend([1]);
        await Eventually.Holds(() => answers == 1, () => "no answer");
        await _sender.Udp.FlushAsync(_receiver.Address, _limit);

        // Only the receiver has something to send, so only it notices the outage.
        _receiver.IsCut = true;
        var back = _receiver.Udp.Open(_sender.Address, ChannelKind.Ordinary, "nobody");
        await PassUntil(() => back.TrySend([0]) == SendResult.NotConnected);
        Assert.Equal(SendResult.Accepted, requests.TrySend([2]));
        await Eventually.Holds(() => results.Count == 2, () => "the request hasn't arrived");
        _receiver.IsCut = false;

        Assert.Equal([SendResult.Accepted, SendResult.Accepted], results);
        await Eventually.Holds(() => answers == 2, () => "no second answer");
    }

    [Theory]
    [InlineData("OnSnapshotAsync")]
    [InlineData("AcceptsSnapshot")]
    public async Task The_exception_of_an_engine_is_logged_and_its_message_stays_private(string callback)
    {
        _receiver.Installing = _ => throw new DirectoryNotFoundException(Secret);
        if (callback == "AcceptsSnapshot")
            _receiver.Engine.Accepts = _ => throw new DirectoryNotFoundException(Secret);

        var result = await Send(1, Files(1, 10));

        Assert.Equal(SnapshotStatus.Refused, result.Status);
        Assert.Contains($"engine has failed in {callback}", result.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(Secret, result.Text, StringComparison.Ordinal);
        await _receiver.Logs(Secret);
    }

    [Fact]
    public async Task The_exception_of_a_handler_is_logged_with_its_stack()
    {
        _receiver.Udp.Register("broken", (in ReceivedPayload _) => throw new InvalidOperationException(Secret));

        _sender.Udp.Open(_receiver.Address, ChannelKind.Ordinary, "broken").TrySend([1]);

        await _receiver.Logs(Secret);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_exception_of_a_producer_is_logged_also_if_it_is_a_cancellation_of_its_own(bool isCancellation)
    {
        Exception thrown = isCancellation ? new OperationCanceledException(Secret) : new InvalidOperationException(Secret);

        var result = await _sender.SendAsync(
            _receiver, 1, (transport, snapshot) => transport.SendSnapshotAsync(snapshot, Broken()));

        Assert.Equal(SnapshotStatus.ContentFailed, result.Status);
        await _sender.Logs(Secret);

        async IAsyncEnumerable<ReadOnlyMemory<byte>> Broken()
        {
            yield return new byte[10];
            await Task.Yield();
            throw thrown;
        }
    }

    [Fact]
    public async Task A_producer_that_ends_because_of_the_callers_token_has_not_failed()
    {
        using var caller = new CancellationTokenSource();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _sender.Udp.SendStreamAsync(_receiver.Address, "name", Cancelling(), cancellationToken: caller.Token));

        async IAsyncEnumerable<ReadOnlyMemory<byte>> Cancelling()
        {
            yield return new byte[10];
            caller.Cancel();
            await Task.Delay(Timeout.Infinite, caller.Token);
        }
    }

    [UnixFact]
    public async Task A_relative_link_below_a_linked_folder_leads_where_the_system_says()
    {
        var meant = NewFile("data/shared/table", 300);
        NewFile("shared/table", 0);
        Directory.CreateDirectory(_source["data/checkpoint"]);
        File.CreateSymbolicLink(_source["data/checkpoint/table"], "../shared/table");
        Directory.CreateSymbolicLink(_source["current"], "data/checkpoint");

        Assert.Equal(SnapshotStatus.Delivered, (await Send(1, [new FileInfo(_source["current/table"])])).Status);

        Assert.Equal(File.ReadAllBytes(meant.FullName), Assert.Single(Assert.Single(_receiver.Engine.Snapshots).Files).Content);
    }

    [Theory]
    [InlineData(214)]
    [InlineData(255)]
    [InlineData(256)]
    public async Task A_snapshot_can_have_many_files(int count)
    {
        var files = Files(count, 3);

        Assert.Equal(SnapshotStatus.Delivered, (await Send(1, files)).Status);

        AssertReceived(files);
        await _receiver.HasNoParts();
    }

    [Fact]
    public async Task A_folder_keeps_its_subfolders_also_empty_and_hidden_ones()
    {
        var name = new string('ä', 127);
        FileInfo[] files = [NewFile(".hidden/a", 0), NewFile("one/two/a", 300_000), NewFile($"{name}/{name}", 7)];
        Directory.CreateDirectory(_source["one/empty"]);
        var hasEmpty = false;
        _receiver.Installing = snapshot => hasEmpty = Directory.Exists(Path.Combine(snapshot.Folder, "one", "empty"));

        var result = await _sender.SendAsync(
            _receiver, 1, (transport, snapshot) => transport.SendSnapshotAsync(snapshot, new DirectoryInfo(_source.Path)));

        Assert.Equal(new SnapshotResult(SnapshotStatus.Delivered), result);
        AssertReceived(files);
        Assert.True(hasEmpty);
    }

    [Fact]
    public async Task Files_with_the_same_name_keep_their_subfolders()
    {
        FileInfo[] files = [NewFile("shard-1/CURRENT", 1), NewFile("shard-2/CURRENT", 2)];

        Assert.Equal(SnapshotStatus.Delivered, (await Send(1, files)).Status);

        AssertReceived(files);
    }

    [Theory]
    [InlineData("../outside")]
    [InlineData("/outside")]
    [InlineData("a/../../outside")]
    [InlineData("a//b")]
    [InlineData("a\\..\\outside")]
    public async Task A_path_in_the_list_that_leaves_the_folder_is_refused(string path)
    {
        var list = FileList.Write([new SnapshotFile(path, 1)]);
        var options = new StreamOptions
        {
            Recipient = "consensus.snapshots",
            Metadata = SnapshotFormat.WriteForList(new(1, 1, 2, 1, 1), [], list.Length),
        };

        var result = await _sender.Udp.SendStreamAsync(_receiver.Address, "x", new MemoryStream([.. list, 1]), options);

        Assert.Equal(StreamRefusal.BadName, result.Refusal);
        Assert.Empty(Directory.GetFileSystemEntries(_receiver.SnapshotFolder));
    }

    [Fact]
    public async Task Engines_that_block_delay_no_other_transfer()
    {
        var count = Math.Min(60, Math.Max(16, Environment.ProcessorCount) + 4);
        var installing = 0;
        _receiver.Installing = _ =>
        {
            Interlocked.Increment(ref installing);
            _gate.Wait();
        };
        var files = Files(1, 5);
        var blocked = Enumerable.Range(1, count).Select(shard => Send((ulong)shard, files)).ToArray();
        await Eventually.Holds(() => installing == count, () => $"{installing} of {count} have begun");

        Assert.Equal(StreamStatus.Stored, (await Send("other", 5)).Status);
        _gate.Set();
        Assert.All(await Task.WhenAll(blocked), result => Assert.Equal(SnapshotStatus.Delivered, result.Status));
    }

    [Theory]
    [InlineData(1, Disk * 6 / 10)]
    [InlineData(300, 1)]
    public async Task Snapshots_that_dont_fit_together_take_turns_and_their_wait_is_visible(int count, int length)
    {
        using var metrics = new CollectedMetrics();
        _receiver.Installing = _ => _gate.Wait();
        var files = Files(count, length);

        Task<SnapshotResult>[] sent = [Send(1, files), Send(2, files), Send(3, files)];

        await Eventually.Holds(
            () => metrics.Read("actorudp.stream.waiting", _receiver.Address, "disk") == 2, () => "two don't wait");
        await PassUntil(() => _receiver.Log.Any(line => $"{line}".Contains("need the free space", StringComparison.Ordinal)));
        _gate.Set();
        Assert.All(await Task.WhenAll(sent), result => Assert.Equal(SnapshotStatus.Delivered, result.Status));
        Assert.Equal(0, _receiver.Udp.Counters.WaitingStreams.Of(StreamWaitReason.Disk));
    }

    [Fact]
    public async Task A_snapshot_of_one_byte_frees_a_whole_block_for_one_that_waits()
    {
        using var metrics = new CollectedMetrics();
        var installs = 0;
        _receiver.Installing = _ =>
        {
            Interlocked.Increment(ref installs);
            _gate.Wait();
        };
        var tiny = _sender.SendAsync(
            _receiver, 1, (transport, snapshot) => transport.SendSnapshotAsync(snapshot, Blocks(1, Task.CompletedTask)));
        await Eventually.Holds(() => Volatile.Read(ref installs) == 1, () => "nothing is installed");

        var large = Send(2, Files(1, Disk / 4_096 * 4_096));

        await Eventually.Holds(
            () => large.IsCompleted || metrics.Read("actorudp.stream.waiting", _receiver.Address, "disk") == 1, () => "no wait");
        _gate.Set();
        Assert.All(await Task.WhenAll(tiny, large), result => Assert.Equal(SnapshotStatus.Delivered, result.Status));
    }

    [Fact]
    public async Task The_oldest_parts_give_way_but_only_to_content_that_then_fits()
    {
        string oldest = Leave("oldest", Disk * 4 / 10, days: 2), newer = Leave("newer", Disk * 4 / 10, days: 1);

        Assert.Equal(StreamRefusal.DiskFull, (await Send("too large", 2 * Disk)).Refusal);
        Assert.Equal([newer, oldest], _receiver.Parts.Order());
        Assert.Equal(StreamStatus.Stored, (await Send("fits", Disk / 2)).Status);
        Assert.Equal([newer], _receiver.Parts);
    }

    [Fact]
    public async Task A_running_transfer_never_gives_way()
    {
        var rest = new TaskCompletionSource();
        var running = _sender.Udp.SendStreamAsync(_receiver.Address, "running", Blocks(Disk * 6 / 10, rest.Task));
        await HasStored(Disk / 2);

        var second = Send("second", Disk * 6 / 10);
        await Eventually.Holds(
            () => _receiver.Udp.Counters.WaitingStreams.Of(StreamWaitReason.Disk) == 1, () => "it doesn't wait");
        rest.SetResult();

        Assert.Equal(StreamStatus.Stored, (await running).Status);
        Assert.Equal(StreamRefusal.DiskFull, (await second).Refusal);
    }

    [Fact]
    public async Task Parts_of_other_versions_are_removed_when_a_file_is_stored()
    {
        Leave("dump.sql", 10, days: 1);
        var other = Leave("dump.sql.old", 10, days: 1);
        await _receiver.RestartAsync();

        Assert.Equal(StreamStatus.Stored, (await Send("dump.sql", 5)).Status);

        Assert.Equal([other], _receiver.Parts);
    }

    [Fact]
    public async Task The_part_of_content_without_an_id_is_removed_when_its_sender_has_given_up()
    {
        var sent = _sender.Udp.SendStreamAsync(_receiver.Address, "pipe", Blocks(Disk / 2, new TaskCompletionSource().Task));
        await HasStored(1);

        _sender.IsCut = true;

        await PassUntil(() => sent.IsCompleted && _receiver.Parts.Length == 0);
        Assert.Equal(StreamStatus.Unreachable, (await sent).Status);
    }

    [Theory]
    [InlineData(nameof(Mischief.ProducerBlocks))]
    [InlineData(nameof(Mischief.CleanUpBlocks))]
    public async Task Slow_work_does_not_look_like_a_dead_peer(string slow)
    {
        var blockedAt = default(DateTimeOffset?);
        _receiver.Passing = (_, place) => Pass(place);
        var sent = _sender.Udp.SendStreamAsync(_receiver.Address, "export", Produce());

        await PassUntil(() => _time.GetUtcNow() - blockedAt > TimeSpan.FromSeconds(40));
        _gate.Set();

        Assert.Equal(StreamStatus.Stored, (await sent.WaitAsync(_limit)).Status);

        async IAsyncEnumerable<ReadOnlyMemory<byte>> Produce()
        {
            yield return new byte[Disk / 2];
            await HasStored(Disk / 4);

            // The next chunk begins without an await, so that the loop of the transfer itself is blocked.
            yield return new byte[Disk / 4];
            Pass(Mischief.ProducerBlocks);
        }

        void Pass(Mischief place)
        {
            if ($"{place}" != slow)
                return;
            blockedAt ??= _time.GetUtcNow();
            _gate.Wait();
        }
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks(int length, Task end)
    {
        yield return new byte[length];
        await end;
    }

    private Task PassUntil(Func<bool> condition) => Eventually.Holds(
        () =>
        {
            _time.Skip(TimeSpan.FromMilliseconds(250));
            return condition();
        },
        () => string.Join('\n', _receiver.Log));

    private Task HasStored(long bytes) => Eventually.Holds(
        () => _receiver.Parts.Any(part => IdleParts.SizeOf(Path.Combine(_receiver.Inbox, part)) >= bytes),
        () => "too little is stored");

    private string Leave(string name, int length, int days)
    {
        var part = Path.Combine(_receiver.Inbox, FileName.Partial(name, Guid.NewGuid()));
        File.WriteAllBytes(part, new byte[length]);
        File.SetLastWriteTimeUtc(part, DateTime.UtcNow.AddDays(-days));
        return Path.GetFileName(part);
    }

    private FileInfo NewFile(string path, int length)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_source[path])!);
        return new FileInfo(_source.NoiseFile(path, length));
    }

    private FileInfo[] Files(int count, int length) =>
        [.. Enumerable.Range(1, count).Select(n => NewFile($"{n:000000}.sst", length))];

    private Task<SnapshotResult> Send(ulong shard, FileInfo[] files) =>
        _sender.SendAsync(_receiver, shard, (transport, snapshot) => transport.SendSnapshotAsync(snapshot, files))
            .WaitAsync(_limit);

    private Task<StreamResult> Send(string name, int length) =>
        _sender.Udp.SendStreamAsync(_receiver.Address, name, new GeneratedContent(length)).WaitAsync(_limit);

    private void AssertReceived(FileInfo[] files)
    {
        var received = Assert.Single(_receiver.Engine.Snapshots).Files;
        Assert.Equal(
            files.Select(file => Path.GetRelativePath(_source.Path, file.FullName).Replace('\\', '/')),
            received.Select(file => file.Name));
        Assert.True(
            files.Zip(received).All(pair => File.ReadAllBytes(pair.First.FullName).AsSpan().SequenceEqual(pair.Second.Content)));
    }
}
