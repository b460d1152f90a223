using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// The inbound connections whose messages named a peer. They limit what is sent to it until it answers. If the application
/// requests the peer, nothing is limited. Thread-safe.
/// </summary>
internal sealed class DialLimits(PeerAddress peer)
{
    private readonly Lock _lock = new();

    // With the bytes that each has reserved for the peer.
    private readonly Dictionary<Introducer, long> _introducers = [];

    // Those whose host counts the peer among the ones that it has named.
    private readonly List<Introducer> _counting = [];
    private volatile bool _isUnlimited;

    /// <returns>False if messages of the introducer's host have named too many peers.</returns>
    public bool TryAdd(Introducer introducer)
    {
        if (_isUnlimited)
            return true;
        lock (_lock)
        {
            if (_isUnlimited || _introducers.ContainsKey(introducer))
                return true;
            if (!introducer.TryAdd(peer))
                return false;
            _introducers.Add(introducer, 0);
            _counting.Add(introducer);
            return true;
        }
    }

    /// <summary>Whether only messages of other nodes name the peer. It has neither connected itself nor been requested.</summary>
    public bool IsForeign
    {
        get
        {
            lock (_lock)
                return _introducers.Count > 0 && !_introducers.Keys.Any(introducer => introducer.IsDialer(peer));
        }
    }

    /// <summary>Whether messages of a connection have named the peer.</summary>
    public bool Contains(Introducer introducer)
    {
        lock (_lock)
            return _introducers.ContainsKey(introducer);
    }

    /// <summary>Begins to resolve the peer's host name.</summary>
    /// <param name="introducer">
    /// The connection that the lookup counts for, until <see cref="Introducer.EndLookup"/>; null if it isn't limited.
    /// </param>
    /// <returns>False if too many lookups haven't ended yet.</returns>
    public bool TryBeginLookup(out Introducer? introducer)
    {
        lock (_lock)
        {
            introducer = _introducers.Keys.FirstOrDefault(by => by.TryBeginLookup());
            return introducer is not null || _introducers.Count == 0;
        }
    }

    /// <summary>Whether a datagram may be sent. If so, it counts towards the limit of one introducer.</summary>
    public bool TryReserve(int bytes)
    {
        if (_isUnlimited)
            return true;
        lock (_lock)
        {
            if (_introducers.Keys.FirstOrDefault(by => by.TryReserve(bytes)) is not { } introducer)
                return _isUnlimited;
            _introducers[introducer] += bytes;
            return true;
        }
    }

    /// <summary>The peer answered at its address.</summary>
    public void OnAnswered()
    {
        if (_isUnlimited)
            return;
        lock (_lock)
        {
            _isUnlimited = true;
            foreach ((var introducer, var reserved) in _introducers)
            {
                introducer.Release(reserved);
                _introducers[introducer] = 0;
            }
        }
    }

    /// <summary>
    /// The host name resolves to another address, which hasn't answered. What was sent to the old one stays counted.
    /// </summary>
    public void OnAddressChanged()
    {
        lock (_lock)
        {
            _isUnlimited = _introducers.Count == 0;
            foreach (var introducer in _introducers.Keys)
                _introducers[introducer] = 0;
        }
    }

    /// <summary>The peer isn't dialed any more, so it makes room for another one. What is sent to it remains limited.</summary>
    public void OnResting()
    {
        lock (_lock)
        {
            _counting.ForEach(introducer => introducer.Remove(peer));
            _counting.Clear();
        }
    }

    /// <summary>The application requests the peer, or it was removed.</summary>
    public void End()
    {
        lock (_lock)
        {
            _isUnlimited = true;
            OnResting();
            _introducers.Clear();
        }
    }
}

/// <summary>
/// An inbound connection whose messages name peers, as their sender or as the dialer's advertised address. Replies make this node
/// dial such a peer, and an attacker can name any address. So peers that haven't answered are limited: together, they get at most
/// three times the bytes received from the connection (RFC 9000, section 8.1). Their number per host is limited, too. Thread-safe.
/// </summary>
/// <param name="host">The dialer's host.</param>
/// <param name="dialer">The dialer's advertised address.</param>
/// <param name="core">The transport.</param>
internal sealed class Introducer(ulong host, PeerAddress dialer, TransportCore core)
{
    private const int AmplificationFactor = 3;

    // A lookup of a host name lasts until the name server answers. Half of them remain for the application's peers.
    private const int MaximumLookupsPerHost = 2;
    private const int MaximumLookups = ResolverThreads.Maximum / 2;

    // The handshake takes two Hellos, but a replayed one with a valid cookie is enough.
    private long _bytesReceived = Datagram.HelloMinimumSize;
    private long _reserved;

    /// <summary>Bytes of Data datagrams that the connection has received.</summary>
    public long BytesReceived
    {
        set => Volatile.Write(ref _bytesReceived, value + Datagram.HelloMinimumSize);
    }

    /// <summary>Whether the peer is the dialer, which has connected to this node, and not a third one.</summary>
    public bool IsDialer(PeerAddress peer) => peer == dialer;

    /// <summary>Counts a peer that messages name. Dialers are limited by their connections.</summary>
    /// <returns>False if messages of this host, or of all hosts, have named too many peers.</returns>
    public bool TryAdd(PeerAddress peer) => IsDialer(peer)
        || core.Peers.Named.TryAdd(host, core.Settings.MaximumInboundConnectionsPerHost, core.Settings.MaximumInboundConnections);

    /// <summary>The peer was removed, or the application requested it.</summary>
    public void Remove(PeerAddress peer)
    {
        if (!IsDialer(peer))
            core.Peers.Named.Remove(host);
    }

    /// <summary>Begins to resolve a peer's host name.</summary>
    /// <returns>False if too many lookups haven't ended yet.</returns>
    public bool TryBeginLookup() => core.Peers.Lookups.TryAdd(host, MaximumLookupsPerHost, MaximumLookups);

    public void EndLookup() => core.Peers.Lookups.Remove(host);

    /// <summary>Reserves bytes for a datagram to a peer that hasn't answered.</summary>
    public bool TryReserve(int bytes)
    {
        if (Interlocked.Add(ref _reserved, bytes) <= AmplificationFactor * Volatile.Read(ref _bytesReceived))
            return true;
        Release(bytes);
        return false;
    }

    /// <summary>The destination answered, so the bytes sent to it don't count.</summary>
    public void Release(long bytes) => Interlocked.Add(ref _reserved, -bytes);
}
