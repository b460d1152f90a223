namespace ActorUdp.Diagnostics;

/// <summary>Totals of the consensus engines of a node. Thread-safe.</summary>
internal sealed class ConsensusCounters
{
    private long _sent;
    private long _furtherSent;
    private long _received;
    private long _snapshotsReceived;

    /// <summary>Whether the node has had an engine.</summary>
    public bool IsUsed => Refusals.IsNamed;

    /// <summary>Messages that have reached the send queue of a channel.</summary>
    public long Sent => Volatile.Read(ref _sent);

    /// <summary>Those of them that weren't the first of their batch. A connection only counts that one.</summary>
    public long FurtherSent => Volatile.Read(ref _furtherSent);

    public long Received => Volatile.Read(ref _received);

    /// <summary>Snapshots that an engine of this node has processed.</summary>
    public long SnapshotsReceived => Volatile.Read(ref _snapshotsReceived);

    /// <summary>Messages that weren't accepted, by the reason.</summary>
    public NamedCounts Refusals { get; } = new();

    /// <summary>Snapshots that this node was asked to send, by how that ended.</summary>
    public NamedCounts Snapshots { get; } = new();

    public void OnBatchSent(int messages)
    {
        Interlocked.Add(ref _sent, messages);
        Interlocked.Add(ref _furtherSent, messages - 1);
    }

    public void OnBatchReceived(int messages) => Interlocked.Add(ref _received, messages);

    public void OnSnapshotReceived() => Interlocked.Increment(ref _snapshotsReceived);
}

/// <summary>Counters whose names another package knows. Thread-safe.</summary>
internal sealed class NamedCounts
{
    private static readonly Dictionary<string, long[]> _none = [];

    private Dictionary<string, long[]> _counts = _none;

    public bool IsNamed => Volatile.Read(ref _counts) != _none;

    /// <summary>Creates the counters, so that each series begins with 0. Only the first call has an effect.</summary>
    public void Name(IEnumerable<string> names) =>
        Interlocked.CompareExchange(ref _counts, names.ToDictionary(name => name, _ => new long[1]), _none);

    public void Count(string name) => Interlocked.Increment(ref Volatile.Read(ref _counts)[name][0]);

    public IEnumerable<(string Name, long Count)> Read() =>
        Volatile.Read(ref _counts).Select(count => (count.Key, Volatile.Read(ref count.Value[0])));
}
