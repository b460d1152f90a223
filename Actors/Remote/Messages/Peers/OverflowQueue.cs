using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The records that wait for a peer: for its path, for room in a send queue, or for their format. System messages, markers and
/// latches always pass through here, so that only the sender's turn follows them. Owned by that turn, except for
/// <see cref="TryAdd"/>.
/// </summary>
internal sealed class OverflowQueue(
    LocalNode local, KnownPeer peer, WaitingMessages limits, AkkaCalls akka, CheckpointNumbers checkpoints)
    : Outbox<OutboundWireRecord>(local.Protocol.LaneCount)
{
    // So many records of the control lane may exceed the limits. Heartbeats wait for a turn behind each system message.
    private const int ControlReserve = 16;

    // Messages that other threads serialize, the oldest request first.
    private readonly Queue<(int Lane, Task<Waiting<OutboundWireRecord>[]> Records)> _prepared = new();

    // One lane after the other, because each would occupy a thread while it waits for the application's serializer.
    private readonly OrderedCalls _preparing = new(work => local.Messages.Execute(work));

    // Why no other object takes the messages after this one is closed.
    private Rejection? _refusal;

    // When the newest message began to wait, and up to when messages were given up because of a closed port.
    private long _newest = long.MinValue;
    private long _limitedUntil = long.MinValue;

    // Whether a record that only has its bytes may wait.
    private bool _hasStored;

    public WaitingMessages Limits => limits;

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
        if (refusal is not null)
            return false;
        if (TryAddReserved(shared, lane))
            return true;
        refusal = _refusal;
        return false;
    }

    /// <summary>Whether the first record of a lane belongs to a system message, and has waited since a time or longer.</summary>
    public bool HasSystemMessageSince(long time) => Firsts.Any(first => first.Message.IsSystem && first.Since <= time);

    /// <summary>
    /// Lets messages wait before all others of a lane. Another thread creates them, because serializers call the application.
    /// </summary>
    public void Prepare(int lane, IEnumerable<Waiting<OutboundWireRecord>> create)
    {
        Pause(lane);
        var records = new TaskCompletionSource<Waiting<OutboundWireRecord>[]>();
        _prepared.Enqueue((lane, records.Task));
        _preparing.Add(() =>
        {
            records.SetResult([.. create.Select(Reserve)]);
            Wake();
        });

        Waiting<OutboundWireRecord> Reserve(Waiting<OutboundWireRecord> waiting)
        {
            limits.TryReserve(waiting.Message, isForced: true);
            return waiting with { Message = limits.Shrink(waiting.Message, lane) };
        }
    }

    /// <summary>Puts the prepared messages into their lanes.</summary>
    public void TakePrepared()
    {
        while (_prepared.TryPeek(out var next) && next.Records.IsCompleted)
        {
            // Without a payload, a message was already reported as lost.
            var records = _prepared.Dequeue()
                .Records.Result.ToLookup(waiting => waiting.Message is { HasMessage: true, Payload: null });
            foreach (var lost in records[true])
                lost.Message.Checkpoint?.Cancel();
            Resume(next.Lane, [.. records[false]]);
        }
    }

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

    /// <summary>Creates the objects of the waiting messages again, because Akka's own remoting serializes them itself.</summary>
    public void RestoreObjects()
    {
        // Records that are being prepared must return to their lanes first. Nothing is sent until then.
        if (!_hasStored || HasPause)
            return;
        _hasStored = false;
        for (var lane = 0; lane < local.Protocol.LaneCount; lane++)
            Rework(lane, waiting => limits.Restore(waiting.Message));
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

    protected override void OnArrived(in Waiting<OutboundWireRecord> waiting)
    {
        var message = waiting.Message;
        _newest = Math.Max(_newest, waiting.Since);
        _hasStored |= message.Message is StoredMessage;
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
        var isLimited = known.IsPortClosed && waiting.Lane != LaneIds.Control;
        if (isLimited && known.Link!.Connection.AllQueuedBytes >= local.Limits.ForClosedPorts)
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
            return Drop(waiting, Rejection.NotSerializable(e));
        }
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

    protected override void SendOverAkkaRemote(in Waiting<OutboundWireRecord> waiting)
    {
        var record = waiting.Message;
        if (WayOf(record) != ProcessWay.Address)
        {
            Drop(waiting, Rejection.OtherProcess);
            return;
        }
        if (IsAbandoned(waiting))
        {
            Drop(waiting, Rejection.AskEnded);
            return;
        }
        if (record.Asker is { } asker
            && !peer.NoProcessTimes.AdmitsOverAkkaRemote(asker, waiting.Since, local.Timeouts.Gate))
        {
            Drop(waiting, Rejection.AskerEnded);
            return;
        }
        if (record.HasMessage && !akka.TrySend(record.Message, record.Sender, record.Recipient))
        {
            Drop(waiting, Rejection.ShuttingDown);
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
            Rework(lane, waiting => IsOutdated(waiting) ? Renew(waiting.Message) : waiting.Message);

        OutboundWireRecord Renew(in OutboundWireRecord record)
        {
            var whole = limits.Restore(record);
            return whole.Payload is null ? whole : encodeAgain(whole);
        }

        bool IsOutdated(Waiting<OutboundWireRecord> waiting) => waiting.Message.Reader is { } reader && reader.Uid != current.Uid;
    }

    // A part of a checkpoint stays, because the same process may answer again.
    private static bool IsExpendable(in Waiting<OutboundWireRecord> waiting) =>
        waiting is { Lane: not LaneIds.Control, Message: { IsSystem: false, Checkpoint: null } };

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

    /// <summary>Lets another thread replace each record of a lane. Later ones wait behind them.</summary>
    private void Rework(int lane, Func<Waiting<OutboundWireRecord>, OutboundWireRecord> replace) => KeepBacklog(lane, () =>
    {
        var records = Remove(waiting => waiting.Lane == lane);
        SystemMessages -= records.Count(waiting => waiting.Message.IsSystemMessage);
        if (records.Count > 0)
            Prepare(lane, Replaced());

        // One after the other, so that the memory never holds all of them twice.
        IEnumerable<Waiting<OutboundWireRecord>> Replaced()
        {
            for (var i = 0; i < records.Count; i++)
            {
                var waiting = records[i];
                records[i] = default;
                limits.Release(waiting.Message);
                yield return waiting with { Message = replace(waiting) };
            }
        }
    });

    // A flow only leads to its own process.
    private ProcessWay WayOf(in OutboundWireRecord record) =>
        peer.Process is null ? Processes.WayOf(record.Process) : ProcessWay.Address;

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
