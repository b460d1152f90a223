using System.Runtime.CompilerServices;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// Sends the log of one reliable lane: tracks which bytes are sent, acknowledged or lost on the current connection. The log
/// outlives connections. Lane offset 0 is where the log started when the connection began.
/// </summary>
internal sealed class LaneSender(int lane, ByteLog log)
{
    /// <summary>A frame with less data waits for the next datagram, unless all remaining data fits.</summary>
    private const int MinimumFrameData = 16;

    /// <summary>
    /// New data waits until the send limit allows this many bytes or all of it. Otherwise, small increases of the limit would
    /// cause small datagrams. Receivers announce windows of at least 16 KiB, so a lane can't stay blocked.
    /// </summary>
    private const int MinimumSendWindow = 1_024;

    private readonly RangeSet _acknowledged = new();
    private readonly RangeSet _lost = new();
    private volatile bool _wasBlocked;

    // The log offset of lane offset 0.
    private long _base;

    // Where messages begin that wait until it is known which incarnation of the peer gets them; null if none do.
    private LogPosition? _held;

    // The following are lane offsets. The next new byte, the end of the acknowledged prefix, and the known end of readable
    // bytes.
    private long _next;
    private long _acknowledgedPrefix;
    private long _readable;

    public ByteLog Log => log;

    /// <summary>The flow control limit: data beyond this lane offset must not be sent.</summary>
    public long SendLimit { get; private set; }

    /// <summary>The limit in the last BLOCKED frame, or -1 to send another.</summary>
    public long ReportedLimit { get; set; } = -1;

    public long BytesRetransmitted { get; private set; }

