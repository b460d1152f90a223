using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// What a node decides about datagrams without a connection, and about dialers. A dialer with a valid cookie waits until the
/// listener polls. <see cref="Answer"/> and <see cref="TryAdd"/> are thread-safe; all other members belong to the listener.
/// </summary>
/// <typeparam name="TLink">What the node keeps for each connection.</typeparam>
/// <typeparam name="TInbound">What it keeps for an inbound one.</typeparam>
/// <param name="settings">Valid settings.</param>
/// <param name="identity">The identity of this node.</param>
/// <param name="handshake">The part of the handshake that needs no state.</param>
/// <param name="connections">The connections of this node.</param>
/// <param name="newNumber">Makes random numbers other than 0.</param>
/// <param name="newExchange">Creates the listener's end of a TLS handshake, given the path to the dialer.</param>
internal sealed class Endpoint<TLink, TInbound>(
    ProtocolSettings settings,
    LocalIdentity identity,
    ListenerHandshake handshake,
    ConnectionTable<TLink, TInbound> connections,
    Func<ulong> newNumber,
    Func<object, ISecureExchange> newExchange)
    where TLink : class
    where TInbound : class, TLink, IInboundLink
{
    // Each dialer that waits takes less than 1 KiB. Others repeat their Hello.
    private const int MaximumWaiting = 4_096;
    private const int MaximumWaitingPerHost = 256;

    private const long CookieKeyLife = 3_600 * MonotonicNanos.PerSecond;

    private readonly Lock _lock = new();
    private readonly Queue<Dial> _waiting = new();
    private readonly Dictionary<ulong, int> _waitingByHost = [];
    private readonly Queue<(Dial Dial, RejectReason Reason, string Text)> _rejected = new();
    private long _cookieKeySince;

    /// <summary>The part of the handshake that needs no state.</summary>
    public ListenerHandshake Handshake => handshake;

    /// <summary>The TLS handshakes of dialers.</summary>
    public InboundHandshakes Handshakes { get; } = new(settings, handshake, newExchange, newNumber);

    /// <summary>Whether this node refuses connections with an incarnation, for example because it is quarantined.</summary>
    public Func<HelloInfo, bool> Refuses { get; init; } = _ => false;

    /// <summary>Whether the cluster has removed an incarnation that this node refuses.</summary>
    public Func<HelloInfo, bool> WasRemoved { get; init; } = _ => false;

    /// <summary>
    /// Returns null if an address that a peer dialed, "host:port", can be this node's. Otherwise this node's address.
    /// </summary>
    public Func<string, string?> FindOtherAddress { get; init; } = _ => null;

    /// <summary>
    /// Whether messages that name an address, "host:port", are for this node. Other ways to reach it don't count.
    /// </summary>
    public Func<string, bool> HasAddress { get; init; } = address => address == identity.Address;

    /// <summary>
    /// Whether a handshake with the IDs of an encrypted connection replaces its keys. Only if all dialers need a trusted
    /// certificate, because the IDs aren't secret.
    /// </summary>
    public bool AllowsRenewal { get; init; }

    /// <summary>Processes a datagram that belongs to no connection.</summary>
    /// <param name="datagram">The datagram. Any bytes are allowed.</param>
    /// <param name="header">Its header.</param>
    /// <param name="source">The source address and port as bytes; at most <see cref="Cookie.MaximumSourceLength"/>.</param>
    /// <param name="now">The current time.</param>
    /// <param name="limits">The limits of the batch that contains the datagram.</param>
    /// <param name="reply">Receives the reply; at least <see cref="Datagram.HelloMinimumSize"/> bytes.</param>
    /// <returns>The reply to send to the source, or a dialer for <see cref="TryAdd"/>, or neither.</returns>
    public HelloResult Answer(
        ReadOnlySpan<byte> datagram,
        in PacketHeader header,
        ReadOnlySpan<byte> source,
        MonotonicNanos now,
        ref BatchLimits limits,
        Span<byte> reply)
    {
        if (header.Type == PacketType.Hello)
        {
            var result = handshake.OnHello(datagram, source, now, reply);
            var isProven = result.Dialer is not null || result.Rejection is not null;
            return isProven && !limits.TryDialer() ? result with { Dialer = null, Rejection = null } : result;
        }
        if (header.Type is not (PacketType.Data or PacketType.Sealed))
            return new HelloResult(Verdict.UnknownConnection);
        // A damaged datagram isn't answered. Without its key, an encrypted one can't be checked, but then the Reset is ignored.
        var verdict = header.Type == PacketType.Sealed ? Verdict.Ok : Datagram.Open(datagram, out _, out _);
        if (verdict != Verdict.Ok)
            return new HelloResult(verdict);
        var length = limits.TryReset() ? handshake.WriteReset(reply, header.ConnectionId, datagram.Length) : 0;
        return new HelloResult(Verdict.UnknownConnection, length);
    }

    /// <summary>Adds a dialer to those that wait for the listener.</summary>
    /// <param name="dialer">The dialer that <see cref="Answer"/> returned.</param>
    /// <param name="host">Its host.</param>
    /// <param name="path">The path to it.</param>
    /// <returns>False if too many dialers wait.</returns>
    public bool TryAdd(HelloInfo dialer, ulong host, object path)
    {
        lock (_lock)
        {
            var count = _waitingByHost.GetValueOrDefault(host);
            if (count >= MaximumWaitingPerHost || _waiting.Count >= MaximumWaiting)
                return false;
            _waitingByHost[host] = count + 1;
            _waiting.Enqueue(new Dial(dialer, host, path));
            return true;
        }
    }

    /// <summary>Decides about the dialers that wait or have been authenticated, until one is accepted.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="exchange">The TLS handshake of the dialer; null without TLS.</param>
    /// <returns>The new connection, which the caller adds to the table; null if no dialer is left.</returns>
    public InboundConnection? PollAccepted(MonotonicNanos now, out ISecureExchange? exchange)
    {
        while (TryTake(out var dial))
        {
            if (Decide(dial, now) is { } connection)
            {
                exchange = dial.Tls?.Stream.Exchange;
                return connection;
            }
        }
        exchange = null;
        return null;
    }

    /// <summary>Writes the next datagram to a dialer.</summary>
    /// <param name="target">At least <see cref="Datagram.HelloMinimumSize"/> bytes.</param>
    /// <param name="now">The current time.</param>
    /// <param name="path">The path to send it to.</param>
    /// <returns>Its length; 0 if there is nothing to send now.</returns>
    public int PollTransmit(Span<byte> target, MonotonicNanos now, out object? path)
    {
        if (!_rejected.TryDequeue(out var rejected))
            return Handshakes.PollTransmit(target, now, out path);
        path = rejected.Dial.Path;
        return handshake.WriteReject(target, rejected.Dial.Dialer.ConnectionId, rejected.Reason, rejected.Text);
    }

    /// <summary>Changes the cookie key. Cookies of the previous key stay valid for their lifetime.</summary>
    public void RotateCookieKey() => handshake.RotateCookieKey(TlsMessages.NewRandom(newNumber));

    private bool TryTake(out Dial dial)
    {
        lock (_lock)
        {
            if (_waiting.TryDequeue(out dial))
            {
                if (--_waitingByHost[dial.Host] == 0)
                    _waitingByHost.Remove(dial.Host);
                return true;
            }
        }
        if (!Handshakes.PollAuthenticated(out var tls))
            return false;
        dial = new Dial(tls.Dialer, tls.Host, tls.Path, tls);
        return true;
    }

    private InboundConnection? Decide(in Dial dial, MonotonicNanos now)
    {
        var dialer = dial.Dialer;
        if (dial.Tls is null && !dialer.WantsTls && connections.FindInbound(dialer) is { } known)
        {
            known.RequestWelcome(dial.Path);
            return null;
        }
        if (AllowsRenewal && dial.Tls is { } repeated
            && connections.FindInbound(dialer)?.Connection is { Peer.Protection: PacketSeal seal } existing)
        {
            seal.Offer((PacketSeal)dialer.Protection);
            repeated.Accept(existing);
            return null;
        }
        if (FindObjection(dial) is var (reason, text))
        {
            if (dial.Tls is { } tls)
                tls.Reject(reason, text);
            else
                _rejected.Enqueue((dial, reason, text));
            return null;
        }
        if (!dialer.WantsTls)
            return Accept(dial, now);
        Handshakes.OnHello(dialer, dial.Host, dial.Path, now, AllowsRenewal);
        return null;
    }

    private (RejectReason Reason, string Text)? FindObjection(in Dial dial)
    {
        if (connections.IsShuttingDown)
            return (RejectReason.ShuttingDown, "this node is shutting down");
        // The other reasons depend on what only the Hello inside TLS contains.
        if (dial.Dialer.WantsTls)
            return null;
        if (Refuses(dial.Dialer))
            return (RejectReason.Refused, WasRemoved(dial.Dialer) ? RefusalText.Removed : RefusalText.Blocked);
        if (dial.Dialer.WantedAddress is [_, ..] wanted && identity.Address.Length > 0 && !HasAddress(wanted))
        {
            return (RejectReason.WrongAddress,
                $"the dial to {wanted} reached a node with the address {identity.Address}; use its address, "
                + "or check the name server, and its public-hostname and public-port");
        }
        // An attacker may have redirected the dial to another node that has the same certificate.
        if (dial.Tls is { } tls && FindOtherAddress(tls.DialedAddress) is { } other)
        {
            return (RejectReason.WrongAddress,
                $"the dial to {tls.DialedAddress} reached a node with the address {other}; use its address, "
                + "or set actor-udp.public-hostname and actor-udp.public-port there");
        }
        // While plain connections are allowed, an attacker may have opened one with the IDs of this dialer. The dialer keeps
        // its messages, and uses another ID.
        if (connections.FindInbound(dial.Dialer) is not null)
            return (RejectReason.TlsMismatch, "a connection with the same ID exists already");
        return connections.MakeRoom(dial.Host) is { } setting
            ? (RejectReason.TooManyConnections, $"this node has reached its limit actor-udp.{setting}")
            : null;
    }

    private InboundConnection Accept(in Dial dial, MonotonicNanos now)
    {
        if (now.Value - _cookieKeySince > CookieKeyLife)
        {
            _cookieKeySince = now.Value;
            RotateCookieKey();
        }
        var id = connections.NewId();
        var connection = new InboundConnection(
            settings, identity, dial.Dialer, id, handshake.TokenOf(id), now, dial.Path, newNumber);
        dial.Tls?.Accept(connection);
        return connection;
    }

    /// <summary>A dialer with a valid source address. <c>Tls</c> is its handshake when that has authenticated it.</summary>
    private readonly record struct Dial(HelloInfo Dialer, ulong Host, object Path, InboundHandshake? Tls = null);
}

/// <summary>The texts of <see cref="RejectReason.Refused"/>.</summary>
internal static class RefusalText
{
    public const string Blocked = "this incarnation of the node has been downed or quarantined; it must be restarted";

    /// <summary>Dialers compare it, so it is a part of the wire format.</summary>
    public const string Removed = "this incarnation of the node was removed from the cluster; it must be restarted";
}

/// <summary>
/// Limits what one batch of received datagrams causes, so that a flood of them doesn't cause a flood of Resets or of new
/// connections. Each thread that receives has its own. The default value begins a batch.
/// </summary>
internal struct BatchLimits
{
    private const int MaximumResets = 8;
    private const int MaximumDialers = 32;

    private int _resets;
    private int _dialers;

    /// <summary>Counts a Reset.</summary>
    /// <returns>Whether it may be sent.</returns>
    public bool TryReset() => _resets++ < MaximumResets;

    /// <summary>Counts a Hello with a valid cookie.</summary>
    /// <returns>Whether it may be processed. Dialers repeat the others.</returns>
    public bool TryDialer() => _dialers++ < MaximumDialers;
}
