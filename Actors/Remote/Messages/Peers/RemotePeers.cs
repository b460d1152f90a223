using System.Collections;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>The actor systems that this one sends to: one peer for each address, and one for each flow. Thread-safe.</summary>
internal sealed class RemotePeers(LocalNode local, DepartedNodes departed, DeadLetterLog deadLetters, AkkaCalls akka)
    : IReadOnlyCollection<RemotePeer>
{
    private readonly ConcurrentDictionary<Address, RemotePeer> _peers = new();
    private readonly ConcurrentDictionary<RemotePeer, bool> _flows = new();
    private readonly CheckpointNumbers _checkpoints = new();

    // The flows that get new messages. Changes hold the lock.
    private readonly ConditionalWeakTable<Claimant, RemotePeer> _usedFlows = [];
    private readonly Lock _lock = new();

    public int Count => _peers.Count + _flows.Count;

    public WaitingMemory Memory { get; } = new();

    public RemotePeer? Find(Address address) => _peers.GetValueOrDefault(address);

    /// <summary>The peers with a host and port, once the sender of its link has taken them.</summary>
    public RemotePeer[] At(PeerAddress name) => local.Links.Find(name)?.Node is LinkPeers node ? node.Peers : [];

    /// <summary>Returns the peer with an address. A new one is dialed.</summary>
    /// <param name="address">The address.</param>
    /// <param name="introducer">The connection whose messages name the node; null if the application does.</param>
    public RemotePeer Of(Address address, Introducer? introducer = null)
    {
        RemotePeer? peer;
        while ((peer = Find(address)) is not { IsRetired: false })
        {
            if (peer is not null)
                Remove(peer);
            peer = Create(address, introducer, claimant: null);
            if (_peers.TryAdd(address, peer))
            {
                peer.Dial();
                return peer;
            }
        }
        if (introducer is null && peer.Snapshot.Link is not { IsRequested: true })
            peer.Request();
        return peer;
    }

    /// <summary>Creates a peer that reaches a process over its flow. Only that process leads to it, and not its address.</summary>
    public RemotePeer AddFlow(Address address, Claimant claimant)
    {
        var peer = Create(address, claimant.Connection?.Introducer, claimant);
        _flows[peer] = true;
        peer.Dial();
        return peer;
    }

    /// <summary>The peer whose link uses the flow of a process; null while its messages go to the peer of the address.</summary>
    public RemotePeer? FlowOf(Claimant? claimant)
    {
        if (claimant is not { MayHaveFlow: true } || !_usedFlows.TryGetValue(claimant, out var flow))
            return null;
        return flow.IsRetired ? null : flow;
    }

    /// <summary>New messages for the process of a flow go there from now on.</summary>
    public void UseFlow(RemotePeer flow)
    {
        lock (_lock)
            _usedFlows.AddOrUpdate(flow.Claimant!, flow);
        flow.Claimant!.OnFlowUsed();
    }

    /// <summary>They go to the peer of the address again. References then no longer keep the flow's queues in memory.</summary>
    public void LeaveFlow(RemotePeer flow)
    {
        lock (_lock)
        {
            if (_usedFlows.TryGetValue(flow.Claimant!, out var used) && used == flow)
                _usedFlows.Remove(flow.Claimant!);
        }
    }

    /// <summary>Removes a retired peer.</summary>
    public void Remove(RemotePeer peer)
    {
        if (_flows.TryRemove(peer, out _))
        {
            LeaveFlow(peer);
            peer.Client!.OnRetired();
        }
        else
        {
            _peers.TryRemove(new(peer.Address, peer));
        }
    }

    public IEnumerator<RemotePeer> GetEnumerator() => _peers.Values.Concat(_flows.Keys).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private RemotePeer Create(Address address, Introducer? introducer, Claimant? claimant)
    {
        var peer = new RemotePeer(local, address, introducer, claimant, CreateQueue);
        peer.AbsenceTimes.OnAllPaths = departed.LeftAt(peer.Name) ?? PeerSnapshot.Never;
        return peer;
    }

    private OverflowQueue CreateQueue(KnownPeer peer) =>
        new(local, peer, new WaitingMessages(local, peer, Memory, deadLetters), akka, _checkpoints);
}
