using System.Buffers;
using System.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Delivers the messages of a lane in order. The transport's thread adds records in batches. An executor's thread deserializes
/// them and delivers them, so that lanes work in parallel and a slow serializer delays only its lane.
/// Others help with slow messages. For the serializers of the application, the lanes of a node take turns. After an exception,
/// the lane tries the record again. If that fails, too, it reports the message, and goes on.
/// </summary>
internal sealed class InboundLane : IRunnable
{
    private readonly LocalNode _local;
    private readonly InboundPeer _peer;
    private readonly bool _isControl;
    private readonly Delivery _delivery;
    private readonly DeliveryExecutor _executor;
    private readonly ReadAhead _ahead;
    private readonly SerializerRule _serializers;
    private readonly LaneTurn _turn;
    private readonly Action _scheduleForRecords;
    private int _isScheduled;
    private int _observers;
    private ulong _marker;
    private ulong _barrier;
    private volatile int _awaitedLane = -1;
    private volatile Stop _lastStop = Stop.Records;

    // Used by the executor's thread.
    private LaneQueue.Batch _current;
    private int _position;

    // The latch or barrier at which the lane has stopped.
    private ulong _checkpoint;

    // What the last run has thrown, and the position at which the run before it has failed; -1: it hasn't.
    private Exception? _failure;
    private int _failedAt = -1;

    public InboundLane(
        InboundPeer peer, bool isControl, RemoteRefs refs, LaneQueue queue, HeaderReader headers, Delivery delivery)
    {
        _local = refs.Local;
        _peer = peer;
        _isControl = isControl;
        Queue = queue;
        Headers = headers;
        _delivery = delivery;
        _executor = isControl ? _local.Control : _local.Messages;
        _serializers = refs.Serializers;
        _turn = new LaneTurn(peer.Turn.Lanes, Schedule, isControl);
        _scheduleForRecords = ScheduleForRecords;
        _ahead = new ReadAhead(peer, this, _turn, delivery, _executor, _local);
    }

    /// <summary>What a lane waits for. Whoever ends the wait schedules the lane again.</summary>
    private enum Stop { None, Records, EarlierConnection, Deserializer, Latch, Barrier }

    public LaneQueue Queue { get; }

    public HeaderReader Headers { get; }

    /// <summary>Whether this node follows traces.</summary>
    public bool HasTraces { get; init; }

    /// <summary>The last marker that the lane has passed.</summary>
    public ulong Marker => Volatile.Read(ref _marker);

    /// <summary>The highest barrier that the lane has reached. A lane that has ended has reached all.</summary>
    public ulong Barrier => Volatile.Read(ref _barrier);

    /// <summary>The lane that this one waits for at a barrier; -1: none.</summary>
    public int AwaitedLane => _awaitedLane;

    /// <summary>Whether the lane can deliver nothing until more records arrive.</summary>
    public bool IsIdle => Volatile.Read(ref _isScheduled) == 0 && _lastStop switch
    {
        Stop.Records => Queue.IsEmpty,
        Stop.Latch or Stop.Barrier => true,
        _ => false,
    };

    private bool IsEnding => Volatile.Read(ref _observers) > 0;

    /// <summary>Runs the lane when the transport's thread has read what is in its sockets. Called by that thread.</summary>
    /// <returns>False if the caller must schedule the lane now.</returns>
    public bool TryScheduleLater() => !_isControl && EndpointThread.TryGather(_scheduleForRecords);

    /// <summary>
    /// Calls an action when all published messages are delivered. Until then, latches are open: the message that opens one may
    /// have been lost with the connection. Thread-safe.
    /// </summary>
    /// <param name="delivered">The action. Its argument is whether this is the control lane.</param>
    public void AfterDelivery(Action<bool> delivered)
    {
        Interlocked.Increment(ref _observers);
        Queue.Add(delivered);
        Schedule();
    }

