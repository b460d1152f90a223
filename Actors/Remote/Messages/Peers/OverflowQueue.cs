using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The records that wait for a peer: for its path, for room in a send queue, or for their format. System messages, markers and
/// latches always pass through here, so that only the sender's turn follows them. Owned by that turn, except for
/// <see cref="TryHold"/>.
/// </summary>
internal sealed class OverflowQueue(
    LocalNode local, KnownPeer peer, WaitingMessages limits, AkkaCalls akka, CheckpointNumbers checkpoints)
    : Outbox<OutboundWireRecord>(local.Protocol.LaneCount)
{
    // So many records of the control lane may exceed the limits. Heartbeats wait for a turn behind each system message.
    private const int ControlReserve = 16;

    // Messages that other threads serialize, the oldest request first.
    private readonly Queue<(int Lane, Task<Held<OutboundWireRecord>[]> Records)> _prepared = new();

    // Why no other object takes the messages after this one is closed.
    private Rejection? _refusal;

    public WaitingClaims Claims { get; } = new();

    /// <summary>Null if the peer's link dials the address.</summary>
    public FlowWatches? Watches { get; } = peer.Claimant is null ? null : new(local);

    /// <summary>How many system messages wait.</summary>
    public int SystemMessages { get; private set; }

    /// <summary>Whether the connection may have system messages that aren't confirmed. The node resets it.</summary>
    public bool HasSentSystemMessage { get; set; }

    /// <inheritdoc cref="WaitingMessages.HasDeadLetters"/>
    public bool HasDeadLetters => limits.HasDeadLetters;

    /// <summary>Lets a record wait. Any thread.</summary>
    /// <param name="record">The record.</param>
    /// <param name="lane">Its lane.</param>
    /// <param name="refusal">Why it can't wait; null if the peer is only retired.</param>
    public bool TryHold(in OutboundWireRecord record, int lane, out Rejection? refusal)
    {
        // A record that only waits for a turn gets the room of the queue that will take it. That of Akka's remoting has no limit.
        var known = peer.Snapshot;
        var isForced = known.IsPlain || (lane == LaneIds.Control && CountOf(lane) < ControlReserve);
        var hasRoom = known.Responds && !known.Link!.Connection.IsFull(lane);
        refusal = record.IsSystemMessage && known.RefusesSystemMessages
            ? new(UnsentReason.QueueFull, "too many system messages already wait for this node")
            : limits.TryReserve(record, isForced, extra: hasRoom ? local.Settings.OrdinarySendQueue : 0);
        if (refusal is not null)
            return false;
        if (TryAdd(record, lane, local.Clock.Now.Value))
            return true;
        limits.Release(record);
        refusal = _refusal;
        return false;
    }

    /// <summary>Whether the first record of a lane belongs to a system message, and has waited since a time or longer.</summary>
    public bool HoldsSystemMessageSince(long time) => Firsts.Any(first => first.Message.IsSystem && first.Since <= time);

    /// <summary>
    /// Lets messages wait before all others of a lane. Another thread creates them, because serializers call the application.
    /// </summary>
    public void Prepare(int lane, IEnumerable<Held<OutboundWireRecord>> create)
    {
        Pause(lane);
        var records = new TaskCompletionSource<Held<OutboundWireRecord>[]>();
        _prepared.Enqueue((lane, records.Task));
        local.Messages.Execute(new ActionRunnable(() =>
        {
            Held<OutboundWireRecord>[] created = [.. create];
            Array.ForEach(created, held => limits.TryReserve(held.Message, isForced: true));
            records.SetResult(created);
            Wake();
        }));
    }

    /// <summary>Puts the prepared messages into their lanes.</summary>
    public void TakePrepared()
    {
        while (_prepared.TryPeek(out var next) && next.Records.IsCompleted)
        {
            // Without a payload, a message was already reported as lost.
            var records = _prepared.Dequeue()
                .Records.Result.ToLookup(held => held.Message is { HasMessage: true, Payload: null });
            foreach (var lost in records[true])
                lost.Message.Checkpoint?.Cancel();
            Resume(next.Lane, [.. records[false]]);
        }
    }

    /// <summary>Takes the records for some processes out, for another peer. Barriers are dropped, because they belong to a link.</summary>
    /// <param name="includes">Selects the processes. Null stands for records that only name the address.</param>
    public List<Held<OutboundWireRecord>> Take(Func<Claimant?, bool> includes)
    {
        var records = Remove(held => includes(held.Message.Claimant));
        Claims.Remove(includes);
        foreach (var held in records)
        {
            OnLeft(held.Message, isSent: held.Message.Kind != WireRecordKind.Barrier);
            limits.Release(held.Message);

            // Latches open in the order of their numbers, so the other peer gives it a new one.
            if (held.Message is { Kind: not WireRecordKind.Barrier, Checkpoint: { IsQueued: false } checkpoint })
                checkpoint.Number = 0;
        }
        return [.. records.Where(held => held.Message.Kind != WireRecordKind.Barrier)
            .Select(held => held with { Lane = held.Message.HomeOf(held.Lane) })];
    }

    /// <summary>Lets all lanes wait until <see cref="ResumeAll"/>.</summary>
    public void PauseAll()
    {
        for (var lane = 0; lane < local.Protocol.LaneCount; lane++)
            Pause(lane);
    }

    /// <summary>Ends the pause, and puts records of <see cref="Take"/> before all others.</summary>
    public void ResumeAll(List<Held<OutboundWireRecord>> first)
    {
        first.ForEach(held => limits.TryReserve(held.Message, isForced: true));
        for (var lane = 0; lane < local.Protocol.LaneCount; lane++)
            Resume(lane, first.FindAll(held => held.Lane == lane));
    }

    /// <summary>Makes dead letters of the waiting messages.</summary>
    /// <param name="why">The reason.</param>
    /// <param name="includesSystem">Whether to give up system messages, too.</param>
    /// <returns>The number of messages, without system messages.</returns>
    public int GiveUp(Rejection why, bool includesSystem)
    {
        var records = Remove(held => includesSystem || !held.Message.IsSystem);
        records.ForEach(held => OnLeft(held.Message, isSent: false));
        var count = records.Count(held => held.Message is { HasMessage: true, IsSystem: false });
        limits.GiveUp(records, why);
        return count;
    }

    /// <summary>
    /// Gives up the application's messages if too many wait for a node whose port is closed. New ones are never refused for that
    /// reason, because the node may just have restarted.
    /// </summary>
    public void LimitForClosedPort()
    {
        var limit = local.Limits.ForClosedPorts;
        if (limits.Bytes <= limit)
            return;

        // A part of a checkpoint stays, because the same process may answer again.
        var records = Remove(held => held is { Lane: not LaneIds.Control, Message: { IsSystem: false, Checkpoint: null } });
        var why = $"nothing listens at its node's port, and more than {SettingUnits.Format(limit)} of messages have waited";
        limits.GiveUp(records, new(UnsentReason.NoAnswer, why));
    }

    /// <summary>Refuses all later messages, and gives up those that are being prepared. The caller gives up the others.</summary>
    public void Refuse(Rejection why, MonotonicNanos now)
    {
        _refusal = why;
        Collect(now, closes: true);
        while (_prepared.TryDequeue(out var late))
            late.Records.ContinueWith(records => limits.GiveUp([.. records.Result], why), TaskScheduler.Default);
    }

    protected override void Wake() => peer.Wake();

    protected override long SizeOf(in OutboundWireRecord message) => message.Size;

    protected override void OnArrived(in Held<OutboundWireRecord> held)
    {
        var message = held.Message;
        if (Watches is not null)
            Watches.OnMessage(message.Message);
        else
            Claims.Add(message.Claimant, held.Lane, held.Since);

        // In the order of arrival, because latches open in the order of their numbers.
        if (message is { Kind: not WireRecordKind.Barrier, Checkpoint: { Number: 0 } checkpoint })
            checkpoint.Number = checkpoints.Next();
        SystemMessages += message.IsSystemMessage ? 1 : 0;

        // Later, another process may run there, and nobody could tell it from the one that has asked.
        if (message.Asker is { Uid: 0 })
            peer.Snapshot.Link?.Route.CheckSoon();
    }

    protected override bool TryQueue(in Held<OutboundWireRecord> held)
    {
        var (record, known) = (held.Message, peer.Snapshot);
        if (WayOf(record) is not ClaimWay.Address and var way)
            return way == ClaimWay.Nowhere && Drop(held, Rejection.OtherProcess);

        // A process that stands in for the address has no callers with such names.
        if (peer.Claimant is not null && record.Claimant is null && record.Asker is not null)
            return Drop(held, Rejection.AskerEnded);
        if (record.Asker is { } asker
            && known.Reader?.Lifetime.Admits(asker, held.Since) is not true and var isAdmitted)
        {
            return isAdmitted == false && Drop(held, Rejection.AskerEnded);
        }
        if (known.IsPortClosed && held.Lane != LaneIds.Control && QueuedBytes(known.Link!) >= local.Limits.ForClosedPorts)
            return false;
        try
        {
            if (record.Choice is { } choice)
            {
                if (known.Reader is not { } reader || choice.For(reader) is not { } chosen)
                    return false;
                record = record.With(chosen);
            }
        }
        catch (Exception e)
        {
            return Drop(held, Rejection.NotSerializable(e));
        }
        switch (WireRecordWriter.Send(record, held.Lane, known))
        {
            case SendResult.Accepted:
                // The second part of a barrier may wait in a lane that has had its turn.
                if (record.Kind == WireRecordKind.Barrier)
                    Wake();
                HasSentSystemMessage |= record.IsSystemMessage;
                OnLeft(held.Message, isSent: true);
                limits.Release(held.Message);
                return true;
            case SendResult.TooLarge:
                return Drop(held, Rejection.TooLarge);
            default:
                return false;
        }
    }

    protected override void SendPlain(in Held<OutboundWireRecord> held)
    {
        var record = held.Message;
        if (WayOf(record) != ClaimWay.Address)
        {
            Drop(held, Rejection.OtherProcess);
            return;
        }
        if (record.Asker is { } asker
            && !peer.AbsenceTimes.AdmitsPlain(asker, held.Since, local.Patience.Gate))
        {
            Drop(held, Rejection.AskerEnded);
            return;
        }
        if (record.HasMessage && !akka.TrySend(record.Message, record.Sender, record.Recipient))
        {
            Drop(held, Rejection.ShuttingDown);
            return;
        }

        // Other parts of its checkpoint may still travel over this transport.
        OnLeft(record, isSent: false);
        limits.Release(record);
    }

    /// <summary>
    /// Serializes the messages of each lane again whose first one is for a process that another one has replaced.
    /// </summary>
    public void RenewOutdated(Func<OutboundWireRecord, OutboundWireRecord> encodeAgain)
    {
        if (peer.Snapshot.Reader is not { } current)
            return;
        foreach (var lane in Firsts.Where(IsOutdated).Select(first => first.Lane).ToArray())
        {
            var records = Remove(held => held.Lane == lane);
            SystemMessages -= records.Count(held => held.Message.IsSystemMessage);
            records.ForEach(held => limits.Release(held.Message));
            Prepare(lane, records.Select(held => IsOutdated(held) ? held with { Message = encodeAgain(held.Message) } : held));
        }

        bool IsOutdated(Held<OutboundWireRecord> held) => held.Message.Reader is { } reader && reader.Uid != current.Uid;
    }

    private long QueuedBytes(Endpoints.PeerLink link) => Enumerable.Range(0, local.Protocol.LaneCount).Sum(link.Connection.QueuedBytes);

    // A flow only leads to its own process.
    private ClaimWay WayOf(in OutboundWireRecord record) => peer.Claimant is null ? Claims.WayOf(record.Claimant) : ClaimWay.Address;

    /// <summary>A message that can never be sent must not block its lane.</summary>
    private bool Drop(in Held<OutboundWireRecord> held, Rejection why)
    {
        OnLeft(held.Message, isSent: false);
        limits.GiveUp([held], why);
        return true;
    }

    private void OnLeft(in OutboundWireRecord record, bool isSent)
    {
        SystemMessages -= record.IsSystemMessage ? 1 : 0;
        if (!isSent)
            record.Checkpoint?.Cancel();
    }
}
