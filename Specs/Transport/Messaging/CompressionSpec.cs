using System.Text;
using ActorUdp.Messaging;
using ActorUdp.TestKit;
using K4os.Compression.LZ4;
using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>
/// Payloads are compressed only if both nodes allow it, and nobody can make a node decompress more than it allows.
/// </summary>
public sealed class CompressionSpec
{
    // Path MTU probes would count as sent bytes.
    private const string Lz4 = "compression = lz4, maximum-datagram-size = 1200 B, ";
    private const string Off = "compression = off, maximum-datagram-size = 1200 B, ";

    private static readonly byte[] _text =
        Encoding.UTF8.GetBytes(string.Concat(Enumerable.Range(0, 20_000).Select(i => $"{{\"number\":{i}}},")));

    public static TheoryData<string, int, byte[]> InvalidPayloads
    {
        get
        {
            var valid = Compressed(new byte[100_000]);
            var noise = new byte[10_000];
            new Random(1).NextBytes(noise);
            return new()
            {
                { "a length of 0", 0, valid },
                { "a length above the limit", (1 << 20) + 1, Compressed(new byte[(1 << 20) + 1]) },
                { "a length that the bytes can't have", 1 << 20, valid },
                { "a length below the real one", 99_999, valid },
                { "a length above the real one", 100_001, valid },
                { "truncated bytes", 100_000, valid[..^10] },
                { "noise", 100_000, noise },
                { "no bytes", 1, [] },
            };
        }
    }

    [Theory]
    [InlineData(Lz4, Lz4, true)]
    [InlineData(Lz4, Off, false)]
    [InlineData(Off, Lz4, false)]
    public async Task Payloads_are_compressed_if_both_nodes_allow_it(string sender, string receiver, bool isCompressed)
    {
        await using Node a = Node.Start("a", sender), b = Node.Start("b", receiver);
        await AssertSent(a, b, isCompressed);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("on", "on", true)]
    [InlineData("on", "off", false)]
    [InlineData("off", "on", false)]
    public async Task With_TLS_both_nodes_must_allow_it_explicitly(string sender, string receiver, bool isCompressed)
    {
        using var authority = new CertificateAuthority("authority");
        using var folder = new NodeFolder(authority);
        await using var a = Node.Start("a", $"{folder.Settings}\n{Lz4} tls.allow-compression = {sender}");
        await using var b = Node.Start("b", $"{folder.Settings}\n{Lz4} tls.allow-compression = {receiver}");
        await AssertSent(a, b, isCompressed);
    }

    [Fact]
    public async Task Small_and_incompressible_payloads_are_sent_as_they_are()
    {
        await using Node a = Node.Start("a", Lz4), b = Node.Start("b", Lz4);
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        var channel = a.Open(b, "inbox");
        var noise = new byte[50_000];
        new Random(1).NextBytes(noise);
        byte[][] payloads = [noise, new byte[PayloadCompressor.MinimumLength - 1], _text, noise, [], noise, _text];

        foreach (var payload in payloads)
            Assert.Equal(SendResult.Accepted, channel.TrySend(payload));
        foreach (var payload in payloads)
            Assert.Equal(payload, (await inbox.Next()).Payload);
    }

