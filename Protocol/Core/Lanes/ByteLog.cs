namespace ActorUdp.Protocol;

/// <summary>
/// The send queue of one lane: a log of records, each with a <see cref="RecordHeader"/> and a message. Any thread appends. One
/// thread, the owner, reads, frees and drops.
/// </summary>
/// <remarks>
/// <para>
/// To append, a producer reserves space in the last segment with one compare-and-swap of its <see cref="SegmentState"/>, then
/// fills and commits the record. The lock is only needed to add a segment or to change the conditions, and is never held while
/// copying. A record becomes readable when it and all records before it are committed.
/// </para>
/// <para>
/// Reserve: a segment's description (start, conditions, memory) is written before its state, which has release semantics. A
/// producer reads the state with acquire semantics, then the description, then swaps the state. The swap fails if the segment was
/// closed or reused in between. Before the owner changes the conditions, it closes the last segment. So a reservation either
/// precedes the change or fails.
/// </para>
/// <para>
/// Commit: a producer writes the first byte of its record last, with release semantics. Until then, this byte is 0. The owner
/// reads the first byte with acquire semantics. If it isn't 0, the whole record is visible.
/// </para>
/// <para>Reuse: a segment is reused only after the owner has read to its end, when all its records are committed.</para>
/// </remarks>
internal sealed class ByteLog
{
    /// <summary>
    /// The minimum size of a borrowed body in bytes. Smaller ones are copied, because each borrowed body needs a segment.
    /// </summary>
    public const int MinimumBorrowedSize = 64 << 10;

    private const int MinimumSegmentSize = 4 << 10;
    private const int MaximumSpareSegments = 1_024;

    // A log takes messages below this size, whatever the other logs of the node hold.
    public const int LeastCapacity = SegmentState.MaximumSize;

    private readonly Lock _lock = new();
    private readonly long _capacity;
    private readonly long _highWatermark;
    private readonly int _maximumMessage;
    private readonly QueueMemory _memory;

    // Where the records of overhead and batches end, and what reports subtract for them, in order. Guarded by the lock.
    private readonly Queue<(long End, int Messages, int Payload)> _overhead = new();

    // Free segments with their memory, guarded by the lock. Without them, each new segment would rent memory from the pool.
    private readonly Stack<LogSegment> _spares = new();

    // The least number of them since the last call of ReleaseUnused. Guarded by the lock.
    private int _unused;

    // Written under the lock, read by any thread.
    private LogSegment _tail;
    private long _revision = 1;

    // Guarded by the lock.
    private LogConditions _conditions;
    private bool _isSealed;

    // Written by the owner, read by any thread.
    private long _freed;

    // Used by the owner only.
    private LogReader _reader;
    private RecordCursor _cursor;

    // The end of the log at the last call of ReleaseUnused. Used by the owner only.
    private long _endAtRelease;

    /// <summary>Creates an empty log.</summary>
    /// <param name="capacity">The limit in bytes, including headers. The last accepted message may exceed it.</param>
    /// <param name="highWatermark">The high watermark as a share of the capacity.</param>
    /// <param name="maximumMessage">The largest message in bytes.</param>
    /// <param name="memory">Counts its memory. Null: it belongs to no node.</param>
    public ByteLog(long capacity, double highWatermark, int maximumMessage = int.MaxValue, QueueMemory? memory = null)
    {
        _memory = memory ?? new(MemoryBudget.Unlimited().Sending);
        _maximumMessage = maximumMessage;
        _conditions = new LogConditions(0, maximumMessage);
        _capacity = capacity;
        _highWatermark = (long)(capacity * highWatermark);
        _tail = new LogSegment(_memory);
        _reader = new LogReader(_tail);
    }

    /// <summary>Whether it has its whole capacity, also if the node's send queues are full.</summary>
    public bool IsUrgent { get; init; }

    /// <summary>Bytes that are queued, or sent and not acknowledged. Any thread; approximate while producers run.</summary>
    public long QueuedBytes => Math.Max(0, ReservedEnd.Offset - Volatile.Read(ref _freed));

    /// <summary>Whether the high watermark is reached. Any thread; approximate while producers run.</summary>
    public bool IsHigh => QueuedBytes >= Math.Min(_highWatermark, CapacityNow);

    /// <summary>Whether new messages are refused. Any thread; approximate while producers run.</summary>
    public bool IsFull => QueuedBytes >= CapacityNow;

    /// <summary>The revision that messages may require; see <see cref="Revise"/>. Any thread.</summary>
    public long Revision => Volatile.Read(ref _revision);

