using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// The sending side of all lanes to one peer. Queued messages outlive connections; transmission state doesn't.
/// </summary>
internal sealed class SendLanes : IRecoverySink
{
    // What a new TCP connection may send at once (RFC 6928).
    private const long LightBytes = 14_600;

    private readonly LaneSender[] _streams;
    private readonly LaneSender _control;
    private readonly LaneSender _bulk;
    private readonly UnreliableSender _unreliable;
    private readonly PriorityScheduler _scheduler;
    private readonly int _ordinaryLanes;

    // Contains each ordinary lane that has found data to send, or has lost some.
    private LaneSet _busy;

    public SendLanes(ProtocolSettings settings)
    {
        _ordinaryLanes = settings.OrdinaryLanes;
        _streams = new LaneSender[settings.LaneCount];
        Logs = new ByteLog[settings.LaneCount];
        Memory = new((settings.Memory ?? MemoryBudget.Unlimited()).Sending);
        for (var lane = 0; lane < _streams.Length; lane++)
        {
            Logs[lane] = new ByteLog(
                settings.SendQueueOf(lane), settings.HighWatermark, settings.MaximumMessageSizeOf(lane), Memory)
            {
                IsUrgent = lane == LaneIds.Control,
            };
            _streams[lane] = new LaneSender(lane, Logs[lane]);
        }
        _control = _streams[LaneIds.Control];
        _bulk = _streams[LaneIds.Bulk];
        _unreliable = new UnreliableSender(new ByteLog(settings.UnreliableSendQueue, settings.HighWatermark, memory: Memory));
        _scheduler = new PriorityScheduler(_ordinaryLanes, settings.BulkShare, settings.DatagramSize);
    }

    public int Count => _streams.Length;

    /// <summary>The send queues of the reliable lanes.</summary>
    public ByteLog[] Logs { get; }

    /// <summary>What all its logs use of the node's budget.</summary>
    public QueueMemory Memory { get; }

    public bool IsCloseAcknowledged { get; private set; }

    /// <summary>Whether the control lane has data to send.</summary>
    public bool HasControl => _control.HasSendable;

    /// <summary>Whether <see cref="FillLight"/> has data to send.</summary>
    public bool HasLight
    {
        get
        {
            foreach (var lane in _busy)
            {
                if (IsLight(Ordinary(lane)))
                    return true;
            }
            return HasControl;
        }
    }

    public bool HasSendable
    {
        get
        {
            foreach (var lane in _busy)
            {
                if (Ordinary(lane).HasSendable)
                    return true;
            }
            return _control.HasSendable || _bulk.HasSendable || _unreliable.HasSendable;
        }
    }

    /// <summary>Whether flow control stops any lane.</summary>
    public bool HasBlocked
    {
        get
        {
            foreach (var lane in _busy)
            {
                if (Ordinary(lane).IsBlocked)
                    return true;
            }
            return _control.IsBlocked || _bulk.IsBlocked;
        }
    }

    /// <summary>Whether all accepted reliable messages were acknowledged or dropped.</summary>
    public bool IsDrained
    {
        get
        {
            foreach (var stream in _streams)
            {
                if (!stream.Log.IsEmpty)
                    return false;
            }
            return true;
        }
    }

    public UnreliableSender Unreliable => _unreliable;

    public LaneSender this[int lane] => _streams[lane];

    /// <summary>The size of a full datagram.</summary>
    public int DatagramSize
    {
        get => _scheduler.DatagramSize;
        set => _scheduler.DatagramSize = value;
    }

    /// <summary>Finds new data in the logs, up to the size of a datagram for each.</summary>
    /// <param name="continuesBurst">
    /// Whether a datagram was sent at this very moment. Idle ordinary lanes then wait until the others have nothing to send.
    /// </param>
    public void FindNewData(bool continuesBurst)
    {
        _control.FindNewData();
        _bulk.FindNewData();
        if (continuesBurst)
        {
            foreach (var lane in _busy)
                Ordinary(lane).FindNewData();
            if (HasSendable)
                return;
        }
        _busy = default;
        for (var lane = 0; lane < _ordinaryLanes; lane++)
        {
            var stream = Ordinary(lane);
            stream.FindNewData();
            if (stream.HasUnsent)
                _busy.Add(lane);
        }
    }