    /// <summary>Runs the lane soon, unless it is already running. Thread-safe.</summary>
    public void Schedule()
    {
        if (Interlocked.Exchange(ref _isScheduled, 1) == 0)
            _executor.Execute(this);
    }

    /// <summary>Runs the lane on this thread of its executor, unless it is already running. Thread-safe.</summary>
    public void Continue()
    {
        if (Interlocked.Exchange(ref _isScheduled, 1) == 0)
            Run();
    }

    public void Execute() => Run();

    public void Run()
    {
        Origin.Current = _peer;

        // With some dispatchers, the thread has the trace of other work.
        if (HasTraces && Activity.Current is not null)
            Activity.Current = null;
        var stop = Stop.None;
        (PendingMessage? Message, int Lane, ulong Checkpoint) awaited = default;
        try
        {
            if (_failure is not null)
                Recover(_failure);
            stop = _peer.MustWait(_isControl) ? Stop.EarlierConnection : ProcessSome();
            awaited = (_ahead.Awaited, _awaitedLane, _checkpoint);
        }
        catch (Exception e)
        {
            // It would end the process. The next run reports it, because even that may need more memory than there is now.
            _failure ??= e;
        }
        finally
        {
            _turn.Release();

            // Afterwards, another thread may run the lane.
            Origin.Current = null;
            _lastStop = stop;
            Interlocked.Exchange(ref _isScheduled, 0);
        }

        // The wait may have ended after the last look, while the lane still counted as running.
        var continues = stop switch
        {
            Stop.Records => !Queue.IsEmpty,
            Stop.EarlierConnection => !_peer.MustWait(_isControl),
            Stop.Deserializer => awaited.Message!.IsDeserialized || _turn.IsGranted,
            Stop.Latch => IsOpen(awaited.Checkpoint),
            Stop.Barrier => HasReached(awaited.Lane, awaited.Checkpoint),
            _ => true,
        };
        if (continues)
            Schedule();
        else if (_peer.Link.DeliveryWaits > 0)
            _peer.Link.Wake();
    }

    // The lane may have run meanwhile.
    private void ScheduleForRecords()
    {
        if (!Queue.IsEmpty)
            Schedule();
    }

    private bool IsOpen(ulong latch) => IsEnding || _peer.IsOpen(latch);

    private bool HasReached(int lane, ulong barrier) => _peer.Find(lane) is { } other ? other.Barrier >= barrier : IsEnding;

    private void Reach(ulong barrier)
    {
        if (barrier <= _barrier)
            return;
        Interlocked.Exchange(ref _barrier, barrier);
        _peer.OnBarrier(this);
    }

    private void Recover(Exception cause)
    {
        var services = _peer.Link.Services;
        if (_failedAt == _position && CurrentMessage() is { } record)
        {
            var detail = $"{record.Size} bytes: {cause.GetType().Name}: {cause.Message}";
            services.Reports.OnDropped(new(_peer.Link.Peer, MessageDropReason.ReceiverFailed, detail), cause: cause);
            _position = record.End;
            if (record.Latch is { } latch)
                _peer.Open(latch);
        }
        else
        {
            services.Log.Warning("Delivering a message from {Node} has failed: {Cause}", _peer.Link.Peer, cause.Message);
            _failedAt = _position;
        }
        _failure = null;
    }

    /// <summary>The record at which the lane has stopped, and the latch that it opens; null unless it has a message.</summary>
    private (long Size, int End, ulong? Latch)? CurrentMessage()
    {
        if (_position >= _current.Used)
            return null;
        var bytes = _current.Buffer.AsSpan(_position.._current.Used);
        var header = 0;
        if (_current.Payload.Array is null && VarInt.TryRead(bytes, out var length, out header))
            bytes = bytes.Slice(header, (int)length);
        var record = InboundWireRecord.Read(bytes);
        if (record is { IsValid: true, Kind: >= WireRecordKind.Marker })
            return null;
        ulong? latch = record.Kind == WireRecordKind.MessageForLatch ? record.Checkpoint : null;
        return (bytes.Length + _current.Payload.Count, _position + header + bytes.Length, latch);
    }

