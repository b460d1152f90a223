using System.Buffers;

namespace ActorUdp.Protocol;

/// <summary>
/// A part of a <see cref="ByteLog"/> that contains whole records. It is either shared by many small records or dedicated to one.
/// Segments are reused; each use is a new generation (<see cref="SegmentState"/>). The description doesn't change within a
/// generation.
/// </summary>
/// <param name="memory">Counts its buffer, and what it borrows.</param>
internal sealed class LogSegment(QueueMemory memory)
{
    /// <summary>
    /// Larger arrays are not pooled, because the pool would round their size up to a power of two and keep them.
    /// </summary>
    public const int MaximumPooledSize = 2 << 20;

    /// <summary>Larger arrays are released when the segment becomes free.</summary>
    private const int MaximumSpareSize = 128 << 10;

    /// <summary>An array that exceeds the required size by more than this factor is replaced.</summary>
    private const int MaximumOversize = 4;

    private LogSegment? _next;
    private ulong _state = new SegmentState().AsClosed().Word;
    private int _largestMessage;

    // The buffer is zero from this index on.
    private int _dirty;

    // Memory of the sender, which continues the buffer from this index on.
    private ReadOnlyMemory<byte> _borrowed;
    private int _borrowedAt = int.MaxValue;

    public byte[] Buffer { get; private set; } = [];

    /// <summary>The number of bytes that can be reserved.</summary>
    public int Capacity { get; private set; }

    /// <summary>The log offset of the first byte.</summary>
    public long Start { get; private set; }

    /// <summary>The epoch that messages may require.</summary>
    public ulong Epoch { get; private set; }

    /// <summary>The size limit for new messages.</summary>
    public int MaximumMessageSize { get; private set; }

    /// <summary>The number of records in the log before this segment.</summary>
    public long RecordsBefore { get; private set; }

    /// <summary>The size of the messages in these records, without headers.</summary>
    public long PayloadBefore { get; private set; }

    /// <summary>The size of the record to which the segment is dedicated, or 0 if it is shared.</summary>
    public int DedicatedSize { get; private set; }

    /// <summary>An upper limit for the size of the messages in this segment. A failed reservation may have raised it.</summary>
    public int LargestMessage => Volatile.Read(ref _largestMessage);

    public SegmentState State => new(Volatile.Read(ref _state));

    public LogSegment? Next
    {
        get => Volatile.Read(ref _next);
        set => Volatile.Write(ref _next, value);
    }

    /// <summary>Whether everything that was read before this call belongs to a generation.</summary>
    public bool IsGeneration(ulong generation)
    {
        Volatile.ReadBarrier();
        return State.Generation == generation;
    }

    /// <summary>Replaces the state if it hasn't changed since it was read.</summary>
    public bool TryExchange(SegmentState seen, SegmentState next) =>
        Interlocked.CompareExchange(ref _state, next.Word, seen.Word) == seen.Word;

    /// <summary>Prevents further reservations. The log's lock must be held.</summary>
    /// <returns>The final state of this generation.</returns>
    public SegmentState Close()
    {
        while (true)
        {
            var seen = State;
            if (seen.IsClosed || TryExchange(seen, seen.AsClosed()))
                return seen.AsClosed();
        }
    }

    /// <summary>Raises <see cref="LargestMessage"/>. Must precede the reservation.</summary>
    public void RaiseLargestMessage(int payload)
    {
        int seen;
        while ((seen = LargestMessage) < payload)
            Interlocked.CompareExchange(ref _largestMessage, payload, seen);
    }

    /// <summary>Begins a generation that many records share.</summary>
    /// <param name="start">The position of the segment in the log.</param>
    /// <param name="conditions">The conditions for new messages.</param>
    /// <param name="capacity">The minimum capacity in bytes.</param>
    public void BeginShared(in LogPosition start, in LogConditions conditions, int capacity)
    {
        Allocate(capacity);
        Describe(start, conditions, 0);
        Capacity = Math.Min(Buffer.Length, SegmentState.MaximumSize);
        Buffer.AsSpan(0, Math.Min(_dirty, Capacity)).Clear();
        _dirty = Capacity;
        DedicatedSize = 0;
        Volatile.Write(ref _state, State.NextGeneration().Word);
    }

