using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Keeps a selection whose recipients aren't known in order with all ordinary lanes. It waits as one record in
/// <see cref="LaneChoice.AllLanes"/>. When it is next, it moves to the last lane, behind barriers for the lanes that have had
/// messages. Each other lane gets its barrier with its next message. Owned by the sender's turn, except for <see cref="Owes"/>.
/// </summary>
internal sealed class SelectionOrder(Outbox<OutboundWireRecord> outbox, KnownPeer peer, int lanes)
{
    // Selections that follow each other share their barriers.
    private const int MaximumTogether = 512;

    // The lanes that don't wait for the barrier behind the last selection yet.
    private readonly bool[] _owes = new bool[lanes];

    // How many records each send queue has accepted if it has had no message since then.
    private readonly long[] _accepted = new long[lanes];
    private Waiting<OutboundWireRecord> _behind;

    // The connection that those are valid on; 0: none.
    private ulong _epoch;

    private int Last => lanes - 1;

    /// <summary>Whether the next message of a lane needs a barrier. Any thread.</summary>
    public bool Owes(int lane) => Volatile.Read(ref _owes[lane]);

    /// <summary>Whether a record must wait for <see cref="TryAdvance"/>.</summary>
    public bool Holds(in Waiting<OutboundWireRecord> waiting)
    {
        if (waiting.Lane == LaneIds.Control)
            return false;
        var needsBarrier = _owes[waiting.Lane] && waiting.Message.Kind != WireRecordKind.Barrier;
        return needsBarrier || waiting.Order >= outbox.FirstOrderOf(LaneChoice.AllLanes);
    }

    /// <summary>Adds the barriers for the records that are next. Returns false if none needs any.</summary>
    public bool TryAdvance()
    {
        if (peer.Snapshot.Parameters.Epoch == 0 || (_epoch == 0 && outbox.CountOf(LaneChoice.AllLanes) == 0))
            return false;
        var selection = outbox.FirstOrderOf(LaneChoice.AllLanes);
        var next = long.MaxValue;
        var hasAdded = false;
        for (int lane = LaneIds.FirstOrdinary; lane < lanes; lane++)
        {
            var first = outbox.FirstOrderOf(lane);
            next = Math.Min(next, first);
            if (!_owes[lane] || first >= selection || first <= _behind.Order)
                continue;
            outbox.AddFirst(lane, [_behind with { Lane = lane }]);
            Volatile.Write(ref _owes[lane], false);
            hasAdded = true;
        }
        if (selection >= next || selection == long.MinValue)
            return hasAdded;
        outbox.KeepBacklog(LaneChoice.AllLanes, () => Spread(before: next));
        return true;
    }

    /// <summary>Barriers only hold on one connection. After its end, the selections that still wait begin again.</summary>
    public void CheckConnection(ulong epoch)
    {
        if (_epoch == 0 || _epoch == epoch)
            return;
        _epoch = 0;
        outbox.KeepBacklog(LaneChoice.AllLanes, Gather);
    }

    private void Spread(long before)
    {
        var selections = outbox.RemoveFirst(LaneChoice.AllLanes, own => own.Order < before, MaximumTogether);
        var known = peer.Snapshot;
        List<Waiting<OutboundWireRecord>> barriers = [];
        for (int lane = LaneIds.FirstOrdinary; lane < Last; lane++)
        {
            Volatile.Write(ref _owes[lane], true);
            var accepted = known.Link!.Connection.QueueOf(lane).AcceptedMessages;
            if (accepted == 0 || (accepted == _accepted[lane] && _epoch != 0))
                continue;
            _accepted[lane] = accepted + 1;
            barriers.Add(BarrierOf(lane));
            outbox.AddFirst(lane, [barriers[^1]]);
        }
        _epoch = known.Parameters.Epoch;
        _behind = BarrierOf(Last);
        outbox.AddFirst(Last, [.. barriers.Concat(selections).Select(record => record with { Lane = Last }), _behind]);

        Waiting<OutboundWireRecord> BarrierOf(int lane) => selections[0] with
        {
            Message = new() { Kind = WireRecordKind.Barrier, Checkpoint = new() { Lane = lane } },
            Lane = lane,
        };
    }

    private void Gather()
    {
        var selections = outbox.Remove(own => own.Message.HomeOf(own.Lane) == LaneChoice.AllLanes);
        outbox.Remove(own => own.Message.Kind == WireRecordKind.Barrier && own.Order <= _behind.Order);
        outbox.AddFirst(LaneChoice.AllLanes, [.. selections.Select(selection => selection with { Lane = LaneChoice.AllLanes })]);
        Array.Clear(_owes);
    }
}
