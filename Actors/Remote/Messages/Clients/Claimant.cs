using System.Collections.Concurrent;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// A process that has connected to this node, and claims an address. Several may claim the same one. References to its actors
/// that arrive from it are bound to it, so that their messages can use its flow. Thread-safe.
/// </summary>
/// <param name="remoting">The remoting.</param>
/// <param name="name">The address that it claims.</param>
/// <param name="alias">The name of the link over its flow.</param>
/// <param name="uid">Its UID.</param>
internal sealed class Claimant(DirectRemoting remoting, PeerAddress name, PeerAddress alias, ulong uid)
{
    private volatile RemotePeer? _flow;
    private volatile bool _wasDialed;
    private volatile bool _hadFlow;
    private volatile bool _isHeld;

    // Only references name the actor system. Null: none has arrived yet.
    private string? _system;

    public PeerAddress Alias => alias;

    public ulong Uid => uid;

    /// <summary>When it has first sent a message, in nanoseconds on the transport's clock.</summary>
    public long Since { get; } = remoting.Core.Clock.Now.Value;

    /// <summary>Whether its messages wait at the peer of the address, although it has a flow.</summary>
    public bool IsHeld => _isHeld;

    /// <summary>The peer whose link uses its flow; null while its messages go to the peer of the address.</summary>
    public RemotePeer? Flow => _flow is { IsRetired: false } flow ? flow : null;

    /// <summary>Its newest connection; null if it has ended.</summary>
    public InboundLink? Connection =>
        remoting.Core.Peers.FlowOf(alias) is { RemotingState: not InboundPeer { HasEnded: true } } link ? link : null;

    /// <summary>Whether it has the address and the UID of a member of the cluster.</summary>
    public bool IsMember => remoting.Binding.IsMember(name, uid);

    public Claim Claim => new(Connection?.Connection.HeardAt.Value, _wasDialed, _hadFlow);

    /// <summary>The processes that claim an address and have sent messages, the newest first.</summary>
    public static IEnumerable<Claimant> At(DirectRemoting remoting, PeerAddress name) =>
        remoting.Core.Peers.DialersAt(name).Select(link => (link.RemotingState as InboundPeer)?.Claimant).OfType<Claimant>().Distinct();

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

    /// <summary>
    /// The peer for its next message in a lane; null: that of the address. A message must not overtake one that only names the
    /// address, because both may be for the same actor.
    /// </summary>
    public RemotePeer? FlowFor(int lane)
    {
        if (Flow is not { } flow)
            return null;
        if (remoting.Peers.Find(flow.Address)?.AwaitsHolder(lane) == true)
            _isHeld = true;
        return _isHeld ? null : flow;
    }

    /// <summary>It has answered at the address.</summary>
    public void OnDialed() => (_wasDialed, _hadFlow) = (true, false);

    /// <summary>Its messages use its flow from now on. Called by the sender of the address.</summary>
    public void UseFlow(RemotePeer flow)
    {
        _flow = flow;
        _hadFlow = true;
        _isHeld = false;
    }

    /// <summary>Its new messages go to the peer of the address again. References then no longer keep the flow's queues.</summary>
    public void LeaveFlow(RemotePeer flow) => Interlocked.CompareExchange(ref _flow, null, flow);
}

/// <summary>Gives all connections of a process the same <see cref="Claimant"/>, while references are bound to it. Thread-safe.</summary>
internal sealed class Claimants(DirectRemoting remoting)
{
    private const int FirstSweep = 64;

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<PeerAddress, WeakReference<Claimant>> _known = new();
    private int _sweepAt = FirstSweep;

    /// <returns>Null if this node never answers over the flow of the connection.</returns>
    public Claimant? Of(InboundLink link)
    {
        if (link is not { Alias: { } alias, Connection.Peer.IsOverFlow: false } || !remoting.Provider.RemoteSettings.UsePassiveConnections)
            return null;
        using var locked = _lock.EnterScope();
        if (!_known.TryGetValue(alias, out var weak) || !weak.TryGetTarget(out var claimant))
            _known[alias] = new(claimant = new(remoting, link.Peer, alias, link.Connection.Peer.Uid));
        if (_known.Count >= _sweepAt)
        {
            foreach (var entry in _known.Where(entry => !entry.Value.TryGetTarget(out _)))
                _known.TryRemove(entry);
            _sweepAt = Math.Max(FirstSweep, 2 * _known.Count);
        }
        return claimant;
    }
}
