using System.Buffers;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Consensus;

/// <summary>Messages between replicas, over real sockets.</summary>
public sealed class MessagesSpec : IDisposable
{
    private static readonly CertificateAuthority _authority = new("authority");

    private readonly List<ActorSystem> _systems = [];
    private NodeFolder? _folder;

    public void Dispose()
    {
        Task.WhenAll(_systems.Select(system => system.Terminate())).Wait();
        _folder?.Dispose();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Twenty_heartbeats_then_one_big_message_all_arrive(bool usesTls)
    {
        _folder = usesTls ? new NodeFolder(_authority) : null;
        (var a, var b) = Pair(_folder?.Settings ?? "");
        for (byte i = 0; i < 20; i++)
            Assert.Equal(MessageResult.Accepted, a.Send(2, [i], TrafficClass.Heartbeat));
        var big = Bytes(8 << 20);
        Assert.Equal(MessageResult.Accepted, a.Send(2, big));

        await b.Gets(21);
        Assert.Equal(
            Enumerable.Range(0, 20),
            b.Messages.Where(message => message.Traffic == TrafficClass.Heartbeat).Select(message => (int)message.Payload[0]));
        Assert.Equal(big, Assert.Single(b.Messages, message => message.Traffic == TrafficClass.Replication).Payload);
        Assert.All(
            b.Messages,
            message => Assert.Equal((a.Address, 1ul, 1ul, 2ul), (message.Peer, message.Shard, message.From, message.To)));
    }

    /// <summary>The buffers of batches come from a pool, so they contain other data of the process.</summary>
    [Fact]
    public async Task Bytes_that_a_message_does_not_write_arrive_as_zeros()
    {
        (var a, var b) = Pair();
        var used = ArrayPool<byte>.Shared.Rent(BatchQueue.BatchSize);
        used.AsSpan().Fill(7);
        ArrayPool<byte>.Shared.Return(used);

        a.Transport.Send(new MessageHeader(1, 1, 2, TrafficClass.Replication), new Unwritten());

        await b.Gets(1);
        Assert.Equal(new byte[100], b.Messages.Single().Payload);
    }

    [Fact]
    public async Task Batches_are_compressed_if_both_nodes_allow_it()
    {
        (var a, var b) = Pair("compression = lz4, maximum-datagram-size = 1200 B");
        Assert.Equal(MessageResult.Accepted, a.Send(2, []));
        await b.Gets(1);
        byte[][] payloads = [.. Enumerable.Range(0, 100).Select(i => Enumerable.Repeat((byte)i, i * 1_000).ToArray())];

        Assert.All(payloads, payload => Assert.Equal(MessageResult.Accepted, a.Send(2, payload)));

        await b.Gets(101);
        Assert.Equal(payloads, b.Messages.Skip(1).Select(message => message.Payload), (x, y) => x.AsSpan().SequenceEqual(y));
        Assert.InRange(a.Transport.Udp.Counters.BytesSent, 1, payloads.Sum(payload => payload.Length) / 10);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(16 << 10)]
    [InlineData((32 << 10) - BatchFormat.MaximumHeader)]
    [InlineData((32 << 10) - BatchFormat.MaximumHeader + 1)]
    [InlineData(32 << 10)]
    [InlineData((64 << 10) + 1)]
    [InlineData((1 << 20) + 1)]
    [InlineData((64 << 20) + 1)]
    public async Task Messages_of_all_sizes_arrive_unchanged(int size)
    {
        (var a, var b) = Pair("maximum-message-size = 65 MiB, send-queue.replicas = 1 GiB");
        var payload = Bytes(size);

        // Two, because the second one continues the first one's batch or begins another.
        Assert.Equal(MessageResult.Accepted, a.Send(2, payload));
        Assert.Equal(MessageResult.Accepted, a.Send(2, payload, traffic: TrafficClass.Bulk));
        Assert.Equal(MessageResult.Accepted, a.Send(2, [7]));

        await b.Gets(3);
        Assert.Equal(
            2, b.Messages.Count(message => message.Payload.AsSpan().SequenceEqual(payload) && message.Payload.Length == size));
    }

    [Fact]
    public async Task A_message_above_the_maximum_size_is_refused()
    {
        (var a, var b) = Pair("maximum-message-size = 1 MiB, control-maximum-message-size = 64 KiB");
        Assert.Equal(MessageResult.TooLarge, a.Send(2, new byte[1 << 20]));
        Assert.Equal(MessageResult.TooLarge, a.Send(2, new byte[64 << 10], TrafficClass.Heartbeat));

        Assert.Equal(MessageResult.Accepted, a.Send(2, [1]));
        await b.Gets(1);
    }

    [Fact]
    public async Task Messages_of_many_threads_and_shards_arrive_once_and_in_order_in_few_batches()
    {
        const int Threads = 4, Count = 50_000;
        (var a, var b) = Pair();
        for (ulong shard = 1; shard <= Threads; shard++)
            a.Transport.Replicas.Add(shard, 2, b.Address);
        await Task.WhenAll(Enumerable.Range(1, Threads).Select(shard => Task.Run(() =>
        {
            for (var i = 0; i < Count; i++)
            {
                while (a.Transport.Send(new MessageHeader((ulong)shard, 1, 2, TrafficClass.Replication), new Number(i))
                    == MessageResult.QueueFull)
                {
                    Thread.Yield();
                }
            }
        })));

        await b.Gets(Threads * Count);
        Assert.All(b.Messages.GroupBy(message => message.Shard), shard =>
            Assert.Equal(
                Enumerable.Range(0, Count).ToArray(), shard.Select(message => BitConverter.ToInt32(message.Payload)).ToArray()));
        Assert.InRange(b.Batches, 1, Threads * Count / 5);
        await Eventually.Holds(
            () => a.Transport.QueuedBytes(b.Address) == 0, () => $"{a.Transport.QueuedBytes(b.Address)} bytes are queued");
    }

    [Fact]
    public async Task Content_that_cannot_be_written_is_not_sent()
    {
        (var a, var b) = Pair();
        var header = new MessageHeader(1, 1, 2, TrafficClass.Replication);

        Assert.Throws<NotSupportedException>(() => a.Transport.Send(header, new Broken()));
        Assert.Throws<InvalidOperationException>(() => a.Transport.Send(header, new Nested(a)));
        Assert.Equal(MessageResult.Accepted, a.Send(2, [5]));

        await b.Gets(1);
        Assert.Equal([5], Assert.Single(b.Messages).Payload);
    }

    [Fact]
    public async Task A_batch_that_is_larger_than_those_of_this_library_and_has_several_messages_is_dropped()
    {
        // It could name millions of replicas.
        (var a, var b) = Pair();
        byte[] record = [1, 9, 2, 0];
        var channel = a.Transport.Udp.Open(b.Address, ChannelKind.Ordinary, "consensus");

        channel.TrySend([.. Enumerable.Repeat(record, (32 << 10) / record.Length).SelectMany(bytes => bytes), .. record]);
        a.Send(2, [5]);

        await b.Gets(1);
        Assert.Equal([5], Assert.Single(b.Messages).Payload);
    }

    [Theory]
    [InlineData("[::1]", "::1")]
    [InlineData("localhost", "127.0.0.1")]
    public async Task Replicas_are_reached_by_IPv6_address_and_by_host_name(string host, string listens)
    {
        Engine a = Start($"hostname = \"{listens}\""), b = Start($"hostname = \"{listens}\"");
        a.Transport.Replicas.Add(1, 2, PeerAddress.Parse($"{host}:{b.Address.Port}"));

        Assert.Equal(MessageResult.Accepted, a.Send(2, [1]));
        await b.Gets(1);
        Assert.Equal(MessageResult.Accepted, b.Send(1, [2], from: 2));
        await a.Gets(1);
    }

    [Fact]
    public void A_port_that_is_in_use_is_reported()
    {
        var a = Start("");

        var failure = Assert.Throws<BindException>(() => Start($"port = {a.Address.Port}"));

        Assert.Contains($"{a.Address.Port}", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Invalid_options_are_refused_with_their_name_and_the_allowed_values()
    {
        ActorSystem system = Start("").Transport.Udp.Core.Services.System;

        Assert.Equal("ConsensusOptions.MaximumSnapshots is 0; allowed: 1 to 256.", Problem(new() { MaximumSnapshots = 0 }));
        Assert.Equal("ConsensusOptions.Name is ''; allowed: 1 to 245 bytes of UTF-8.", Problem(new() { Name = "" }));

        Assert.StartsWith(
            "ConsensusOptions.Name is 'consensus', which this actor system already uses",
            Problem(new()),
            StringComparison.Ordinal);

        string Problem(ConsensusOptions options) => Assert.Throws<ArgumentException>(() => new Engine(system, options)).Message;
    }

    private static byte[] Bytes(int size)
    {
        var bytes = new byte[size];
        using var content = new GeneratedContent(size);
        content.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>Replica 1 on one node, replica 2 on the other.</summary>
    private (Engine A, Engine B) Pair(string settings = "")
    {
        Engine a = Start(settings), b = Start(settings);
        a.Transport.Replicas.Add(1, 2, b.Address);
        return (a, b);
    }

    private Engine Start(string settings)
    {
        var system = ActorSystem.Create("node", ConfigurationFactory.ParseString($$"""
            akka { loglevel = WARNING, loggers = [], stdout-loglevel = OFF }
            actor-udp { hostname = "127.0.0.1", port = 0 }
            actor-udp { {{settings}} }
            """));
        _systems.Add(system);
        return new Engine(system);
    }

    private readonly struct Number(int value) : IMessageContent
    {
        public int Size => sizeof(int);

        public void Write(Span<byte> target) => BitConverter.TryWriteBytes(target, value);
    }

    private readonly struct Unwritten : IMessageContent
    {
        public int Size => 100;

        public void Write(Span<byte> target)
        {
        }
    }

    private readonly struct Broken : IMessageContent
    {
        public int Size => 4;

        public void Write(Span<byte> target) => throw new NotSupportedException();
    }

    private readonly struct Nested(Engine engine) : IMessageContent
    {
        public int Size => 4;

        public void Write(Span<byte> target) => engine.Send(2, [1]);
    }
}
