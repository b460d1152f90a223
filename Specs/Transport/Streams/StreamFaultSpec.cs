using ActorUdp.Streams;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Streams;

/// <summary>Streams whose content, store or owner fails, ends or is slow at a bad moment.</summary>
public sealed class StreamFaultSpec : IAsyncLifetime
{
    private const int MiB = 1 << 20;

    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(20);

    private readonly TempFolder _folder = new();
    private Node _sender = null!;
    private Node _receiver = null!;

    public async Task InitializeAsync()
    {
        _sender = Node.Start("sender");
        _receiver = Node.Start("receiver");
        await _receiver.Udp.Bound;
    }

    public async Task DisposeAsync()
    {
        await _sender.DisposeAsync();
        await _receiver.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_store_that_fails_with_any_exception_doesnt_keep_the_stream()
    {
        var receiver = _receiver.Udp.ReceiveStreams(new Store
        {
            OnWrite = _ => throw new InvalidOperationException(),
            OnDiscard = () => throw new InvalidOperationException(),
        });

        var result = await Send("name", 1).WaitAsync(_limit);

        Assert.Equal(StreamRefusal.StorageFailed, result.Refusal);
        await receiver.DisposeAsync().AsTask().WaitAsync(_limit);
        Assert.Empty(receiver.Active);
    }

    [Fact]
    public async Task A_failed_flush_refuses_the_stream()
    {
        // The system reports lost data only once, so a second flush would succeed.
        const int DiskFull = 112;
        var flushes = 0;
        _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path)
        {
            Flush = _ =>
            {
                if (Interlocked.Increment(ref flushes) == 1)
                    throw new IOException("full", DiskFull);
            },
        });

        var result = await Send("name", 5 * MiB);