    private Stop ProcessSome()
    {
        var end = _local.EndOfTurn();
        do
        {
            var stop = !_current.IsEmpty || Queue.TryTake(out _current) ? ProcessBatch()
                : _ahead.IsEmpty || _ahead.TryDeliver() ? Stop.None
                : Stop.Deserializer;
            if (stop != Stop.None)
                return stop;

            // The recipients run next, while these messages are in the processor's cache. Otherwise, tens of thousands of
            // messages would wait in mailboxes, and each garbage collection would copy them.
            if (_ahead.IsEmpty)
                return Stop.Records;
        }
        while (Environment.TickCount64 < end);
        return Stop.None;
    }

    private Stop ProcessBatch()
    {
        var batch = _current;
        if (batch.Delivered is { } delivered)
        {
            if (!_ahead.TryDeliverAll())
                return Stop.Deserializer;
            _current = default;
            Interlocked.Decrement(ref _observers);
            Reach(ulong.MaxValue);
            if (_peer.HasEnded)
                Headers.End();
            delivered(_isControl);
            return Stop.None;
        }
        var stop = batch.Payload.Array is null ? ProcessRecords(batch) : ProcessLarge(batch);
        if (stop != Stop.None)
            return stop;
        _current = default;
        _position = 0;
        _failedAt = -1;
        _ahead.ReleaseAfterDelivery(batch.Size);
        return Stop.None;
    }

    private Stop ProcessLarge(in LaneQueue.Batch batch) =>
        _position < batch.Used ? Process(batch.Buffer.AsSpan(0, batch.Used), batch.Payload) : Stop.None;

    /// <summary>Processes the small records in a buffer, beginning with the one at which the lane has stopped.</summary>
    private Stop ProcessRecords(in LaneQueue.Batch batch)
    {
        while (_position < batch.Used)
        {
            VarInt.TryRead(batch.Buffer.AsSpan(_position), out var length, out var header);
            var stop = Process(batch.Buffer.AsSpan(_position + header, (int)length), payload: default);
            if (stop != Stop.None)
                return stop;
            _position += header + (int)length;
        }
        ArrayPool<byte>.Shared.Return(batch.Buffer!);
        return Stop.None;
    }

    /// <summary>Passes one record through the stages that <see cref="MessageReceiver"/> lists.</summary>
    /// <param name="bytes">The record.</param>
    /// <param name="payload">Its payload, if that is large and has an array of its own.</param>
    /// <returns>What the record must wait for. Then it is read again later.</returns>
    private Stop Process(ReadOnlySpan<byte> bytes, ArraySegment<byte> payload)
    {
        while (!_ahead.HasRoom)
        {
            if (!_ahead.TryDeliver())
                return Stop.Deserializer;
        }

        // Almost all records are ordinary messages whose header only has known numbers.
        if (payload.Array is null && Headers.ReadKnown(bytes, out var parts) is > 0 and var header)
        {
            PassOn(parts, bytes[header..]);
            return Stop.None;
        }
        var record = InboundWireRecord.Read(bytes);
        if (KeepOrder(record) is { } stop)
            return stop;
        _peer.Link.Services.Memory.Receiving.BeforeAllocation();
        var found = Headers.PartsOf(record);
        if (found is { } ordinary && record.IsOrdinary && payload.Array is null)
            PassOn(ordinary, record.Payload);
        else if (found is { } other && PendingOf(record, other, payload) is { } pending)
            PassOn(pending);
        else
            _delivery.DropInvalid(bytes.Length);
        return Stop.None;
    }

