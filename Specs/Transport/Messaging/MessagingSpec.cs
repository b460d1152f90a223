namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>The same over unix sockets.</summary>
public sealed class UnixMessagingSpec() : MessagingSpec(isUnix: true);

public sealed class UdpMessagingSpec() : MessagingSpec(isUnix: false);

public abstract class MessagingSpec(bool isUnix) : IAsyncLifetime
{
    private readonly Node _a = Node.Start("a", isUnix);
    private readonly Node _b = Node.Start("b", isUnix);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
    }

    [Fact]
    public async Task An_actor_receives_the_payload_the_peer_and_a_channel_for_replies()
    {
        var inbox = _b.Named("inbox");
        var replies = _a.Named("replies");

        _a.Open(_b, "inbox", "replies").TrySend([1, 2, 3]);
        var message = await inbox.Next();
        message.ReplyTo!.TrySend([4]);
        var reply = await replies.Next();

        Assert.Equal([1, 2, 3], message.Payload);
        Assert.Equal((_a.Address, _a.Address, "replies"), (message.Peer, message.ReplyTo.Peer, message.ReplyTo.Recipient));
        Assert.Equal([4], reply.Payload);
        Assert.Equal((_b.Address, null), (reply.Peer, reply.ReplyTo));
    }

    [Theory]
    [InlineData(ChannelKind.Control, ChannelKind.Control)]
    [InlineData(ChannelKind.Ordinary, ChannelKind.Ordinary)]
    [InlineData(ChannelKind.Bulk, ChannelKind.Ordinary)]
    [InlineData(ChannelKind.Unreliable, ChannelKind.Ordinary)]
    public async Task Only_replies_to_control_messages_use_the_control_channel(ChannelKind kind, ChannelKind expected)
    {
        var inbox = _b.Named("inbox");
        await _a.Udp.ConnectAsync(_b.Address);

        _a.Udp.Open(_b.Address, kind, "inbox", "replies").TrySend([1]);

        Assert.Equal(expected, (await inbox.Next()).ReplyTo!.Kind);
    }

    [Fact]
    public async Task Replies_to_one_name_use_one_channel_object()
    {
        var inbox = _b.Named("inbox");
        var channel = _a.Open(_b, "inbox", "replies");

        channel.TrySend([1]);
        channel.TrySend([2]);

        var first = (await inbox.Next()).ReplyTo;
        Assert.Same(first, (await inbox.Next()).ReplyTo);

        // Now there is a connection, so the names get a number.
        channel.TrySend([3]);
        Assert.Same(first, (await inbox.Next()).ReplyTo);
    }

    [Fact]
    public async Task Messages_to_one_recipient_keep_their_order()
    {
        var inbox = _b.Named("inbox");
        PeerChannel[] channels = [_a.Open(_b, "inbox"), _a.Open(_b, "inbox", "replies")];

        for (var i = 0; i < 20_000; i++)
            channels[i % 2].TrySend($"{i}");
        for (var i = 0; i < 20_000; i++)
            Assert.Equal($"{i}", await inbox.NextText());
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(1_200)]
    [InlineData(10_000_000)]
    public async Task A_message_of_any_size_arrives_whole(int size)
    {
        var inbox = _b.Named("inbox");
        var payload = new byte[size];
        new Random(size).NextBytes(payload);

        var channel = _a.Udp.Open(_b.Address, ChannelKind.Bulk, "inbox");
        Assert.Equal(SendResult.Accepted, await channel.SendAsync(payload));

        Assert.Equal(payload, (await inbox.Next()).Payload);
    }

    [Fact]
    public async Task An_unreliable_message_fits_one_datagram_or_is_refused()
    {
        var inbox = _b.Named("inbox");
        await _a.Udp.ConnectAsync(_b.Address);
        var channel = _a.Udp.Open(_b.Address, ChannelKind.Unreliable, "inbox");

        Assert.Equal(SendResult.TooLarge, channel.TrySend(new byte[5_000]));
        Assert.Equal(SendResult.Accepted, channel.TrySend([9]));

        Assert.Equal([9], (await inbox.Next()).Payload);
    }

    [Fact]
    public async Task A_message_above_the_limit_is_refused()
    {
        await using var small = Node.Start(
            "small", isUnix, "maximum-message-size = 64 KiB, control-maximum-message-size = 1 KiB");

        Assert.Equal(SendResult.TooLarge, small.Udp.Open(_b.Address, ChannelKind.Control, "inbox").TrySend(new byte[2_000]));
        Assert.Equal(SendResult.TooLarge, small.Open(_b, "inbox").TrySend(new byte[100_000]));
    }

    [Fact]
    public async Task A_message_to_an_unknown_name_is_one_counted_and_reported_drop()
    {
        var drops = _b.Events<MessageDropped>();
        var inbox = _b.Named("inbox");

        _a.Open(_b, "nobody").TrySend("lost");
        var dropped = await drops.Next();
        _a.Open(_b, "inbox").TrySend("after");

        Assert.Equal((MessageDropReason.UnknownRecipient, "nobody"), (dropped.Reason, dropped.Detail));
        Assert.Equal(1, _b.Udp.Counters.Of(MessageDropReason.UnknownRecipient));
        Assert.Equal("after", await inbox.NextText());
    }

    [Theory]
    [InlineData("80016100")] // reserved
    [InlineData("02")] // number 1 isn't assigned
    [InlineData("ff")]
    public async Task An_invalid_envelope_is_one_counted_and_reported_drop(string hex)
    {
        var drops = _b.Events<MessageDropped>();
        var inbox = _b.Named("inbox");
        using var peer = new HostilePeer(_b.EndPoint);
        Assert.True(peer.Connect());

        peer.Connection.Send(new OutboundMessage { Lane = LaneIds.FirstOrdinary, Body = Convert.FromHexString(hex) }, out _);
        peer.Send("inbox", [1]);
        peer.Run(() => peer.Connection.IsDrained);

        Assert.Equal(MessageDropReason.BadEnvelope, (await drops.Next()).Reason);
        Assert.Equal(1, _b.Udp.Counters.Of(Verdict.BadEnvelope));
        Assert.Equal([1], (await inbox.Next()).Payload);
    }

    [Fact]
    public async Task Dropped_messages_are_logged_once_a_minute_for_each_recipient()
    {
        var drops = _b.Events<MessageDropped>();
        var warnings = _b.Events<Akka.Event.Warning>();

        foreach (var recipient in (string[])["line\nfeed", "line\nfeed", "nobody"])
        {
            _a.Open(_b, recipient).TrySend("lost");
            await drops.Next();
        }
        Assert.Contains(
            "is dropped: UnknownRecipient \"line\\u000afeed\"", (await warnings.Next()).ToString(), StringComparison.Ordinal);
        Assert.Contains("is dropped: UnknownRecipient \"nobody\"", (await warnings.Next()).ToString(), StringComparison.Ordinal);
        warnings.AssertNoMore();
    }

    [Fact]
    public async Task The_name_of_a_stopped_actor_is_free_again()
    {
        var inbox = _b.Named("inbox");
        var channel = _a.Open(_b, "inbox");
        channel.TrySend("one");
        Assert.Equal("one", await inbox.NextText());
        var recipient = _b.Udp.Core.Recipients.Find("inbox"u8)!;

        await inbox.Ref.GracefulStop(TimeSpan.FromSeconds(10));
        await Task.Run(() => SpinWait.SpinUntil(() => recipient.IsRevoked, TimeSpan.FromSeconds(20)));
        var drops = _b.Events<MessageDropped>();
        channel.TrySend("two");

        Assert.Equal(MessageDropReason.UnknownRecipient, (await drops.Next()).Reason);
    }

    [Theory]
    [InlineData("advertise = off")]
    [InlineData("send-socket = shared")]
    public async Task A_client_gets_replies(string settings)
    {
        await using var client = Node.Start("client", isUnix, settings);
        _b.Udp.RegisterEcho();

        Assert.Equal("hi", await client.Udp.Ask(_b.Address, "echo", "hi"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_reply_to_an_unadvertised_client_that_has_left_is_refused_or_reported()
    {
        var inbox = _b.Named("inbox");
        var closed = _b.Events<PeerLeft>();
        var undelivered = _b.Events<MessagesUndelivered>();
        PeerMessage message;
        await using (var client = Node.Start("client", isUnix, "advertise = off"))
        {
            client.Open(_b, "inbox", "replies").TrySend("hi");
            message = await inbox.Next();
            Assert.True(message.Peer.IsUnadvertised);
        }
        await closed.Next();

        // The reply is accepted if the path still exists.
        if (message.ReplyTo!.TrySend("too late") == SendResult.Accepted)
            await undelivered.Next();
    }
}