    /// <summary>The number of messages accepted. Any thread.</summary>
    public long AcceptedMessages => ReservedEnd.Records;

    /// <summary>The number of messages acknowledged. Exact for the owner, approximate for other threads.</summary>
    public long AcknowledgedMessages => _cursor.AcknowledgedMessages;

    /// <summary>The offset of the first byte that is neither freed nor dropped. Owner only.</summary>
    public long Start => _freed;

    /// <summary>The end of the readable bytes. Owner only.</summary>
    public long ReadableEnd => FindReadableEnd(long.MaxValue);

    /// <summary>Whether all accepted messages are freed or dropped. Owner only.</summary>
    public bool IsEmpty => ReservedEnd.Offset == _freed;

    private long CapacityNow => _memory.Node.AreQueuesFull && !IsUrgent ? Math.Min(_capacity, LeastCapacity) : _capacity;

    /// <summary>The end of the reserved records at some moment during the call. Any thread.</summary>
    private LogPosition ReservedEnd
    {
        get
        {
            while (true)
            {
                var tail = Volatile.Read(ref _tail);
                var state = tail.State;
                var end = tail.EndAt(state);
                // If the segment was reused in between, the values don't belong together.
                if (tail.IsGeneration(state.Generation))
                    return end;
            }
        }
    }

    /// <summary>Appends a message that consists of up to three parts. Any thread; no lock is held while copying.</summary>
    /// <param name="head">The first part.</param>
    /// <param name="body">The second part.</param>
    /// <param name="borrowed">The last part, as in <see cref="TryReserve"/>.</param>
    /// <param name="epoch">The epoch that the message requires, or 0 for any.</param>
    /// <param name="crossedHighWatermark">Whether it raises the log to its high watermark.</param>
    /// <param name="revision">The revision that the message requires, or 0 for any.</param>
    /// <param name="isOverhead">See <see cref="OutboundMessage.IsOverhead"/>.</param>
    /// <param name="further">See <see cref="OutboundMessage.FurtherMessages"/>.</param>
    /// <returns>Accepted, BackPressured, TooLarge, Closed or StaleEpoch.</returns>
    public SendResult Append(
        ReadOnlySpan<byte> head, ReadOnlySpan<byte> body, ReadOnlyMemory<byte> borrowed,
        ulong epoch, out bool crossedHighWatermark,
        long revision = 0, bool isOverhead = false, int further = 0)
    {
        var length = (long)head.Length + body.Length + borrowed.Length;
        crossedHighWatermark = false;
        var mayAvoidLock = length <= SegmentState.MaximumSharedMessage && !isOverhead && further == 0;
        if (mayAvoidLock && TryAppend(head, body, epoch, revision, out crossedHighWatermark) is { } appended)
            return appended;
        if (length > int.MaxValue)
            return SendResult.TooLarge;
        var result = TryReserve((int)length, out var reservation, borrowed, epoch, revision, isOverhead, further);
        if (result == SendResult.Accepted)
        {
            reservation.Fill(head, body);
            reservation.Commit();
            crossedHighWatermark = reservation.CrossedHighWatermark;
        }
        return result;
    }

    /// <summary>Reserves space for one message. Any thread.</summary>
    /// <param name="payload">The length of the message in bytes.</param>
    /// <param name="reservation">The space to fill and commit, if the message is accepted.</param>
    /// <param name="borrowed">
    /// The last part of the message, which is not copied. It must not change until it is freed or dropped. Empty, or at least
    /// <see cref="MinimumBorrowedSize"/> bytes.
    /// </param>
    /// <param name="epoch">The epoch that the message requires, or 0 for any.</param>
    /// <param name="revision">The revision that the message requires, or 0 for any.</param>
    /// <param name="isOverhead">See <see cref="OutboundMessage.IsOverhead"/>.</param>
    /// <param name="further">See <see cref="OutboundMessage.FurtherMessages"/>.</param>
    /// <returns>Accepted, BackPressured, TooLarge, Closed or StaleEpoch.</returns>
    public SendResult TryReserve(
        int payload, out LogReservation reservation, ReadOnlyMemory<byte> borrowed = default, ulong epoch = 0, long revision = 0,
        bool isOverhead = false, int further = 0)
    {
        var request = new LogRequest(payload, borrowed, epoch) { IsOverhead = isOverhead, FurtherMessages = further };
        lock (_lock)
        {
            var check = IsOutdated(revision) ? SendResult.StaleEpoch : CheckConditions(request);
            return check == SendResult.Accepted ? Reserve(request, out reservation) : Refuse(check, out reservation);
        }
    }