        Assert.Equal((StreamStatus.Refused, StreamRefusal.DiskFull), (result.Status, result.Refusal));
        Assert.Equal(1, flushes);
        Assert.Equal(StreamStatus.Stored, (await Send("other", 1)).Status);
    }

    [Fact]
    public async Task Content_that_was_stored_before_the_cancellation_is_reported_as_stored()
    {
        StreamReceiver receiver = null!;
        var received = _receiver.Events<StreamReceived>();
        receiver = _receiver.Udp.ReceiveStreams(new Store
        {
            OnComplete = _ => receiver.Cancel(receiver.Active.Single(), "too late"),
        });

        var result = await Send("name", 1);

        Assert.Equal(StreamStatus.Stored, result.Status);
        await received.Next();
    }

    [Fact]
    public async Task A_store_learns_that_the_sender_has_cancelled()
    {
        var opening = new TaskCompletionSource();
        var cancelled = new TaskCompletionSource();
        _receiver.Udp.ReceiveStreams(new Store
        {
            OnOpen = async token =>
            {
                opening.SetResult();
                await Task.Delay(Timeout.Infinite, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                cancelled.SetResult();
                token.ThrowIfCancellationRequested();
            },
        });
        using var cancel = new CancellationTokenSource();
        Task sending = Send("name", 1, cancellationToken: cancel.Token);
        await opening.Task.WaitAsync(_limit);

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
        await cancelled.Task.WaitAsync(_limit);
    }

    [Fact]
    public async Task A_cancellation_arrives_although_the_send_queue_is_full()
    {
        var stored = new TaskCompletionSource();
        _receiver.Udp.ReceiveStreams(new Store { OnWrite = _ => stored.TrySetResult() });
        var interrupted = _receiver.Events<StreamInterrupted>();
        using var cancel = new CancellationTokenSource();
        Task sending = _sender.Udp.SendStreamAsync(_receiver.Address, "name", Stuck(), cancellationToken: cancel.Token);
        await stored.Task.WaitAsync(_limit);

        using var gate = new ManualResetEventSlim();
        _receiver.Udp.Register("slow", (in ReceivedPayload _) => gate.Wait(_limit));
        var channel = _sender.Udp.Open(_receiver.Address, ChannelKind.Bulk, "slow");
        while (channel.TrySend(new byte[60_000]) == SendResult.Accepted)
        {
        }
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => sending);
        gate.Set();

        Assert.Equal(StreamRefusal.Cancelled, (await interrupted.Next()).Reason);

        static async IAsyncEnumerable<ReadOnlyMemory<byte>> Stuck()
        {
            yield return new byte[MiB];
            await new TaskCompletionSource().Task;
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_node_receives_64_streams_of_a_host_and_256_together()
    {
        await using var network = new SimulatedNetwork();
        var node = network.CreateNode("receiver");
        var gate = new TaskCompletionSource();
        var receiver = node.Udp.ReceiveStreams(new Store { OnOpen = _ => gate.Task });
        var accepted = new List<Task<StreamResult>>();
        for (var host = 1; host <= 4; host++)
        {
            var sender = network.CreateNode($"sender{host}").Udp;
            accepted.AddRange(Enumerable.Range(0, 64).Select(_ => SendFrom(sender)));
            await Eventually.Holds(() => receiver.Active.Count == 64 * host, () => $"{receiver.Active.Count} streams");
            Assert.Equal(StreamRefusal.TooManyStreams, (await SendFrom(sender).WaitAsync(_limit)).Refusal);
        }
        var last = network.CreateNode("last").Udp;
        Assert.Equal(StreamRefusal.TooManyStreams, (await SendFrom(last).WaitAsync(_limit)).Refusal);

        gate.SetResult();
        Assert.All(await Task.WhenAll(accepted), result => Assert.Equal(StreamStatus.Stored, result.Status));
        Assert.Equal(StreamStatus.Stored, (await SendFrom(last)).Status);

        Task<StreamResult> SendFrom(UdpTransport sender) => sender.SendStreamAsync(node.Address, "name", new GeneratedContent(1));
    }

    [Fact]
    public async Task Content_without_pauses_can_be_cancelled()
    {
        _receiver.Udp.ReceiveStreams(new Store());
        using var cancel = new CancellationTokenSource();
        using var content = new Content(2_000 * MiB, cancel.Cancel);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => _sender.Udp.SendStreamAsync(_receiver.Address, "name", content, cancellationToken: cancel.Token));

        Assert.InRange(content.Position, 1, 4 * MiB);
    }

    [Fact]
    public async Task A_file_can_be_sent_under_two_names_at_once()
    {
        _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path));
        var options = new StreamOptions { ContentId = Guid.NewGuid(), RateLimit = new StreamRateLimit(4 * MiB) };

        var results = await Task.WhenAll(Send("a", MiB, options), Send("b", MiB, options));

        Assert.All(results, result => Assert.Equal(StreamStatus.Stored, result.Status));
        Assert.Equal(["a", "b"], _folder.Names);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Streams_continue_when_their_receiver_is_replaced()
    {
        _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path));
        var isReplaced = false;
        var progress = new Callback(_ =>
        {
            if (!isReplaced)
            {
                isReplaced = true;
                _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path));
            }
        });

        var result = await Send(
            "name", 4 * MiB, new StreamOptions { Progress = progress, RateLimit = new StreamRateLimit(8 * MiB) });

        Assert.Equal((StreamStatus.Stored, ""), (result.Status, result.Text));
        Assert.Equal(["name"], _folder.Names);
    }

    [Fact]
    public async Task The_receiver_learns_that_the_senders_progress_handler_failed()
    {
        _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path));
        var interrupted = _receiver.Events<StreamInterrupted>();
        var progress = new Callback(_ => throw new InvalidOperationException("broken"));

        await Assert.ThrowsAsync<InvalidOperationException>(
            () => Send("name", 100 * MiB, new StreamOptions { Progress = progress }));

        Assert.Equal(StreamRefusal.Cancelled, (await interrupted.Next()).Reason);
        Assert.Empty(_folder.Names);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Content_that_takes_longer_to_hash_than_the_timeout_continues()
    {
        // The receiver has all but the last byte. The sender reads everything for the hash, for twice the timeout.
        const int Length = 16 * MiB;
        var timeout = TimeSpan.FromSeconds(2);
        _receiver.Udp.ReceiveStreams(new Store { Stored = () => new GeneratedContent(Length - 1) });
        using var content = new Content(Length, () => Thread.Sleep(2 * timeout * OutgoingStream.MinimumWindow / Length));

        var result = await _sender.Udp.SendStreamAsync(
            _receiver.Address, "name", content, new StreamOptions { GiveUpTimeout = timeout });

        Assert.Equal((StreamStatus.Stored, ""), (result.Status, result.Text));
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(long.MaxValue)]
    public async Task A_timeout_that_cant_be_kept_is_rejected(long ticks) =>
        await Assert.ThrowsAsync<ArgumentException>(
            () => Send("name", 1, new StreamOptions { GiveUpTimeout = new TimeSpan(ticks) }));

    [Fact]
    public async Task Old_incomplete_files_are_removed_while_the_node_runs()
    {
        var time = new Time();
        _receiver.Udp.ReceiveStreams(new StreamFolder(_folder.Path, time));
        var old = $".old.{Guid.NewGuid():N}.part";
        File.WriteAllText(_folder[old], "old");
        await Send("first", 1);
        Assert.Contains(old, _folder.Names);

        time.Now += TimeSpan.FromDays(8);
        await Send("second", 1);

        Assert.Equal(["first", "second"], _folder.Names);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Small_chunks_that_wait_for_a_slow_store_need_no_more_memory_than_large_ones()
    {
        const int Chunks = MiB;
        var offer = new StreamFrame.Offer(Guid.NewGuid(), 1, Guid.NewGuid(), StreamFrame.Offer.UnknownLength, "name", default);
        var stream = new IncomingStream(offer, Chunks);
        stream.OnOpened(0);
        var core = _receiver.Udp.Core;
        var receive = new StreamReceive(
            core.Services,
            host: 0,
            new StreamOffer(offer.Content, _sender.Address, offer.Name, null, default),
            stream,
            _receiver.Open(_sender, "nobody"));
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var i = 0; i < Chunks; i++)
            receive.OnChunk(i, [1]);
        Assert.Equal(Chunks, stream.Received);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 2 * Chunks);
    }

    private Task<StreamResult> Send(
        string name, int length, StreamOptions? options = null, CancellationToken cancellationToken = default) =>
        _sender.Udp.SendStreamAsync(_receiver.Address, name, new GeneratedContent(length), options, cancellationToken);

    /// <summary>Forgets what it gets.</summary>
    private sealed class Store : StreamStore
    {
        public Func<CancellationToken, Task> OnOpen { get; init; } = _ => Task.CompletedTask;

        public Action<ReadOnlyMemory<byte>> OnWrite { get; init; } = _ => { };

        public Action<ReadOnlyMemory<byte>> OnComplete { get; init; } = _ => { };

        public Action OnDiscard { get; init; } = () => { };

        public Func<Stream?> Stored { get; init; } = () => null;

        public override async ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken)
        {
            await OnOpen(cancellationToken);
            return new Target(this);
        }
    }

    private sealed class Target(Store store) : StreamTarget
    {
        public override Stream? OpenStored() => store.Stored();

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
        {
            store.OnWrite(bytes);
            return ValueTask.CompletedTask;
        }

        public override ValueTask CompleteAsync(ReadOnlyMemory<byte> sha256, CancellationToken cancellationToken)
        {
            store.OnComplete(sha256);
            return ValueTask.CompletedTask;
        }

        public override ValueTask DiscardAsync()
        {
            store.OnDiscard();
            return ValueTask.CompletedTask;
        }
    }

    /// <summary>The bytes of <see cref="GeneratedContent"/>. Reading blocks.</summary>
    private sealed class Content(long length, Action onRead) : Stream
    {
        private readonly GeneratedContent _content = new(length);

        public override bool CanRead => true;

        public override bool CanSeek => true;

        public override bool CanWrite => false;

        public override long Length => _content.Length;

        public override long Position
        {
            get => _content.Position;
            set => _content.Position = value;
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            onRead();
            return new(_content.Read(buffer.Span));
        }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override void Flush()
        {
        }
    }

    private sealed class Time : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UtcNow;

        public override DateTimeOffset GetUtcNow() => Now;
    }

    private sealed class Callback(Action<long> onStored) : IProgress<long>
    {
        public void Report(long value) => onStored(value);
    }
}
