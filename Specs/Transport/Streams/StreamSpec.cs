using System.Runtime.CompilerServices;
using System.Security.Cryptography;

namespace ActorUdp.Specs.Transport.Streams;

/// <summary>Streams between two nodes on loopback, stored as files.</summary>
public abstract class StreamSpec(bool isUnix) : IAsyncLifetime
{
    private const int MiB = 1 << 20;

    // Resuming must not take as long as the production timeouts.
    private const string Settings = "reconnect-backoff { initial = 10 ms, maximum = 100 ms }";

    private readonly TempFolder _source = new();
    private readonly TempFolder _folder = new();
    private Node _sender = null!;
    private Node _receiver = null!;

    public async Task InitializeAsync()
    {
        _sender = Node.Start("sender", isUnix, Settings);
        _receiver = Node.StartReplaceable("receiver", isUnix, Settings);
        await _receiver.Udp.Bound;
        _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path));
    }

    public async Task DisposeAsync()
    {
        await _sender.DisposeAsync();
        await _receiver.DisposeAsync();
        _source.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Category", "Slow")]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(256 * 1024)]
    [InlineData((20 * MiB) + 7)]
    public async Task A_file_is_stored_when_the_result_says_so(int length)
    {
        var file = _source.NoiseFile("noise", length);

        var result = await Send("name", file);

        Assert.Equal((StreamStatus.Stored, length, length), (result.Status, result.StoredBytes, result.SentBytes));
        Assert.Equal(SHA256.HashData(File.ReadAllBytes(file)), result.Sha256.ToArray());
        Assert.Equal(["name"], _folder.Names);
        Assert.Equal(File.ReadAllBytes(file), File.ReadAllBytes(_folder["name"]));
    }

    [Fact]
    public async Task A_sequence_of_blocks_arrives_as_one_content()
    {
        var result = await _sender.Udp.SendStreamAsync(_receiver.Address, "blocks", Blocks());

        Assert.Equal(StreamStatus.Stored, result.Status);
        Assert.Equal(
            Enumerable.Range(0, 1_000).SelectMany(i => Enumerable.Repeat((byte)i, i)).ToArray(),
            File.ReadAllBytes(_folder["blocks"]));

        static async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks()
        {
            for (var i = 0; i < 1_000; i++)
            {
                await Task.Yield();
                yield return Enumerable.Repeat((byte)i, i).ToArray();
            }
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Many_streams_at_once_arrive_whole()
    {
        var results = await Task.WhenAll(Enumerable.Range(1, 20).Select(i =>
            _sender.Udp.SendStreamAsync(_receiver.Address, $"{i}", new GeneratedContent(i * 333_333))));

        Assert.All(results, result => Assert.Equal(StreamStatus.Stored, result.Status));
        Assert.All(Enumerable.Range(1, 20), i => Assert.Equal(i * 333_333, new FileInfo(_folder[$"{i}"]).Length));
    }

    [Fact]
    public async Task Other_content_of_the_same_name_is_kept()
    {
        File.WriteAllText(_folder["name"], "old");

        var longer = await Send("name", _source.NoiseFile("longer", 4));
        var asLong = await Send("name", _source.NoiseFile("asLong", 3));

        Assert.Equal((StreamRefusal.NameExists, StreamRefusal.NameExists), (longer.Refusal, asLong.Refusal));
        Assert.Equal("old", File.ReadAllText(_folder["name"]));
        Assert.Equal(["name"], _folder.Names);
    }

    [Fact]
    public async Task The_same_file_is_confirmed_again_without_sending_it()
    {
        var file = _source.NoiseFile("noise", MiB);
        await Send("name", file);

        var again = await Send("name", file);

        Assert.Equal((StreamStatus.Stored, 0L), (again.Status, again.SentBytes));
    }

    [Theory]
    [InlineData("../x")]
    [InlineData("/x")]
    [InlineData("..")]
    [InlineData("a\0")]
    public async Task Names_that_leave_the_folder_are_refused(string name)
    {
        var result = await Send(name, _source.NoiseFile("noise", 1));

        Assert.Equal(StreamRefusal.BadName, result.Refusal);
        Assert.Empty(_folder.Names);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_receives_no_streams_says_so()
    {
        var result = await _receiver.Udp.SendStreamAsync(_sender.Address, "name", new GeneratedContent(1));

        Assert.Equal((StreamStatus.Refused, StreamRefusal.NotAccepted), (result.Status, result.Refusal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Slow")]
    public async Task A_program_that_has_just_started_may_receive_streams_a_moment_later()
    {
        await using var node = Node.Start("node", isUnix, Settings);
        await node.Udp.Bound;
        var sending = _sender.Udp.SendStreamAsync(node.Address, "name", new GeneratedContent(1));
        await Eventually.Holds(() => node.Udp.Core.Services.Counters.MessagesDelivered > 0, () => "The stream wasn't offered.");

        node.Udp.ReceiveStreams(new StreamFolder(_folder.Path));

        Assert.Equal(StreamStatus.Stored, (await sending).Status);
    }

    [Fact]
    public async Task More_than_the_disk_can_store_is_refused_at_once()
    {
        var result = await _sender.Udp.SendStreamAsync(_receiver.Address, "name", new GeneratedContent(long.MaxValue / 2));

        Assert.Equal((StreamRefusal.DiskFull, 0L), (result.Refusal, result.SentBytes));
        Assert.Empty(_folder.Names);
    }

    [Fact]
    public async Task A_sender_that_cancels_leaves_nothing()
    {
        var interrupted = _receiver.Events<StreamInterrupted>();
        using var cancel = new CancellationTokenSource();

        var sending = _sender.Udp.SendStreamAsync(
            _receiver.Address, "name", Endless(), Reporting(_ => cancel.Cancel()), cancel.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
        Assert.Equal(StreamRefusal.Cancelled, (await interrupted.Next()).Reason);
        Assert.Empty(_folder.Names);
    }

    [Fact]
    public async Task A_sender_can_cancel_while_it_waits_for_content()
    {
        using var cancel = new CancellationTokenSource();
        var interrupted = _receiver.Events<StreamInterrupted>();
        var sending = _sender.Udp.SendStreamAsync(
            _receiver.Address, "name", Stuck(), Reporting(_ => cancel.Cancel()), cancel.Token);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending.WaitAsync(TimeSpan.FromSeconds(20)));
        Assert.Equal(StreamRefusal.Cancelled, (await interrupted.Next()).Reason);

        static async IAsyncEnumerable<ReadOnlyMemory<byte>> Stuck(
            [EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            yield return new byte[MiB];
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }

    [Fact]
    public async Task A_receiver_can_cancel()
    {
        var receiver = _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path));

        var result = await _sender.Udp.SendStreamAsync(
            _receiver.Address,
            "name",
            Endless(),
            Reporting(_ => receiver.Active.ToList().ForEach(stream => receiver.Cancel(stream, "enough"))));

        Assert.Equal((StreamStatus.Refused, StreamRefusal.Cancelled, "enough"), (result.Status, result.Refusal, result.Text));
        Assert.Empty(_folder.Names);
        Assert.Empty(receiver.Active);
    }

    [Fact]
    public async Task Content_that_fails_ends_the_stream_at_both_ends()
    {
        var interrupted = _receiver.Events<StreamInterrupted>();

        var result = await _sender.Udp.SendStreamAsync(_receiver.Address, "name", Blocks());

        Assert.Equal((StreamStatus.ContentFailed, "the disk is broken"), (result.Status, result.Text));
        await interrupted.Next();
        Assert.Empty(_folder.Names);

        static async IAsyncEnumerable<ReadOnlyMemory<byte>> Blocks()
        {
            yield return new byte[MiB];
            await Task.Yield();
            throw new IOException("the disk is broken");
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_transfer_continues_after_the_receiver_has_restarted()
    {
        const long Length = 60 * MiB;
        var middle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var sending = _sender.Udp.SendStreamAsync(
            _receiver.Address,
            "name",
            new GeneratedContent(Length),
            Reporting(
                stored => _ = stored > Length / 2 && middle.TrySetResult()) with
            { RateLimit = new StreamRateLimit(100 * MiB) });

        await middle.Task;
        await _receiver.DisposeAsync();
        _receiver = Node.Start("receiver", Settings, at: _receiver.Address);
        _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path));

        var result = await sending;
        Assert.Equal((StreamStatus.Stored, Length), (result.Status, result.StoredBytes));
        Assert.InRange(result.SentBytes, Length, Length + (10 * MiB));
        AssertStored("name", Length);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_new_sender_continues_where_the_old_one_ended()
    {
        const int Length = 20 * MiB;
        var file = _source.NoiseFile("noise", Length);
        var interrupted = _receiver.Events<StreamInterrupted>();
        var middle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = _sender.Udp.SendStreamAsync(
            _receiver.Address,
            "name",
            new FileInfo(file),
            Reporting(
                stored => _ = stored > Length / 2 && middle.TrySetResult()) with
            { RateLimit = new StreamRateLimit(10 * MiB) });
        await middle.Task;
        await _sender.DisposeAsync();
        _sender = Node.Start("sender", isUnix, Settings);

        var result = await Send("name", file);

        Assert.Equal(StreamStatus.Stored, result.Status);
        Assert.Equal(StreamRefusal.Superseded, (await interrupted.Next()).Reason);
        Assert.InRange(result.SentBytes, 1, (Length / 2) + MiB);
        Assert.Equal(File.ReadAllBytes(file), File.ReadAllBytes(_folder["name"]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Damaged_parts_of_an_earlier_attempt_are_received_again()
    {
        const int Length = 8 * MiB;
        var file = _source.NoiseFile("noise", Length);
        var middle = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _ = _sender.Udp.SendStreamAsync(
            _receiver.Address,
            "name",
            new FileInfo(file),
            Reporting(stored => _ = stored > MiB && middle.TrySetResult()) with { RateLimit = new StreamRateLimit(4 * MiB) });
        await middle.Task;
        await _sender.DisposeAsync();
        await _receiver.DisposeAsync();
        using (var part = File.OpenWrite(_folder[Assert.Single(_folder.Names)]))
            part.Write("damage"u8);
        await InitializeAsync();
        var result = await Send("name", file);

        Assert.Equal(StreamStatus.Stored, result.Status);
        Assert.Equal(File.ReadAllBytes(file), File.ReadAllBytes(_folder["name"]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Slow")]
    public async Task A_rate_limit_is_kept()
    {
        var limit = new StreamRateLimit(20_000_000);

        var results = await Task.WhenAll(Enumerable.Range(0, 2).Select(i =>
            _sender.Udp.SendStreamAsync(
                _receiver.Address, $"{i}", new GeneratedContent(10_000_000), new StreamOptions { RateLimit = limit })));

        // Together, they need at least a second.
        Assert.True(results.Max(result => result.Time) > TimeSpan.FromSeconds(0.95));
    }

    private static async IAsyncEnumerable<ReadOnlyMemory<byte>> Endless()
    {
        while (true)
        {
            await Task.Yield();
            yield return new byte[10_000];
        }
    }

    private static StreamOptions Reporting(Action<long> onStored) => new() { Progress = new Callback(onStored) };

    private Task<StreamResult> Send(string name, string file) =>
        _sender.Udp.SendStreamAsync(_receiver.Address, name, new FileInfo(file));

    private void AssertStored(string name, long length)
    {
        using var content = new GeneratedContent(length);
        using var file = File.OpenRead(_folder[name]);
        Assert.Equal(length, file.Length);
        byte[] expected = new byte[MiB], stored = new byte[MiB];
        while (content.Read(expected) is > 0 and var count)
        {
            file.ReadExactly(stored, 0, count);
            Assert.Equal(expected, stored);
        }
    }

    private sealed class Callback(Action<long> onStored) : IProgress<long>
    {
        public void Report(long value) => onStored(value);
    }
}

public sealed class UdpStreamSpec() : StreamSpec(isUnix: false);

public sealed class UnixStreamSpec() : StreamSpec(isUnix: true);
