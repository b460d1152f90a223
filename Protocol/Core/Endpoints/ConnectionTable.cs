using System.Collections.Concurrent;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>Finds a node's connections by the IDs in datagrams, and limits the inbound ones. Thread-safe.</summary>
/// <typeparam name="TLink">What the node keeps for each connection.</typeparam>
/// <typeparam name="TInbound">What it keeps for an inbound one.</typeparam>
/// <param name="newNumber">Makes random numbers other than 0.</param>
/// <param name="maximumInbound">The maximum number of inbound connections.</param>
/// <param name="maximumInboundPerHost">The maximum number of inbound connections per host.</param>
internal sealed class ConnectionTable<TLink, TInbound>(Func<ulong> newNumber, int maximumInbound, int maximumInboundPerHost)
    where TLink : class
    where TInbound : class, TLink, IInboundLink
{
    private readonly ConcurrentDictionary<ulong, TLink> _byId = new();
    private readonly ConcurrentDictionary<ulong, TLink> _byRemoteId = new();

    // The order of its values must not depend on the number of processors, so that simulations are reproducible.
    private readonly ConcurrentDictionary<DialerKey, TInbound> _inbound = new(1, 31, new DialerKey.Comparer(newNumber));
    private readonly InboundLimits _limits = new(maximumInbound, maximumInboundPerHost);

    /// <summary>Whether the node is shutting down, so that it accepts no more connections.</summary>
    public bool IsShuttingDown { get; set; }

    /// <summary>The inbound connections at present.</summary>
    public ICollection<TInbound> Inbound => _inbound.Values;

    /// <summary>The number of inbound connections.</summary>
    public int InboundCount => _inbound.Count;

    /// <summary>Finds the connection that a datagram with this header belongs to.</summary>
    public TLink? Find(in PacketHeader header) => header.Type switch
    {
        // It has the dialer's own ID.
        PacketType.Hello => null,
        // It has the ID that the peer chose.
        PacketType.Reset => _byRemoteId.TryGetValue(header.ConnectionId, out var link) ? link : null,
        _ => Find(header.ConnectionId),
    };

    /// <summary>Finds the connection with one of this node's connection IDs.</summary>
    public TLink? Find(ulong connectionId) => _byId.TryGetValue(connectionId, out var link) ? link : null;

    /// <summary>Finds the connection of a dialer.</summary>
    public TInbound? FindInbound(HelloInfo dialer) => _inbound.TryGetValue(KeyOf(dialer), out var link) ? link : null;

    /// <summary>Makes a random connection ID that no connection has.</summary>
    public ulong NewId()
    {
        ulong id;
        do
            id = newNumber();
        while (_byId.ContainsKey(id));
        return id;
    }

    /// <summary>Changes the IDs under which an outbound connection is found. Call it whenever they may have changed.</summary>
    /// <param name="link">The connection.</param>
    /// <param name="connection">The connection with the new IDs; null to find it no more.</param>
    /// <param name="present">The result of the previous call; at first (0, 0).</param>
    /// <returns>The IDs under which it is found now.</returns>
    public (ulong Own, ulong Remote) Route(TLink link, OutboundConnection? connection, (ulong Own, ulong Remote) present)
    {
        var next = connection is null ? default : (connection.LocalConnectionId, connection.RemoteConnectionId);
        Move(_byId, link, present.Own, next.Item1);
        Move(_byRemoteId, link, present.Remote, next.Item2);
        return next;
    }

    /// <summary>Adds an inbound connection.</summary>
    public void Add(TInbound link)
    {
        _inbound[KeyOf(link.Connection.Peer)] = link;
        _limits.Add(link.Host, link.Connection);
        _byId[link.Connection.LocalConnectionId] = link;
    }

    /// <summary>Removes an inbound connection, so that its dialer gets Resets.</summary>
    /// <returns>False if it was removed before.</returns>
    public bool Remove(TInbound link)
    {
        if (!_inbound.TryRemove(new(KeyOf(link.Connection.Peer), link)))
            return false;
        _limits.Remove(link.Host, link.Connection);
        _byId.TryRemove(link.Connection.LocalConnectionId, out _);
        return true;
    }

    /// <summary>Makes room for another inbound connection from a host. This may evict unused ones.</summary>
    /// <returns>The setting that prevents it, with its value; null if there is room.</returns>
    public string? MakeRoom(ulong host)
    {
        var limit = _limits.Check(host, out var evicted);
        foreach (var unused in evicted)
            FindInbound(unused.Peer)?.Evict();
        return limit switch
        {
            InboundLimit.PerHost => $"maximum-inbound-connections-per-host = {maximumInboundPerHost}",
            InboundLimit.Total => $"maximum-inbound-connections = {maximumInbound}",
            _ => null,
        };
    }

    private static void Move(ConcurrentDictionary<ulong, TLink> table, TLink link, ulong from, ulong to)
    {
        if (from == to)
            return;
        table.TryRemove(new(from, link));
        if (to != 0)
            table[to] = link;
    }

    private static DialerKey KeyOf(HelloInfo dialer) => new(dialer.Uid, dialer.ConnectionId);
}

/// <summary>Identifies an inbound connection by the values that its dialer chose.</summary>
/// <param name="Uid">The dialer's UID.</param>
/// <param name="ConnectionId">The dialer's connection ID.</param>
internal readonly record struct DialerKey(ulong Uid, ulong ConnectionId)
{
    /// <summary>
    /// Hashes with secret random factors (multiply-shift; Dietzfelbinger, 1996), so that attackers can't choose colliding keys.
    /// </summary>
    /// <param name="newNumber">Makes random numbers.</param>
    internal sealed class Comparer(Func<ulong> newNumber) : IEqualityComparer<DialerKey>
    {
        private readonly ulong[] _factors = [newNumber(), newNumber(), newNumber(), newNumber(), newNumber()];

        public bool Equals(DialerKey x, DialerKey y) => x == y;

        public int GetHashCode(DialerKey key) => (int)((_factors[0]
            + (_factors[1] * (uint)key.Uid) + (_factors[2] * (key.Uid >> 32))
            + (_factors[3] * (uint)key.ConnectionId) + (_factors[4] * (key.ConnectionId >> 32))) >> 32);
    }
}

/// <summary>What a node keeps for an inbound connection.</summary>
internal interface IInboundLink
{
    /// <summary>The connection.</summary>
    InboundConnection Connection { get; }

    /// <summary>The dialer's host when it connected.</summary>
    ulong Host { get; }

    /// <summary>The dialer repeated its Hello, because the Welcome was lost or its address changed.</summary>
    /// <param name="path">The path of the Hello.</param>
    void RequestWelcome(object path);

    /// <summary>Ends the connection without a CLOSE, to make room for another one. Its dialer gets Resets.</summary>
    void Evict();
}
