using System.Collections.Immutable;

namespace ActorUdp.Samples.SmallRaft;

/// <summary>Where the replicas are. Each node has the same replica of all shards.</summary>
/// <param name="Replica">That of this node, from 1.</param>
/// <param name="Nodes">The address of each replica at the start.</param>
/// <param name="Shards">The number of shards.</param>
/// <param name="Seed">Chooses the times of elections.</param>
internal sealed record Placement(ulong Replica, PeerAddress[] Nodes, int Shards, int Seed)
{
    public IEnumerable<ulong> Others =>
        Enumerable.Range(1, Nodes.Length).Select(other => (ulong)other).Where(other => other != Replica);
}

/// <summary>Writes a key, or reads it if there is no value. Reads also pass through the log, so they are never stale.</summary>
internal sealed record Command(string Key, string? Value);

/// <summary>The value of a key after a command; null if it has none.</summary>
internal sealed record Answer(string? Value);

/// <summary>An entry of the log. A new leader's first one has no command.</summary>
internal sealed record Entry(ulong Term, Command? Command);

/// <summary>The values after all entries up to an index. The log only has the later entries.</summary>
internal sealed record Checkpoint(ulong Index, ulong Term, ImmutableSortedDictionary<string, string> Values);

internal sealed record DurableState(ulong Term, ulong Vote, Checkpoint Checkpoint, ImmutableList<Entry> Log)
{
    public static DurableState Empty { get; } = new(0, 0, new(0, 0, ImmutableSortedDictionary<string, string>.Empty), []);
}

internal enum MessageKind
{
    /// <summary>A candidate asks for a vote. The index and its term are those of its last entry.</summary>
    RequestVote,

    Vote,

    /// <summary>The leader sends the entries that follow an index. Without entries, this is a heartbeat.</summary>
    Append,

    /// <summary>The follower's log equals the leader's up to the index.</summary>
    Match,
}

internal sealed record Message(
    MessageKind Kind, ulong Term, ulong Index = 0, ulong IndexTerm = 0, ulong Commit = 0, Entry[]? Entries = null);
