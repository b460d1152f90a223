using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The records that wait for a lane, in batches. The transport's thread adds records, and the lane takes them. If an allocation
/// fails, nothing is added.
/// </summary>
/// <param name="memory">Counts the buffers. While there are too many, flow control stops the peer.</param>
internal sealed class LaneQueue(LaneMemory memory)
{
    private const int BatchSize = 64 << 10;
    private const int SmallestBatch = 1 << 10;

    private readonly ConcurrentQueue<Batch> _batches = new();

    // Used by the transport's thread.
    private Batch _filling;
    private int _messages;

    // The bytes since the last call of Publish, and before it. Buffers are about as large.
    private int _added;
    private int _addedBefore;

    public bool IsEmpty => _batches.IsEmpty;

    /// <summary>Adds a record.</summary>
    public void Add(in InboundMessage record)
    {
        // The payload of a large message has an array of its own, which becomes the message if that is a byte array.
        if (!record.Head.IsEmpty && MemoryMarshal.TryGetArray(record.Head, out var head))
        {
            Flush();
            MemoryMarshal.TryGetArray(record.Payload, out var payload);
            var batch = new Batch { Buffer = head.Array, Used = head.Count, Payload = payload };
            memory.Node.BeforeAllocation();
            _batches.Enqueue(batch);
            memory.Add(batch.Size);
            _messages++;
            return;
        }
        var bytes = record.Payload.Span;
        var room = Reserve(VarInt.Length((ulong)bytes.Length) + bytes.Length);
        bytes.CopyTo(room[VarInt.Write(room, (ulong)bytes.Length)..]);
        _messages++;
    }

    /// <summary>Adds records, each behind its length.</summary>
    public void Add(ReadOnlySpan<byte> records, int count)
    {
        records.CopyTo(Reserve(records.Length));
        _messages += count;
    }

    /// <summary>Lets the lane take the added records.</summary>
    /// <returns>The number of records since the last call.</returns>
    public int Publish()
    {
        if (_messages == 0)
            return 0;
        Flush();
        var messages = _messages;
        (_messages, _added, _addedBefore) = (0, 0, _added);
        return messages;
    }

    /// <summary>Adds an action behind the published records. Thread-safe.</summary>
    public void Add(Action<bool> delivered) => _batches.Enqueue(new Batch { Delivered = delivered });

    public bool TryTake(out Batch batch) => _batches.TryDequeue(out batch);

    /// <summary>Counts buffers whose messages are delivered.</summary>
    public void Release(long size) => memory.Release(size);

    private Span<byte> Reserve(int size)
    {
        if (_filling.Buffer is { } full && full.Length - _filling.Used < size)
            Flush();
        if (_filling.Buffer is null)
        {
            var usual = Math.Clamp(Math.Max(_added, _addedBefore), SmallestBatch, BatchSize);
            memory.Node.BeforeAllocation();
            _filling.Buffer = ArrayPool<byte>.Shared.Rent(Math.Max(size, usual));
            memory.Add(_filling.Size);
        }
        _added += size;
        _filling.Used += size;
        return _filling.Buffer.AsSpan(_filling.Used - size, size);
    }

    private void Flush()
    {
        if (_filling.Buffer is not null)
        {
            memory.Node.BeforeAllocation();
            _batches.Enqueue(_filling);
            _filling = default;
        }
    }

    /// <summary>
    /// Records in one buffer, each behind its length. Or a single record with a large payload in an array of its own. Or an
    /// action, and no records.
    /// </summary>
    public struct Batch
    {
        public byte[]? Buffer;
        public int Used;

        /// <summary>If it doesn't fill its array, that is rented.</summary>
        public ArraySegment<byte> Payload;
        public Action<bool>? Delivered;

        public readonly bool IsEmpty => Buffer is null && Delivered is null;

        /// <summary>The memory that it occupies, which can be much more than a small record uses.</summary>
        public readonly long Size => Buffer!.Length + (Payload.Array?.Length ?? 0);
    }
}
