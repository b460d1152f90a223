namespace ActorUdp.Samples.Raft.Run;

/// <param name="IsGrpc">Whether the replicas use the engine's own transport.</param>
/// <param name="Load">How long the clients are measured before a replica is killed.</param>
/// <param name="SnapshotBytes">The size of the snapshot through which a replica rejoins.</param>
/// <param name="Kills">How often that replica is killed while it receives the snapshot. Only with ActorUdp.</param>
internal sealed record RunOptions(bool IsGrpc, TimeSpan Load, long SnapshotBytes, int Kills)
{
    public string Name => IsGrpc ? "gRPC" : "ActorUdp";
}
