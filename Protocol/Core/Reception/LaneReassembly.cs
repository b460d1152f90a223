using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// The receiving side of one reliable lane: accepts its bytes in any order, and returns whole messages in order. It holds at
/// most one window of data, one message in assembly, and a limited number of gaps. If an allocation fails, the call can be
/// repeated.
/// </summary>
internal sealed class LaneReassembly
{
    /// <summary>
    /// Datagrams that would create more gaps are dropped without acknowledgement. The limit allows 7 % loss in a window of 16
    /// MiB. It bounds the time to insert a range.
    /// </summary>
    public const int MaximumHoles = 1_024;

    /// <summary>A large message is begun when so many of its bytes are there. Nearly all headers are shorter.</summary>
    private const int Beginning = 1 << 10;

    private readonly ChunkBuffer _chunks;
    private readonly RangeSet _ahead = new();
    private readonly MessageAssembly _assembly;
    private readonly LaneMemory _budget;
    private readonly AssemblyMemory _memory;
    private readonly int _maximumMessage;
    private long _contiguous;
    private long _consumed;
    private bool _holdsPayload;
    private bool _holdsAssembled;
    private byte[] _head = [];

    // The chunk that contains the last message, and its number.
    private ReadOnlyMemory<byte> _chunk;
    private long _chunkNumber = -1;

    // The next message has waited for memory since this number of completed messages.
    private long _waitingSince = -1;

    public LaneReassembly(
        int initialWindow, int maximumWindow, int maximumMessage, AssemblyMemory? memory = null, LaneMemory? budget = null)
    {
        _budget = budget ?? LaneMemory.Unlimited();
        _chunks = new(_budget.Node);
        _assembly = new(_budget.Node);
        Window = new ReceiveWindow(initialWindow, maximumWindow, _budget.Connection);
        _maximumMessage = maximumMessage;
        _memory = memory ?? new AssemblyMemory(long.MaxValue);
        _memory.Add(_assembly);
    }

    /// <summary>The lane's ID.</summary>
    public int Lane { get; init; }

    public ReceiveWindow Window { get; }

    /// <summary>Bytes consumed since the connection began. The flow control limit follows them.</summary>
    public long Consumed => _consumed;

    /// <summary>Bytes received and not consumed, in any order.</summary>
    public long Buffered => _contiguous - _consumed + _ahead.Total;

    /// <summary>The number of gaps in the received data.</summary>
    public int Holes => _ahead.Count;

    /// <summary>Bytes of memory in use.</summary>
    public long Held => _chunks.Held + _assembly.Held;

    /// <summary>Whether a message uses memory that other lanes may wait for.</summary>
    public bool IsAssembling => _assembly.IsActive;

    /// <summary>Whether all that has arrived in order belongs to a message that isn't complete.</summary>
    public bool AwaitsRest => _assembly.IsActive && _assembly.Missing > 0 && Unread == 0;

    /// <summary>Bytes received in order and not consumed.</summary>
    public long Unread => _contiguous - _consumed;

    /// <summary>The beginning of the last message if it was separated.</summary>
    public ReadOnlyMemory<byte> Head { get; private set; }

    /// <summary>The protocol violation in the lane's data, if there was one.</summary>
    public Verdict Violation { get; private set; }

    /// <summary>Checks a range before <see cref="Write"/>.</summary>
    /// <param name="offset">The offset of its first byte.</param>
    /// <param name="length">Its length in bytes.</param>
    /// <param name="pending">The number of ranges that were checked before and not written yet. Each may create a gap.</param>
    public Verdict Check(long offset, long length, int pending = 0)
    {
        var end = offset + length;
        if (end > Window.Limit)
            return Verdict.FlowControlViolation;
        return Holes + pending < MaximumHoles || offset <= _contiguous || _ahead.Touches(offset, end)
            ? Verdict.Ok
            : Verdict.TooManyHoles;
    }

