namespace ActorUdp.Samples.Raft.Histories;

/// <summary>A write or read that a client sent to the store.</summary>
internal sealed record Operation
{
    public required string Key { get; init; }

    /// <summary>The number of the client that sent the operation.</summary>
    public int Client { get; init; }

    /// <summary>Whether the operation writes <see cref="Value"/>. Otherwise, it reads the key.</summary>
    public required bool IsWrite { get; init; }

    /// <summary>
    /// The value that was written or read. All writes of a history have different values. Null if the key didn't exist.
    /// </summary>
    public required long? Value { get; init; }

    /// <summary>When the client sent the operation, in ticks of any clock that all clients share.</summary>
    public required long StartedAt { get; init; }

    /// <summary>
    /// When the client received the answer. Null if there was none, or an error.
    /// The write may have happened, or may still happen.
    /// </summary>
    public required long? EndedAt { get; init; }
}
