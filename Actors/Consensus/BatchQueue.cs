using System.Buffers;
using ActorUdp.Messaging;

namespace ActorUdp.Consensus;

/// <summary>
/// The messages of one traffic class that wait for a peer's channel. Producers write them into the current batch. Thread-safe.
/// </summary>
internal sealed class BatchQueue
{
    /// <summary>
    /// The largest batch with more than one message in bytes. Enough for some hundred small messages, and small enough for the
    /// processor's cache.
    /// </summary>
    public const int BatchSize = 32 << 10;

    private readonly Lock _lock = new();
    private readonly Queue<Batch> _full = new();
    private byte[] _buffer = [];
    private int _length;
    private int _messages;
    private long _bytes;
    private bool _isClosed;

    // Whether the sender has been woken and will take the batches. Further messages don't need to wake it.
    private bool _isScheduled;

    /// <summary>The size of the waiting messages in bytes, with their headers.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether a message needs a batch of its own.</summary>
    /// <param name="size">The size of its payload.</param>
    public static bool IsLarge(int size) => BatchFormat.MaximumHeader + size > BatchSize;

    /// <summary>Adds a batch that consists of a large message.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="wake">Whether the caller must wake the sender.</param>
    /// <returns>False if the queue is closed.</returns>
    public bool TryAdd(in Batch batch, out bool wake)
    {
        CheckCaller();
        lock (_lock)
        {
            wake = false;
            if (_isClosed)
                return false;
            EndBatch();
            _full.Enqueue(batch);
            _bytes += batch.Length;
            wake = !_isScheduled;
            _isScheduled = true;
            return true;
        }
    }

    /// <summary>Writes a message that isn't large.</summary>
    /// <param name="header">The message.</param>
    /// <param name="content">Its payload.</param>
    /// <param name="size">The size of the payload.</param>
    /// <param name="maximum">The largest batch that the channel accepts. The message has this size at most.</param>
    /// <param name="wake">Whether the caller must wake the sender.</param>
    /// <returns>False if the queue is closed.</returns>
    public bool TryAdd<TContent>(in MessageHeader header, in TContent content, int size, int maximum, out bool wake)
        where TContent : IMessageContent, allows ref struct
    {
        CheckCaller();
        wake = false;
        lock (_lock)
        {
            if (_isClosed)
                return false;
            Write(header, content, size, maximum);
            wake = !_isScheduled;
            _isScheduled = true;
            return true;
        }
    }

    /// <summary>Writes several messages that aren't large, with one lock.</summary>
    /// <param name="messages">The messages.</param>
    /// <param name="maximum">As above.</param>
    /// <param name="wake">Whether the caller must wake the sender, also after an exception.</param>
    /// <returns>False if the queue is closed.</returns>
    public bool TryAdd(ReadOnlySpan<OutgoingMessage> messages, int maximum, ref bool wake)
    {
        lock (_lock)
        {
            if (_isClosed)
                return false;
            foreach (ref readonly var message in messages)
            {
                Write(message.Header, new CopiedContent(message.Payload.Span), message.Payload.Length, maximum);
                wake |= !_isScheduled;
                _isScheduled = true;
            }
            return true;
        }
    }

    /// <summary>Returns the oldest batch. It counts until <see cref="Release"/>.</summary>
    /// <returns>False if there is none. The next message then wakes the sender.</returns>
    public bool TryTake(out Batch batch)
    {
        lock (_lock)
        {
            if (_full.Count == 0)
                EndBatch();
            _isScheduled = _full.TryDequeue(out batch);
            return _isScheduled;
        }
    }

    /// <summary>Call when a batch that was taken has been sent or dropped.</summary>
    public void Release(in Batch batch)
    {
        Recycle(batch.Buffer);
        batch.Compressed.Dispose();
        lock (_lock)
            _bytes -= batch.Length;
    }

    /// <summary>Accepts no more messages. Those that wait can still be taken.</summary>
    public void Close()
    {
        lock (_lock)
            _isClosed = true;
    }

    private void CheckCaller()
    {
        if (_lock.IsHeldByCurrentThread)
        {
            throw new InvalidOperationException(
                $"{nameof(IMessageContent)}.{nameof(IMessageContent.Write)} must not send messages.");
        }
    }

    private void Write<TContent>(in MessageHeader header, in TContent content, int size, int maximum)
        where TContent : IMessageContent, allows ref struct
    {
        var needed = BatchFormat.MaximumHeader + size;
        if (_buffer.Length - _length < needed || _length + needed > maximum)
        {
            EndBatch();
            _buffer = ArrayPool<byte>.Shared.Rent(BatchSize);
        }
        var written = BatchFormat.WriteHeader(_buffer.AsSpan(_length), header, size);
        MessageContent.Write(content, _buffer.AsSpan(_length + written, size));
        _length += written + size;
        _messages++;
        _bytes += written + size;
    }

    private void EndBatch()
    {
        if (_length > 0)
        {
            _full.Enqueue(new Batch(_buffer, _length, _messages));
        }
        else
        {
            // The buffer is empty if its first message couldn't be written.
            Recycle(_buffer);
        }
        _buffer = [];
        _length = 0;
        _messages = 0;
    }

    private static void Recycle(byte[] buffer)
    {
        if (buffer.Length == BatchSize)
            ArrayPool<byte>.Shared.Return(buffer);
    }

    /// <summary>Messages that are sent together.</summary>
    /// <param name="Buffer">Larger than usual if it has a single large message. It is then not reused.</param>
    /// <param name="Length">The used bytes.</param>
    /// <param name="Messages">The number of messages.</param>
    public readonly record struct Batch(byte[] Buffer, int Length, int Messages)
    {
        /// <summary>
        /// A large message in compressed form. The thread that sends it compresses it, because the transport's thread must not be
        /// busy for so long.
        /// </summary>
        public CompressedPayload Compressed { get; init; }

        /// <summary>Whether the channel may keep the buffer instead of copying it.</summary>
        public bool IsOwned => Buffer.Length > BatchSize;
    }
}