    /// <summary>Writes a checked range.</summary>
    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        var end = offset + data.Length;
        if (end <= _contiguous)
            return;
        if (offset < _contiguous)
        {
            data = data[(int)(_contiguous - offset)..];
            offset = _contiguous;
        }
        if (_assembly.IsActive && offset == _consumed && _consumed == _contiguous && _ahead.IsEmpty)
        {
            Assemble(data[..Math.Min(data.Length, _assembly.Missing)]);
            data = data[(int)(_consumed - offset)..];
            offset = _consumed;
        }
        if (data.IsEmpty)
            return;
        _chunks.Write(offset, data);
        Extend(offset, end);
    }

    /// <summary>Returns the next message.</summary>
    /// <param name="payload">The message, valid until <see cref="Release"/>.</param>
    /// <param name="separate">See <see cref="InboundConnection.Separate"/>.</param>
    /// <returns>False if it is not complete, or after a violation.</returns>
    public bool TryCut(out ReadOnlyMemory<byte> payload, Separator? separate = null)
    {
        payload = default;
        Head = default;
        // The fast path for idle lanes.
        if ((_consumed == _contiguous && !_assembly.IsComplete) || Violation != Verdict.Ok || _waitingSince == _memory.Completed)
            return false;
        if (_assembly.IsActive)
            return TryAssemble(out payload);
        if (_budget.IsWaiting)
            return false;
        var available = _contiguous - _consumed;
        if (!TryReadHeader(available, out var length, out var headerLength))
            return false;
        if (length > (ulong)_maximumMessage)
            return Violate(Verdict.MessageTooLarge);
        return TryCutRecord(headerLength, (int)length, separate, out payload);
    }

    /// <summary>
    /// Returns the next message if it is whole and in the same chunk as the last one, like most small messages. Otherwise, call
    /// <see cref="Release"/> and <see cref="TryCut"/>.
    /// </summary>
    public bool TryCutNext(out ReadOnlyMemory<byte> payload)
    {
        var bytes = FollowingBytes;
        var run = new MessageRun(bytes.Span, _maximumMessage);
        if (!run.TryNext(out var message))
        {
            payload = default;
            return false;
        }
        payload = bytes.Slice(run.Position - message.Length, message.Length);
        Skip(run.Position);
        return true;
    }

    /// <summary>The messages after the last one in its chunk. <see cref="Skip"/> those that were read.</summary>
    public MessageRun Following => new(FollowingBytes.Span, _maximumMessage);

    /// <summary>Consumes messages that were read from <see cref="Following"/>.</summary>
    /// <param name="length">Their size, as in <see cref="MessageRun.Position"/>.</param>
    public void Skip(int length) => Consume(_consumed + length);

    /// <summary>Releases the memory of the last message.</summary>
    public void Release()
    {
        if (_holdsAssembled)
            ReleaseAssembled();
        if (!_holdsPayload)
            return;
        _holdsPayload = false;
        _chunks.Release(_consumed, false);
    }

    /// <summary>Releases all memory if the lane is idle.</summary>
    public void Trim()
    {
        Release();
        if (Buffered != 0)
            return;
        _chunks.Release(_consumed, true);
        _chunkNumber = -1;
        _assembly.Release();
    }

    // The bytes after the last message that are in its chunk and arrived in order.
    private ReadOnlyMemory<byte> FollowingBytes
    {
        get
        {
            if (_assembly.IsActive || ChunkBuffer.NumberOf(_consumed) != _chunkNumber)
                return default;
            var start = (int)(_consumed & (ChunkBuffer.ChunkSize - 1));
            return _chunk.Slice(start, (int)Math.Min(_contiguous - _consumed, _chunk.Length - start));
        }
    }

    // Data that arrives in order goes directly into the message.
    private void Assemble(ReadOnlySpan<byte> data)
    {
        data.CopyTo(_assembly.Append(data.Length));
        _contiguous += data.Length;
        Consume(_contiguous);
        _chunks.Release(_consumed, false);
    }

    private bool Violate(Verdict verdict)
    {
        Violation = verdict;
        return false;
    }

    private void Extend(long start, long end)
    {
        if (start > _contiguous)
        {
            _ahead.Add(start, end);
            return;
        }
        _contiguous = Math.Max(_contiguous, end);
        while (!_ahead.IsEmpty && _ahead.First.Start <= _contiguous)
        {
            _contiguous = Math.Max(_contiguous, _ahead.First.End);
            _ahead.RemoveFirst();
        }
    }

    private bool TryReadHeader(long available, out ulong length, out int headerLength)
    {
        var first = _chunks.Slice(_consumed, VarInt.MaximumLength).Span;
        if (available >= first.Length && VarInt.TryRead(first, out length, out headerLength))
            return true;
        // The header may span two chunks.
        Span<byte> header = stackalloc byte[VarInt.MaximumLength];
        header = header[..(int)Math.Min(header.Length, available)];
        _chunks.Read(_consumed, header);
        return VarInt.TryRead(header, out length, out headerLength);
    }

    private bool TryCutRecord(int headerLength, int length, Separator? separate, out ReadOnlyMemory<byte> payload)
    {
        payload = default;
        var start = _consumed + headerLength;
        var end = start + length;
        // A small message stays in its chunk until it is complete. Unread data holds the flow control limit back. A message
        // that is large compared to the window is therefore moved out. Otherwise, its rest could never be sent.
        var fitsChunk = length == 0 || start / ChunkBuffer.ChunkSize == (end - 1) / ChunkBuffer.ChunkSize;
        if (!fitsChunk || (end > _contiguous && length > Window.Size / 4))
            return TryBegin(start, length, separate) && TryAssemble(out payload);
        if (end > _contiguous)
            return false;
        if (length > 0)
        {
            payload = _chunks.Slice(start, length);
            _chunkNumber = ChunkBuffer.NumberOf(start);
            _chunk = _chunks.Slice(start & -ChunkBuffer.ChunkSize, ChunkBuffer.ChunkSize);
        }
        Consume(end);
        return true;
    }

    private bool TryBegin(long start, int length, Separator? separate)
    {
        var isLarge = length >= ChunkBuffer.ChunkSize;
        var arrived = _contiguous - start;

        // After the end of the connection, the rest of a message never comes.
        var needed = _budget.Connection.IsClosed ? length : Beginning;
        if (isLarge && arrived < needed)
            return false;
        if (!_memory.HasRoomFor(_assembly, length))
        {
            _waitingSince = _memory.Completed;
            return false;
        }
        if (isLarge && !_budget.Node.TryAdmit(_budget, length))
        {
            _assembly.Release();
            return false;
        }
        var (head, mayBeRented) = isLarge && separate is not null ? Separate(start, length, separate) : default;
        _head = head == 0 ? [] : new byte[head];
        _chunks.Read(start, _head);

        // The pool would round the buffer up, and keep it outside the budget.
        _assembly.Begin(length - head, isKept: head > 0 || _budget.IsInReserve, mayBeRented);
        Consume(start + head);
        return true;
    }

    private Separation Separate(long start, int length, Separator separate)
    {
        var inChunk = _chunks.Slice(start, (int)Math.Min(length, _contiguous - start)).Span;
        if (inChunk.Length >= Beginning)
            return separate(Lane, inChunk);
        Span<byte> beginning = stackalloc byte[Beginning];
        _chunks.Read(start, beginning);
        return separate(Lane, beginning);
    }

    // Whoever has taken the message counts it from now on.
    private void ReleaseAssembled()
    {
        _holdsAssembled = false;
        if (_budget.Admitted > 0)
            _budget.Node.Dismiss(_budget);
    }

    private bool TryAssemble(out ReadOnlyMemory<byte> payload)
    {
        payload = default;
        var available = (int)Math.Min(_contiguous - _consumed, _assembly.Missing);
        if (available > 0)
        {
            _chunks.Read(_consumed, _assembly.Append(available));
            Consume(_consumed + available);
        }
        if (_assembly.Missing > 0)
        {
            _chunks.Release(_consumed, false);
            return false;
        }
        payload = _assembly.Complete();
        _holdsAssembled = true;
        Head = _head;
        _memory.OnCompleted();
        return true;
    }

    private void Consume(long offset)
    {
        _consumed = offset;
        _holdsPayload = true;
    }
}

