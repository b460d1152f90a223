using ActorUdp.Configuration;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// An inbound connection whose messages name peers, as their sender or as the dialer's advertised address. Replies make this node
/// dial such a peer, and an attacker can name any address. So peers that haven't answered are limited: together, they get at most
/// three times the bytes received from the connection (RFC 9000, section 8.1). Their number per host is limited, too.
/// Thread-safe.
/// </summary>
/// <param name="host">The dialer's host.</param>
/// <param name="dialer">The dialer's advertised address.</param>
/// <param name="counts">Those of this node.</param>
/// <param name="settings">Those of this node.</param>
internal sealed class Introducer(ulong host, PeerAddress dialer, Introductions counts, UdpSettings settings)
{
    private const int AmplificationFactor = 3;

    // A lookup of a host name lasts until the name server answers. Half of them remain for the application's peers.
    private const int MaximumLookupsPerHost = 2;
    private const int MaximumLookups = ResolverThreads.Maximum / 2;

    // The handshake takes two Hellos, but a replayed one with a valid cookie is enough.
    private long _bytesReceived = Datagram.HelloMinimumSize;
    private long _reserved;

    /// <summary>Takes note of how many bytes of Data datagrams the connection has received in all.</summary>
    public void OnReceived(long bytes) => Volatile.Write(ref _bytesReceived, bytes + Datagram.HelloMinimumSize);

    /// <summary>Whether the peer is the dialer, which has connected to this node, and not a third one.</summary>
    public bool IsDialer(PeerAddress peer) => peer == dialer;

    /// <summary>Counts a peer that messages name. Dialers are limited by their connections.</summary>
    /// <returns>False if messages of this host, or of all hosts, have named too many peers.</returns>
    public bool TryAdd(PeerAddress peer) => IsDialer(peer)
        || counts.Named.TryAdd(host, settings.MaximumInboundConnectionsPerHost, settings.MaximumInboundConnections);

    /// <summary>The peer was removed, or the application requested it.</summary>
    public void Remove(PeerAddress peer)
    {
        if (!IsDialer(peer))
            counts.Named.Remove(host);
    }

    /// <summary>Begins to resolve a peer's host name.</summary>
    /// <returns>False if too many lookups haven't ended yet.</returns>
    public bool TryBeginLookup() => counts.Lookups.TryAdd(host, MaximumLookupsPerHost, MaximumLookups);

    public void EndLookup() => counts.Lookups.Remove(host);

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

/// <summary>What the messages of each host have caused, for all <see cref="Introducer"/>s of a node. Thread-safe.</summary>
internal sealed class Introductions
{
    /// <summary>The number of peers that they name, and that the application hasn't requested.</summary>
    public HostCounts Named { get; } = new();

    /// <summary>The number of lookups of host names that haven't ended.</summary>
    public HostCounts Lookups { get; } = new();
}
