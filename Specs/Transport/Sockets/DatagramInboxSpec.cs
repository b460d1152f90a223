using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

public sealed class DatagramInboxSpec
{
    private static readonly SocketAddress _first = new IPEndPoint(IPAddress.Loopback, 1).Serialize();
    private static readonly SocketAddress _second = new IPEndPoint(IPAddress.Loopback, 2).Serialize();

    private readonly DatagramInbox _inbox = new(200_000);
    private readonly ReceivePool _pool = new();
    private readonly NoSocket _socket = new();

    [Fact]
    public void Datagrams_stay_in_order_and_keep_their_paths()
    {
        var batch = Batch(30_000);
        Assert.True(_inbox.TryEnqueue([1, 2, 3], null, _socket, _first));
        Assert.True(_inbox.TryEnqueue([], null, _socket, _first));
        Assert.True(_inbox.TryEnqueue(batch.Memory.AsSpan(1_000, 1_000), batch, _socket, _second));
        Assert.True(_inbox.TryEnqueue(batch.Memory.AsSpan(2_000, 500), batch, _socket, _second));
        Assert.True(_inbox.TryEnqueue([4], null, _socket, _second));
        batch.Release();

        Next([1, 2, 3], _first);
        Next([], _first);
        Next([.. Enumerable.Range(1_000, 1_000).Select(i => (byte)i)], _second);
        Next([.. Enumerable.Range(2_000, 500).Select(i => (byte)i)], _second);
        Next([4], _second);
        Assert.False(_inbox.TryNext(out _, out _));
        Assert.Equal(0, _pool.Outstanding);
    }

    [Fact]
    public void The_path_object_is_reused_while_the_path_is_the_same()
    {
        _inbox.TryEnqueue([1], null, _socket, _first);
        _inbox.TryNext(out _, out var before);
        Assert.False(_inbox.TryNext(out _, out _));
        _inbox.TryEnqueue([2], null, _socket, _first);
        _inbox.TryNext(out _, out var after);

        Assert.Same(before, after);
    }

    [Fact]
    public void A_full_inbox_refuses_datagrams_until_it_has_been_read()
    {
        var datagram = new byte[1_200];
        var taken = 0;
        while (_inbox.TryEnqueue(datagram, null, _socket, _first))
            taken++;
        for (var i = 0; i < taken; i++)
            Assert.True(_inbox.TryNext(out _, out _));
        Assert.False(_inbox.TryNext(out _, out _));
        Assert.InRange(taken, 150, 166);
        Assert.True(_inbox.TryEnqueue(datagram, null, _socket, _first));
    }

    [Fact]
    public void Receive_buffers_count_in_full_and_if_they_do_not_fit_the_datagram_is_copied()
    {
        ReceiveBuffer[] batches = [.. Enumerable.Range(0, 5).Select(_ => Batch(60_000))];
        foreach (var batch in batches)
        {
            Assert.True(_inbox.TryEnqueue(batch.Memory.AsSpan(0, 100), batch, _socket, _first));
            batch.Release();
        }

        // Three of 64 KiB are all that fits into 200,000 bytes.
        Assert.Equal(3, _pool.Outstanding);
        for (var i = 0; i < batches.Length; i++)
        {
            Assert.True(_inbox.TryNext(out var datagram, out _));
            Assert.Equal(100, datagram.Length);
            Assert.Equal(Math.Max(1, 3 - i), _pool.Outstanding);
        }
        Assert.False(_inbox.TryNext(out _, out _));
        Assert.Equal(0, _pool.Outstanding);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public void A_closed_inbox_releases_all_buffers_and_ignores_new_datagrams(int taken)
    {
        for (var half = 0; half < 2; half++)
        {
            var batch = Batch(60_000);
            _inbox.TryEnqueue(batch.Memory.AsSpan(0, 100), batch, _socket, _first);
            _inbox.TryEnqueue(batch.Memory.AsSpan(100, 100), batch, _socket, _first);
            batch.Release();
            for (var i = 0; i < (half == 0 ? 1 : taken); i++)
                _inbox.TryNext(out _, out _);
        }
        _inbox.Close();
        Assert.Equal(0, _pool.Outstanding);

        var late = Batch(60_000);
        Assert.True(_inbox.TryEnqueue(late.Memory.AsSpan(0, 100), late, _socket, _first));
        late.Release();
        Assert.False(_inbox.TryNext(out _, out _));
        Assert.Equal(0, _pool.Outstanding);
    }

    [Fact]
    public void Concurrent_producers_lose_and_duplicate_nothing()
    {
        const int PerProducer = 50_000;
        var inbox = new DatagramInbox(1 << 20);
        var seen = new int[2];
        Thread[] producers = [.. Enumerable.Range(0, 2).Select(p => new Thread(() => Produce(inbox, (byte)p, PerProducer)))];
        foreach (var producer in producers)
            producer.Start();
        while (seen.Sum() < 2 * PerProducer)
        {
            while (inbox.TryNext(out var datagram, out _))
                Assert.Equal(seen[datagram[0]]++, BitConverter.ToInt32(datagram[1..]));
        }
        Assert.All(producers, p => p.Join());
        Assert.False(inbox.TryNext(out _, out _));
        Assert.Equal(0, _pool.Outstanding);
    }

    [Fact]
    public void Releasing_a_buffer_too_often_throws()
    {
        var buffer = _pool.Rent();
        buffer.Release();

        Assert.Throws<InvalidOperationException>(buffer.Release);
    }

    // Alternates between single datagrams and batches. Each datagram is five bytes long.
    private void Produce(DatagramInbox inbox, byte producer, int count)
    {
        for (var i = 0; i < count;)
        {
            var length = i % 3 == 0 ? Math.Min(20, count - i) : 1;
            var buffer = _pool.Rent();
            for (var k = 0; k < length; k++)
            {
                buffer.Memory[k * 5] = producer;
                BitConverter.TryWriteBytes(buffer.Memory.AsSpan((k * 5) + 1), i + k);
            }
            for (var k = 0; k < length; k++)
            {
                while (!inbox.TryEnqueue(buffer.Memory.AsSpan(k * 5, 5), length > 1 ? buffer : null, _socket, _first))
                    Thread.Yield();
            }
            buffer.Release();
            i += length;
        }
    }

    private ReceiveBuffer Batch(int length)
    {
        var buffer = _pool.Rent();
        buffer.Used = length;
        for (var i = 0; i < length; i++)
            buffer.Memory[i] = (byte)i;
        return buffer;
    }

    private void Next(byte[] expected, SocketAddress source)
    {
        Assert.True(_inbox.TryNext(out var datagram, out var path));
        Assert.Equal(expected, datagram.ToArray());
        Assert.Equal(source, path.Source);
    }

    private sealed class NoSocket : IDatagramSocket
    {
        public IPEndPoint LocalEndPoint => throw new NotSupportedException();

        public void Start(IDatagramHandler handler) => throw new NotSupportedException();

        public SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