    /// <summary>Handles the records that keep the order between lanes.</summary>
    /// <returns>Null if the record must be passed on now, as a message.</returns>
    private Stop? KeepOrder(in InboundWireRecord record)
    {
        // Later messages may contain references to an actor that one with a latch creates.
        if (record.Kind != WireRecordKind.Message && !_ahead.TryDeliverAll())
            return Stop.Deserializer;
        switch (record.Kind)
        {
            case WireRecordKind.Latch when record.IsValid:
                _checkpoint = record.Checkpoint;
                return IsOpen(record.Checkpoint) ? Stop.None : Stop.Latch;
            case WireRecordKind.Marker when record.IsValid:
                Volatile.Write(ref _marker, Math.Max(_marker, record.Checkpoint));
                _peer.OnMarker();
                return Stop.None;
            case WireRecordKind.Barrier when record.IsValid && !_isControl && _peer.IsOrdinary(record.Lane):
                // A lane has reached the barrier at which it waits. So lanes can't wait for each other, whatever a peer sends.
                _checkpoint = record.Checkpoint;
                Reach(record.Checkpoint);
                _awaitedLane = HasReached(record.Lane, record.Checkpoint) ? -1 : record.Lane;
                return _awaitedLane < 0 ? Stop.None : Stop.Barrier;
            default:
                return null;
        }
    }

    /// <summary>Passes on an ordinary message from the lane's buffer. It is only copied if it must wait.</summary>
    private void PassOn(in MessageParts parts, ReadOnlySpan<byte> payload)
    {
        if (parts.Type.NeedsTurn(_serializers, _isControl))
            PassOn(new(parts.Recipient, parts.Sender, parts.Type, payload.ToArray()) { NeedsTurn = true });
        else if (!_isControl && _ahead.MustAdd(parts.Type))
            _ahead.Add(PendingMessage.Copy(parts, payload));
        else
            _delivery.FromBuffer(parts.Recipient, parts.Sender, parts.Type, payload);
    }

    /// <summary>Passes on a message whose payload has an array of its own.</summary>
    private void PassOn(PendingMessage message)
    {
        var mustWait = message.NeedsTurn
            ? !_ahead.IsEmpty || !_turn.TryTake()
            : message.Kind == WireRecordKind.Message && !_isControl && _ahead.MustAdd(message.Type);
        if (mustWait)
            _ahead.Add(message);
        else
            _delivery.FromPending(message);
    }

    /// <summary>Takes a message that is large, compressed or traced, or that concerns a checkpoint.</summary>
    /// <param name="record">Its record.</param>
    /// <param name="parts">Its header.</param>
    /// <param name="large">Its payload, if that has an array of its own. A longer array is rented.</param>
    /// <returns>Null if it can't be decompressed.</returns>
    private PendingMessage? PendingOf(in InboundWireRecord record, in MessageParts parts, ArraySegment<byte> large)
    {
        var isRented = large.Count < large.Array?.Length;
        if (isRented && record.IsOrdinary && parts.Type.Reader is { } reader)
            return PendingMessage.Rented(parts, large, reader);
        var bytes = large.Array is null ? record.Payload : large.AsSpan();
        var payload = isRented ? null : large.Array;
        var copied = (large.Array is null ? bytes.Length : 0) + (2 * record.Trace.Length);
        if (record.Length > 0 && !_peer.TryDecompress(bytes, record.Length, out payload))
            return null;
        var message = new PendingMessage(parts.Recipient, parts.Sender, parts.Type, payload ?? Payloads.Copy(bytes))
        {
            // A deployment uses the control lane, but has arguments of the application.
            NeedsTurn = parts.Type.NeedsTurn(_serializers, _isControl && record.Kind != WireRecordKind.MessageForLatch),
            Kind = record.Kind,
            Checkpoint = record.Checkpoint,
            Trace = HasTraces ? TraceFormat.Read(record.Trace) : null,
            Copied = copied + (int)record.Length,
        };
        if (isRented)
            ArrayPool<byte>.Shared.Return(large.Array!);
        return message;
    }
}
