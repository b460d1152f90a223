using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <content>
/// The TLS handshake. It takes place in the state Proving, between the Hello with a cookie and the Welcome. During a connection,
/// it proves that another incarnation has replaced the peer.
/// </content>
internal sealed partial class OutboundConnection
{
    private readonly OutboundTls? _tls;

    // Of the last Hello with a cookie. It remains after the Welcome, because the listener may repeat its last datagram.
    private HandshakeStream? _handshake;
    private byte[] _handshakeRandom = [];
    private long _handshakeRtt;
    private bool _isHandshakeOver;

    /// <summary>What the peer has proved; null without an encrypted connection. Any thread.</summary>
    public Credentials? Credentials => (_session?.Parameters.Protection as PacketSeal)?.Credentials;

    /// <summary>The last attempt of <see cref="Renew"/> on this connection, or null.</summary>
    public Renewal? Renewal { get; private set; }

    private bool MaySendData => IsPathValidated && Credentials is not { IsRevoked: true };

    /// <summary>Repeats the TLS handshake, unless an attempt runs or has just failed.</summary>
    /// <param name="now">The current time.</param>
    public void Renew(MonotonicNanos now)
    {
        Owner?.Check();
        if (_tls is null || _session is not { } session || now.Value < Renewal?.NextAttempt)
            return;
        Renewal?.Dispose();
        Renewal = new(_settings, _identity, _tls, session, LocalConnectionId, _newConnectionId, now.Value);
    }

    /// <summary>Replaces the connection. Messages that were sent but not acknowledged are reported.</summary>
    /// <param name="now">The current time.</param>
    public void Redial(MonotonicNanos now) => Fire(OutboundInput.PeerReplaced, now.Value);

    /// <summary>Whether the peer answers during a TLS handshake. The path works then, even if the handshake waits.</summary>
    /// <param name="now">The current time.</param>
    public bool IsHandshakeAnswered(MonotonicNanos now) => _dialer.IsHandshakeAnswered(now.Value);

    /// <summary>Whether it has done so since the last Hello.</summary>
    public bool IsHandshakeMoving(MonotonicNanos now) => IsHandshakeAnswered(now) && _dialer.IsLastHelloAnswered;

    /// <summary>Whether a Retry of another process has arrived, which only a TLS handshake can prove.</summary>
    public bool MayBeReplaced => _session is { } session && _dialer.CookieUid != session.Parameters.Uid;

    private Verdict OnHandshake(ReadOnlySpan<byte> body, long now)
    {
        var verdict = HandshakeMessage.Read(body, out var message);
        if (verdict != Verdict.Ok)
            return verdict;
        if (_handshake?.RemoteId != message.SourceId)
        {
            if (Renewal?.OnHandshake(message, now) is { } renewing)
                return renewing;
            if (_tls is null || !(_session is null ? _state == OutboundState.Proving : _dialer.IsHandshakeExpected))
                return Verdict.UnexpectedType;
            if (_session is null && _handshake is not null)
            {
                // The listener has forgotten the handshake and begins another one.
                Fire(OutboundInput.PeerReplaced, now);
                return Verdict.Ok;
            }
            EndHandshake();
            _handshake = BeginHandshake(_tls, message.SourceId, now);
        }
        var showsGap = _handshake.ShowsGap(message);
        verdict = _handshake.OnMessage(message, now);
        if (verdict == Verdict.Ok && !showsGap)
            _dialer.OnHandshakeAnswered(now);
        return verdict;
    }

    private HandshakeStream BeginHandshake(OutboundTls tls, ulong remoteId, long now)
    {
        _handshakeRtt = _dialer.RttSample(now);
        _dialer.OnHandshake();
        _handshakeRandom = TlsMessages.NewRandom(_newConnectionId);
        _isHandshakeOver = false;
        Span<byte> hello = stackalloc byte[Datagram.HelloMinimumSize];
        var length = _dialer.WriteHelloInTls(hello, LocalConnectionId);
        var retryInterval = MonotonicNanos.ToNanos(_settings.HandshakeRetryInterval);
        var stream = new HandshakeStream(tls.NewExchange, LocalConnectionId, remoteId, retryInterval);
        stream.Begin().Send(TlsMessages.OfDialer(_handshakeRandom, tls.DialedAddress, hello[..length]));
        return stream;
    }

