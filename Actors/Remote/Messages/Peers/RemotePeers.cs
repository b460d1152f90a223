using System.Collections;
using System.Collections.Concurrent;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>The actor systems that this one sends to: one peer for each address, and one for each flow. Thread-safe.</summary>
internal sealed class RemotePeers(LocalNode local, DepartedNodes departed, DeadLetterLog deadLetters, AkkaCalls akka)
    : IReadOnlyCollection<RemotePeer>
{
    private readonly ConcurrentDictionary<Address, RemotePeer> _peers = new();
    private readonly ConcurrentDictionary<RemotePeer, bool> _flows = new();
    private readonly CheckpointNumbers _checkpoints = new();

    public int Count => _peers.Count + _flows.Count;

    public WaitingMemory Memory => field ?? LazyInitializer.EnsureInitialized(ref field, () => new(local, WakeAll));

    public SerializerTurns Turns { get; } = new();

    /// <summary>How many messages wait for a serializer.</summary>
    public long Unserialized => Turns.All().Sum(turn => (long)turn.Mailbox.Count)
        + this.Sum(peer => (long)peer.OverflowQueue.Limits.Objects);

    public RemotePeer? Find(Address address) => _peers.GetValueOrDefault(address);

    /// <summary>The peers with a host and port, once the sender of its link has taken them.</summary>
    public RemotePeer[] At(PeerAddress name) => local.Outbound.Find(name)?.AkkaLink is LinkPeers node ? node.Peers : [];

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
            peer = Create(address, introducer, process: null);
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

    /// <summary>Creates a peer that reaches a process over its flow. The caller dials it.</summary>
    public RemotePeer AddFlow(Address address, Introducer? introducer, PeerProcess process)
    {
        var peer = Create(address, introducer, process);
        _flows[peer] = true;
        return peer;
    }

    /// <summary>Removes a retired peer.</summary>
    public void Remove(RemotePeer peer)
    {
        peer.OverflowQueue.Limits.IsSilent = false;
        if (!_flows.TryRemove(peer, out _))
            _peers.TryRemove(new(peer.Address, peer));
    }

    public IEnumerator<RemotePeer> GetEnumerator() => _peers.Values.Concat(_flows.Keys).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private void WakeAll()
    {
        foreach (var peer in this)
            peer.Wake();
    }

    private RemotePeer Create(Address address, Introducer? introducer, PeerProcess? process)
    {
        var peer = new RemotePeer(local, address, introducer, process, Turns, CreateQueue);
        peer.NoProcessTimes.OnAllPaths = departed.LeftAt(peer.Name) ?? PeerSnapshot.Never;
        return peer;
    }

    private OverflowQueue CreateQueue(KnownPeer peer)
    {
        var stored = new StoredMessages(local, Turns.Of(peer.Name));
        return new(local, peer, new WaitingMessages(local, peer, Memory, stored, deadLetters), akka, _checkpoints);
    }
}
