using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Sockets;

namespace ActorUdp.Consensus;

/// <summary>
/// The addresses of replicas. The application adds those that it knows. Others are learned from received messages: a replica is
/// at the address of the peer that sends its messages. If the replica moves to another peer, its next message updates the
/// address. Thread-safe.
/// </summary>
/// <remarks>
/// Learned addresses never replace added ones. Any peer can claim to have a replica, unless TLS restricts who may connect. Add
/// the addresses if messages must not go elsewhere.
/// </remarks>
public sealed class ReplicaRegistry
{
    // Unknown hosts can add learned replicas, so their number is limited.
    private const int MaximumLearned = 400_000;
    private const int MaximumLearnedPerHost = 100_000;
    private const int MaximumLearnedPerShard = 64;

    private const int MaximumRecent = 1_024;

    private readonly TransportCore _core;
    private readonly ConsensusOptions _options;
    private readonly ConcurrentDictionary<ulong, Entry[]> _shards = new();
    private readonly ConcurrentDictionary<PeerAddress, PeerOutbox> _peers = new();
    private readonly HostCounts _learned = new();

    // Replicas that were found before, by hash. Both ends look one up for each message, which is faster here than in the
    // dictionary.
    private readonly Entry?[] _recent = new Entry?[MaximumRecent];

    // Held while entries change. Arrays are replaced, so that readers need no lock.
    private readonly Lock _changing = new();

    // Guarded by that lock.
    private readonly Dictionary<PeerAddress, HashSet<Entry>> _entriesAt = [];
    private readonly Dictionary<ReplicaId, List<ReplicaWatch>> _watches = [];

    internal ReplicaRegistry(TransportCore core, ConsensusOptions options)
    {
        _core = core;
        _options = options;
    }

    internal ICollection<PeerOutbox> Peers => _peers.Values;

    /// <summary>Adds a replica, or changes its address. A snapshot that is on its way follows it.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="replica">The replica, not 0.</param>
    /// <param name="address">The address of its node.</param>
    /// <exception cref="ArgumentException">The address can't be dialed, or the options don't accept it.</exception>
    public void Add(ulong shard, ulong replica, PeerAddress address)
    {
        ArgumentNullException.ThrowIfNull(address);
        ArgumentOutOfRangeException.ThrowIfZero(replica);
        if (!address.CanBeDialed)
        {
            throw new ArgumentException(
                $"The address {address.HostAndPort} has no port; allowed are ports from 1 to 65535.", nameof(address));
        }
        if (!_options.AcceptsAddress(address))
        {
            throw new ArgumentException(
                $"{nameof(ConsensusOptions)}.{nameof(ConsensusOptions.AcceptsAddress)} refuses the address "
                    + $"{address.HostAndPort}.",
                nameof(address));
        }

        // Several nodes on one machine can use such addresses, if their ports differ.
        if (AdvertisedAddress.IsAny(address) && address.Port == _core.Identity.Address.Port)
        {
            TransportLog.Of(_core.Services.System).Error(
                "Replica {Replica} of shard {Shard} has the address {Address}, which means this node. If it is at another "
                    + "node, set actor-udp.public-hostname there.",
                replica, shard, address);
        }
        lock (_changing)
        {
            var peer = PeerAt(address, introducer: null);
            peer.OnRequested();
            Put(shard, new Entry(shard, replica, peer, LearnedFrom: null));
        }
    }

    /// <summary>Finds the address of a replica.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="address">Its address.</param>
    /// <returns>False if it is not known.</returns>
    public bool TryResolve(ulong shard, ulong replica, [NotNullWhen(true)] out PeerAddress? address)
    {
        address = Find(shard, replica)?.Peer;
        return address is not null;
    }

    /// <summary>Removes a replica. Its next message adds it again as a learned one.</summary>
    /// <param name="shard">The shard.</param>
    /// <param name="replica">The replica.</param>
    /// <returns>False if it is not known.</returns>
    public bool Remove(ulong shard, ulong replica) => Remove(shard, entry => entry.Replica == replica);

    /// <summary>Removes all replicas of a shard.</summary>
    /// <param name="shard">The shard.</param>
    /// <returns>False if none is known.</returns>
    public bool RemoveShard(ulong shard) => Remove(shard, _ => true);

    /// <summary>Lists the replicas at an address.</summary>
    /// <param name="address">The address.</param>
    public IReadOnlyList<ReplicaId> At(PeerAddress address)
    {
        ulong[] shards;
        lock (_changing)
            shards = [.. _entriesAt.GetValueOrDefault(address, []).Select(entry => entry.Shard)];
        return
        [
            .. from shard in shards.Order().Distinct()
               from entry in _shards.GetValueOrDefault(shard, [])
               where entry.Peer.Peer == address
               select new ReplicaId(shard, entry.Replica),
        ];
    }

    internal PeerOutbox? FindPeer(PeerAddress address) => _peers.GetValueOrDefault(address);

    internal PeerOutbox? Find(ulong shard, ulong replica)
    {
        ref var recent = ref _recent[((shard * 31) + replica) % MaximumRecent];
        var entry = recent;
        if (entry is null || entry.Replica != replica || entry.Shard != shard || entry.IsRemoved)
        {
            entry = Search(shard, replica);
            if (entry is null)
                return null;
            recent = entry;
        }
        return entry.Peer;
    }

    /// <returns>Null if the address of the replica isn't known.</returns>
    internal ReplicaWatch? Watch(ReplicaId replica)
    {
        lock (_changing)
        {
            if (Search(replica.Shard, replica.Replica) is not { } entry)
                return null;
            if (!_watches.TryGetValue(replica, out var watches))
                _watches[replica] = watches = [];
            watches.Add(new(replica, entry.Peer, EndWatch));
            return watches[^1];
        }
    }

