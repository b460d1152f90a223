using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Carries the bytes of an <see cref="ISecureExchange"/> in Handshake datagrams. What isn't acknowledged in time is sent again.
/// A handshake has few datagrams, so datagrams after a gap are not kept. Nanoseconds.
/// </summary>
/// <param name="newExchange">Creates this end of the exchange, when it begins.</param>
/// <param name="localId">The ID in datagrams to this end.</param>
/// <param name="remoteId">The ID in datagrams to the other end.</param>
/// <param name="retryInterval">The time until unacknowledged bytes are sent again. It doubles up to 1 s.</param>
internal sealed class HandshakeStream(
    Func<ISecureExchange> newExchange, ulong localId, ulong remoteId, long retryInterval) : IDisposable
{
    private const int BytesInDatagram = Datagram.HelloMinimumSize - Datagram.MinimumSize - HandshakeMessage.BytesOffset;

    // Everything that this end sends. That is at most 64 KiB.
    private byte[] _stream = [];
    private int _length;
    private int _next;
    private int _acknowledged;
    private int _received;
    private bool _isAnswerDue;
    private bool _isEnded;
    private int _repetitions;

    /// <summary>This end of the exchange; null until it begins.</summary>
    public ISecureExchange? Exchange { get; private set; }

    public ulong LocalId => localId;

    public ulong RemoteId => remoteId;

    /// <summary>The number of bytes that the other end has acknowledged.</summary>
    public int Acknowledged => _acknowledged;

    /// <summary>When to call <see cref="PollTransmit"/>.</summary>
    public long NextTimeout { get; private set; } = Deadline.Never;

    public ISecureExchange Begin() => Exchange ??= newExchange();

    /// <summary>Sends a datagram soon, even if it has no bytes.</summary>
    public void RequestAnswer() => _isAnswerDue = true;

    /// <summary>Returns the number of bytes that the exchange has written so far.</summary>
    public int CountWritten()
    {
        if (!_isEnded)
            TakeBytes();
        return _length;
    }

    /// <summary>Whether a new message shows that bytes are missing at one of the ends. Such a path doesn't deliver.</summary>
    public bool ShowsGap(in HandshakeMessage message)
    {
        if (message.Start > _received)
            return true;

        // A busy listener takes no bytes at all.
        var repeatsAcknowledgement = _acknowledged > 0 && message.Acknowledged == _acknowledged;
        return repeatsAcknowledgement && _next > _acknowledged;
    }

    public Verdict OnMessage(in HandshakeMessage message, long now)
    {
        if (message.Acknowledged > _length)
            return Verdict.BadHandshake;
        if (message.Acknowledged > _acknowledged)
        {
            _acknowledged = (int)message.Acknowledged;
            _next = Math.Max(_next, _acknowledged);
            _repetitions = 0;
            NextTimeout = _next > _acknowledged ? now + Interval : Deadline.Never;
        }
        if (message.Bytes.IsEmpty)
            return Verdict.Ok;
        _isAnswerDue = true;
        var known = _received - (long)message.Start;
        if (known < 0 || known >= message.Bytes.Length)
            return Verdict.Duplicate;
        var bytes = message.Bytes[(int)known..];
        _received += bytes.Length;
        if (!_isEnded)
            Begin().Receive(bytes);
        return Verdict.Ok;
    }

    /// <summary>Writes the next datagram.</summary>
    /// <returns>Its length; 0 if there is nothing to send now.</returns>
    public int PollTransmit(Span<byte> target, long now)
    {
        if (!_isEnded)
            TakeBytes();
        if (now >= NextTimeout)
        {
            _next = _acknowledged;
            _repetitions++;
            NextTimeout = Deadline.Never;
        }
        var count = Math.Min(_length - _next, BytesInDatagram);
        if (count == 0 && !_isAnswerDue)
            return 0;
        var message = new HandshakeMessage
        {
            SourceId = localId,
            Start = (uint)_next,
            Acknowledged = (uint)_received,
            Bytes = _stream.AsSpan(_next, count),
        };
        _next += count;
        _isAnswerDue = false;
        if (_next > _acknowledged && NextTimeout == Deadline.Never)
            NextTimeout = now + Interval;
        return message.Write(target, remoteId);
    }

    /// <summary>The other end needs nothing more. Only acknowledgements may follow.</summary>
    public void End()
    {
        if (_isEnded)
            return;
        Exchange?.Dispose();
        _isEnded = true;
        _next = _acknowledged = _length;
        NextTimeout = Deadline.Never;
    }

    public void Dispose() => End();

    private long Interval =>
        Math.Max(retryInterval, Math.Min(retryInterval << Math.Min(_repetitions, 10), MonotonicNanos.PerSecond));

    private void TakeBytes()
    {
        int taken;
        do
        {
            if (_length == _stream.Length)
            {
                var minimum = Exchange is null ? 0 : 2 * BytesInDatagram;
                Array.Resize(ref _stream, Math.Clamp(2 * _length, minimum, HandshakeMessage.MaximumStream));
            }
            _length += taken = Exchange?.Take(_stream.AsSpan(_length)) ?? 0;
        }
        while (taken > 0);
    }
}
