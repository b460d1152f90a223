using System.Buffers;
using System.Net;

namespace ActorUdp.Sockets;

/// <summary>
/// The receive queue of a connection, between the receiving thread and the connection's actor. Small datagrams are copied. For
/// those of a long batch, the queue keeps a reference to the receive buffer until the actor has processed them. Supports many
/// producers and one consumer. The consumer reads one half while producers fill the other, so a batch costs one swap.
/// </summary>
/// <param name="bound">The maximum size in bytes. Referenced receive buffers count in full.</param>
internal sealed class DatagramInbox(int bound)
{
    private readonly Lock _lock = new();
    private InboxHalf _filling = new();
    private bool _closed;

    // Only used by the consumer.
    private InboxHalf _draining = new();

    /// <summary>Whether the next datagram has arrived in one long batch with the last one. Only for the consumer.</summary>
    public bool IsInBatch => _draining.IsInBatch;

    /// <summary>
    /// Adds a datagram. Returns false if the queue is full. The datagram is then lost and its data retransmitted.
    /// </summary>
    /// <param name="datagram">The datagram.</param>
    /// <param name="memory">The receive buffer with the datagram, or null to copy the datagram.</param>
    /// <param name="socket">The receiving socket.</param>
    /// <param name="source">The source address.</param>
    public bool TryEnqueue(ReadOnlySpan<byte> datagram, ReceiveBuffer? memory, IDatagramSocket socket, SocketAddress source)
    {
        lock (_lock)
        {
            // A closed queue ignores datagrams without reporting an overflow.
            return _closed || _filling.TryHold(datagram, memory, bound, socket, source)
                || _filling.TryCopy(datagram, bound, socket, source);
        }
    }

    /// <summary>Returns the next datagram and its path. The bytes are valid until the next call.</summary>
    public bool TryNext(out ReadOnlySpan<byte> datagram, out ArrivalPath path)
    {
        if (_draining.TryNext(out datagram, out path))
            return true;
        _draining.Clear();
        lock (_lock)
            (_filling, _draining) = (_draining, _filling);
        return _draining.TryNext(out datagram, out path);
    }

    /// <summary>Releases all datagrams and ignores further ones. Only for the consumer, or after it has stopped.</summary>
    public void Close()
    {
        _draining.Clear();
        lock (_lock)
        {
            _closed = true;
            _filling.Clear();
        }
    }
}

/// <summary>
/// One half of a <see cref="DatagramInbox"/>, which synchronizes access. Keeps datagrams in order, as copies or as references to
/// receive buffers.
/// </summary>
internal sealed class InboxHalf
{
    // An idle connection keeps a buffer of this size, which is enough for heartbeats.
    private const int MinimumSize = 64;

    // Clear returns the buffer if less than 1/16 of it was used.
    private const int MinimumUse = 16;

    // The size of an entry without its bytes.
    private const int EntrySize = 16;
    private const int Copied = -1;

    private readonly List<Entry> _entries = [];
    private readonly List<ReceiveBuffer> _held = [];
    private readonly List<ArrivalPath> _paths = [];
    private ArrivalPath? _lastPath;
    private byte[] _copies = [];
    private int _copied;
    private int _heldBytes;
    private int _next;

    // The number of buffers in _held that were already released.
    private int _released;

    public bool IsInBatch =>
        _next > 0 && _next < _entries.Count && _entries[_next].Held != Copied && _entries[_next].Held == _entries[_next - 1].Held;

    private int Size => _heldBytes + _copied + (_entries.Count * EntrySize);

    public bool TryHold(
        ReadOnlySpan<byte> datagram, ReceiveBuffer? memory, int maximum, IDatagramSocket socket, SocketAddress source)
    {
        if (memory is null)
            return false;
        var isNew = _held.Count == 0 || !ReferenceEquals(_held[^1], memory);
        if (Size + EntrySize + (isNew ? memory.Memory.Length : 0) > maximum)
            return false;
        if (isNew)
        {
            memory.AddReference();
            _held.Add(memory);
            _heldBytes += memory.Memory.Length;
        }
        _entries.Add(new Entry(_held.Count - 1, memory.OffsetOf(datagram), datagram.Length, PathOf(socket, source)));
        return true;
    }

    public bool TryCopy(ReadOnlySpan<byte> datagram, int maximum, IDatagramSocket socket, SocketAddress source)
    {
        if (Size + EntrySize + datagram.Length > maximum)
            return false;
        var needed = _copied + datagram.Length;
        if (needed > _copies.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(
                Math.Min(Math.Max(needed, Math.Max(MinimumSize, _copies.Length * 2)), Math.Max(maximum, needed)));
            _copies.AsSpan(0, _copied).CopyTo(larger);
            ReturnCopies();
            _copies = larger;
        }
        datagram.CopyTo(_copies.AsSpan(_copied));
        _entries.Add(new Entry(Copied, _copied, datagram.Length, PathOf(socket, source)));
        _copied = needed;
        return true;
    }

    /// <summary>Returns the next datagram, which is valid until the next call.</summary>
    public bool TryNext(out ReadOnlySpan<byte> datagram, out ArrivalPath path)
    {
        if (_next >= _entries.Count)
        {
            datagram = default;
            path = null!;
            return false;
        }
        var entry = _entries[_next++];
        path = _paths[entry.Path];
        if (entry.Held == Copied)
        {
            datagram = _copies.AsSpan(entry.Offset, entry.Length);
            return true;
        }

        // Release the buffers of earlier datagrams early.
        Release(entry.Held);
        datagram = _held[entry.Held].Memory.AsSpan(entry.Offset, entry.Length);
        return true;
    }

    public void Clear()
    {
        Release(_held.Count);
        if (_copies.Length > MinimumSize && _copied < _copies.Length / MinimumUse)
        {
            // An idle connection must not keep the memory of an earlier burst.
            ReturnCopies();
            _copies = [];
        }
        (_next, _released, _copied) = (0, 0, 0);
        _held.Clear();
        _heldBytes = 0;
        _paths.Clear();
        _entries.Clear();

        if (_entries.Capacity > 256)
            _entries.Capacity = 0;
    }

    private int PathOf(IDatagramSocket socket, SocketAddress source)
    {
        if (_paths.Count == 0 || !_paths[^1].Matches(socket, source))
        {
            // The path rarely changes between batches, so reuse the object.
            _paths.Add(
                _lastPath = _lastPath is not null && _lastPath.Matches(socket, source)
                    ? _lastPath
                    : ArrivalPath.Copy(socket, source));
        }
        return _paths.Count - 1;
    }

    private void Release(int before)
    {
        for (; _released < before; _released++)
            _held[_released].Release();
    }

    private void ReturnCopies()
    {
        if (_copies.Length > 0)
            ArrayPool<byte>.Shared.Return(_copies);
    }

    private readonly record struct Entry(int Held, int Offset, int Length, int Path);
}