/// <summary>
/// Flow control for one lane. The limit follows what the application consumes. The window doubles when the
/// sender reports that it is blocked although the application keeps up. It halves while the node has little memory for windows.
/// </summary>
internal sealed class ReceiveWindow
{
    /// <summary>A window only grows to this part of the node's free memory, and shrinks above twice as much.</summary>
    private const int FreePart = 4;

    /// <summary>Each lane has so much, whatever the budget is.</summary>
    private const int Least = ChunkBuffer.ChunkSize;

    /// <summary>Each new limit is sent this many times, because these datagrams are not acknowledged.</summary>
    private const int AnnouncementsPerLimit = 3;

    private readonly int _maximumSize;
    private readonly ConnectionMemory _memory;
    private long _counted = Least;
    private int _announcementsLeft;
    private bool _isSenderBlocked;
    private long _grownLimit;

    public ReceiveWindow(int initialSize, int maximumSize, ConnectionMemory? memory = null)
    {
        _maximumSize = maximumSize;
        _memory = memory ?? LaneMemory.Unlimited().Connection;
        Size = initialSize;
        Limit = initialSize;
        Count(consumed: 0);
    }

    /// <summary>Window size in bytes.</summary>
    public int Size { get; private set; }

    /// <summary>The last announced limit. Data beyond it is rejected.</summary>
    public long Limit { get; private set; }

