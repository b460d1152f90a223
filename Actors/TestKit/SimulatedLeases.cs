namespace ActorUdp.TestKit;

/// <summary>
/// The store that replaces the servers of Akka's leases, such as that of Kubernetes. It needs virtual time. Partitions don't
/// affect it, but an isolated node can't reach it. Thread-safe.
/// </summary>
/// <seealso cref="SimulatedNetwork.Leases"/>
public sealed class SimulatedLeases
{
    private readonly SimulatedNetwork _network;
    private readonly Dictionary<string, (string Owner, TimeSpan Until)> _leases = [];
    private volatile bool _isAvailable = true;

    internal SimulatedLeases(SimulatedNetwork network) => _network = network;

    /// <summary>While this is false, all calls time out. So the nodes lose their leases when they next renew them.</summary>
    public bool IsAvailable
    {
        get => _isAvailable;
        set
        {
            if (Interlocked.Exchange(ref _isAvailable, value) != value)
                _network.Story.Add(value ? "the store of leases works again" : "the store of leases fails");
        }
    }

    /// <summary>Returns the name of the owner of a lease. Null: the lease is free, or has expired.</summary>
    /// <param name="lease">The name of the lease.</param>
    public string? OwnerOf(string lease)
    {
        ArgumentNullException.ThrowIfNull(lease);
        lock (_leases)
            return _leases.TryGetValue(lease, out var held) && _network.Elapsed < held.Until ? held.Owner : null;
    }

    /// <summary>Takes or renews a lease, or releases it with a duration of 0. Returns false if it has another owner.</summary>
    internal bool TryHold(string lease, string owner, TimeSpan duration)
    {
        lock (_leases)
        {
            if (OwnerOf(lease) is { } other && other != owner)
                return false;
            _leases[lease] = (owner, _network.Elapsed + duration);
            return true;
        }
    }
}
