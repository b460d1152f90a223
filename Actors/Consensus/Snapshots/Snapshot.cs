namespace ActorUdp.Consensus;

/// <summary>A snapshot of a shard, as one replica sends it to another.</summary>
/// <param name="Shard">The shard.</param>
/// <param name="From">The sending replica.</param>
/// <param name="To">The receiving replica.</param>
/// <param name="Term">The term of the last log entry that the snapshot contains.</param>
/// <param name="Index">The index of that entry.</param>
public sealed record Snapshot(ulong Shard, ulong From, ulong To, ulong Term, ulong Index)
{
    /// <summary>Bytes for the receiving engine, such as the membership of the shard. At most 2,048.</summary>
    public ReadOnlyMemory<byte> Data { get; init; }

    /// <summary>Whether this snapshot replaces another one of the same shard.</summary>
    internal bool IsNewerThan(Snapshot other) => (Term, Index).CompareTo((other.Term, other.Index)) > 0;
}

/// <summary>A snapshot that is stored durably.</summary>
/// <param name="Snapshot">The snapshot.</param>
/// <param name="Peer">The node that sent it.</param>
/// <param name="Files">
/// The full paths of its files, in the order of the sender. All are in <see cref="Folder"/> or its subfolders.
/// </param>
public sealed record ReceivedSnapshot(Snapshot Snapshot, PeerAddress Peer, IReadOnlyList<string> Files)
{
    /// <summary>
    /// The full path of the folder that contains the snapshot and nothing else. The engine may move it. It is removed when the
    /// engine has processed the snapshot.
    /// </summary>
    public string Folder { get; init; } = "";

    /// <summary>
    /// Opens the content as a stream: that of the sender's <see cref="Stream"/>, or all <see cref="Files"/>, one after another.
    /// Dispose it before the engine has processed the snapshot.
    /// </summary>
    /// <exception cref="IOException">A file was moved or removed.</exception>
    public Stream OpenRead() => new FileSequence(head: default, [.. Files.Select(SourceFile.At)], keepsOpen: false);
}

/// <summary>How the sending of a snapshot ended.</summary>
/// <param name="Status">The status.</param>
/// <param name="Text">The explanation, for users. Empty if the snapshot was delivered.</param>
public sealed record SnapshotResult(SnapshotStatus Status, string Text = "");

/// <summary>How the sending of a snapshot ended.</summary>
public enum SnapshotStatus : byte
{
    /// <summary>The receiver has stored the snapshot durably, verified its SHA-256, and its engine has processed it.</summary>
    Delivered,

    /// <summary>The address of the receiving replica is not known, or was removed meanwhile.</summary>
    UnknownReplica,

    /// <summary>A newer snapshot, or the same one, is being sent to the replica.</summary>
    Superseded = 3,

    /// <summary>The receiver refused the snapshot or the connection, or could not store the snapshot.</summary>
    Refused,

    /// <summary>The receiver didn't answer for <c>give-up-timeout</c>. Its engine may still get the snapshot.</summary>
    Unreachable,

    /// <summary>The content could not be read, or changed while it was sent.</summary>
    ContentFailed,

    /// <summary>The transport was disposed.</summary>
    Closed,

    /// <summary>The snapshot has too many files, or their paths are too long. Nothing was sent.</summary>
    TooLarge,
}
