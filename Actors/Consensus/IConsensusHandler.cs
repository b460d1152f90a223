namespace ActorUdp.Consensus;

/// <summary>The consensus engine, which gets messages and failures from a <see cref="ConsensusTransport"/>.</summary>
/// <remarks>No method has a default, so the compiler finds one with a wrong signature.</remarks>
public interface IConsensusHandler
{
    /// <summary>
    /// Messages have arrived. Batches of one peer and traffic class come one at a time and in order. Others may come at the same
    /// time. This method runs on the transport's thread, so all peers wait for it. It must be fast and never block: copy the
    /// messages to the queues of their replicas. If it throws an exception, the batch is dropped. All other methods run on other
    /// threads. In a .NET host, the thread that starts it delivers the messages that have arrived before.
    /// </summary>
    /// <param name="batch">The messages. They are valid until the method returns.</param>
    void OnMessages(in MessageBatch batch);

    /// <summary>
    /// A peer doesn't answer, or messages to it were lost with their connection. Called once per outage, also if the peer has
    /// never answered. Calls come one at a time.
    /// </summary>
    /// <param name="peer">The peer and its replicas.</param>
    void OnUnreachable(UnreachablePeer peer);

    /// <summary>
    /// A replica wants to send a snapshot, or to continue with one. Return false if this node doesn't have the receiving replica,
    /// or if the replica already has the log entries. An engine without snapshots always returns false. Calls may come at the
    /// same time, and may block.
    /// </summary>
    /// <param name="snapshot">The snapshot.</param>
    bool AcceptsSnapshot(Snapshot snapshot);

    /// <summary>
    /// A snapshot has arrived. Its files are stored durably, and are removed when the task completes: move or load them before.
    /// The sender then gets the status <see cref="SnapshotStatus.Delivered"/>, or <see cref="SnapshotStatus.Refused"/> if the
    /// task fails. It doesn't get <see cref="SnapshotStatus.Delivered"/> if the token was cancelled meanwhile.
    /// </summary>
    /// <param name="snapshot">The snapshot.</param>
    /// <param name="cancellationToken">
    /// Cancelled if the transport is closed, if the sender cancels the snapshot, or if a newer one waits. Closing the transport
    /// waits for the task.
    /// </param>
    ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken);
}

/// <summary>A peer that doesn't answer, or that has lost messages.</summary>
/// <param name="Peer">The peer.</param>
/// <param name="Reason">
/// The reason. <see cref="UnavailableReason.Closed"/>: the connection has ended, for example because the peer has restarted.
/// </param>
/// <param name="Replicas">All replicas whose address is that of the peer.</param>
public sealed record UnreachablePeer(PeerAddress Peer, UnavailableReason Reason, IReadOnlyList<ReplicaId> Replicas)
{
    /// <summary>
    /// Why the peer rejects this node. Null unless <see cref="Reason"/> is <see cref="UnavailableReason.Rejected"/>.
    /// </summary>
    public RejectReason? Reject { get; init; }
}
