using System.Collections;
using System.Collections.Concurrent;
using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>The actor systems that this one sends to, by their addresses, and what they have in common. Thread-safe.</summary>
internal sealed class RemotePeers(DirectRemoting remoting) : IReadOnlyCollection<RemotePeer>
{
    private const int MaximumRemembered = 1_000;

    private readonly ConcurrentDictionary<Address, RemotePeer> _peers = new();
    private readonly ConcurrentDictionary<Address, LastProcess> _remembered = new();
    private readonly ConcurrentDictionary<RemotePeer, bool> _flows = new();
    private ulong _checkpoints;

    public int Count => _peers.Count + _flows.Count;

    public WaitingMemory Memory { get; } = new();

    public RemotePeer? Find(Address address) => _peers.GetValueOrDefault(address);

    /// <summary>The peers with a host and port, once the sender of its link has taken them.</summary>
    public RemotePeer[] At(PeerAddress name) => remoting.Core.Peers.Find(name)?.Node is AkkaLink node ? node.Peers : [];

    /// <summary>The actor with a known path at a node, for example its system guardian.</summary>
    public UdpActorRef ActorAt(Address address, params string[] path) =>
        new(remoting, remoting.LocalAddressForRemote(address), new RootActorPath(address) / path);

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
            if (_peers.TryAdd(address, peer = new RemotePeer(remoting, address, introducer)))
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
        var peer = new RemotePeer(remoting, address, claimant.Connection?.Introducer, claimant);
        _flows[peer] = true;
        peer.Dial();
        return peer;
    }

    /// <summary>Removes a retired peer.</summary>
    public void Remove(RemotePeer peer)
    {
        if (_flows.TryRemove(peer, out _))
            peer.Client!.OnRetired();
        else
            _peers.TryRemove(new(peer.Address, peer));
    }

    /// <summary>Keeps the process of a peer that retires, because actors may still have answers for its callers.</summary>
    public void Remember(Address address, LastProcess process)
    {
        if (_remembered.Count >= MaximumRemembered)
            _remembered.Clear();
        _remembered[address] = process;
    }

    /// <returns>Null if no process was passed to <see cref="Remember"/>, or if too many have followed.</returns>
    public LastProcess? RememberedAt(Address address) => _remembered.GetValueOrDefault(address);

    /// <summary>
    /// The next number for a <see cref="Checkpoint"/>. It is shared, because two addresses may mean the same node.
    /// </summary>
    public ulong NextCheckpoint() => Interlocked.Increment(ref _checkpoints);

    public IEnumerator<RemotePeer> GetEnumerator() => _peers.Values.Concat(_flows.Keys).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
