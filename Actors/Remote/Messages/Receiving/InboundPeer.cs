using System.Diagnostics.CodeAnalysis;
using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The receiving side of a connection: its lanes, and the checkpoints between them. The transport's thread adds records, and the
/// lanes deliver them on other threads.
/// </summary>
internal sealed class InboundPeer : Origin, IAkkaReceiver
{
    private readonly MessageReceiver _receiver;
    private readonly LocalNode _local;
    private readonly InboundLane?[] _lanes;
    private readonly DialerTie? _tie;
    private readonly Lock _lock = new();
    private ulong _openLatch;
    private readonly PriorityQueue<Action, ulong> _afterMarker = new();

    // Whether records were added that the lanes haven't been woken for.
    private bool _hasNew;

    // How many lanes of the dialer's earlier connection haven't delivered their messages, and whether the control lane is one of
    // them.
    private int _earlierLanes;
    private volatile bool _awaitsControl;

    /// <param name="receiver">Creates the lanes.</param>
    /// <param name="local">This node.</param>
    /// <param name="link">The connection.</param>
    /// <param name="process">The dialer's process; null if messages never use its flow.</param>
    /// <param name="turn">That of the dialer's node.</param>
    /// <param name="events">Those of this node.</param>
    /// <param name="previous">
    /// The last connection of the same incarnation; null if there is none. What has arrived on it is delivered first, even if it
    /// hasn't ended.
    /// </param>
    public InboundPeer(
        MessageReceiver receiver, LocalNode local, InboundLink link, PeerProcess? process, SerializerTurn turn,
        LifecycleEvents events, InboundPeer? previous)
        : base(link, process)
    {
        _receiver = receiver;
        _local = local;
        Turn = turn;
        _lanes = new InboundLane?[LaneIds.FirstOrdinary + link.Connection.Peer.OrdinaryLanes];
        link.Connection.IsPaused = id => link.Connection.Memory[id].MustPause();
        link.Connection.Separate = (id, beginning) => HeaderReader.Separate(beginning, _lanes[id]?.Headers);
        _tie = DialerTie.Create(local, link, events.Associations);
        if (previous is not null)
        {
            previous._tie?.OnEnded(hasSaidGoodbye: false);
            _earlierLanes = previous._lanes.Length;
            _awaitsControl = true;
            previous.AfterDelivery(OnEarlierDelivered);
        }
        if (events.HasWaiting)
            DeliverAfter(events.PublishWaiting);
    }

    public SerializerTurn Turn { get; }

    // Twice, because a lane may schedule an earlier one, and end between the looks at them.
    public bool IsIdle => AreLanesIdle() && AreLanesIdle();

    /// <summary>Called by the transport's thread.</summary>
    public void OnMessage(in InboundMessage message)
    {
        if (message.Lane < 0)
        {
            // Remoting doesn't use unreliable messages.
            _local.Counters.Count(Verdict.BadEnvelope);
            return;
        }
        _hasNew = true;
        LaneOf(message.Lane).Queue.Add(message);
    }

    public void OnBatchEnd()
    {
        if (_hasNew)
            Publish();
    }

    public long OnTurn(MonotonicNanos now) => _tie is null || HasEnded ? Deadline.Never : _tie.OnTurn(now);

    /// <summary>Decompresses a payload. Accepts any bytes, but none if this node doesn't allow compression.</summary>
    /// <param name="compressed">The compressed payload.</param>
    /// <param name="length">The length that the peer claims.</param>
    /// <param name="payload">The payload; null if it is invalid.</param>
    public bool TryDecompress(ReadOnlySpan<byte> compressed, ulong length, [NotNullWhen(true)] out byte[]? payload)
    {
        payload = null;
        var compression = Link.Connection.Compression;
        if (!CompressedFormat.IsAllowed(compression, length, compressed.Length, _local.Settings.MaximumMessageSize))
            return false;
        var target = GC.AllocateUninitializedArray<byte>((int)length);
        payload = CompressedFormat.TryDecompress(compression, compressed, target) ? target : null;
        return payload is not null;
    }

    /// <summary>
    /// The connection has ended. What has arrived is still delivered, without waiting for anything that can't arrive any more.
    /// </summary>
    public void OnEnded()
    {
        if (HasEnded)
            return;
        Publish();
        Action[] deliver;
        lock (_lock)
        {
            HasEnded = true;
            deliver = [.. _afterMarker.UnorderedItems.OrderBy(waiting => waiting.Priority).Select(waiting => waiting.Element)];
            _afterMarker.Clear();
        }
        ScheduleLanes();

        // The transport's thread may end a connection, and must not call the dispatchers of the recipients.
        if (deliver is [_, ..])
            LaneOf(LaneIds.Control).AfterDelivery(_ => Array.ForEach(deliver, action => action()));
        _tie?.HoldUntilReleased();
        var lanes = _lanes.Length;
        AfterDelivery(_ =>
        {
            if (Interlocked.Decrement(ref lanes) > 0)
                return;
            _receiver.OnDelivered(this);

            // Only now, so that the DisassociatedEvent follows the last message.
            _tie?.Release();
        });
    }

    /// <summary>
    /// Whether a lane must wait for the messages of an earlier connection. If so, it is scheduled again. The control lane waits
    /// only for control messages, because heartbeats can't wait until the application has read everything.
    /// </summary>
    public bool MustWait(bool isControl) => isControl ? _awaitsControl : Volatile.Read(ref _earlierLanes) > 0;