    /// <summary>Limits the size of new messages. Owner only.</summary>
    /// <returns>Whether a larger message may already be queued.</returns>
    public bool LimitMessageSize(int maximum)
    {
        lock (_lock)
        {
            _tail.Close();
            _conditions = _conditions with { MaximumMessageSize = Math.Min(maximum, _maximumMessage) };
            for (var segment = _reader.Head; segment is not null; segment = segment.Next)
            {
                if (segment.LargestMessage > maximum && segment.EndAt(segment.State).Offset > _freed)
                    return true;
            }
            return false;
        }
    }

    /// <summary>Refuses all further messages. Owner only.</summary>
    public void Seal()
    {
        lock (_lock)
        {
            _tail.Close();
            _isSealed = true;
        }
    }

    /// <summary>Accepts messages that require this epoch, until <see cref="DropAll"/> ends it. Owner only.</summary>
    public void BeginEpoch(ulong epoch)
    {
        lock (_lock)
        {
            _tail.Close();
            _conditions = _conditions with { Epoch = epoch };
        }
    }

    /// <summary>
    /// Refuses messages that were written for an earlier <see cref="Revision"/>, within the same epoch. Any thread.
    /// </summary>
    /// <returns>The offset before which all such messages are.</returns>
    public long Revise()
    {
        lock (_lock)
        {
            Interlocked.Increment(ref _revision);
            return _tail.EndAt(_tail.Close()).Offset;
        }
    }

    /// <summary>Whether an epoch lasts, and all its bytes before an offset are acknowledged. Any thread.</summary>
    public bool IsAcknowledged(long offset, ulong epoch)
    {
        lock (_lock)
            return _conditions.Epoch == epoch && Volatile.Read(ref _freed) >= offset;
    }

    /// <summary>Finds the end of the readable bytes. Owner only.</summary>
    /// <param name="searchLimit">The search stops at the first record that ends at or beyond this offset.</param>
    public long FindReadableEnd(long searchLimit) => _reader.FindEnd(searchLimit);

    /// <summary>Copies readable bytes. Owner only.</summary>
    public void Read(long offset, Span<byte> target)
    {
        while (!target.IsEmpty)
        {
            var piece = Slice(offset, target.Length).Span;
            piece.CopyTo(target);
            target = target[piece.Length..];
            offset += piece.Length;
        }
    }

    /// <summary>Copies the messages that lie between two offsets, until the next one would exceed a size. Owner only.</summary>
    public IEnumerable<(byte[] Message, bool IsOverhead)> CopyMessages(long start, long end, long room)
    {
        HashSet<long> overhead;
        lock (_lock)
            overhead = [.. _overhead.Where(record => record.Messages > 0).Select(record => record.End)];
        for (var at = _cursor.NextRecord(_freed); at < Math.Min(end, FindReadableEnd(end));)
        {
            var length = RecordHeader.Read(_reader.Slice(at, RecordHeader.MaximumLength).Span, out var header);
            var isCopied = at >= start;
            at += header + length;
            if (!isCopied)
                continue;
            room -= length;
            if (room < 0)
                yield break;
            var message = new byte[length];
            Read(at - length, message);
            yield return (message, overhead.Contains(at));
        }
    }

    /// <summary>Returns readable bytes without copying. They are valid until the owner frees or drops data. Owner only.</summary>
    /// <param name="offset">The offset of the first byte.</param>
    /// <param name="maximum">
    /// The maximum length; this many bytes must be readable. The result is shorter if they are not contiguous.
    /// </param>
    public ReadOnlyMemory<byte> Slice(long offset, int maximum)
    {
        var end = offset + maximum;
        Invariant.Check(offset >= _freed && end <= FindReadableEnd(end), "only readable bytes are read");
        return _reader.Slice(offset, maximum);
    }

    /// <summary>Frees the bytes before an offset, because they are acknowledged. Owner only.</summary>
    public void Free(long offset)
    {
        if (offset <= _freed)
            return;
        Invariant.Check(offset <= FindReadableEnd(offset), "only readable bytes are freed");
        _cursor.AdvanceTo(offset, _reader.Head);
        Volatile.Write(ref _freed, offset);
        if (_reader.Head.Next is { } next && next.Start <= offset)
        {
            lock (_lock)
                RemoveSegments();
        }
        if (_reader.Head.Next is null)
            ReuseHead();
    }

    /// <summary>Ends the epoch, so that later messages may take another connection. Owner only.</summary>
    /// <returns>The end of the messages that were accepted before.</returns>
    public LogPosition EndEpoch()
    {
        lock (_lock)
        {
            _conditions = _conditions with { Epoch = 0 };
            return _tail.EndAt(_tail.Close());
        }
    }

