using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The processes that claim addresses, and the peers that reach them over their flows. <see cref="LinkFlows"/> explains when that
/// happens. Thread-safe.
/// </summary>
internal sealed class FlowTable(LocalNode local, RemotePeers peers)
{
    private const int FirstSweep = 64;

    private readonly Lock _lock = new();

    // By alias. All connections of a process have the same claimant, for as long as references are bound to it.
    private readonly ConcurrentDictionary<PeerAddress, WeakReference<Claimant>> _claimants = new();
    private readonly ConditionalWeakTable<InboundLink, Origin> _origins = [];
    private readonly ConcurrentDictionary<RemotePeer, ClientFlow> _clients = new();
    private int _sweepAt = FirstSweep;

    /// <inheritdoc cref="Claimant.Flow"/>
    public static RemotePeer? FlowOf(PeerProcess? process) => ((Claimant?)process)?.Flow;

    /// <summary>The process that has opened a connection; null if this node never answers over its flow.</summary>
    public PeerProcess? ProcessOf(InboundLink link)
    {
        if (link is not { Alias: { } alias, Connection.Peer.IsOverFlow: false }
            || !local.Provider.RemoteSettings.UsePassiveConnections)
        {
            return null;
        }
        using var locked = _lock.EnterScope();
        if (_claimants.TryGetValue(alias, out var weak) && weak.TryGetTarget(out var known))
            return known;
        var claimant = new Claimant(this, link);
        _claimants[alias] = new(claimant);
        if (_claimants.Count >= _sweepAt)
            Sweep();
        return claimant;
    }

    /// <summary>The first of Akka's messages has arrived on a connection.</summary>
    public void OnOpened(Origin origin)
    {
        var link = origin.Link;
        _origins.AddOrUpdate(link, origin);
        if (local.Outbound.Find(link.Peer)?.Connection.RemoteUid == link.Connection.Peer.Uid)
            ((Claimant?)origin.Process)?.OnDialed();
    }

    /// <returns>Null if none of Akka's messages has arrived on the connection.</returns>
    public Origin? OriginOf(InboundLink link) => _origins.TryGetValue(link, out var origin) ? origin : null;

    /// <summary>The newest connection of the process with an alias; null if it has ended.</summary>
    public InboundLink? ConnectionOf(PeerAddress alias) =>
        local.Inbound.FlowOf(alias) is { } link && OriginOf(link) is not { HasEnded: true } ? link : null;

    /// <summary>The processes that claim an address and have sent messages, the newest first.</summary>
    public IEnumerable<Claimant> At(PeerAddress name) =>
        local.Inbound.DialersAt(name).Select(link => OriginOf(link)?.Process).OfType<Claimant>().Distinct();

    /// <summary>Whether messages for a process with an address use its flow.</summary>
    public bool HasFlowAt(PeerAddress name) => At(name).Any(claimant => claimant.Flow is not null);

    /// <summary>
    /// Creates a peer that reaches a process over its flow. Only that process leads to it, and not its address.
    /// </summary>
    public RemotePeer Add(Address address, Claimant claimant)
    {
        var flow = peers.AddFlow(address, claimant.Connection?.Introducer, claimant);
        _clients[flow] = new ClientFlow(local, flow, claimant);
        flow.Dial();
        return flow;
    }

    /// <returns>Null if the link of the peer dials its address, or if the peer has retired.</returns>
    public ClientFlow? ClientOf(RemotePeer peer) => peer.Process is null ? null : _clients.GetValueOrDefault(peer);

    public void OnRetired(RemotePeer peer)
    {
        if (_clients.TryRemove(peer, out var client))
            client.OnRetired();
    }

    private void Sweep()
    {
        foreach (var entry in _claimants.Where(entry => !entry.Value.TryGetTarget(out _)))
            _claimants.TryRemove(entry);
        _sweepAt = Math.Max(FirstSweep, 2 * _claimants.Count);
    }
}
