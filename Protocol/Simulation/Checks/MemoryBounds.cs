using System.Numerics;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Simulation.Checks;

/// <summary>Checks the memory limits of connections in docs/internals/wire.md.</summary>
internal static class MemoryBounds
{
    /// <summary>Actor turns between two checks.</summary>
    public const int CheckInterval = 16;

    private const int RecordHeader = 8;
    private const int Chunk = 16 << 10;
    private const int MaximumHoles = 1_024;

    public static void Check(SenderLink link)
    {
        var settings = link.Node.Settings;
        var stats = link.Connection.Stats;
        Within(
            stats.ControlQueuedBytes,
            settings.ControlSendQueue + Largest(settings, LaneIds.Control),
            link,
            "bytes queued on control");
        Within(stats.BulkQueuedBytes, settings.BulkSendQueue + Largest(settings, LaneIds.Bulk), link, "bytes queued on bulk");
        Within(
            stats.OrdinaryQueuedBytes,
            settings.OrdinaryLanes * (settings.OrdinarySendQueue + Largest(settings, LaneIds.FirstOrdinary)),
            link,
            "bytes queued on ordinary lanes");
        Within(link.Connection.PacketsRemembered, settings.MaximumPacketsInFlight, link, "packets remembered");
        Within(stats.BytesInFlight, settings.MaximumPacketsInFlight * (long)settings.LargestDatagram, link, "bytes in flight");
    }

    public static void Check(InboundConnection connection, ProtocolSettings settings, object who)
    {
        var lanes = LaneIds.FirstOrdinary + connection.Peer.OrdinaryLanes;
        Within(connection.Stats.BytesBuffered, Windows(settings, lanes), who, "bytes buffered");
        Within(connection.BytesHeld, OfReceiver(settings, lanes), who, "bytes of memory for messages");
        Within(connection.HolesRemembered, lanes * (long)MaximumHoles, who, "holes remembered");
        Within(connection.UnreliableBuffered, settings.UnreliableReceiveQueue, who, "bytes of unreliable messages");
    }

    /// <summary>
    /// The memory that reliable messages can occupy at a receiver: windows, one more chunk for each lane, and incomplete
    /// messages.
    /// </summary>
    /// <param name="settings">The settings of the receiver.</param>
    /// <param name="lanes">The number of lanes that the sender uses.</param>
    public static long OfReceiver(ProtocolSettings settings, int lanes) =>
        Windows(settings, lanes) + (lanes * (long)Chunk)
        + (settings.LaneCount * (long)BitOperations.RoundUpToPowerOf2((uint)settings.MaximumMessageSize));

    private static long Windows(ProtocolSettings settings, int lanes) =>
        Math.Max(settings.LaneCount * (long)settings.MaximumWindow, lanes * (long)Chunk);

    private static long Largest(ProtocolSettings settings, int lane) => settings.MaximumMessageSizeOf(lane) + RecordHeader;

    private static void Within(long value, long bound, object who, string what)
    {
        if (value < 0 || value > bound)
            throw new SimulationException($"{who} holds {value} {what}; the limit is {bound}");
    }
}