    /// <summary>
    /// A peer has sent a message of a replica. If the application decides about its address, the message may be postponed.
    /// </summary>
    /// <param name="shard">The shard.</param>
    /// <param name="replica">The replica.</param>
    /// <param name="from">The connection of the message.</param>
    /// <param name="decoder">Postpones the message; null if this isn't the transport's thread.</param>
    /// <returns>The messages to this peer; null if it has no replicas.</returns>
    internal PeerOutbox? Learn(ulong shard, ulong replica, InboundLink from, MessageDecoder? decoder)
    {
        if (Find(shard, replica)?.Peer != from.Peer)
            LearnNew(shard, replica, from, decoder);
        return FindPeer(from.Peer);
    }

    /// <summary>Removes learned replicas whose peer has sent nothing since a time.</summary>
    internal void ForgetSilent(long since)
    {
        if (_peers.Values.Any(peer => peer.HeardAt < since))
        {
            foreach (var shard in _shards.Keys)
                Remove(shard, IsForgotten);
        }

        bool IsForgotten(Entry entry) =>
            entry.LearnedFrom is not null && entry.Peer.HeardAt < since && !_watches.ContainsKey(entry.Id);
    }

    /// <summary>The peers that have replicas, and don't answer or reject this node.</summary>
    internal IEnumerable<MissingReplicas> Missing()
    {
        foreach (var peer in Peers)
        {
            if (peer.Unavailable is not { } cause || peer.HasShutDown)
                continue;
            if (At(peer.Peer) is [var first, ..] replicas)
                yield return new(peer.Peer, first.Shard, first.Replica, replicas.Count, cause.Message);
        }
    }

    internal void Clear()
    {
        foreach (var shard in _shards.Keys)
            RemoveShard(shard);
    }

    private void EndWatch(ReplicaWatch watch)
    {
        lock (_changing)
        {
            var watches = _watches[watch.Replica];
            watches.Remove(watch);
            if (watches.Count == 0)
                _watches.Remove(watch.Replica);
        }
    }

    private Entry? Search(ulong shard, ulong replica)
    {
        _shards.TryGetValue(shard, out var entries);
        foreach (var entry in entries ?? [])
        {
            if (entry.Replica == replica)
                return entry;
        }
        return null;
    }

    private void LearnNew(ulong shard, ulong replica, InboundLink from, MessageDecoder? decoder)
    {
        // Not under the lock, which the transport's thread may need.
        if (!_options.AcceptsAll
            && (Search(shard, replica) is { LearnedFrom: null }
                || decoder?.TryPostpone() == true
                || !_options.AcceptsAddress(from.Peer)))
        {
            return;
        }
        lock (_changing)
        {
            var entries = _shards.GetValueOrDefault(shard, []);
            var known = Search(shard, replica);
            if (known is { LearnedFrom: null }
                || (known is null && entries.Count(entry => entry.LearnedFrom is not null) >= MaximumLearnedPerShard)
                || !_learned.TryAdd(from.Host, MaximumLearnedPerHost, MaximumLearned))
            {
                return;
            }
            Put(shard, new Entry(shard, replica, PeerAt(from.Peer, from.Introducer), from.Host));
        }
    }

    private PeerOutbox PeerAt(PeerAddress address, Introducer? introducer) =>
        _peers.GetOrAdd(address, _ => new PeerOutbox(_core, address, _options.Name, introducer));

    private void Put(ulong shard, Entry added)
    {
        if (!_entriesAt.TryGetValue(added.Peer.Peer, out var entries))
            _entriesAt[added.Peer.Peer] = entries = new(ReferenceEqualityComparer.Instance);
        entries.Add(added);
        var before = _shards.GetValueOrDefault(shard, []);
        _shards[shard] = [.. before.Where(entry => entry.Replica != added.Replica), added];
        foreach (var replaced in before.Where(entry => entry.Replica == added.Replica))
            Release(replaced);
    }

    private bool Remove(ulong shard, Func<Entry, bool> isRemoved)
    {
        lock (_changing)
        {
            if (!_shards.TryGetValue(shard, out var before) || !before.Any(isRemoved))
                return false;
            Entry[] rest = [.. before.Where(entry => !isRemoved(entry))];
            if (rest.Length == 0)
                _shards.TryRemove(shard, out _);
            else
                _shards[shard] = rest;
            foreach (var removed in before.Except(rest))
                Release(removed);
            return true;
        }
    }

    private void Release(Entry entry)
    {
        entry.IsRemoved = true;
        var hasLeft = Search(entry.Shard, entry.Replica)?.Peer != entry.Peer;
        if (hasLeft && _watches.TryGetValue(entry.Id, out var watches))
            watches.ForEach(watch => watch.OnLeft());
        if (entry.LearnedFrom is { } host)
            _learned.Remove(host);
        var entries = _entriesAt[entry.Peer.Peer];
        entries.Remove(entry);
        if (entries.Count == 0)
        {
            _entriesAt.Remove(entry.Peer.Peer);
            _peers.TryRemove(entry.Peer.Peer, out _);
            entry.Peer.Close();
        }
    }

    /// <param name="Shard">The shard.</param>
    /// <param name="Replica">The replica.</param>
    /// <param name="Peer">The messages to the peer that has the replica.</param>
    /// <param name="LearnedFrom">The host whose message named the replica; null if the application added it.</param>
    private sealed record Entry(ulong Shard, ulong Replica, PeerOutbox Peer, ulong? LearnedFrom)
    {
        private volatile bool _isRemoved;

        public ReplicaId Id => new(Shard, Replica);

        /// <summary>Whether the registry has another entry for this replica, or none.</summary>
        public bool IsRemoved
        {
            get => _isRemoved;
            set => _isRemoved = value;
        }
    }
}