    /// <summary>Drops all accepted messages, including uncommitted ones, and ends the epoch. Owner only.</summary>
    public Dropped DropAll() => Drop(EndEpoch());

    /// <summary>Drops all messages before a position that <see cref="EndEpoch"/> has returned. Owner only.</summary>
    public Dropped Drop(in LogPosition end)
    {
        lock (_lock)
        {
            var messages = end.Records - _cursor.PassedMessages;
            var bytes = end.Payload - _cursor.PassedPayload;
            TakeOverhead(_freed);
            var overhead = TakeOverhead(end.Offset);
            _cursor.SkipTo(end);
            Volatile.Write(ref _freed, end.Offset);
            FindReadableEnd(long.MaxValue);
            RemoveSegments();
            // Segments with uncommitted records remain, but their content is not read any more.
            for (var segment = _reader.Head; segment is not null && segment.Start < end.Offset; segment = segment.Next)
                segment.ReleaseBorrowed();
            return new(messages, bytes, overhead.Messages, overhead.Bytes);
        }
    }

    /// <summary>Bytes of memory that are kept for reuse: free segments, and the last one of an empty log. Owner only.</summary>
    public long SpareBytes
    {
        get
        {
            lock (_lock)
                return _spares.Sum(segment => (long)segment.Buffer.Length) + (IsEmpty ? _tail.Buffer.Length : 0);
        }
    }

    /// <summary>
    /// Releases the memory for reuse that was never used since the last call. If the log has got no message since then, that
    /// includes its last segment. Owner only.
    /// </summary>
    public void ReleaseUnused()
    {
        lock (_lock)
        {
            for (; _unused > 0; _unused--)
                _spares.Pop().ReleaseMemory();
            _unused = _spares.Count;
        }
        var end = ReservedEnd.Offset;
        if (end == _endAtRelease)
            Trim();
        _endAtRelease = end;
    }

    /// <summary>Releases the memory that an empty log keeps for reuse. Owner only; call it when the log rests.</summary>
    public void Trim()
    {
        lock (_lock)
        {
            if (ReservedEnd.Offset != _freed || ReadableEnd != _freed)
                return;
            var end = _tail.EndAt(_tail.Close());
            // A producer may have reserved space just before the segment was closed.
            if (end.Offset != _freed)
                return;
            RemoveSegments();
            _tail.ReleaseMemory();
            while (_spares.TryPop(out var spare))
                spare.ReleaseMemory();
            _unused = 0;
            _overhead.Clear();
            _overhead.TrimExcess();
        }
    }

    /// <summary>Appends a small message to the last segment without the lock.</summary>
    /// <returns>Null if that isn't possible. <see cref="TryReserve"/> then adds a segment, or refuses the message.</returns>
    private SendResult? TryAppend(
        ReadOnlySpan<byte> head, ReadOnlySpan<byte> body, ulong epoch, long revision, out bool crossedHighWatermark)
    {
        var payload = head.Length + body.Length;
        var header = RecordHeader.LengthFor(payload);
        var size = header + payload;
        crossedHighWatermark = false;
        while (true)
        {
            var tail = Volatile.Read(ref _tail);
            var state = tail.State;
            var queued = tail.Start + state.Used - Volatile.Read(ref _freed);
            if ((epoch != 0 && epoch != tail.Epoch) || payload > tail.MaximumMessageSize
                || !state.HasRoom(size, header, tail.Capacity))
            {
                return null;
            }
            if (IsOutdated(revision))
                return SendResult.StaleEpoch;
            if (queued >= _capacity)
            {
                // If the segment was reused in between, the values don't belong together.
                if (tail.IsGeneration(state.Generation))
                    return SendResult.BackPressured;
                continue;
            }
            if (payload > tail.LargestMessage)
                tail.RaiseLargestMessage(payload);
            if (!tail.TryExchange(state, state.With(size, header)))
                continue;
            var record = tail.Buffer.AsSpan(state.Used, size);
            RecordHeader.WriteRecordAfterFirstByte(record, header, payload, head, body);
            Volatile.Write(ref record[0], RecordHeader.FirstByte(header, payload));
            crossedHighWatermark = CrossesHighWatermark(queued, size);
            return SendResult.Accepted;
        }
    }

    private bool IsOutdated(long revision) => revision != 0 && revision != Revision;

