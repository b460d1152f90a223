namespace ActorUdp.Consensus;

/// <summary>
/// Tells when a replica leaves its address. Until it is disposed, a learned address isn't forgotten. Thread-safe.
/// </summary>
/// <param name="replica">The replica.</param>
/// <param name="peer">Its peer now.</param>
/// <param name="onDisposed">Removes it from the registry.</param>
internal sealed class ReplicaWatch(ReplicaId replica, PeerOutbox peer, Action<ReplicaWatch> onDisposed) : IDisposable
{
    private readonly TaskCompletionSource _left = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ReplicaId Replica => replica;

    public PeerOutbox Peer => peer;

    /// <summary>Completes when the replica has another address, or none.</summary>
    public Task Left => _left.Task;

    public void OnLeft() => _left.TrySetResult();

    public void Dispose() => onDisposed(this);
}
