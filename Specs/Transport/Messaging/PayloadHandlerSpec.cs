using System.Threading.Channels;

namespace ActorUdp.Specs.Transport.Messaging;

public sealed class PayloadHandlerSpec : IAsyncLifetime
{
    private readonly Node _a = Node.Start("a");
    private readonly Node _b = Node.Start("b");
    private readonly Channel<Seen> _seen = Channel.CreateUnbounded<Seen>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
    }

    [Fact]
    public async Task A_handler_sees_the_payload_the_channel_and_the_peer()
    {
        _b.Udp.Register("handler", Look);

        _a.Open(_b, "handler").TrySend([1, 2, 3]);

        Assert.Equal(new Seen("010203", ChannelKind.Ordinary, _a.Address), await Next());

        // Messages are counted before they are acknowledged.
        Assert.True(await _a.Udp.FlushAsync(_b.Address, TimeSpan.FromSeconds(20)));
        Assert.Equal(1, _b.Udp.Counters.MessagesDelivered);
    }

    [Theory]
    [InlineData(ChannelKind.Control)]
    [InlineData(ChannelKind.Ordinary)]
    [InlineData(ChannelKind.Bulk)]
    [InlineData(ChannelKind.Unreliable)]
    public async Task A_handler_receives_messages_of_every_channel_and_replies(ChannelKind kind)
    {
        _b.Udp.RegisterEcho();
        var replies = _a.Named("replies");
        await _a.Udp.ConnectAsync(_b.Address);

        Assert.Equal(SendResult.Accepted, _a.Udp.Open(_b.Address, kind, "echo", "replies").TrySend([7]));

        Assert.Equal([7], (await replies.Next()).Payload);
    }

    [Fact]
    public async Task A_message_without_a_name_for_replies_has_no_reply_channel()
    {
        var replyTo = new TaskCompletionSource<PeerChannel?>(TaskCreationOptions.RunContinuationsAsynchronously);
        _b.Udp.Register("handler", (in ReceivedPayload message) => replyTo.TrySetResult(message.ReplyTo));

        _a.Open(_b, "handler").TrySend([1]);

        Assert.Null(await replyTo.Task.WaitAsync(TimeSpan.FromSeconds(20)));
    }

    [Fact]
    public async Task What_a_handler_throws_costs_one_message_and_is_reported()
    {
        var drops = _b.Events<MessageDropped>();
        var restarts = _b.Events<EndpointRestarted>();
        _b.Udp.Register("picky", (in ReceivedPayload message) =>
        {
            if (message.Payload[0] == 0)
                throw new InvalidOperationException("not that one");
            Look(message);
        });
        var channel = _a.Udp.Open(_b.Address, ChannelKind.Ordinary, "picky");

        channel.TrySend([0]);
        channel.TrySend([1]);

        Assert.Equal("01", (await Next()).Hex);
        var dropped = await drops.Next();
        Assert.Equal(
            (_a.Address, MessageDropReason.HandlerFailed, "picky: InvalidOperationException: not that one"),
            (dropped.Peer, dropped.Reason, dropped.Detail));
        Assert.Equal(1, _b.Udp.Counters.Of(MessageDropReason.HandlerFailed));
        Assert.True(await _a.Udp.FlushAsync(_b.Address, TimeSpan.FromSeconds(20)));
        Assert.Equal(1, _b.Udp.Counters.MessagesDelivered);
        restarts.AssertNoMore();
    }

    [Fact]
    public async Task A_name_passes_between_handlers_and_actors_and_is_free_after_unregister()
    {
        var drops = _b.Events<MessageDropped>();
        var channel = _a.Open(_b, "name");
        _b.Udp.Register("name", Look);
        channel.TrySend([1]);
        Assert.Equal("01", (await Next()).Hex);

        var actor = _b.Named("name");
        channel.TrySend([2]);
        Assert.Equal([2], (await actor.Next()).Payload);

        _b.Udp.Register("name", Look);
        channel.TrySend([3]);
        Assert.Equal("03", (await Next()).Hex);

        // The actor that had the name before no longer takes it with it.
        await actor.Ref.GracefulStop(TimeSpan.FromSeconds(10));
        channel.TrySend([4]);
        Assert.Equal("04", (await Next()).Hex);

        Assert.True(_b.Udp.Unregister("name"));
        Assert.False(_b.Udp.Unregister("name"));
        channel.TrySend([5]);
        Assert.Equal(MessageDropReason.UnknownRecipient, (await drops.Next()).Reason);
    }

    [Fact]
    public async Task One_connection_calls_a_handler_for_one_message_at_a_time_in_order()
    {
        const int count = 20_000;
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var inside = 0;
        var next = 0;
        _b.Udp.Register("counter", (in ReceivedPayload message) =>
        {
            if (Interlocked.Increment(ref inside) != 1 || BitConverter.ToInt32(message.Payload) != next++)
                done.TrySetException(new InvalidOperationException($"not message {next}, or not alone"));
            Interlocked.Decrement(ref inside);
            if (next == count)
                done.TrySetResult();
        });
        var channel = _a.Udp.Open(_b.Address, ChannelKind.Ordinary, "counter");

        for (var i = 0; i < count; i++)
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(BitConverter.GetBytes(i)));
        await done.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    [Fact]
    public void The_rules_for_names_are_those_of_actors()
    {
        Assert.ThrowsAny<ArgumentException>(() => _b.Udp.Register("", Look));
        Assert.Throws<ArgumentException>(() => _b.Udp.Register(new string('x', 256), Look));
        Assert.Throws<ArgumentNullException>(() => _b.Udp.Register("name", (PayloadHandler)null!));
        _b.Udp.Register(new string('x', 255), Look);
    }

    private void Look(in ReceivedPayload message) =>
        _seen.Writer.TryWrite(new Seen(Convert.ToHexStringLower(message.Payload), message.Channel, message.Peer));

    private async Task<Seen> Next()
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(20));
        return await _seen.Reader.ReadAsync(late.Token);
    }

    private sealed record Seen(string Hex, ChannelKind Channel, PeerAddress Peer);
}
