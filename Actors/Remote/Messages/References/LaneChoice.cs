using System.Runtime.InteropServices;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Chooses the lane of a message. Only the recipient determines it, so messages from one node to one actor stay in order. Paths
/// have neither address nor UID. Thread-safe.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="shards">Knows the paths of regions.</param>
/// <param name="isOfFeature">Whether a path is that of a feature's actor, which reports the loss of its messages itself.</param>
internal sealed class LaneChoice(LocalNode local, IShards shards, Func<string, bool> isOfFeature)
{
    /// <summary>The actor that answers which formats a node accepts. Messages of the application wait for its answers.</summary>
    public const string Announcer = "/system/actor-udp-fast-messages";

    /// <summary>
    /// Stands for the lane of a selection whose recipients aren't known. Akka's messages never use the lane with that number.
    /// </summary>
    public const int AllLanes = LaneIds.Bulk;

    private const string TemporaryPath = $"/{RemotingInternals.Temporary}/";

    private static readonly ulong _temporaryHash = HashOf(TemporaryPath);

    public IShards Shards => shards;

    public bool IsOfFeature(string path) => isOfFeature(path);

    public int LaneOf(string path)
    {
        // What decides whether a node is alive must not wait for anything else. /remote receives remote deployments.
        if (RemotingInternals.IsControl(path) || path == Announcer || isOfFeature(path))
            return LaneIds.Control;
        return SequenceOf(path) switch
        {
            { Name: { } caller } => LaneOfCaller(caller),
            { Region: not null } => HomeFor(HashOf(path)),
            _ => LaneIds.OrdinaryFor(HashOf(path), local.Protocol.OrdinaryLanes),
        };
    }

    public int LaneOfCaller(string name) => HomeFor(HashOf(name, _temporaryHash));

    /// <summary>The caller or the region with a path; the default value for other actors.</summary>
    public Sequence SequenceOf(string path)
    {
        if (path.StartsWith(TemporaryPath, StringComparison.Ordinal))
            return new(Region: null, path[TemporaryPath.Length..]);
        return shards.IsSharding(path) ? new(path, Name: null) : default;
    }

    public static ulong HashOf(ReadOnlySpan<char> text, ulong before = LaneIds.EmptyHash) =>
        LaneIds.HashOf(MemoryMarshal.AsBytes(text), before);

    // Regions and callers have their home in the first half of the ordinary lanes. The second half is for their large messages.
    private int HomeFor(ulong hash) => LaneIds.OrdinaryFor(hash, Math.Max(local.Protocol.OrdinaryLanes / 2, 1));
}
