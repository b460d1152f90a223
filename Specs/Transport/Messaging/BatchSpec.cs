using System.Buffers.Binary;
using System.Diagnostics;
using System.Threading.Channels;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>Messages are sent and received in batches.</summary>
public sealed class BatchSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    // SendTogether needs handlers and senders on one thread.
    private readonly Node _a = Node.Start("a", """
        threads = 1, compression = lz4, send-queue.ordinary = 64 KiB
        maximum-message-size = 64 KiB, control-maximum-message-size = 64 KiB
        """);

    private readonly Node _b = Node.Start("b", "compression = lz4");
    private readonly Channel<string> _seen = Channel.CreateUnbounded<string>();

    public async Task InitializeAsync() => await _a.Udp.ConnectAsync(_b.Address);

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
    }

    [Theory]
    [InlineData(ChannelKind.Control)]
    [InlineData(ChannelKind.Ordinary)]
    [InlineData(ChannelKind.Bulk)]
    [InlineData(ChannelKind.Unreliable)]
    public async Task Each_message_of_a_batch_arrives_as_one_message(ChannelKind kind)
    {
        var inbox = _b.Named("inbox");
        var channel = _a.Udp.Open(_b.Address, kind, "inbox", "replies");

        Assert.Equal(new SendBatchResult(SendResult.Accepted, 4), channel.TrySendBatch(Batch("one", "", "two", "three")));

        var texts = new List<string>();
        for (var i = 0; i < 4; i++)
        {
            var message = await inbox.Next();
            Assert.Equal("replies", message.ReplyTo!.Recipient);
            texts.Add(message.Text());
        }
        Assert.Equal(["one", "", "two", "three"], texts);
    }

    [Fact]
    public async Task A_handler_gets_the_messages_that_arrived_together_as_one_batch()
    {
        var batches = new List<int>();
        _b.Udp.Register("handler", batch =>
        {
            var count = 0;
            foreach (var message in batch)
            {
                Assert.Equal((batch.Peer, batch.Channel, batch.ReplyTo), (message.Peer, message.Channel, message.ReplyTo));
                count++;
            }
            batches.Add(count);
            batch.ReplyTo!.TrySend($"{count}");
        });
        var replies = _a.Named("replies");
        var channel = _a.Open(_b, "handler", "replies");

        // The first message announces the name, and comes alone.
        channel.TrySend("first");
        Assert.Equal("1", await replies.NextText());
        SendTogether(channel, "1", "2", "3", "4", "5");
        Assert.Equal("5", await replies.NextText());
        Assert.True(await _a.Udp.FlushAsync(_b.Address, _timeLimit));
        Assert.Equal(6, _b.Udp.Counters.MessagesDelivered);
    }

    [Fact]
    public async Task A_message_that_is_refused_ends_the_batch()
    {
        var inbox = _b.Named("inbox");
        var channel = _a.Open(_b, "inbox");

        ReadOnlyMemory<byte>[] batch = [new byte[1], new byte[2], new byte[100_000], new byte[3]];
        Assert.Equal(new SendBatchResult(SendResult.TooLarge, 2), channel.TrySendBatch(batch));
        channel.TrySend(new byte[4]);

        foreach (var length in (int[])[1, 2, 4])
            Assert.Equal(length, (await inbox.Next()).Payload.Length);
    }

    [Fact]
    public async Task The_messages_for_which_the_queue_has_no_room_are_sent_later()
    {
        // Nothing is acknowledged while the handler blocks the receiving node.
        using var release = new ManualResetEventSlim();
        var count = 0;
        _b.Udp.Register("slow", batch =>
        {
            release.Wait(_timeLimit);
            foreach (var message in batch)
                count += message.Payload.Length == 100 ? 1 : 1_000_000;
        });
        var channel = _a.Open(_b, "slow");
        ReadOnlyMemory<byte>[] batch = [.. Enumerable.Repeat((ReadOnlyMemory<byte>)new byte[100], 2_000)];

        var sent = channel.TrySendBatch(batch);
        Assert.Equal(SendResult.BackPressured, sent.Result);
        Assert.InRange(sent.Accepted, 600, 1_999);
        var rest = channel.SendBatchAsync(batch.AsMemory(sent.Accepted));
        release.Set();

        Assert.Equal(new SendBatchResult(SendResult.Accepted, 2_000 - sent.Accepted), await rest.AsTask().WaitAsync(_timeLimit));
        Assert.True(await _a.Udp.FlushAsync(_b.Address, _timeLimit));
        Assert.Equal(2_000, count);
    }

    [Fact]
    public async Task An_exception_drops_the_message_that_was_taken_last_and_the_rest_comes_again()
    {
        var drops = _b.Events<MessageDropped>();
        _b.Udp.Register("picky", batch =>
        {
            foreach (var message in batch)
            {
                if (message.Payload[0] == 'x')
                    throw new InvalidOperationException("not that one");
                See(message);
            }
        });
        var channel = _a.Open(_b, "picky");

        channel.TrySendBatch(Batch("0", "1", "2", "x", "3", "x", "x", "4"));

        Assert.Equal("01234", await Seen(5));
        Assert.True(await _a.Udp.FlushAsync(_b.Address, _timeLimit));
        Assert.Equal((5, 3), (_b.Udp.Counters.MessagesDelivered, _b.Udp.Counters.Of(MessageDropReason.HandlerFailed)));
        Assert.Equal("picky: InvalidOperationException: not that one", (await drops.Next()).Detail);
    }

    [Fact]
    public async Task Messages_that_a_handler_has_not_taken_come_in_the_next_batch()
    {
        _b.Udp.Register("lazy", batch =>
        {
            foreach (var message in batch)
            {
                See(message);
                if (message.Payload[0] % 2 == 0)
                    return;
            }
        });

        _a.Open(_b, "lazy").TrySendBatch(Batch("0", "1", "2", "3", "4", "5", "6"));

        Assert.Equal("0123456", await Seen(7));
    }

    [Fact]
    public async Task A_batch_can_be_enumerated_again()
    {
        _b.Udp.Register("twice", batch =>
        {
            foreach (var message in batch)
                See(message);
            foreach (var message in batch)
            {
                See(message);
                break;
            }
        });
        var channel = _a.Open(_b, "twice");
        channel.TrySend("0");
        Assert.Equal("00", await Seen(2));

        SendTogether(channel, "1", "2", "3");

        Assert.Equal("1231", await Seen(4));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_messages_after_a_change_of_the_handler_go_to_the_new_one(bool isBatched)
    {
        if (isBatched)
        {
            _b.Udp.Register("name", batch =>
            {
                foreach (var message in batch)
                    ReplaceAtTwo(message);
            });
        }
        else
        {
            _b.Udp.Register("name", ReplaceAtTwo);
        }
        _a.Open(_b, "name").TrySendBatch(Batch("0", "1", "2", "3", "4"));

        Assert.Equal("012new 3new 4", await Seen(5));

        void ReplaceAtTwo(in ReceivedPayload message)
        {
            See(message);
            if (message.Payload[0] == '2')
                _b.Udp.Register("name", (in ReceivedPayload later) => _seen.Writer.TryWrite($"new {(char)later.Payload[0]}"));
        }
    }

    [Fact]
    public async Task The_handlers_of_a_batch_with_several_recipients_get_their_own_messages_in_order()
    {
        const int count = 3_000;
        var random = new Random(3);
        var next = new int[3];
        var done = new CountdownEvent(count);
        var channels = new PeerChannel[next.Length];
        for (var i = 0; i < next.Length; i++)
        {
            var own = i;
            _b.Udp.Register($"{i}", batch =>
            {
                foreach (var message in batch)
                {
                    next[own] += BinaryPrimitives.ReadInt32LittleEndian(message.Payload) == next[own] ? 1 : 1_000_000;
                    done.Signal();
                }
            });
            channels[i] = _a.Udp.Open(_b.Address, ChannelKind.Bulk, $"{i}");
        }
        var sent = new int[next.Length];
        for (var all = 0; all < count;)
        {
            var to = random.Next(sent.Length);
            var batch = new ReadOnlyMemory<byte>[Math.Min(random.Next(1, 60), count - all)];
            for (var i = 0; i < batch.Length; i++)
            {
                var message = new byte[random.Next(sizeof(int), 200)];
                BinaryPrimitives.WriteInt32LittleEndian(message, sent[to]++);
                batch[i] = message;
            }
            Assert.Equal(SendResult.Accepted, (await channels[to].SendBatchAsync(batch)).Result);
            all += batch.Length;
        }
        Assert.True(await Task.Run(() => done.Wait(_timeLimit)));
        Assert.Equal(sent, next);
    }

    [Fact]
    public async Task Each_message_of_a_batch_belongs_to_the_trace_of_its_sender()
    {
        using var application = new ActivitySource($"spec {Guid.NewGuid()}");
        using var listener = new ActivityListener
        {
            ShouldListenTo = _ => true,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
        };
        ActivitySource.AddActivityListener(listener);
        _b.Udp.Register("traced", batch =>
        {
            foreach (var _ in batch)
                _seen.Writer.TryWrite($"{Activity.Current?.TraceId}");
        });
        using var request = application.StartActivity("request")!;

        _a.Open(_b, "traced").TrySendBatch(Batch("1", "2"));

        Assert.Equal($"{request.TraceId}{request.TraceId}", await Seen(2));
    }

    [Fact]
    public void Handlers_for_single_messages_are_registered_as_before()
    {
        var single = 0;
        _b.Udp.Register("typed", (in ReceivedPayload message) => single++);
        _b.Udp.Register("untyped", (in message) => single++);
        _b.Udp.Register("anonymous", delegate { single++; });
        _b.Udp.Register("method", See);
        _b.Udp.Register("batch", batch => single++);
        _b.Udp.Register("typed batch", (ReceivedBatch batch) => single++);

        Assert.Throws<ArgumentNullException>(() => _b.Udp.Register("name", (PayloadBatchHandler)null!));
    }

    private static ReadOnlyMemory<byte>[] Batch(params string[] messages) =>
        [.. messages.Select(message => (ReadOnlyMemory<byte>)System.Text.Encoding.UTF8.GetBytes(message))];

    /// <summary>
    /// Sends a batch on the transport's thread, so that all its messages are queued before the first one leaves the node.
    /// </summary>
    private void SendTogether(PeerChannel channel, params string[] messages)
    {
        _a.Udp.Register("start", (in _) => channel.TrySendBatch(Batch(messages)));
        _b.Open(_a, "start").TrySend("now");
    }

    private void See(in ReceivedPayload message) => _seen.Writer.TryWrite(System.Text.Encoding.UTF8.GetString(message.Payload));

    private async Task<string> Seen(int messages)
    {
        using var late = new CancellationTokenSource(_timeLimit);
        var all = "";
        for (var i = 0; i < messages; i++)
            all += await _seen.Reader.ReadAsync(late.Token);
        return all;
    }
}