    private SendResult CheckConditions(scoped in LogRequest request)
    {
        if (request.Epoch != 0 && request.Epoch != _conditions.Epoch)
            return SendResult.StaleEpoch;
        if (_isSealed)
            return SendResult.Closed;
        return request.Payload > _conditions.MaximumMessageSize ? SendResult.TooLarge : SendResult.Accepted;
    }

    private SendResult Reserve(scoped in LogRequest request, out LogReservation reservation)
    {
        while (true)
        {
            var state = _tail.State;
            var queued = _tail.EndAt(state).Offset - Volatile.Read(ref _freed);
            if (queued >= CapacityNow)
                return Refuse(SendResult.BackPressured, out reservation);
            if (!request.IsSmall)
            {
                // Other producers may reserve space until the segment is closed. Their records come first.
                _tail.Close();
                AddSegment(request);
                NoteOverhead(request, _tail.Start);
                reservation = request.ReserveIn(_tail, 0, CrossesHighWatermark(queued, request.Size));
                return SendResult.Accepted;
            }
            if (!state.HasRoom(request.Size, request.Header, _tail.Capacity))
            {
                _tail.Close();
                AddSegment(request);
                continue;
            }
            _tail.RaiseLargestMessage(request.Payload);
            if (!_tail.TryExchange(state, state.With(request.Size, request.Header)))
                continue;
            NoteOverhead(request, _tail.Start + state.Used);
            reservation = request.ReserveIn(_tail, state.Used, CrossesHighWatermark(queued, request.Size));
            return SendResult.Accepted;
        }
    }

    private void NoteOverhead(scoped in LogRequest request, long start)
    {
        if (!request.IsOverhead && request.FurtherMessages == 0)
            return;
        TakeOverhead(Volatile.Read(ref _freed));
        var end = start + request.Size;
        _overhead.Enqueue(request.IsOverhead ? (end, 1, request.Payload) : (end, -request.FurtherMessages, 0));
    }

    /// <summary>Forgets the records of overhead that end up to an offset, and counts them.</summary>
    private (long Messages, long Bytes) TakeOverhead(long end)
    {
        long messages = 0, bytes = 0;
        while (_overhead.TryPeek(out var first) && first.End <= end)
        {
            messages += first.Messages;
            bytes += _overhead.Dequeue().Payload;
        }
        return (messages, bytes);
    }

    /// <summary>Adds a segment for a message after the last one, which must be closed.</summary>
    private void AddSegment(scoped in LogRequest request)
    {
        var segment = _spares.TryPop(out var spare) ? spare : new LogSegment(_memory);
        _unused = Math.Min(_unused, _spares.Count);
        var state = _tail.State;
        var end = _tail.EndAt(state);
        if (request.IsSmall)
        {
            var wanted = Math.Clamp(state.Used * 2, MinimumSegmentSize, SegmentState.MaximumSize);
            segment.BeginShared(end, _conditions, Math.Max(request.Size, wanted));
        }
        else
        {
            segment.BeginDedicated(end, _conditions, request.Size, request.Payload, request.Borrowed);
        }
        _tail.Next = segment;
        Volatile.Write(ref _tail, segment);
    }

    /// <summary>Reuses the memory of the only segment, so that a log that often becomes empty needs no other.</summary>
    private void ReuseHead()
    {
        var head = _reader.Head;
        var state = head.State;
        if (head.Start + head.DedicatedSize <= _freed)
            head.ReleaseBorrowed();
        if (head.DedicatedSize > LogSegment.MaximumPooledSize || !_memory.Node.KeepsSpares)
        {
            Trim();
            return;
        }
        if (state.IsClosed || !state.CanBeReused || state.Used < head.Capacity / 2 || head.Start + state.Used != _freed)
            return;
        lock (_lock)
        {
            if (!ReferenceEquals(_tail, head) || !head.TryExchange(state, state.AsClosed()))
                return;
            head.BeginShared(head.EndAt(state), _conditions, head.Capacity);
        }
    }

    /// <summary>
    /// Removes segments that are freed or dropped. Those with uncommitted records stay, because a producer writes to them.
    /// </summary>
    private void RemoveSegments()
    {
        while (_reader.TryRemoveHead(_freed) is { } segment)
        {
            segment.Clear();
            var isWanted = _spares.Count < MaximumSpareSegments && _memory.Node.KeepsSpares;
            if (isWanted && segment.State.CanBeReused)
                _spares.Push(segment);
            else
                segment.ReleaseMemory();
        }
    }

    private bool CrossesHighWatermark(long queued, int size) => queued < _highWatermark && queued + size >= _highWatermark;

    private static SendResult Refuse(SendResult result, out LogReservation reservation)
    {
        reservation = default;
        return result;
    }
}