    /// <summary>Begins a generation for one record, which is reserved immediately.</summary>
    /// <param name="start">The position of the segment in the log.</param>
    /// <param name="conditions">The conditions under which the message was accepted.</param>
    /// <param name="size">The size of the record in bytes.</param>
    /// <param name="payload">The size of the message in bytes.</param>
    /// <param name="borrowed">The last part of the message, which is not copied.</param>
    public void BeginDedicated(
        in LogPosition start, in LogConditions conditions, int size, int payload, ReadOnlyMemory<byte> borrowed)
    {
        Allocate(size - borrowed.Length);
        memory.Node.Shared.Add(borrowed);
        Describe(start, conditions, payload);
        if (!borrowed.IsEmpty)
        {
            _borrowed = borrowed;
            _borrowedAt = size - borrowed.Length;
            memory.Add(borrowed.Length);
        }
        Capacity = size;
        Buffer[0] = 0;
        _dirty = Buffer.Length;
        DedicatedSize = size;
        Volatile.Write(ref _state, State.NextGeneration().AsClosed().Word);
    }

    /// <summary>The position after the records that are reserved in a state of this segment.</summary>
    public LogPosition EndAt(SegmentState state) => DedicatedSize != 0
        ? new LogPosition(Start + DedicatedSize, RecordsBefore + 1, PayloadBefore + LargestMessage)
        : new LogPosition(Start + state.Used, RecordsBefore + state.Records, PayloadBefore + state.Payload);

    /// <summary>Returns committed bytes without copying.</summary>
    /// <param name="at">The index of the first byte.</param>
    /// <param name="maximum">The maximum length. The result is shorter if the bytes are not contiguous.</param>
    public ReadOnlyMemory<byte> Slice(int at, int maximum) => at >= _borrowedAt
        ? _borrowed.Slice(at - _borrowedAt, maximum)
        : Buffer.AsMemory(at, Math.Min(maximum, _borrowedAt - at));

    /// <summary>Prepares a closed segment for reuse. Keeps its memory unless that is large or borrowed.</summary>
    public void Clear()
    {
        ReleaseBorrowed();
        if (Buffer.Length > MaximumSpareSize)
            ReleaseMemory();
        Next = null;
    }

    /// <summary>Releases borrowed memory.</summary>
    public void ReleaseBorrowed()
    {
        if (_borrowed.IsEmpty)
            return;
        memory.Node.Shared.Remove(_borrowed);
        memory.Add(-_borrowed.Length);
        _borrowed = default;
        _borrowedAt = int.MaxValue;
    }

    /// <summary>Releases all memory of a closed segment.</summary>
    public void ReleaseMemory()
    {
        ReleaseBorrowed();
        var unused = Buffer;
        Buffer = [];
        Capacity = 0;
        _dirty = 0;
        if (unused.Length > 0)
            memory.Add(-unused.Length);
        if (unused.Length is > 0 and <= MaximumPooledSize)
            ArrayPool<byte>.Shared.Return(unused);
    }

    private void Describe(in LogPosition start, in LogConditions conditions, int largestMessage)
    {
        // The description changes in a closed generation of its own. Threads that read it at the same time then notice the
        // change.
        Interlocked.Exchange(ref _state, State.NextGeneration().AsClosed().Word);
        Start = start.Offset;
        RecordsBefore = start.Records;
        PayloadBefore = start.Payload;
        Epoch = conditions.Epoch;
        MaximumMessageSize = conditions.MaximumMessageSize;
        _largestMessage = largestMessage;
    }

    private void Allocate(int size)
    {
        if (Buffer.Length >= size && Buffer.Length / MaximumOversize <= size)
            return;
        ReleaseMemory();
        memory.Node.BeforeAllocation();
        Buffer = size <= MaximumPooledSize ? ArrayPool<byte>.Shared.Rent(size) : GC.AllocateUninitializedArray<byte>(size);
        memory.Add(Buffer.Length);
        _dirty = Buffer.Length;
    }
}

/// <summary>A position in a log.</summary>
/// <param name="Offset">The offset in bytes.</param>
/// <param name="Records">The number of records reserved before it.</param>
/// <param name="Payload">The size of their messages in bytes, without headers.</param>
internal readonly record struct LogPosition(long Offset, long Records, long Payload);

/// <summary>The conditions under which a log accepts messages.</summary>
/// <param name="Epoch">The epoch that messages may require; 0 if there is none.</param>
/// <param name="MaximumMessageSize">The size limit in bytes.</param>
internal readonly record struct LogConditions(ulong Epoch, int MaximumMessageSize);