    private long Affordable => _memory.Node.FreeForWindows / FreePart;

    /// <summary>Whether the next acknowledgement should include the limit.</summary>
    public bool ShouldAnnounce(long consumed) => _announcementsLeft > 0 || Gain(consumed) >= Size / 16;

    /// <summary>Whether to announce immediately because the sender may be blocked.</summary>
    public bool IsUrgent(long consumed) => Gain(consumed) >= (_isSenderBlocked ? Size / 8 : Size / 2);

    /// <summary>Raises the limit to the current window and returns it.</summary>
    public long Announce(long consumed)
    {
        if (Gain(consumed) > 0)
        {
            if (Size > Least && Size > 2 * Affordable)
                Size = Math.Max(Size / 2, Least);
            Limit = Math.Max(Limit, consumed + Size);
            Count(consumed);
            _announcementsLeft = AnnouncementsPerLimit;
            _isSenderBlocked = false;
        }
        _announcementsLeft = Math.Max(0, _announcementsLeft - 1);
        return Limit;
    }

    /// <summary>
    /// The sender reported that it is blocked at <paramref name="limit"/>. The window grows once per round trip at most.
    /// </summary>
    /// <param name="limit">The limit that was too low.</param>
    /// <param name="consumed">Bytes that the application has consumed.</param>
    /// <param name="unread">
    /// Bytes waiting for the application. If there are many, the application is the bottleneck and the window stays as it is.
    /// Bytes that wait for a lost datagram don't count: lossy paths need larger windows.
    /// </param>
    public void OnSenderBlocked(long limit, long consumed, long unread)
    {
        _isSenderBlocked |= limit >= Limit;
        if (limit < _grownLimit || unread > Size / 2 || Size == _maximumSize)
            return;
        var doubled = (int)Math.Min(Size * 2L, _maximumSize);
        if (doubled > Affordable)
            return;
        Size = doubled;
        _grownLimit = consumed + Size;
        Count(consumed);
    }

    // A limit can't be taken back, so a window that has shrunk counts until the sender has used it.
    private void Count(long consumed)
    {
        var promised = Math.Max(Size, Limit - consumed);
        if (promised != _counted)
            _memory.AddWindows(promised - _counted);
        _counted = promised;
    }

    private long Gain(long consumed) => consumed + Size - Limit;
}