    /// <summary>Publishes which lanes flow control blocks. Their producers need not wake the owner.</summary>
    public void PublishBlocked()
    {
        foreach (var stream in _streams)
            stream.PublishBlocked();
    }

    /// <summary>Begins a new connection.</summary>
    /// <param name="sendLimit">The initial flow control limit of each lane.</param>
    /// <param name="epoch">The epoch that messages for this connection only must have.</param>
    public void BeginConnection(long sendLimit, ulong epoch)
    {
        IsCloseAcknowledged = false;
        foreach (var stream in _streams)
            stream.BeginConnection(sendLimit, epoch);
        _unreliable.Log.BeginEpoch(epoch);
    }

    /// <summary>
    /// Holds messages that are accepted from now on, until it is known whether the peer is still the same incarnation.
    /// </summary>
    public void Hold()
    {
        foreach (var stream in _streams)
            stream.Hold();
    }

    /// <summary>Sends the held messages on the current connection.</summary>
    public void Release(ulong epoch)
    {
        foreach (var stream in _streams)
            stream.Release(epoch);
    }

    /// <summary>Refuses all further messages.</summary>
    public void Seal()
    {
        foreach (var stream in _streams)
            stream.Log.Seal();
        _unreliable.Log.Seal();
    }

    /// <summary>Releases the memory for reuse that wasn't used since the last call.</summary>
    public void ReleaseUnused()
    {
        foreach (var stream in _streams)
            stream.Log.ReleaseUnused();
        _unreliable.Log.ReleaseUnused();
    }

    /// <summary>Releases the memory that empty logs keep for reuse.</summary>
    public void Trim()
    {
        foreach (var stream in _streams)
            stream.Log.Trim();
        _unreliable.Log.Trim();
    }

    /// <summary>Drops all accepted reliable messages.</summary>
    public Dropped DropAll() => Sum(stream => stream.Log.DropAll());

    /// <summary>Drops all accepted reliable messages except held ones.</summary>
    /// <inheritdoc cref="LaneSender.DropSent" path="/param"/>
    public Dropped DropSent(DroppedCopies? copies) => Sum(stream => stream.DropSent(copies));

    /// <summary>
    /// Limits the size of messages to the peer's maximum. If a larger one is already queued, all messages of its lane are
    /// dropped, because later messages may depend on it.
    /// </summary>
    public Dropped LimitMessageSize(int maximum) =>
        Sum(stream => stream.Log.LimitMessageSize(maximum) ? stream.Log.DropAll() : default);

    /// <summary>
    /// Fills a datagram in the order of <see cref="PriorityScheduler"/>. Unreliable messages precede the lanes.
    /// </summary>
    /// <returns>Whether anything was written.</returns>
    public bool Fill(ref DatagramWriter writer, ref SentPacket packet, bool controlOnly)
    {
        var total = WriteAll(_control, ref writer, ref packet);
        if (controlOnly)
            return total > 0;
        var bulk = _scheduler.IsBulkFirst ? WriteAll(_bulk, ref writer, ref packet) : 0;
        int sent;
        while ((sent = _unreliable.TryWrite(ref writer, DatagramSize)) > 0)
            total += sent;
        var lastLane = -1;
        foreach (var ordinary in _busy.From(_scheduler.FirstLane))
        {
            sent = WriteAll(Ordinary(ordinary), ref writer, ref packet);
            if (sent == 0)
                continue;
            total += sent;
            lastLane = ordinary;
        }
        bulk += WriteAll(_bulk, ref writer, ref packet);
        total += bulk;
        _scheduler.OnDatagram(total, bulk, _bulk.HasSendable, lastLane);
        return total > 0;
    }

    /// <summary>
    /// Fills a datagram from the control lane, and from the ordinary lanes that only have a few small messages.
    /// </summary>
    /// <returns>Whether anything was written.</returns>
    public bool FillLight(ref DatagramWriter writer, ref SentPacket packet)
    {
        var total = WriteAll(_control, ref writer, ref packet);
        foreach (var lane in _busy)
        {
            if (IsLight(Ordinary(lane)))
                total += WriteAll(Ordinary(lane), ref writer, ref packet);
        }
        return total > 0;
    }

    public void OnRangeAcknowledged(in SentRange range) => _streams[range.Lane].OnAcknowledged(range);

