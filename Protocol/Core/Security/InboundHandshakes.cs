using System.Diagnostics.CodeAnalysis;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// The TLS handshakes of dialers, until their connections exist. A handshake begins with the dialer's first bytes, if
/// there is a place for it. Other dialers wait and repeat their bytes. One thread at a time may use it, the owner.
/// </summary>
/// <param name="settings">Valid settings.</param>
/// <param name="listener">The part of the handshake that comes before TLS.</param>
/// <param name="newExchange">Creates the listener's end of an exchange, given the path to the dialer.</param>
/// <param name="newNumber">Makes random numbers other than 0.</param>
internal sealed class InboundHandshakes(
    ProtocolSettings settings, ListenerHandshake listener, Func<object, ISecureExchange> newExchange, Func<ulong> newNumber)
{
    /// <summary>The maximum number of running handshakes.</summary>
    public const int Maximum = 256;

    /// <summary>How many of these places the busiest hosts can take. The others are kept for hosts with few handshakes.</summary>
    public const int Unreserved = Maximum * 3 / 4;

    // A dialer is stalled when this node has waited for it this many times as long as for others, and at least for the minimum.
    private const int StallFactor = 4;
    private const long MinimumStallTime = MonotonicNanos.PerSecond;

    private static readonly SecureExchangeFailure _incomplete = new(
        SecureExchangeProblem.Incomplete,
        "the other end began a TLS handshake and didn't complete it",
        "the TLS handshake took too long");

    // The oldest first. Includes those that are over, whose last datagrams may have to be repeated.
    private readonly List<InboundHandshake> _handshakes = [];
    private readonly WaitingDialers _waiting = new(MonotonicNanos.ToNanos(settings.HandshakeTimeout), newNumber);
    private readonly Dictionary<ulong, InboundHandshake> _byId = [];
    private readonly Dictionary<ulong, int> _runningByHost = [];
    private readonly Queue<InboundHandshake> _authenticated = new();
    private readonly Queue<InboundHandshake> _rejected = new();
    private readonly Queue<InboundHandshakeFailure> _failures = new();
    private readonly long _timeout = MonotonicNanos.ToNanos(settings.HandshakeTimeout);

    // How long this node waits for a dialer during a handshake, on average of those that succeed. Busy machines answer late.
    private long _usualWait = MonotonicNanos.PerSecond / 2;
    private int _nextToSend;

    /// <summary>The number of handshakes that have begun and aren't over.</summary>
    public int Running { get; private set; }

    /// <summary>The number of dialers whose handshakes run or haven't begun yet.</summary>
    public int Count => Running + _waiting.Count;

    /// <summary>
    /// The number of handshakes that are over, and are kept because their last datagrams may have to be repeated.
    /// </summary>
    public int Kept => _handshakes.Count - Running;

    /// <summary>When <see cref="OnTimeout"/> must be called, or null.</summary>
    public MonotonicNanos? NextTimeout
    {
        get
        {
            var next = _waiting.NextTimeout;
            foreach (var handshake in _handshakes)
                next = Deadline.Earliest(next, handshake.WaitsUntil(_timeout), handshake.Stream.NextTimeout);
            return next == Deadline.Never ? null : new MonotonicNanos(next);
        }
    }

    /// <summary>A dialer with a valid cookie wants to use TLS. The Hello may be a repetition.</summary>
    /// <param name="dialer">The dialer.</param>
    /// <param name="host">Its host.</param>
    /// <param name="path">The path to it.</param>
    /// <param name="now">The current time.</param>
    /// <param name="mayRenew">Whether a dialer that has finished a handshake may begin another one at once.</param>
    public void OnHello(HelloInfo dialer, ulong host, object path, MonotonicNanos now, bool mayRenew = false)
    {
        ArgumentNullException.ThrowIfNull(dialer);
        // An attacker may copy the Hello and send it from another address.
        var known = _handshakes.Find(
            known => known.Dialer.ConnectionId == dialer.ConnectionId && known.Dialer.Uid == dialer.Uid
                && known.Path.Equals(path) && !(mayRenew && known.Dialer.Protection is PacketSeal { IsUsed: true }));
        if (known is null)
            _waiting.OnHello(dialer, host, path, now.Value);
        else
            known.Stream.RequestAnswer();
    }

    /// <summary>Processes a Handshake datagram. Any bytes are allowed.</summary>
    /// <param name="datagram">The datagram.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The verdict, to be counted.</returns>
    public Verdict OnDatagram(ReadOnlySpan<byte> datagram, MonotonicNanos now)
    {
        var verdict = Datagram.Open(datagram, out var header, out var body);
        if (verdict != Verdict.Ok)
            return verdict;
        if (header.Type != PacketType.Handshake)
            return Verdict.UnexpectedType;
        verdict = HandshakeMessage.Read(body, out var message);
        if (verdict != Verdict.Ok)
            return verdict;
        if (_waiting.Find(header.ConnectionId) is { } dialer && dialer.Hello.ConnectionId == message.SourceId)
            return OnFirstBytes(dialer, message, now.Value);
        if (!_byId.TryGetValue(header.ConnectionId, out var handshake) || handshake.Stream.RemoteId != message.SourceId)
            return Verdict.UnknownConnection;
        handshake.CountTime(now.Value);
        return handshake.Stream.OnMessage(message, now.Value);
    }

    /// <summary>Finds out which exchanges have made progress, and drops expired handshakes.</summary>
    /// <param name="now">The current time.</param>
    public void OnTimeout(MonotonicNanos now)
    {
        _waiting.OnTimeout(now.Value);
        for (var i = _handshakes.Count - 1; i >= 0; i--)
        {
            var handshake = _handshakes[i];
            handshake.CountTime(now.Value);
            if (handshake.Waited >= _timeout || now.Value - handshake.BeganAt >= Dialer.MaximumTimeouts * _timeout)
                Remove(handshake);
            else if (handshake.IsDelivered)
                handshake.Stream.End();
            else if (!handshake.IsOver && handshake.Stream.Exchange is { } exchange)
                Advance(handshake, exchange, now.Value);
        }
        while (Kept > Maximum)
        {
            // Peers that still need their answer come last.
            Remove(_handshakes.Find(known => known.IsDelivered || (known.IsOver && known.Stream.Exchange!.Failure is not null))
                ?? _handshakes.Find(known => known.IsOver)!);
        }
    }

    /// <summary>Returns the next authenticated dialer. The caller accepts or refuses it.</summary>
    /// <param name="handshake">Its handshake.</param>
    /// <returns>False if there is none.</returns>
    public bool PollAuthenticated([NotNullWhen(true)] out InboundHandshake? handshake) =>
        _authenticated.TryDequeue(out handshake);

    /// <summary>Returns the next dialer that was refused because of its Hello.</summary>
    /// <param name="handshake">Its handshake, with the reason.</param>
    /// <returns>False if there is none.</returns>
    public bool PollRejected([NotNullWhen(true)] out InboundHandshake? handshake) => _rejected.TryDequeue(out handshake);

    /// <summary>Returns the next failure.</summary>
    /// <param name="failure">The failure.</param>
    /// <returns>False if there is none.</returns>
    public bool PollFailure([NotNullWhen(true)] out InboundHandshakeFailure? failure) => _failures.TryDequeue(out failure);

    /// <summary>Writes the next datagram.</summary>
    /// <param name="target">At least <see cref="Datagram.HelloMinimumSize"/> bytes.</param>
    /// <param name="now">The current time.</param>
    /// <param name="path">The path to send it to.</param>
    /// <returns>Its length; 0 if there is nothing to send now.</returns>
    public int PollTransmit(Span<byte> target, MonotonicNanos now, out object? path)
    {
        if (_waiting.TryAnswer(target, out var answerLength, out path))
            return answerLength;
        for (var tried = 0; tried < _handshakes.Count; tried++)
        {
            _nextToSend %= _handshakes.Count;
            var handshake = _handshakes[_nextToSend];
            var length = handshake.Stream.PollTransmit(target, now.Value);
            if (length > 0)
            {
                path = handshake.Path;
                return length;
            }
            _nextToSend++;
        }
        return 0;
    }

    private Verdict OnFirstBytes(WaitingDialer dialer, in HandshakeMessage message, long now)
    {
        if (message.Acknowledged > 0)
            return Verdict.BadHandshake;
        if (message.Start > 0)
            return Verdict.Duplicate;
        if (message.Bytes.IsEmpty || !TryMakeRoom(dialer.Host, now))
            return Verdict.Ok;
        _waiting.Remove(dialer);
        var retryInterval = MonotonicNanos.ToNanos(settings.HandshakeRetryInterval);
        var stream = new HandshakeStream(() => newExchange(dialer.Path), dialer.Id, dialer.Hello.ConnectionId, retryInterval);
        var random = TlsMessages.NewRandom(newNumber);
        var handshake = new InboundHandshake(listener, dialer.Hello, dialer.Host, dialer.Path, stream, random, now);
        _handshakes.Add(handshake);
        _byId.Add(dialer.Id, handshake);
        _runningByHost[dialer.Host] = _runningByHost.GetValueOrDefault(dialer.Host) + 1;
        Running++;
        return stream.OnMessage(message, now);
    }

    private void Advance(InboundHandshake handshake, ISecureExchange exchange, long now)
    {
        if (exchange.Failure is { } failure)
        {
            _failures.Enqueue(new InboundHandshakeFailure(handshake.Path, failure, handshake.Dialer.Uid));
            End(handshake);
        }
        else if (exchange.Message is { } message)
        {
            _usualWait += (handshake.Waited - _usualWait) / 16;
            End(handshake);
            (handshake.OnMessage(message, now) ? _authenticated : _rejected).Enqueue(handshake);
        }
    }

    /// <summary>
    /// Finds a place for a handshake. Handshakes that make progress keep theirs, or many dialers would displace each other
    /// for ever. The exception is for a host without any handshake, so that a flood from other hosts can't keep it out.
    /// </summary>
    private bool TryMakeRoom(ulong host, long now)
    {
        if (Running < Unreserved)
            return true;
        var own = _runningByHost.GetValueOrDefault(host);
        var (busiest, most) = _runningByHost.MaxBy(running => running.Value);
        if (Running < Maximum && 2 * own < most)
            return true;

        // The least was computed for the newest handshake.
        var displaced = FindStalled(own, now)
            ?? (own == 0 && most > 1 ? _handshakes.FindLast(known => !known.IsOver && known.Host == busiest) : null);
        if (displaced is null)
            return false;
        Remove(displaced);
        return true;
    }

    /// <summary>Finds the oldest stalled handshake of the busiest host that has one.</summary>
    /// <param name="least">Hosts with fewer running handshakes keep them.</param>
    /// <param name="now">The current time.</param>
    private InboundHandshake? FindStalled(int least, long now)
    {
        var stallTime = Math.Max(StallFactor * _usualWait, MinimumStallTime);
        InboundHandshake? found = null;
        foreach (var handshake in _handshakes)
        {
            if (handshake.IsStalled(stallTime, now) && _runningByHost[handshake.Host] is var running && running >= least)
                (found, least) = (handshake, running + 1);
        }
        return found;
    }

    private void End(InboundHandshake handshake)
    {
        handshake.End();
        Running--;
        if (--_runningByHost[handshake.Host] == 0)
            _runningByHost.Remove(handshake.Host);
    }

    private void Remove(InboundHandshake handshake)
    {
        if (!handshake.IsOver)
        {
            _failures.Enqueue(new InboundHandshakeFailure(handshake.Path, _incomplete, handshake.Dialer.Uid));
            End(handshake);
        }
        handshake.Stream.Dispose();
        _handshakes.Remove(handshake);
        _byId.Remove(handshake.Stream.LocalId);
    }
}
