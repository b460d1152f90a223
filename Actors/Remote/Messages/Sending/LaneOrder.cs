using System.Runtime.CompilerServices;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Adds the records that keep the order of a message that concerns several lanes, and queues them all. Thread-safe.
/// </summary>
internal sealed class LaneOrder(LocalNode local, PeerQueues next)
{
    // Only peers that have got a large message have side lanes.
    private readonly ConditionalWeakTable<RemotePeer, SideLanes> _sides = [];
    private volatile bool _hasSides;

    /// <summary>Whether a record must be passed to <see cref="Send"/>.</summary>
    /// <param name="record">The record.</param>
    /// <param name="sequence">Its shard or caller.</param>
    /// <param name="isOnSideLane">The result of <see cref="IsOnSideLane"/>.</param>
    public static bool Concerns(in OutboundWireRecord record, in Sequence sequence, bool isOnSideLane)
    {
        if (isOnSideLane || ConcernsAllLanes(record))
            return true;

        // A large message would delay the other shards or callers of its lane.
        return record.Payload.Length >= SideLanes.LargeMessage && !sequence.IsNone;
    }

    /// <summary>Whether even a small message of a sequence must follow one on a side lane.</summary>
    public bool IsOnSideLane(RemotePeer peer, in Sequence sequence)
    {
        if (!_hasSides || sequence.IsNone)
            return false;
        return _sides.TryGetValue(peer, out var sides) && sides.IsUsed && sides.Concern(sequence);
    }

    /// <returns>Why the record isn't sent; null if it is.</returns>
    public Rejection? Send(RemotePeer peer, in OutboundWireRecord record, in Sequence sequence, int lane)
    {
        if (record.Message is DeathWatchNotification)
            return SendAfterMarkers(peer, record, lane);
        if (record.Recipient.IsDaemon)
            return SendBeforeLatches(peer, record, lane);
        _hasSides = true;
        if (!_sides.TryGetValue(peer, out var sides))
            sides = _sides.GetOrAdd(peer, new SideLanes(local, peer, next));
        return sides.Send(record, sequence, lane);
    }

    private static bool ConcernsAllLanes(in OutboundWireRecord record) =>
        record.Message is DeathWatchNotification || record.Recipient.IsDaemon;

    /// <summary>The last message of an actor must not overtake the others, so it follows a marker on each lane.</summary>
    private Rejection? SendAfterMarkers(RemotePeer peer, in OutboundWireRecord record, int lane)
    {
        var checkpoint = new Checkpoint { Recipient = record.Recipient };
        AddToLanes(peer, new() { Kind = WireRecordKind.Marker, Checkpoint = checkpoint, IsSystem = true }, except: LaneIds.Bulk);
        return next.AddWaiting(peer, record with { Kind = WireRecordKind.MessageAfterMarker, Checkpoint = checkpoint }, lane);
    }

    /// <summary>Later messages may refer to an actor that a message to the daemon creates, so they wait at a latch.</summary>
    private Rejection? SendBeforeLatches(RemotePeer peer, in OutboundWireRecord record, int lane)
    {
        var checkpoint = new Checkpoint { Recipient = record.Recipient };
        var refusal = next.AddWaiting(peer, record with { Kind = WireRecordKind.MessageForLatch, Checkpoint = checkpoint }, lane);
        if (refusal is null)
            AddToLanes(peer, new() { Kind = WireRecordKind.Latch, Checkpoint = checkpoint }, except: lane);
        return refusal;
    }

    // The bulk lane never has Akka's messages.
    private void AddToLanes(RemotePeer peer, in OutboundWireRecord part, int except)
    {
        for (var lane = 0; lane < local.Protocol.LaneCount; lane++)
        {
            if (lane != LaneIds.Bulk && lane != except)
                next.AddWaiting(peer, part, lane);
        }
    }
}