    public void OnRangeLost(in SentRange range)
    {
        _streams[range.Lane].OnLost(range);
        if (range.Lane >= LaneIds.FirstOrdinary)
            _busy.Add(range.Lane - LaneIds.FirstOrdinary);
    }

    public void OnCloseAcknowledged() => IsCloseAcknowledged = true;

    private static bool IsLight(LaneSender stream) => stream.HasSendable && stream.Log.QueuedBytes <= LightBytes;

    private LaneSender Ordinary(int lane) => _streams[LaneIds.FirstOrdinary + lane];

    private Dropped Sum(Func<LaneSender, Dropped> drop) =>
        _streams.Aggregate(default(Dropped), (sum, stream) => sum + drop(stream));

    private static int WriteAll(LaneSender stream, ref DatagramWriter writer, ref SentPacket packet)
    {
        if (!stream.HasSendable)
            return 0;
        int total = 0, written;
        while ((written = stream.TryWrite(ref writer, ref packet)) > 0)
            total += written;
        return total;
    }
}

/// <summary>
/// Determines the order of lanes within a datagram: control, ordinary lanes in rotation, then bulk. While bulk has data to
/// send, it earns its share of each datagram. When it has earned a full datagram, it precedes the lanes.
/// </summary>
internal sealed class PriorityScheduler(int ordinaryLanes, double bulkShare, int datagramSize)
{
    // Bytes that bulk has earned and not sent.
    private double _bulkDeficit;

    /// <summary>The size of a full datagram.</summary>
    public int DatagramSize { get; set; } = datagramSize;

    /// <summary>The lane that is first in the next datagram, counted from 0.</summary>
    public int FirstLane { get; private set; }

    /// <summary>Whether bulk precedes the lanes in the next datagram.</summary>
    public bool IsBulkFirst => bulkShare > 0 && _bulkDeficit >= DatagramSize;

    /// <summary>A datagram was filled.</summary>
    /// <param name="bytes">Lane data in it.</param>
    /// <param name="bulkBytes">Data of the bulk lane in it.</param>
    /// <param name="isBulkWaiting">Whether the bulk lane has more data to send.</param>
    /// <param name="lastLane">The last ordinary lane with data in it, or -1.</param>
    public void OnDatagram(int bytes, int bulkBytes, bool isBulkWaiting, int lastLane)
    {
        if (lastLane >= 0)
            FirstLane = lastLane + 1 == ordinaryLanes ? 0 : lastLane + 1;
        _bulkDeficit = isBulkWaiting ? Math.Clamp(_bulkDeficit + bytes * bulkShare - bulkBytes, 0, 4 * DatagramSize) : 0;
    }
}

/// <summary>Sends the log of unreliable messages. Each is sent once and freed immediately.</summary>
internal sealed class UnreliableSender(ByteLog log)
{
    private long _next;

    public ByteLog Log => log;

    public long Sent { get; private set; }

    public bool HasSendable => log.FindReadableEnd(_next + 1) > _next;

    /// <summary>Writes the next message if it fits. Drops it if it doesn't even fit into an empty datagram.</summary>
    /// <param name="writer">The datagram, which may be shorter than a full one.</param>
    /// <param name="datagramSize">The size of a full datagram.</param>
    /// <returns>The size of the record that was written or dropped, or 0 if there is none or it doesn't fit.</returns>
    public int TryWrite(ref DatagramWriter writer, int datagramSize)
    {
        _next = Math.Max(_next, log.Start);
        if (!HasSendable)
            return 0;
        Span<byte> header = stackalloc byte[VarInt.MaximumLength];
        header = header[..(int)Math.Min(header.Length, log.FindReadableEnd(_next + 1) - _next)];
        log.Read(_next, header);
        var isComplete = VarInt.TryRead(header, out var payload, out var headerLength);
        Invariant.Check(isComplete, "a committed record has a complete header");
        var record = headerLength + (int)payload;
        if (writer.TryDatagram((int)payload, out var data))
        {
            log.Read(_next + headerLength, data);
            Sent++;
        }
        else if (DatagramWriter.DatagramOverhead((int)payload) + (int)payload <= datagramSize - writer.Overhead)
        {
            return 0;
        }
        // The path MTU has decreased since the message was accepted, so no datagram can carry it.
        _next += record;
        log.Free(_next);
        return record;
    }

    /// <summary>Drops all queued messages.</summary>
    public void Drop()
    {
        log.DropAll();
        _next = log.Start;
    }
}
