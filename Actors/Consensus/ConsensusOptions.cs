using System.Text;
using ActorUdp.Messaging;
using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>
/// Options of a <see cref="ConsensusTransport"/>. All other settings are in section <c>actor-udp</c> of the actor system's
/// configuration: <c>cluster-id</c>, <c>application-version</c> and <c>send-queue.replicas</c> in particular.
/// </summary>
public sealed record ConsensusOptions
{
    private static readonly Func<PeerAddress, bool> _acceptsAll = _ => true;

    /// <summary>
    /// The name under which nodes send to each other, 1 to 245 bytes of UTF-8.
    /// Engines in the same actor system need different names.
    /// </summary>
    public string Name { get; init; } = "consensus";

    /// <summary>
    /// The folder for snapshots that this node receives. It is created if necessary, and no other transport may use it. Empty:
    /// this node refuses snapshots.
    /// </summary>
    public string SnapshotFolder { get; init; } = "";

    /// <summary>
    /// The number of snapshots that this node sends at the same time: 1 to 256. Further ones wait. A peer never waits for the
    /// snapshots of another: it always gets its equal share, and at least one, also if that exceeds this number for a while.
    /// </summary>
    public int MaximumSnapshots { get; init; } = 64;

    /// <summary>
    /// Returns whether a replica may be at an address. It applies to added and learned addresses. Any thread may call it.
    /// </summary>
    public Func<PeerAddress, bool> AcceptsAddress { get; init; } = _acceptsAll;

    /// <summary>Whether all addresses are accepted, without code of the application.</summary>
    internal bool AcceptsAll => ReferenceEquals(AcceptsAddress, _acceptsAll);

    /// <summary>Null for the disk of the node. Specs replace it.</summary>
    internal Disk? Disk { get; init; }

    /// <summary>The name under which nodes send snapshots to each other.</summary>
    internal string SnapshotRecipient => Name + ".snapshots";

    /// <exception cref="ArgumentException">An option has a value that is not allowed.</exception>
    internal void Validate()
    {
        var bytes = Encoding.UTF8.GetByteCount(SnapshotRecipient);
        if (Name.Length == 0 || bytes > RecipientName.MaximumNameBytes)
        {
            throw Invalid(
                nameof(Name),
                $"'{Name}'",
                $"1 to {RecipientName.MaximumNameBytes - (bytes - Encoding.UTF8.GetByteCount(Name))} bytes of UTF-8");
        }
        if (MaximumSnapshots is < 1 or > 256)
            throw Invalid(nameof(MaximumSnapshots), $"{MaximumSnapshots}", "1 to 256");
    }

    private static ArgumentException Invalid(string option, string value, string allowed) =>
        new($"{nameof(ConsensusOptions)}.{option} is {value}; allowed: {allowed}.");
}
