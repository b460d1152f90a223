namespace ActorUdp.Diagnostics;

/// <summary>Knows which replicas the consensus engines of a node can't reach. Thread-safe.</summary>
internal sealed class ReplicaProblems
{
    private readonly Lock _lock = new();
    private readonly List<Func<IEnumerable<MissingReplicas>>> _engines = [];

    public void Add(Func<IEnumerable<MissingReplicas>> engine)
    {
        lock (_lock)
            _engines.Add(engine);
    }

    public void Remove(Func<IEnumerable<MissingReplicas>> engine)
    {
        lock (_lock)
            _engines.Remove(engine);
    }

    public MissingReplicas[] Find()
    {
        lock (_lock)
            return [.. _engines.SelectMany(engine => engine()).OrderBy(missing => (missing.Shard, missing.Replica))];
    }
}

/// <summary>The replicas of an engine at a peer that is unavailable.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Shard">The shard of the first replica.</param>
/// <param name="Replica">The first replica.</param>
/// <param name="Count">The number of replicas.</param>
/// <param name="Cause">Why the peer is unavailable. The text names the peer.</param>
internal sealed record MissingReplicas(PeerAddress Peer, ulong Shard, ulong Replica, int Count, string Cause)
{
    /// <summary>It doesn't fail readiness, because only the engine knows whether a majority is left.</summary>
    public Problem ToProblem()
    {
        var others = Count > 1 ? $" and {Count - 1} more" : "";
        var text = $"Replica {Replica} of shard {Shard}{others} can't be reached: {Cause.TrimEnd('.')}.";
        return Problem.Bad(NodeProblemKind.NodeMissing, text);
    }
}
