using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>The TLS handshake of a dialer. <see cref="InboundHandshakes"/> returns it when the dialer is authenticated.</summary>
internal sealed class InboundHandshake
{
    private readonly ListenerHandshake _listener;
    private readonly byte[] _random;
    private long _countedUntil;
    private bool _isAnswered;

    internal InboundHandshake(
        ListenerHandshake listener,
        HelloInfo dialer,
        ulong host,
        object path,
        HandshakeStream stream,
        byte[] random,
        long now)
    {
        _listener = listener;
        _random = random;
        Dialer = dialer;
        Host = host;
        Path = path;
        Stream = stream;
        BeganAt = _countedUntil = now;
    }

    /// <summary>The dialer. Its names are known when it is authenticated.</summary>
    public HelloInfo Dialer { get; private set; }

    /// <summary>The address that the dialer wanted to reach, "host:port".</summary>
    public string DialedAddress { get; private set; } = "";

    /// <summary>The dialer's host.</summary>
    public ulong Host { get; }

    /// <summary>The validated path to the dialer.</summary>
    public object Path { get; }

    /// <summary>Why the dialer was refused before the caller could decide; null if it wasn't.</summary>
    public (RejectReason Reason, string Text)? Rejection { get; private set; }

    internal HandshakeStream Stream { get; }

    internal long BeganAt { get; }

    /// <summary>
    /// How long this node has waited for the dialer, in nanoseconds. The time in which the dialer waits for this node doesn't
    /// count.
    /// </summary>
    internal long Waited { get; private set; }

    /// <summary>Whether the exchange has ended or failed. What was sent may have to be repeated.</summary>
    internal bool IsOver { get; private set; }

    /// <summary>Whether the dialer has received the answer. The exchange may write other bytes before it.</summary>
    internal bool IsDelivered => _isAnswered && !Stream.Exchange!.IsComputing && Stream.CountWritten() == Stream.Acknowledged;

    /// <summary>Accepts the dialer.</summary>
    /// <param name="connection">The connection, made from <see cref="Dialer"/>.</param>
    public void Accept(InboundConnection connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        Span<byte> answer = stackalloc byte[Datagram.HelloMinimumSize];
        Send(answer[..connection.WriteWelcome(answer)]);
    }

    /// <summary>Refuses the dialer.</summary>
    /// <param name="reason">The reason.</param>
    /// <param name="text">An explanation for the log of the dialer.</param>
    public void Reject(RejectReason reason, string text)
    {
        Span<byte> answer = stackalloc byte[Datagram.HelloMinimumSize];
        Send(answer[.._listener.WriteReject(answer, Dialer.ConnectionId, reason, text)]);
    }

    /// <summary>When <see cref="Waited"/> reaches a limit if the dialer sends nothing.</summary>
    internal long WaitsUntil(long limit) => _countedUntil + limit - Waited;

    /// <summary>Counts the time since the last call. Call it before the dialer's bytes are processed.</summary>
    internal void CountTime(long now)
    {
        if (IsOver || !Stream.Exchange!.IsComputing)
            Waited += now - _countedUntil;
        _countedUntil = now;
    }

    /// <summary>
    /// Whether the dialer lets this node wait for too long. Peers send their first flight at once, so an incomplete one gets no
    /// time.
    /// </summary>
    internal bool IsStalled(long stallTime, long now)
    {
        CountTime(now);
        return !IsOver && !Stream.Exchange!.IsComputing && (Waited >= stallTime || Stream.CountWritten() == 0);
    }

    /// <summary>The exchange has ended or failed. The dialer has as much time again to receive the answer.</summary>
    internal void End()
    {
        IsOver = true;
        Waited = 0;
    }

    /// <summary>The dialer's message has arrived.</summary>
    /// <returns>Whether the caller must accept or refuse it. If not, it was refused.</returns>
    internal bool OnMessage(ReadOnlySpan<byte> message, long now)
    {
        if (!TlsMessages.TryReadDialer(message, out var random, out var address, out var hello))
        {
            Refuse((RejectReason.Unspecified, "the message inside TLS is not valid"));
            return false;
        }
        DialedAddress = address;
        var result = _listener.OnHelloInTls(hello, Dialer, out var mismatch);
        if (result is null)
        {
            Refuse(mismatch);
            return false;
        }
        var seal = new PacketSeal([.. random, .. _random], isDialer: false, long.MaxValue, now, Stream.Exchange!.NewCipher)
        {
            Credentials = Stream.Exchange.Credentials,
        };
        Dialer = result with { Protection = seal };
        return true;
    }

    private void Refuse((RejectReason Reason, string Text) rejection)
    {
        Rejection = rejection;
        Reject(rejection.Reason, rejection.Text);
    }

    private void Send(ReadOnlySpan<byte> answer)
    {
        Stream.Exchange!.Send(TlsMessages.OfListener(_random, answer));
        _isAnswered = true;
    }
}

/// <summary>A TLS handshake that a dialer began and that failed.</summary>
/// <param name="Path">The path to the dialer.</param>
/// <param name="Failure">Why it failed.</param>
/// <param name="Uid">The UID that the dialer claims.</param>
internal sealed record InboundHandshakeFailure(object Path, SecureExchangeFailure Failure, ulong Uid);
