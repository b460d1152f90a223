using System.Buffers;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Collects datagrams of equal size, of which the last may be shorter, and sends them with one system call. If the socket's send
/// buffer is full, the rest is kept for the next attempt. Rents memory only while it holds datagrams. Owned by a sender actor.
/// </summary>
/// <param name="socket">The socket for the peer.</param>
/// <param name="maximumDatagram">The size of the largest datagram in bytes.</param>
internal sealed class DatagramBatch(PeerSocket socket, int maximumDatagram)
{
    private readonly DatagramParts _parts = new();
    private byte[]? _buffer;
    private int _sent;
    private int _used;
    private int _segment;
    private int _count;

    // Length of a datagram that doesn't fit into this batch. It is stored behind the batch and starts the next one.
    private int _nextLength;

    /// <summary>Whether datagrams wait because the socket's send buffer was full. They are sent before any others.</summary>
    public bool IsHeldBack { get; private set; }

    /// <summary>Whether no datagram waits for more to join it.</summary>
    public bool IsEmpty => _count == 0;

    /// <summary>
    /// Buffer for the next datagram, valid until <see cref="Add"/>. Don't use it while <see cref="IsHeldBack"/> is true.
    /// </summary>
    public Span<byte> NextDatagram =>
        (_buffer ??= ArrayPool<byte>.Shared.Rent(IDatagramSocket.MaximumBatch + maximumDatagram)).AsSpan(_used, maximumDatagram);

    /// <summary>
    /// Channel data that the next datagram refers to instead of containing it. Valid as long as <see cref="NextDatagram"/>.
    /// </summary>
    public DatagramParts Parts
    {
        get
        {
            _parts.BeginAt(_used);
            return _parts;
        }
    }

    /// <summary>Adds the datagram in <see cref="NextDatagram"/> and sends the batch if it is full.</summary>
    /// <param name="length">Its length.</param>
    /// <param name="isSingle">Whether it must leave on its own.</param>
    public SendOutcome Add(int length, bool isSingle)
    {
        var fits = length <= _segment && _used + length <= IDatagramSocket.MaximumBatch;
        if (_count > 0 && (isSingle || !fits))
        {
            _nextLength = length;
            _parts.CopyTo(_buffer, _used);
            return Send(includesNext: isSingle);
        }
        _segment = _count == 0 ? length : _segment;
        _used += length;
        _count++;
        var isFull = length < _segment || _count == IDatagramSocket.MaximumBatchSegments
            || _used + _segment > IDatagramSocket.MaximumBatch;
        return isFull || isSingle ? Send(includesNext: true) : SendOutcome.Sent;
    }

    /// <summary>
    /// Sends all datagrams. The batch is empty afterwards unless the outcome is <see cref="SendOutcome.HeldBack"/>.
    /// </summary>
    public SendOutcome Send() => Send(includesNext: true);

    /// <summary>
    /// Ends a turn and returns the buffer if it is empty. Call it when no datagram refers to channel data any more, because that
    /// data is valid only until the connection's next input.
    /// </summary>
    public void EndTurn()
    {
        if (_parts.Count > 0)
            throw new InvalidOperationException("An unsent datagram still refers to channel data at the end of the turn.");
        if (_count == 0 && _buffer is not null)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
            _buffer = null;
        }
    }

    /// <summary>Drops the datagrams, and returns the buffer. Loss recovery repeats their data.</summary>
    public void Clear()
    {
        _nextLength = 0;
        IsHeldBack = false;
        StartNextBatch();
        _parts.Clear();
        EndTurn();
    }

    private SendOutcome Send(bool includesNext)
    {
        var outcome = SendOutcome.Sent;
        while (_count > 0 && outcome != SendOutcome.HeldBack)
        {
            outcome = socket.Send(_buffer.AsSpan(_sent.._used), _parts, _segment, out var sent);
            _sent += sent;
            if (outcome == SendOutcome.TooLarge && _sent + _segment < _used)
            {
                // Skip the datagram that is too large. The last one may be shorter and still fit.
                _sent += _segment;
                continue;
            }
            IsHeldBack = outcome == SendOutcome.HeldBack;
            if (IsHeldBack)
            {
                _parts.CopyTo(_buffer);
            }
            else
            {
                _parts.Clear();
                StartNextBatch();
            }
            if (!includesNext || outcome != SendOutcome.Sent)
                break;
        }
        return outcome;
    }

    private void StartNextBatch()
    {
        _buffer.AsSpan(_used, _nextLength).CopyTo(_buffer);
        _sent = 0;
        _used = _nextLength;
        _segment = _nextLength;
        _count = _nextLength > 0 ? 1 : 0;
        _nextLength = 0;
    }
}