    /// <summary>
    /// Whether a lane may pass a latch. Latches open in the order of their numbers.
    /// If it may not, it is scheduled again when the latch opens.
    /// </summary>
    public bool IsOpen(ulong latch)
    {
        lock (_lock)
            return HasEnded || _openLatch >= latch;
    }

    public void Open(ulong latch)
    {
        lock (_lock)
            _openLatch = Math.Max(_openLatch, latch);
        ScheduleLanes();
    }

    /// <summary>Delivers a message when all lanes have passed a marker.</summary>
    public void AfterMarker(ulong marker, Action deliver)
    {
        lock (_lock)
        {
            if (!HasEnded && _afterMarker.Count < _local.Limits.SystemMessages && !HavePassed(marker))
            {
                _afterMarker.Enqueue(deliver, marker);
                return;
            }
        }
        deliver();
    }

    /// <summary>A lane has passed a marker.</summary>
    public void OnMarker()
    {
        List<Action>? deliver = null;
        lock (_lock)
        {
            while (_afterMarker.TryPeek(out _, out var marker) && HavePassed(marker))
                (deliver ??= []).Add(_afterMarker.Dequeue());
        }
        deliver?.ForEach(action => action());
    }

    public bool IsOrdinary(int id) => id >= LaneIds.FirstOrdinary && id < _lanes.Length;

    /// <returns>Null if nothing has arrived on the lane.</returns>
    public InboundLane? Find(int id) => _lanes[id];

    /// <summary>A lane has reached a barrier. Schedules the lanes that wait for it.</summary>
    public void OnBarrier(InboundLane reached)
    {
        foreach (var lane in _lanes)
        {
            if (lane?.AwaitedLane is >= 0 and { } id && _lanes[id] == reached)
                lane.Schedule();
        }
    }

    /// <summary>Adds the messages that are behind the last one in the receive buffer, with a single copy.</summary>
    public void TakeFollowing(int lane)
    {
        var following = Link.Connection.Following;
        var messages = 0;
        var length = 0;
        while (following.TryNext(out var message) && message is [>= IRemoting.FirstByte, ..])
        {
            messages++;
            length = following.Position;
        }
        if (messages > 0)
        {
            LaneOf(lane).Queue.Add(following.Until(length), messages);
            Link.Connection.Take(messages, length);
        }
    }

    // This connection may end on one thread while the next one begins on another. A lane that is replaced would wait for ever.
    private InboundLane LaneOf(int id)
    {
        if (_lanes[id] is null)
            Interlocked.CompareExchange(ref _lanes[id], _receiver.NewLane(this, id), null);
        return _lanes[id]!;
    }

    /// <summary>
    /// Calls an action for each lane when it has delivered what has arrived so far.
    /// The argument is whether it is the control lane.
    /// </summary>
    private void AfterDelivery(Action<bool> delivered)
    {
        for (var id = 0; id < _lanes.Length; id++)
        {
            var isControl = id == LaneIds.Control;
            if (_lanes[id] is null && !MustWait(isControl))
            {
                delivered(isControl);
            }
            else
            {
                // A lane without messages may still wait for those of an earlier connection.
                LaneOf(id).AfterDelivery(delivered);
            }
        }
    }

    /// <summary>Programs get the <see cref="AssociatedEvent"/> before the first message. Heartbeats don't wait for it.</summary>
    private void DeliverAfter(Action publish)
    {
        Interlocked.Increment(ref _earlierLanes);
        new OrderedCalls(_local.Messages.Execute).Add(() =>
        {
            publish();
            OnEarlierDelivered(isControl: false);
        });
    }

    private void OnEarlierDelivered(bool isControl)
    {
        if (isControl)
            _awaitsControl = false;
        if (Interlocked.Decrement(ref _earlierLanes) == 0 || isControl)
            ScheduleLanes();
    }

    private bool AreLanesIdle() => Array.TrueForAll(_lanes, lane => lane?.IsIdle != false);

    private void ScheduleLanes()
    {
        foreach (var lane in _lanes)
            lane?.Schedule();
    }

    // Every lane except bulk gets every marker.
    private bool HavePassed(ulong marker)
    {
        for (var id = 0; id < _lanes.Length; id++)
        {
            if (id != LaneIds.Bulk && (_lanes[id]?.Marker ?? 0) < marker)
                return false;
        }
        return true;
    }

    private void Publish()
    {
        var messages = 0;
        var hasWoken = false;
        for (var id = 0; id < _lanes.Length; id++)
        {
            var added = _lanes[id]?.Queue.Publish() ?? 0;
            messages += added;
            if (added > 0)
                hasWoken |= Wake(id);
        }
        _hasNew = false;
        _local.Counters.Delivered(messages);
        if (hasWoken)
            EndpointThread.OnDelivered(messages);
    }

    /// <returns>False if that waits, so that one wake-up may also serve the next message.</returns>
    private bool Wake(int id)
    {
        var lane = _lanes[id]!;
        var isWorthGathering = Link.Connection.HasBegunMessage(id) || EndpointThread.HasLargeMessages;
        if (isWorthGathering && lane.TryScheduleLater())
            return false;
        lane.Schedule();
        return true;
    }
}
