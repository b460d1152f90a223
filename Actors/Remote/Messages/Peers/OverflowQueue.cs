using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The records that wait for a peer: for its process, for room in a send queue, or for their format. System messages, markers and
/// latches always pass through here, so that only the sender's turn follows them. That turn calls no serializer. Its
/// <see cref="Writer"/> does. Owned by the turn, except for <see cref="TryAdd"/> and <see cref="TryKeepObject"/>.
/// </summary>
internal sealed class OverflowQueue(
    LocalNode local, KnownPeer peer, WaitingMessages limits, AkkaCalls akka, CheckpointNumbers checkpoints)
    : Outbox<OutboundWireRecord>(local.Protocol.LaneCount)
{
    // So many records of the control lane may exceed the limits. Heartbeats wait for a turn behind each system message.
    private const int ControlReserve = 16;

    // How often one turn adds barriers around selections.
    private const int MaximumAdvances = 256;

    // Null until the first selection with a pattern.
    private volatile SelectionOrder? _selections;

    // Why no other object takes the messages after this one is closed.
    private Rejection? _refusal;

    // When the newest message began to wait, and up to when messages were given up because of a closed port.
    private long _newest = long.MinValue;
    private long _limitedUntil = long.MinValue;

    public WaitingMessages Limits => limits;

    public BacklogWriter Writer => field ??= new(local, peer, this);

    /// <summary>Whether <see cref="LimitForClosedPort"/> may find something to give up.</summary>
    public bool IsTooLongForClosedPort => limits.Bytes > local.Limits.ForClosedPorts && _newest > _limitedUntil;

    public WaitingProcesses Processes { get; } = new();

    /// <summary>Null if the peer's link dials the address.</summary>
    public FlowWatches? Watches { get; } = peer.Process is null ? null : new(local);

    /// <summary>How many system messages wait.</summary>
    public int SystemMessages { get; private set; }

    /// <summary>Whether the connection may have system messages that aren't confirmed. The node resets it.</summary>
    public bool HasSentSystemMessage { get; set; }

    /// <inheritdoc cref="WaitingMessages.HasDeadLetters"/>
    public bool HasDeadLetters => limits.HasDeadLetters;

    /// <summary>Returns null if a message must be serialized now. Any thread.</summary>
    public WaitingObject? TryKeepObject(object message, int lane)
    {
        var isBackedUp = HasBacklog(RouteState.Udp, lane);
        var isFree = !isBackedUp && peer.Snapshot.IsConnected;
        if (isFree || lane == LaneIds.Control)
            return null;

        // An array is its own bytes.
        return message is (ISystemMessage or byte[]) ? null : limits.TryKeepObject(message, isBackedUp);
    }

    /// <inheritdoc/>
    public override bool HasBacklog(RouteState state, int lane)
    {
        // In the order in which a selection moves.
        if (lane != LaneIds.Control && CountOf(LaneChoice.AllLanes) != 0)
            return true;
        return _selections?.Owes(lane) == true || base.HasBacklog(state, lane);
    }

    /// <summary>Lets a record wait. Any thread.</summary>
    /// <param name="record">The record.</param>
    /// <param name="lane">Its lane.</param>
    /// <param name="refusal">Why it can't wait; null if the peer is only retired.</param>
    public bool TryAdd(in OutboundWireRecord record, int lane, out Rejection? refusal)
    {
        // The queue of Akka's own remoting has no limit, so a record that only waits for a turn has none either.
        var known = peer.Snapshot;
        var isForced = known.UsesAkkaRemote || (lane == LaneIds.Control && CountOf(lane) < ControlReserve);
        var shared = limits.Share(record);
        refusal = record.IsSystemMessage && known.RefusesSystemMessages
            ? new(UnsentReason.QueueFull, "too many system messages already wait for this node")
            : limits.TryReserve(shared, isForced);
        var hasObject = record is { IsSystem: false, Message: not StoredMessage };
        if (refusal is { Reason: UnsentReason.QueueFull } && hasObject && limits.TryAvoidBytes(record.Message) is { } waiting)
        {
            shared = record with { Payload = [], Compressed = null, AsObject = waiting };
            refusal = limits.TryReserve(shared, isForced: true);
        }
        if (refusal is not null)
            return false;
        if (TryAddReserved(shared, lane))
            return true;
        refusal = _refusal;
        return false;
    }

    /// <summary>Sends some of the records on the route's path, if it has one.</summary>
    /// <returns>Whether more of them can be sent at once.</returns>
    public bool Send(RouteState state)
    {
        _selections?.CheckConnection(peer.Snapshot.Parameters.Epoch);
        for (var advances = 0; advances < MaximumAdvances; advances++)
        {
            if (Move(state))
                return true;
            if (!state.IsConnected() || _selections?.TryAdvance() != true)
                return false;
        }
        return true;
    }

    /// <summary>The connection has ended, and messages from its send queues will return to their lanes.</summary>
    public void OnReturning() => _selections?.CheckConnection(epoch: 0);

    /// <summary>Whether the first record of a lane belongs to a system message, and has waited since a time or longer.</summary>
    public bool HasSystemMessageSince(long time) => Firsts.Any(first => first.Message.IsSystem && first.Since <= time);

    /// <summary>
    /// Takes the records for some processes out, for another peer. Barriers are dropped, because they belong to a link.
    /// </summary>
    /// <param name="includes">Selects the processes. Null stands for records that only name the address.</param>
    public List<Waiting<OutboundWireRecord>> Take(Func<PeerProcess?, bool> includes)
    {
        var records = Remove(waiting => includes(waiting.Message.Process));
        Processes.Remove(includes);
        foreach (var waiting in records)
        {
            OnLeft(waiting.Message, isSent: waiting.Message.Kind != WireRecordKind.Barrier);
            limits.Release(waiting.Message);

            // Latches open in the order of their numbers, so the other peer gives it a new one.
            if (waiting.Message is { Kind: not WireRecordKind.Barrier, Checkpoint: { IsQueued: false } checkpoint })
                checkpoint.Number = 0;
        }
        return [.. records.Where(waiting => waiting.Message.Kind != WireRecordKind.Barrier)
            .Select(waiting => waiting with { Lane = waiting.Message.HomeOf(waiting.Lane) })];
    }

    /// <summary>Lets all lanes wait until <see cref="ResumeAll"/>.</summary>
    public void PauseAll()
    {
        for (var lane = 0; lane < local.Protocol.LaneCount; lane++)
            Pause(lane);
    }

    /// <summary>Ends the pause, and puts records of <see cref="Take"/> before all others.</summary>
    public void ResumeAll(List<Waiting<OutboundWireRecord>> first)
    {
        first.ForEach(waiting => limits.TryReserve(waiting.Message, isForced: true));
        for (var lane = 0; lane < local.Protocol.LaneCount; lane++)
            Resume(lane, first.FindAll(waiting => waiting.Lane == lane));
    }

    /// <summary>Makes dead letters of the waiting messages.</summary>
    /// <param name="why">The reason.</param>
    /// <param name="includesSystem">Whether to give up system messages, too.</param>
    /// <param name="until">Messages that were sent after this time stay.</param>
    public void GiveUp(Rejection why, bool includesSystem, long until = long.MaxValue)
    {
        var records = Remove(waiting => waiting.Since <= until && (includesSystem || !waiting.Message.IsSystem));
        records.ForEach(waiting => OnLeft(waiting.Message, isSent: false));
        limits.GiveUp(records, why);
    }

    /// <summary>
    /// Gives up the application's messages if too many wait for a node whose port is closed. New ones are never refused for that
    /// reason, because the node may just have restarted.
    /// </summary>
    /// <param name="until">Messages that were sent after this time stay.</param>
    public void LimitForClosedPort(long until)
    {
        var limit = local.Limits.ForClosedPorts;
        if (!IsTooLongForClosedPort)
            return;
        _limitedUntil = until;

        var records = Remove(waiting => waiting.Since <= until && IsExpendable(waiting));
        var why = $"nothing listens at its node's port, and more than {SettingUnits.Format(limit)} of messages have waited";
        limits.GiveUp(records, new(UnsentReason.NoAnswer, why));
    }

    /// <summary>
    /// Gives up the application's messages to this silent node, because those to other nodes need their memory.
    /// </summary>
    /// <param name="bytes">How much memory they need.</param>
    public void GiveWay(long bytes)
    {
        var records = Remove(IsNeeded);
        limits.GiveUp(records, new(UnsentReason.QueueFull, "its node doesn't answer, and other nodes need the memory"));

        bool IsNeeded(Waiting<OutboundWireRecord> waiting)
        {
            if (bytes <= 0 || !IsExpendable(waiting))
                return false;
            bytes -= waiting.Message.Size;
            return true;
        }
    }

    /// <summary>How a record travels. A flow only leads to its own process.</summary>
    public ProcessWay WayOf(in OutboundWireRecord record) =>
        peer.Process is null ? Processes.WayOf(record.Process) : ProcessWay.Address;

    /// <summary>Takes records from the beginning of a lane, which will return there.</summary>
    public List<Waiting<OutboundWireRecord>> Lend(int lane, Func<Waiting<OutboundWireRecord>, bool> includes, int maximum)
    {
        var records = RemoveFirst(lane, includes, maximum);
        SystemMessages -= records.Count(waiting => waiting.Message.IsSystemMessage);
        return records;
    }

    /// <summary>Refuses all later messages, and gives up those that are being prepared. The caller gives up the others.</summary>
    public void Refuse(Rejection why, MonotonicNanos now)
    {
        _refusal = why;
        Collect(now, closes: true);
        Writer.GiveUp(why);
    }

    protected override void Wake() => peer.Wake();

    protected override long SizeOf(in OutboundWireRecord message) => message.Size;

    protected override void OnArrived(in Waiting<OutboundWireRecord> waiting)
    {
        var message = waiting.Message;
        _newest = Math.Max(_newest, waiting.Since);
        if (waiting.Lane == LaneChoice.AllLanes)
            _selections ??= new(this, peer, local.Protocol.LaneCount);
        if (Watches is not null)
            Watches.OnMessage(message.Message);
        else
            Processes.Add(message.Process, waiting.Lane, waiting.Since);

        // In the order of arrival, because latches open in the order of their numbers.
        if (message is { Kind: not WireRecordKind.Barrier, Checkpoint: { Number: 0 } checkpoint })
            checkpoint.Number = checkpoints.Next();
        SystemMessages += message.IsSystemMessage ? 1 : 0;

        // Later, another process may run there, and nobody could tell it from the one that has asked.
        if (message.Asker is { Uid: 0 })
            peer.Snapshot.Link?.Route.CheckSoon();
    }

    protected override bool TryQueue(in Waiting<OutboundWireRecord> waiting)
    {
        var (record, known) = (waiting.Message, peer.Snapshot);
        if (known.IsInDoubt || _selections?.Holds(waiting) == true)
            return false;
        if (WayOf(record) is not ProcessWay.Address and var way)
            return way == ProcessWay.Nowhere && Drop(waiting, Rejection.OtherProcess);
        if (IsAbandoned(waiting))
            return Drop(waiting, Rejection.AskEnded);

        // A process that stands in for the address has no callers with such names.
        if (peer.Process is not null && record.Process is null && record.Asker is not null)
            return Drop(waiting, Rejection.AskerEnded);
        if (record.Asker is { } asker
            && known.Reader?.Lifetime.Admits(asker, waiting.Since) is not true and var isAdmitted)
        {
            return isAdmitted == false && Drop(waiting, Rejection.AskerEnded);
        }
        if (record.AsObject is not null || AwaitsAnswer(waiting))
            return false;
        switch (WireRecordWriter.Send(record, waiting.Lane, known))
        {
            case SendResult.Accepted:
                // The second part of a barrier may wait in a lane that has had its turn.
                if (record.Kind == WireRecordKind.Barrier)
                    Wake();
                HasSentSystemMessage |= record.IsSystemMessage;
                OnLeft(waiting.Message, isSent: true);
                limits.Release(waiting.Message);
                return true;
            case SendResult.TooLarge:
                return Drop(waiting, WaitingMessages.TooLargeFor(known, record));
            default:
                return false;
        }
    }

    protected override bool TrySendOverAkkaRemote(in Waiting<OutboundWireRecord> waiting)
    {
        var record = waiting.Message;
        if (WayOf(record) != ProcessWay.Address)
            return Drop(waiting, Rejection.OtherProcess);
        if (IsAbandoned(waiting))
            return Drop(waiting, Rejection.AskEnded);
        if (record.Asker is { } asker && !peer.NoProcessTimes.AdmitsOverAkkaRemote(asker, waiting.Since, local.Timeouts.Gate))
            return Drop(waiting, Rejection.AskerEnded);
        if (record.Message is StoredMessage)
            return false;
        if (record.HasMessage && !akka.TrySend(record.Message, record.Sender, record.Recipient))
            return Drop(waiting, Rejection.ShuttingDown);
        if (record.AsObject is { Statistics: { } statistics, Sequence: var sequence })
            statistics.OnSerialized(new(record.Message, record.Sender, record.Recipient, sequence), size: 0);

        // Other parts of its checkpoint may still travel over this transport.
        OnLeft(record, isSent: false);
        limits.Release(record);
        return true;
    }

    // A part of a checkpoint stays, because the same process may answer again.
    private static bool IsExpendable(in Waiting<OutboundWireRecord> waiting) =>
        waiting is { Lane: not LaneIds.Control, Message: { IsSystem: false, Checkpoint: null } };

    private bool AwaitsAnswer(in Waiting<OutboundWireRecord> waiting)
    {
        var isLimited = waiting.Lane != LaneIds.Control && limits.NeedsAnswer(waiting.Message.Size);
        return isLimited && !peer.Snapshot.Link!.Connection.HasAnsweredOrAsk(waiting.Since);
    }

    /// <summary>Whether nobody waits for the answer to a request that DotNetty would have dropped.</summary>
    private bool IsAbandoned(in Waiting<OutboundWireRecord> waiting) =>
        waiting.Since <= peer.NoProcessTimes.Refused && Callers.HasEnded(local, TracedSender.Remove(waiting.Message.Sender));

    private bool TryAddReserved(in OutboundWireRecord record, int lane)
    {
        var isAdded = false;
        try
        {
            isAdded = TryAdd(limits.Shrink(record, lane), lane, local.Clock.Now.Value);
            return isAdded;
        }
        finally
        {
            if (!isAdded)
                limits.Release(record);
        }
    }

    /// <summary>A message that can never be sent must not block its lane.</summary>
    private bool Drop(in Waiting<OutboundWireRecord> waiting, Rejection why)
    {
        OnLeft(waiting.Message, isSent: false);
        limits.GiveUp([waiting], why);
        return true;
    }

    private void OnLeft(in OutboundWireRecord record, bool isSent)
    {
        SystemMessages -= record.IsSystemMessage ? 1 : 0;
        if (!isSent)
            record.Checkpoint?.Cancel();
    }
}
