using ActorUdp.Messaging;

namespace ActorUdp.Consensus;

/// <summary>
/// Messages that arrived together from one peer. They refer to the receive buffer, so they are valid until the handler returns.
/// </summary>
/// <example>
/// <code>
/// void OnMessages(in MessageBatch batch)
/// {
///     // The payloads must be copied, because another thread reads them later.
///     foreach (ReplicaMessage message in batch)
///         inbox.Writer.TryWrite(message.Payload.ToArray());
/// }
/// </code>
/// </example>
public readonly ref struct MessageBatch
{
    private readonly ReadOnlySpan<byte> _records;
    private readonly IPausable _lane;

    internal MessageBatch(PeerAddress peer, TrafficClass traffic, int count, ReadOnlySpan<byte> records, IPausable lane)
    {
        _lane = lane;
        Peer = peer;
        Traffic = traffic;
        Count = count;
        _records = records;
    }

    /// <summary>The node that sent the messages.</summary>
    public PeerAddress Peer { get; }

    /// <summary>The class of all messages of the batch.</summary>
    public TrafficClass Traffic { get; }

    /// <summary>The number of messages, at least 1.</summary>
    public int Count { get; }

    /// <summary>
    /// Slows the sender down: its next batch of this class waits until a task has completed, with any result. Its queue fills
    /// meanwhile, and no message is lost. Heartbeats are never paused. A later call for the same batch replaces an earlier one.
    /// </summary>
    /// <remarks>
    /// Other messages of that peer on the same lane wait, too. For <see cref="TrafficClass.Bulk"/>, these include its snapshots.
    /// If the connection ends, what has already arrived is delivered at once.
    /// </remarks>
    /// <param name="task">Completes when the engine has room again.</param>
    public void PauseUntil(Task task)
    {
        ArgumentNullException.ThrowIfNull(task);

        // Their lane also shows Akka.Cluster that the peer lives.
        if (Traffic != TrafficClass.Heartbeat)
            _lane.PauseUntil(task);
    }

    /// <summary>Enumerates the messages in the order in which they were sent.</summary>
    public Enumerator GetEnumerator() => new(_records);

    /// <summary>Enumerates the messages of a batch.</summary>
    public ref struct Enumerator
    {
        private ReadOnlySpan<byte> _rest;
        private ReplicaMessage _current;

        internal Enumerator(ReadOnlySpan<byte> records) => _rest = records;

        /// <summary>The current message.</summary>
        public readonly ReplicaMessage Current => _current;

        /// <summary>Moves to the next message.</summary>
        /// <returns>False after the last one.</returns>
        public bool MoveNext() => BatchFormat.TryRead(ref _rest, out _current);
    }
}

/// <summary>A received message. It is valid until the handler returns.</summary>
public readonly ref struct ReplicaMessage
{
    internal ReplicaMessage(ulong shard, ulong from, ulong to, ReadOnlySpan<byte> payload)
    {
        Shard = shard;
        From = from;
        To = to;
        Payload = payload;
    }

    /// <summary>The shard of both replicas.</summary>
    public ulong Shard { get; }

    /// <summary>The sending replica, as the peer claims; 0 if there is none.</summary>
    public ulong From { get; }

    /// <summary>The receiving replica. This node may not have it.</summary>
    public ulong To { get; }

    /// <summary>The sent bytes.</summary>
    public ReadOnlySpan<byte> Payload { get; }
}
