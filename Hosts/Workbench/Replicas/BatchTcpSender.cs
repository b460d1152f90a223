using System.Buffers.Binary;
using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Tcp;

namespace ActorUdp.Workbench.Replicas;

/// <summary>
/// One connection of the baseline for messages between replicas: a TCP transport of Dragonboat's design. It has a thread that
/// sends whatever is in its queue as one batch, without waiting for more. A batch is a message of <see cref="TcpConnection"/>: a
/// checksum, and then each message after its length.
/// </summary>
internal sealed class BatchTcpSender : IDisposable
{
    /// <summary>The number of connections to a peer. The shard determines which one a message takes.</summary>
    public const int Connections = 4;

    // Dragonboat's queue has 2048 messages. This is as much with 100 bytes each.
    private const int QueueLength = 256 * 1024;
    private const int HeaderLength = TcpConnection.HeaderLength + sizeof(uint);

    private readonly Lock _lock = new();
    private readonly AutoResetEvent _filled = new(false);
    private readonly AutoResetEvent _emptied = new(false);
    private readonly Stream _stream;
    private byte[] _queue;
    private int _length = HeaderLength;

    /// <param name="stream">The connection.</param>
    /// <param name="size">The size of a message in bytes.</param>
    public BatchTcpSender(Stream stream, int size)
    {
        _stream = stream;
        _queue = new byte[Math.Max(QueueLength, HeaderLength + sizeof(int) + size)];
        Background.Serve(Run);
    }

    /// <exception cref="InvalidDataException">The batch is damaged.</exception>
    public static void Receive(ReadOnlySpan<byte> batch, RaftInbox inbox)
    {
        if (BinaryPrimitives.ReadUInt32LittleEndian(batch) != Crc32C.Compute(batch[sizeof(uint)..]))
            throw new InvalidDataException("A batch is damaged.");
        for (var reader = new SpanReader(batch[sizeof(uint)..]); !reader.Rest.IsEmpty;)
            inbox.Add(reader.ReadBytes(reader.ReadUInt32()));
        inbox.EndBatch();
    }

    /// <summary>Serializes a message into the queue. Waits while that is full.</summary>
    public void Send(in RaftMessage message)
    {
        int start;
        while ((start = TryAdd(message)) < 0)
            _emptied.WaitOne();
        if (start == HeaderLength)
            _filled.Set();
    }

    public void Dispose() => _stream.Dispose();

    // Returns the position in the queue; -1: it is full.
    private int TryAdd(in RaftMessage message)
    {
        lock (_lock)
        {
            var start = _length;
            if (start + sizeof(int) + message.Size > _queue.Length)
                return -1;
            BinaryPrimitives.WriteInt32LittleEndian(_queue.AsSpan(start), message.Size);
            message.Write(_queue.AsSpan(start + sizeof(int), message.Size));
            _length += sizeof(int) + message.Size;
            return start;
        }
    }

    private void Run()
    {
        for (var batch = new byte[_queue.Length]; _filled.WaitOne();)
        {
            int length;
            lock (_lock)
                (_queue, batch, length, _length) = (batch, _queue, _length, HeaderLength);
            _emptied.Set();
            BinaryPrimitives.WriteInt32LittleEndian(batch, length - TcpConnection.HeaderLength);
            BinaryPrimitives.WriteUInt32LittleEndian(
                batch.AsSpan(TcpConnection.HeaderLength), Crc32C.Compute(batch.AsSpan(HeaderLength..length)));
            _stream.Write(batch, 0, length);
        }
    }
}
