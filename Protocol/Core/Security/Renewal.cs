using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// One attempt to repeat the TLS handshake of an established connection (docs/internals/wire.md#repeated-handshakes). Messages
/// flow meanwhile, and a failure changes nothing. The owner of the connection calls it. Nanoseconds.
/// </summary>
internal sealed class Renewal : IDisposable
{
    private readonly ProtocolSettings _settings;
    private readonly Dialer _dialer;
    private readonly OutboundTls _tls;
    private readonly SendSession _session;
    private readonly ulong _localId;
    private readonly Func<ulong> _newNumber;
    private HandshakeStream? _stream;
    private byte[] _random = [];

    public Renewal(
        ProtocolSettings settings, LocalIdentity identity, OutboundTls tls, SendSession session, ulong localId,
        Func<ulong> newNumber, long now)
    {
        (_settings, _tls, _session, _localId, _newNumber) = (settings, tls, session, localId, newNumber);
        _dialer = new Dialer(settings, identity, jitterSeed: 0, newNumber, usesTls: true);
        _dialer.Verify(now);
        NextAttempt = now + Dialer.MaximumTimeouts * Timeout;
    }

    /// <summary>From when on another attempt may replace this one.</summary>
    public long NextAttempt { get; private set; }

    /// <summary>Why the handshake has failed; null if it hasn't.</summary>
    public SecureExchangeFailure? Failure { get; private set; }

    /// <summary>Whether the listener is authentic, but doesn't renew this connection.</summary>
    public bool IsDeclined { get; private set; }

    public long NextTimeout => Math.Min(_dialer.NextHello, _stream?.NextTimeout ?? Deadline.Never);

    private long Timeout => MonotonicNanos.ToNanos(_settings.HandshakeTimeout);

    /// <returns>Whether the Retry answers a Hello of this attempt.</returns>
    public bool TakesRetry(ulong attempt, in RetryMessage retry, long now)
    {
        if (!_dialer.IsVerification(attempt) || retry.Uid != _session.Parameters.Uid)
            return false;
        _dialer.ProveReplacement(retry, now);
        return true;
    }

    /// <returns>Null if the datagram belongs to another handshake.</returns>
    public Verdict? OnHandshake(in HandshakeMessage message, long now)
    {
        if (_stream?.RemoteId != message.SourceId)
        {
            if (!_dialer.IsHandshakeExpected || message.Acknowledged > 0)
                return null;
            _dialer.OnHandshake();
            _stream?.Dispose();
            _stream = new(_tls.NewExchange, _localId, message.SourceId, MonotonicNanos.ToNanos(_settings.HandshakeRetryInterval));
            _random = TlsMessages.NewRandom(_newNumber);
            Span<byte> hello = stackalloc byte[Datagram.HelloMinimumSize];
            var length = _dialer.WriteHelloInTls(hello, _localId);
            _stream.Begin().Send(TlsMessages.OfDialer(_random, _tls.DialedAddress, hello[..length]));
        }
        return _stream.OnMessage(message, now);
    }

    /// <returns>The length of the next datagram; 0 if there is nothing to send now.</returns>
    public int PollTransmit(Span<byte> target, long now)
    {
        if (_dialer.IsActive && _stream?.Exchange is { } exchange)
            Continue(exchange, now);
        if (now >= NextAttempt)
            Dispose();
        return now >= _dialer.NextHello ? _dialer.WriteHello(target, _localId, now) : _stream?.PollTransmit(target, now) ?? 0;
    }

    public void Dispose()
    {
        _dialer.End();
        _stream?.Dispose();
    }

    private void Continue(ISecureExchange exchange, long now)
    {
        if (exchange.Failure is { } failure)
        {
            // The stream still delivers the reason. The listener remembers the handshake for this time.
            _dialer.End();
            (Failure, NextAttempt) = (failure, now + Timeout);
        }
        else if (exchange.Message is { } message)
        {
            Dispose();
            IsDeclined = !IsWelcome(message);
            if (IsDeclined)
                return;
            byte[] secret = [.. _random, .. message.AsSpan(0, TlsMessages.RandomSize)];
            ((PacketSeal)_session.Parameters.Protection).Adopt(
                new(secret, isDialer: true, _settings.DatagramsPerKey, now, exchange.NewCipher)
                {
                    Credentials = exchange.Credentials,
                });
            _session.RequestPing();
            NextAttempt = now;
        }
    }

    private bool IsWelcome(ReadOnlySpan<byte> message) => message.Length >= TlsMessages.RandomSize
        && Datagram.Open(message[TlsMessages.RandomSize..], out var header, out var body) == Verdict.Ok
        && (header.Type, header.ConnectionId) == (PacketType.Welcome, _localId)
        && WelcomeMessage.Read(body, out var welcome) == Verdict.Ok
        && (welcome.Uid, welcome.ConnectionId) == (_session.Parameters.Uid, _session.Parameters.ConnectionId);
}