    /// <summary>The exchange may have made progress on another thread.</summary>
    private void ContinueHandshake(long now)
    {
        if (_isHandshakeOver || _handshake?.Exchange is not { } exchange)
            return;
        if (_session is not null && !_dialer.IsActive)
        {
            // Nobody has replaced the peer: it has answered.
            EndHandshake();
        }
        else if (exchange.Failure is { } failure)
        {
            _isHandshakeOver = true;
            OnHandshakeFailed(failure, now);
        }
        else if (exchange.Message is { } message)
        {
            _isHandshakeOver = true;
            _handshake.End();
            if (_session is { } session)
                OnReplacementProved(message, session, now);
            else if (OnAnswerInTls(message, now) != Verdict.Ok)
                OnHandshakeFailed(new(SecureExchangeProblem.NoAgreement, "the peer's message inside TLS is not valid", ""), now);
        }
    }

    // Another incarnation also answers with a Welcome. The dial that follows doesn't use that connection, because it needs an ID
    // of its own.
    private void OnReplacementProved(ReadOnlySpan<byte> message, SendSession session, long now)
    {
        ulong uid = 0;
        var type = ReadAnswerInTls(message, out var body);
        if (type == PacketType.Welcome && WelcomeMessage.Read(body, out var welcome) == Verdict.Ok)
        {
            uid = welcome.Uid;
        }
        else if (type == PacketType.Reject
            && RejectMessage.Read(body, out var reject) == Verdict.Ok
            && reject.Reason != RejectReason.WrongAddress)
        {
            uid = reject.Uid;
        }
        if (uid == 0 || IsOtherProcess(uid))
            return;
        _dialer.End();
        if (uid != session.Parameters.Uid)
            Fire(OutboundInput.PeerReplaced, now);
    }

    /// <summary>Returns the type of the packet that the listener has sent inside TLS; 0 if it is not valid.</summary>
    private PacketType ReadAnswerInTls(ReadOnlySpan<byte> message, out ReadOnlySpan<byte> body)
    {
        body = default;
        return message.Length >= TlsMessages.RandomSize
            && Datagram.Open(message[TlsMessages.RandomSize..], out var header, out body) == Verdict.Ok
            && header.ConnectionId == LocalConnectionId
                ? header.Type
                : default;
    }

    private Verdict OnAnswerInTls(ReadOnlySpan<byte> message, long now)
    {
        return ReadAnswerInTls(message, out var body) switch
        {
            PacketType.Welcome => OnWelcome(
                body,
                now,
                new PacketSeal(
                    [.. _handshakeRandom, .. message[..TlsMessages.RandomSize]],
                    isDialer: true,
                    _settings.DatagramsPerKey,
                    now,
                    _handshake!.Exchange!.NewCipher)
                {
                    Credentials = _handshake.Exchange.Credentials,
                },
                _handshakeRtt),
            PacketType.Reject => OnReject(body, now, isAuthentic: true),
            _ => Verdict.BadHandshake,
        };
    }

    // Messages wait, because the certificate may be an attacker's, or may be replaced soon.
    private void OnHandshakeFailed(SecureExchangeFailure failure, long now)
    {
        var isDial = TryMove(OutboundInput.RejectReceived, out _);
        // During a connection, the handshake with a node that has replaced the peer may have failed. The next Hello begins
        // another one.
        if (isDial || _session is not null)
            _events.Enqueue(new ConnectionEvent { Kind = ConnectionEventKind.TlsFailed, TlsFailure = failure });
        if (!isDial)
            return;
        ReportLostConnection(UndeliveredReason.ConnectionForgotten);
        _breaker.Suspend();
        BackOff(now, _dialer.NextBackOff());
    }

    private void EndHandshake()
    {
        _handshake?.Dispose();
        _handshake = null;
    }
}