    [Fact]
    public async Task The_limit_for_messages_applies_before_compression()
    {
        await using Node a = Node.Start("a", Lz4), b = Node.Start("b", Lz4 + "maximum-message-size = 1 MiB");
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        var channel = a.Open(b, "inbox");

        Assert.Equal(SendResult.TooLarge, channel.TrySend(new byte[1 << 20]));
        for (var less = 20; less < 1_000; less += 331)
        {
            var payload = new byte[(1 << 20) - less];
            Assert.Equal(SendResult.Accepted, channel.TrySend(payload));
            Assert.Equal(payload, (await inbox.Next()).Payload);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Streams_are_compressed()
    {
        await using Node a = Node.Start("a", Lz4), b = Node.Start("b", Lz4);
        using var folder = new TempFolder();
        b.Udp.ReceiveStreams(new StreamFolder(folder.Path));
        await a.Udp.ConnectAsync(b.Address);

        var result = await a.Udp.SendStreamAsync(b.Address, "text", new MemoryStream(_text));

        Assert.Equal(StreamStatus.Stored, result.Status);
        Assert.Equal(_text, await File.ReadAllBytesAsync(folder["text"]));
        Assert.InRange(a.Udp.Counters.BytesSent, 1, _text.Length * 2 / 3);
    }

    [Theory]
    [InlineData(10_000, 61)]
    [InlineData(2_000, 251)]
    public void A_channel_with_incompressible_payloads_pauses_and_tries_again(int length, int most)
    {
        var compressor = new PayloadCompressor();
        var noise = new byte[length];
        new Random(1).NextBytes(noise);
        for (var i = 0; i < 1_000; i++)
            Assert.True(compressor.Compress(Compression.Lz4, noise).IsEmpty);
        var tries = 1;
        while (compressor.Compress(Compression.Lz4, _text).IsEmpty)
            tries++;
        Assert.InRange(tries, 2, most);
        Assert.False(compressor.Compress(Compression.Lz4, _text).IsEmpty);
    }

    [Fact]
    public async Task Text_after_many_incompressible_messages_is_compressed_again()
    {
        await using Node a = Node.Start("a", Lz4), b = Node.Start("b", Lz4);
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        var channel = a.Open(b, "inbox");
        var noise = new byte[10_000];
        new Random(1).NextBytes(noise);
        for (var i = 0; i < 200; i++)
        {
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(noise));
            await inbox.Next();
        }
        var sent = 0;
        long before;
        do
        {
            // The sender may count a datagram only after it has arrived.
            before = b.Udp.Counters.BytesReceived;
            Assert.Equal(SendResult.Accepted, channel.TrySend(_text.AsSpan(0, 10_000)));
            await inbox.Next();
            sent++;
        }
        while (b.Udp.Counters.BytesReceived - before > 10_000 * 2 / 3);

        Assert.InRange(sent, 2, 61);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void Compressible_payloads_between_others_are_compressed(int interval)
    {
        var compressor = new PayloadCompressor();
        var noise = new byte[10_000];
        new Random(1).NextBytes(noise);
        var compressed = 0;
        for (var i = 0; i < 1_000 * interval; i++)
        {
            using var payload = compressor.Compress(
                Compression.Lz4, i % interval == interval - 1 ? _text.AsSpan(0, noise.Length) : noise);
            compressed += payload.IsEmpty ? 0 : 1;
        }
        Assert.InRange(compressed, 700, 1_000);
    }

    [Theory]
    [MemberData(nameof(InvalidPayloads))]
    public async Task An_invalid_compressed_payload_is_dropped(string why, int length, byte[] payload)
    {
        await using var node = Node.Start("node", Lz4 + "maximum-message-size = 1 MiB");
        var drops = node.Events<MessageDropped>();
        var inbox = node.Named("inbox");
        var handled = 0;
        node.Udp.Register("handler", (in ReceivedPayload _) => handled++);
        using var peer = new HostilePeer(node.EndPoint);
        Assert.True(peer.Connect());

        Send(peer, "inbox", length, payload);
        Send(peer, "handler", length, payload);
        peer.Send("inbox", [1]);
        peer.Run(() => peer.Connection.IsDrained);

        Assert.Equal([1], (await inbox.Next()).Payload);
        Assert.True((await drops.Next()).Reason == MessageDropReason.BadEnvelope, why);
        Assert.Equal((0, 2), (handled, node.Udp.Counters.Of(Verdict.BadEnvelope)));
    }

    [Fact]
    public async Task A_node_that_does_not_allow_compression_never_decompresses()
    {
        await using var node = Node.Start("node");
        var drops = node.Events<MessageDropped>();
        var inbox = node.Named("inbox");
        using var peer = new HostilePeer(node.EndPoint);
        Assert.True(peer.Connect());

        Send(peer, "inbox", _text.Length, Compressed(_text));
        peer.Send("inbox", [1]);
        peer.Run(() => peer.Connection.IsDrained);

        Assert.Equal([1], (await inbox.Next()).Payload);
        Assert.Equal(MessageDropReason.BadEnvelope, (await drops.Next()).Reason);
    }

    [Fact]
    public void Memory_is_reserved_only_for_lengths_that_are_possible()
    {
        Assert.True(CompressedFormat.IsAllowed(Compression.Lz4, 255_000, 1_000, 1 << 20));
        Assert.False(CompressedFormat.IsAllowed(Compression.Lz4, 255_001, 1_000, 1 << 20));
        Assert.False(CompressedFormat.IsAllowed(Compression.Lz4, ulong.MaxValue, int.MaxValue, int.MaxValue));
        var zeros = new byte[64 << 20];
        Assert.True(CompressedFormat.IsAllowed(Compression.Lz4, (ulong)zeros.Length, Compressed(zeros).Length, zeros.Length));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Other_peers_are_served_between_many_small_messages_with_much_content()
    {
        const int Messages = 2_000;
        await using Node node = Node.Start("node", Lz4), other = Node.Start("other");
        node.Udp.RegisterEcho();
        var received = 0;
        node.Udp.Register("handler", (in ReceivedPayload message) => received += message.Payload.Length == 250_000 ? 1 : 0);
        using var peer = new HostilePeer(node.EndPoint);
        Assert.True(peer.Connect());
        var bomb = Compressed(new byte[250_000]);
        for (var i = 0; i < Messages; i++)
            Send(peer, "handler", 250_000, bomb);
        var attack = Task.Run(() => peer.Run(() => peer.Connection.IsDrained && Volatile.Read(ref received) == Messages));
        Assert.Equal("hi", await other.Udp.Ask(node.Address, "echo", "hi"));

        await attack;
    }

    private static async Task AssertSent(Node a, Node b, bool isCompressed)
    {
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        foreach (var kind in (ChannelKind[])[ChannelKind.Control, ChannelKind.Ordinary, ChannelKind.Bulk])
        {
            var channel = a.Udp.Open(b.Address, kind, "inbox");
            var payload = kind == ChannelKind.Control ? _text[..200_000] : _text;
            Func<Task<SendResult>>[] ways =
            [
                () => Task.FromResult(channel.TrySend(payload)),
                () => Task.FromResult(channel.TrySendOwned(payload)),
                () => channel.SendAsync(payload).AsTask(),
                () => channel.SendOwnedAsync(payload).AsTask(),
            ];
            foreach (var send in ways)
            {
                var before = b.Udp.Counters.BytesReceived;
                Assert.Equal(SendResult.Accepted, await send());
                Assert.Equal(payload, (await inbox.Next()).Payload);
                Assert.Equal(isCompressed, b.Udp.Counters.BytesReceived - before < payload.Length * 2 / 3);
            }
        }
    }

    private static byte[] Compressed(byte[] payload)
    {
        var target = new byte[LZ4Codec.MaximumOutputSize(payload.Length)];
        return target[..LZ4Codec.Encode(payload, target)];
    }

    private static void Send(HostilePeer peer, string recipient, int length, byte[] payload)
    {
        var head = new byte[CompressedFormat.MaximumHeader + Envelope.MaximumLength];
        var written = CompressedFormat.WriteHeader(head, CompressedFormat.Mark, length);
        written += Envelope.Write(head.AsSpan(written), 0, Envelope.Heading(recipient, null));
        var message = new OutboundMessage { Lane = LaneIds.FirstOrdinary, Head = head.AsSpan(0, written), Body = payload };
        Assert.Equal(SendResult.Accepted, peer.Connection.Send(message, out _));
    }
}
