namespace ActorUdp.Protocol;

/// <summary>The limit that prevents another inbound connection.</summary>
internal enum InboundLimit : byte
{
    /// <summary>No limit.</summary>
    None,

    /// <summary>The limit of connections in total.</summary>
    Total,

    /// <summary>The limit of connections per host.</summary>
    PerHost,
}

/// <summary>
/// Limits inbound connections in total and per host. At a limit, it evicts unused connections, which have never delivered a
/// message. A flood of handshakes therefore can't keep other dialers out. Thread-safe.
/// </summary>
/// <param name="maximum">The maximum number of connections in total.</param>
/// <param name="maximumPerHost">The maximum number of connections per host.</param>
internal sealed class InboundLimits(int maximum, int maximumPerHost)
{
    // More than one, so that a flood doesn't search the table for each handshake.
    private const int EvictedAtOnce = 32;

    private readonly Lock _lock = new();
    private readonly Dictionary<ulong, List<InboundConnection>> _hosts = [];
    private int _count;

    /// <summary>Checks whether a host may have another connection, and evicts unused connections if necessary.</summary>
    /// <param name="host">The host.</param>
    /// <param name="evicted">The evicted connections, which the caller must drop. They are no longer counted.</param>
    /// <returns>The limit that prevents the connection, or <see cref="InboundLimit.None"/>.</returns>
    public InboundLimit Check(ulong host, out IReadOnlyList<InboundConnection> evicted)
    {
        evicted = [];
        lock (_lock)
        {
            if (_hosts.TryGetValue(host, out var own) && own.Count >= maximumPerHost
                && (evicted = Evict([new(host, own)], 1)).Count == 0)
            {
                return InboundLimit.PerHost;
            }

            return _count >= maximum && (evicted = Evict(_hosts, own is null ? 0 : 1)).Count == 0
                ? InboundLimit.Total
                : InboundLimit.None;
        }
    }

    /// <summary>Counts an accepted connection.</summary>
    /// <param name="host">The dialer's host.</param>
    /// <param name="connection">The connection.</param>
    public void Add(ulong host, InboundConnection connection)
    {
        lock (_lock)
        {
            if (!_hosts.TryGetValue(host, out var connections))
                _hosts[host] = connections = [];
            connections.Add(connection);
            _count++;
        }
    }

    /// <summary>Removes a connection that has ended. Has no effect if it was evicted.</summary>
    /// <param name="host">The dialer's host.</param>
    /// <param name="connection">The connection.</param>
    public void Remove(ulong host, InboundConnection connection)
    {
        lock (_lock)
            RemoveCounted(host, connection);
    }

    private void RemoveCounted(ulong host, InboundConnection connection)
    {
        if (!_hosts.TryGetValue(host, out var connections) || !connections.Remove(connection))
            return;
        _count--;
        if (connections.Count == 0)
            _hosts.Remove(host);
    }

    // Evicts the oldest unused connections of the host with the most. Only a host without connections can evict the last one of
    // another, so that a flood from one host doesn't affect the others.
    private List<InboundConnection> Evict(IEnumerable<KeyValuePair<ulong, List<InboundConnection>>> hosts, int kept)
    {
        List<InboundConnection> unused = [];
        ulong from = 0;
        foreach (var (host, connections) in hosts)
        {
            var candidates = connections.Where(connection => !connection.HasReceivedMessages).ToList();
            if (candidates.Count > unused.Count)
                (unused, from) = (candidates, host);
        }
        var evicted = unused.GetRange(0, Math.Clamp(unused.Count - kept, 0, EvictedAtOnce));
        evicted.ForEach(connection => RemoveCounted(from, connection));
        return evicted;
    }
}