    /// <summary>Whether there is data that flow control allows to send.</summary>
    public bool HasSendable
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => HasUnsent && IsAnyAllowed();
    }

    /// <summary>Whether data is known that must be sent, also if flow control doesn't allow it yet.</summary>
    public bool HasUnsent
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _readable > _next || !_lost.IsEmpty;
    }

    /// <summary>The lane offset of the first byte that isn't acknowledged.</summary>
    public long FirstMissing => _acknowledgedPrefix;

    /// <summary>Whether flow control prevents data from being sent.</summary>
    public bool IsBlocked
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => HasUnsent && IsAnyHeldBack();
    }

    /// <summary>The value of <see cref="IsBlocked"/> at the last <see cref="PublishBlocked"/>. Any thread.</summary>
    public bool WasBlocked => _wasBlocked;

    /// <summary>Updates <see cref="WasBlocked"/>.</summary>
    public void PublishBlocked()
    {
        var isBlocked = IsBlocked;
        // Producers read the field for each message, so avoid writes that don't change it.
        if (_wasBlocked != isBlocked)
            _wasBlocked = isBlocked;
    }

    /// <summary>Begins a new connection at the current start of the log.</summary>
    public void BeginConnection(long sendLimit, ulong epoch)
    {
        Release(epoch);
        _acknowledged.Clear();
        _lost.Clear();
        _base = log.Start;
        _next = 0;
        _readable = 0;
        _acknowledgedPrefix = 0;
        SendLimit = sendLimit;
        ReportedLimit = -1;
    }

    /// <summary>Finds new data in the log, unless a whole datagram of it is already known.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void FindNewData()
    {
        if (_readable - _next < Datagram.MaximumSize)
        {
            _readable = Math.Min(log.FindReadableEnd(_base + _next + Datagram.MaximumSize), _held?.Offset ?? long.MaxValue)
                - _base;
        }
    }

    /// <summary>Holds messages that are accepted from now on. They can't require the current epoch.</summary>
    public void Hold() => _held ??= log.EndEpoch();

    /// <summary>Sends the held messages on the connection with this epoch.</summary>
    public void Release(ulong epoch)
    {
        _held = null;
        log.BeginEpoch(epoch);
    }

    /// <summary>Drops all accepted messages except held ones, and ends the epoch.</summary>
    /// <param name="copies">Receives copies of those that have never been sent; null: no copies are needed.</param>
    public Dropped DropSent(DroppedCopies? copies)
    {
        var end = _held ?? log.EndEpoch();
        if (copies is not null)
        {
            foreach (var (message, isOverhead) in log.CopyMessages(_base + _next, end.Offset, copies.Room))
                copies.Add(lane, message, isOverhead);
        }
        return log.Drop(end);
    }

    /// <summary>Raises the flow control limit.</summary>
    /// <returns>False if the limit was already as high.</returns>
    public bool RaiseSendLimit(long limit)
    {
        if (limit <= SendLimit)
            return false;
        SendLimit = limit;
        return true;
    }

    /// <summary>Writes one STREAM frame. Lost data precedes new data.</summary>
    /// <returns>The number of bytes in the frame, or 0 if no frame was written.</returns>
    public int TryWrite(ref DatagramWriter writer, ref SentPacket packet)
    {
        if (packet.RangeCount == SentRanges.Capacity)
            return 0;
        var written = WriteLost(ref writer, ref packet);
        return written > 0 || !HasNewData(out _) ? written : WriteNew(ref writer, ref packet);
    }

    public void OnAcknowledged(in SentRange range)
    {
        _lost.Remove(range.Offset, range.End);
        if (range.Offset > _acknowledgedPrefix)
        {
            _acknowledged.Add(range.Offset, range.End);
            return;
        }
        if (range.End <= _acknowledgedPrefix)
            return;
        _acknowledgedPrefix = range.End;
        while (!_acknowledged.IsEmpty && _acknowledged.First.Start <= _acknowledgedPrefix)
        {
            _acknowledgedPrefix = Math.Max(_acknowledgedPrefix, _acknowledged.First.End);
            _acknowledged.RemoveFirst();
        }
        log.Free(_base + _acknowledgedPrefix);
    }

    public void OnLost(in SentRange range)
    {
        if (range.End > _acknowledgedPrefix)
            _lost.AddExcept(Math.Max(range.Offset, _acknowledgedPrefix), range.End, _acknowledged);
    }

    private bool IsAnyAllowed() => (!_lost.IsEmpty && _lost.First.Start < SendLimit) || HasNewData(out _);

    private bool IsAnyHeldBack()
    {
        if (!_lost.IsEmpty && _lost.First.Start >= SendLimit)
            return true;
        HasNewData(out var isBlocked);
        return isBlocked;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool HasNewData(out bool isBlocked)
    {
        var available = _readable - _next;
        isBlocked = available > 0 && SendLimit - _next < Math.Min(available, MinimumSendWindow);
        return available > 0 && !isBlocked;
    }

    private int WriteLost(ref DatagramWriter writer, ref SentPacket packet)
    {
        if (_lost.IsEmpty || _lost.First.Start >= SendLimit)
            return 0;
        var start = _lost.First.Start;
        var end = Math.Min(_lost.First.End, SendLimit);
        if (!TryWriteData(ref writer, ref packet, start, (int)Math.Min(end - start, int.MaxValue), out var length))
            return 0;
        BytesRetransmitted += length;
        _lost.Remove(start, start + length);
        return length;
    }

    private int WriteNew(ref DatagramWriter writer, ref SentPacket packet)
    {
        var room = writer.Remaining - DatagramWriter.StreamOverhead((ulong)_next, writer.Remaining);
        if (room < MinimumFrameData)
            return 0;
        var sendable = (int)Math.Min(room, Math.Min(_readable, SendLimit) - _next);
        var fits = TryWriteData(ref writer, ref packet, _next, sendable, out var length);
        Invariant.Check(fits && length == sendable, "new data fits into the room measured for it");
        _next += length;
        return length;
    }

    private bool TryWriteData(ref DatagramWriter writer, ref SentPacket packet, long start, int maximum, out int length)
    {
        length = 0;
        if (writer.Remaining < DatagramWriter.StreamOverhead((ulong)start, 0) + Math.Min(MinimumFrameData, maximum))
            return false;
        if (!writer.TryStream((byte)lane, (ulong)start, maximum, out var data))
            return false;
        length = data.Length;
        while (!data.IsEmpty)
            writer.Put(ref data, log.Slice(_base + start + length - data.Length, data.Length));
        packet.Add(lane, start, length);
        return true;
    }
}
