using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>Maps lane numbers to kinds, and kinds to lane numbers.</summary>
internal static class ChannelKinds
{
    /// <summary>The lane number of unreliable messages.</summary>
    public const int UnreliableLane = -1;

    /// <summary>The kind of a lane.</summary>
    /// <param name="lane">A reliable lane's number, or <see cref="UnreliableLane"/>.</param>
    public static ChannelKind Of(int lane) => lane switch
    {
        UnreliableLane => ChannelKind.Unreliable,
        LaneIds.Control => ChannelKind.Control,
        LaneIds.Bulk => ChannelKind.Bulk,
        _ => ChannelKind.Ordinary,
    };

    /// <summary>The lane for messages to a recipient.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="hash">A hash of the recipient; messages with the same hash stay in order.</param>
    /// <param name="lanes">The number of ordinary lanes, a power of two.</param>
    /// <returns>A reliable lane's number, or <see cref="UnreliableLane"/>.</returns>
    public static int LaneFor(ChannelKind kind, ulong hash, int lanes) => kind switch
    {
        ChannelKind.Control => LaneIds.Control,
        ChannelKind.Bulk => LaneIds.Bulk,
        ChannelKind.Ordinary => LaneIds.OrdinaryFor(hash, lanes),
        _ => UnreliableLane,
    };
}
