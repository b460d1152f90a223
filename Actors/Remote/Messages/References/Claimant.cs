using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// A process that has connected to this node, and claims an address. Several may claim the same one. References to its actors
/// that arrive from it are bound to it, so that their messages can use its flow. Thread-safe.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="name">The address that it claims.</param>
/// <param name="alias">The name of the link over its flow.</param>
/// <param name="uid">Its UID.</param>
internal sealed class Claimant(LocalNode local, PeerAddress name, PeerAddress alias, ulong uid)
{
    // How many heartbeat intervals a connection that works may be silent. An idle one sends after two.
    private const int IdleIntervals = 3;

    private volatile bool _wasDialed;
    private volatile bool _hadFlow;
    private volatile bool _isHeld;
    private volatile bool _mayHaveFlow;

    // Only references name the actor system. Null: none has arrived yet.
    private string? _system;

    public PeerAddress Name => name;

    public PeerAddress Alias => alias;

    public ulong Uid => uid;

    /// <summary>When it has first sent a message, in nanoseconds on the transport's clock.</summary>
    public long Since { get; } = local.Clock.Now.Value;

    /// <summary>Whether its messages wait at the peer of the address, although it has a flow.</summary>
    public bool IsHeld => _isHeld;

    /// <summary>False if no message has ever used its flow, as is usual.</summary>
    public bool MayHaveFlow => _mayHaveFlow;

    /// <summary>Its newest connection; null if it has ended.</summary>
    public InboundLink? Connection =>
        local.Links.FlowOf(alias) is { RemotingState: not Origin { HasEnded: true } } link ? link : null;

    public Claim Claim => new(Connection?.Connection.HeardAt.Value, _wasDialed, _hadFlow);

    /// <summary>A connection that works has been heard after this time.</summary>
    public static long Recently(LocalNode local, long now) =>
        now - (IdleIntervals * MonotonicNanos.ToNanos(local.Settings.HeartbeatInterval));

    /// <summary>The processes that claim an address and have sent messages, the newest first.</summary>
    public static IEnumerable<Claimant> At(PeerTable links, PeerAddress name) =>
        links.DialersAt(name).Select(link => (link.RemotingState as Origin)?.Claimant).OfType<Claimant>().Distinct();

    /// <summary>The process whose message this thread delivers, if it claims an address.</summary>
    public static Claimant? Sending(Address address) => Origin.Current?.Claimant is { } from && from.Claims(address) ? from : null;

    /// <summary>Whether a reference in one of its messages is to its own actor. The first such one names its actor system.</summary>
    public bool Claims(Address address)
    {
        if (address.Port != name.Port || !address.Host.AsSpan().Trim("[]").Equals(name.Host, StringComparison.OrdinalIgnoreCase))
            return false;
        _system ??= address.System;
        return MayBe(address);
    }

    /// <summary>Whether it may be the actor system with an address at its host and port.</summary>
    public bool MayBe(Address address) => _system is null || _system == address.System;

    /// <summary>It has answered at the address.</summary>
    public void OnDialed()
    {
        _wasDialed = true;
        _hadFlow = false;
    }

    /// <summary>Its messages wait at the peer of the address, until <see cref="OnFlowUsed"/>.</summary>
    public void Hold() => _isHeld = true;

    /// <summary>Its messages use its flow from now on. Called by the sender of the address.</summary>
    public void OnFlowUsed()
    {
        _mayHaveFlow = true;
        _hadFlow = true;
        _isHeld = false;
    }
}

/// <summary>Gives all connections of a process the same <see cref="Claimant"/>, while references are bound to it. Thread-safe.</summary>
internal sealed class Claimants(LocalNode local)
{
    private const int FirstSweep = 64;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<PeerAddress, WeakReference<Claimant>> _known = new();
    private int _sweepAt = FirstSweep;

    /// <returns>Null if this node never answers over the flow of the connection.</returns>
    public Claimant? Of(InboundLink link)
    {
        if (link is not { Alias: { } alias, Connection.Peer.IsOverFlow: false } || !local.Provider.RemoteSettings.UsePassiveConnections)
            return null;
        using var locked = _lock.EnterScope();
        if (!_known.TryGetValue(alias, out var weak) || !weak.TryGetTarget(out var claimant))
            _known[alias] = new(claimant = new(local, link.Peer, alias, link.Connection.Peer.Uid));
        if (_known.Count >= _sweepAt)
        {
            foreach (var entry in _known.Where(entry => !entry.Value.TryGetTarget(out _)))
                _known.TryRemove(entry);
            _sweepAt = Math.Max(FirstSweep, 2 * _known.Count);
        }
        return claimant;
    }
}
