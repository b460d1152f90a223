namespace ActorUdp.Sockets;

/// <summary>
/// Limits the connections that haven't sent their first frame yet. A new one displaces the oldest of the host with the most, so
/// that silent connections keep nobody out. Thread-safe.
/// </summary>
internal sealed class TcpDialers
{
    public const int MaximumPerHost = 128;
    public const int Maximum = 512;

    private readonly Dictionary<ulong, List<Action>> _byHost = [];
    private int _count;

    /// <param name="host">The dialer's host.</param>
    /// <param name="connection">Ends the connection. Called if another one needs its place.</param>
    public void Add(ulong host, Action connection)
    {
        Action displaced;
        lock (_byHost)
        {
            if (!_byHost.TryGetValue(host, out var own))
                _byHost[host] = own = [];
            own.Add(connection);
            if (++_count <= Maximum && own.Count <= MaximumPerHost)
                return;
            var (busiest, connections) = _byHost.MaxBy(entry => (entry.Value.Count, entry.Key != host));
            Remove(busiest, displaced = connections[0]);
        }
        displaced();
    }

    public void Remove(ulong host, Action connection)
    {
        lock (_byHost)
        {
            if (!_byHost.TryGetValue(host, out var own) || !own.Remove(connection))
                return;
            _count--;
            if (own.Count == 0)
                _byHost.Remove(host);
        }
    }
}
