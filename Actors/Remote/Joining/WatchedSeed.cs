using System.Net;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Joining;

/// <summary>
/// Another seed node, while the first one joins. It passes all that arrives from that node, on any path and in either direction,
/// to the <see cref="SeedRule"/>. Thread-safe.
/// </summary>
internal sealed class WatchedSeed(
    LocalNode local, IPortChecker ports, Func<Address, bool> isConnectedOverAkkaRemote, Address address, PeerAddress name)
    : IPeerObserver
{
    private readonly Lock _lock = new();
    private readonly SeedRule _rule = new(local.HasTcp, local.Tls is not null, local.Timeouts.Answer + local.Timeouts.Gate);

    // The last link and its last dial, and when they began.
    private (OutboundLink? Link, long Began) _link;
    private (ulong Id, long Began, bool HasAsked) _dial;

    // Where the name leads.
    private IPAddress? _host;
    private bool _isPortClosed;
    private Task _question = Task.CompletedTask;

    // The last sign of life, and the last refusal of a dialer, which says more. Parts of a sentence.
    private string _sign = "";
    private string? _refusal;

    public Address Address => address;

    public PeerAddress Name => name;

    /// <inheritdoc cref="SeedRule.IsOnlyOpen"/>
    public bool IsOnlyOpen => Read(() => _rule.IsOnlyOpen);

    /// <summary>Why the node hasn't answered, as far as that is known. Null if it shows no life.</summary>
    public string? Problem => Read(() => _rule.ShowsLife ? local.Refused.Find(name)?.Text ?? _refusal ?? _sign : null);

    private long Now => local.Clock.Now.Value;

    /// <summary>Whether the first seed node must not start a cluster. Call it once in each round.</summary>
    /// <param name="timeout">Akka's <c>seed-node-timeout</c>.</param>
    public bool Holds(long timeout)
    {
        using var locked = _lock.EnterScope();

        // Open connections raise no events.
        var recently = Origin.Recently(local, Now);
        if (isConnectedOverAkkaRemote(address))
            OnLife(0, "is connected over TCP");
        foreach (var dialer in local.Inbound.DialersAt(name))
        {
            // If the name doesn't resolve, the dialer gets this node's questions.
            if (dialer.Connection.HeardAt.Value > recently && (_host is null || IsHost(dialer.Path.Host)))
                OnLife(dialer.Connection.Peer.Uid, "is connected to this node");
        }
        return _rule.OwesRound(timeout, JoinInternals.TickInterval) || _rule.Holds;
    }

    /// <inheritdoc cref="SeedRule.OnAnswered"/>
    public void OnAnswered()
    {
        lock (_lock)
            _rule.OnAnswered();
    }

    /// <summary>
    /// Anybody can claim an address, so the host must fit. A dialer without a name needs a port that may be its own.
    /// </summary>
    public void OnRefused(RefusedDialer dialer)
    {
        using var locked = _lock.EnterScope();
        if (dialer.Uid == local.Services.Uid || !IsHost(dialer.Host)
            || (dialer.Claimed is { } claimed ? claimed != name : _isPortClosed))
        {
            return;
        }
        OnLife(dialer.Uid, $"or another node on its host has dialed this node, which has refused it: {dialer.Text.TrimEnd('.')}");
        _refusal = _sign;
    }

    void IPeerObserver.OnTurn(OutboundLink link, MonotonicNanos now)
    {
        using var locked = _lock.EnterScope();
        var connection = link.Connection;
        _host = link.Socket.EndPoint?.Address ?? _host;
        if (_link.Link != link)
            _link = (link, now.Value);
        if (_dial.Id != connection.LocalConnectionId)
            _dial = (connection.LocalConnectionId, now.Value, false);
        if (link.Dialing.AnsweredAt == now && IsOther(link))
            _rule.OnOther(connection.Answerer.Uid);
        else if (link.Dialing.AnsweredAt == now)
            OnLife(connection.Answerer.Uid, link.UsesTcp ? "responds over TCP" : "responds over UDP");
        else if (connection.State is OutboundState.BackingOff or OutboundState.Suspended)
            _rule.OnDialFailed(connection.State == OutboundState.Suspended ? now.Value : _dial.Began);
        if (connection is { State: OutboundState.BackingOff, Answerer: { Uid: not 0, Address: "" } }
            && _rule.ShowsLife && !_dial.HasAsked)
        {
            _dial.HasAsked = true;
            AskWhoRefuses();
        }
    }

    // With a short connection-timeout, a link ends sooner than its dial.
    void IPeerObserver.OnRemoved(OutboundLink link)
    {
        using var locked = _lock.EnterScope();
        if (_link.Link == link)
            _rule.OnDialFailed(_link.Began);
    }

    void IPeerObserver.OnPortTried()
    {
        lock (_lock)
            _rule.OnTried();
    }

    void IPeerObserver.OnPortOpen()
    {
        using var locked = _lock.EnterScope();
        _isPortClosed = false;
        _rule.OnPortOpen(Now);
    }

    void IPeerObserver.OnPortClosed(MonotonicNanos began, bool isRefused)
    {
        using var locked = _lock.EnterScope();
        _isPortClosed = isRefused;
        _rule.OnPortClosed(began.Value);
    }

    void IPeerObserver.OnAnsweredOverTcp()
    {
        lock (_lock)
            OnLife(0, "responds over TCP");
    }

    void IPeerObserver.OnRefusedOverTcp()
    {
        using var locked = _lock.EnterScope();
        OnLife(0, "responds over TCP");
        AskWhoRefuses();
    }

    /// <summary>A refusal before TLS doesn't name the node. The port of a seed node with Akka's TLS takes no question.</summary>
    private void AskWhoRefuses()
    {
        if (!_question.IsCompleted || !local.HasTcp || local.Tcp.Scheme != "tcp")
            return;
        _question = Task.Run(async () =>
        {
            if (await ports.AskForOtherAsync(address, name).ConfigureAwait(false) is not { } other)
                return;
            using var locked = _lock.EnterScope();

            // Its signs of life over TCP had no UID.
            _rule.OnOther(uid: 0);
            _rule.OnOther(other);
        });
    }

    private void OnLife(ulong uid, string sign)
    {
        _sign = $"{address} {sign}";
        _rule.OnLife(uid, Now);
    }

    /// <summary>A node only names its first address. If it has several, it accepts a connection for each.</summary>
    private bool IsOther(OutboundLink link)
    {
        var who = link.Connection.Answerer;
        return who.Uid == local.Services.Uid
            || who.Lacks(address.System)
            || (link.Connection.State == OutboundState.BackingOff && link.Waits.Unavailable?.Reject is { } reason
                && (reason == RejectReason.WrongAddress
                    || (PeerAddress.TryParseReceived(who.Address, out var own) && !own.IsSameAs(name))));
    }

    private bool IsHost(IPAddress? source) => source is not null && source.MapToIPv6().Equals(_host?.MapToIPv6());

    private T Read<T>(Func<T> read)
    {
        lock (_lock)
            return read();
    }
}
