using System.Buffers;

namespace ActorUdp.Protocol;

/// <summary>
/// Stores received bytes by their offset, in pooled chunks that exist only where bytes have arrived. The caller ensures that all
/// offsets are within one window above the released bytes.
/// </summary>
internal sealed class ChunkBuffer(ReceiveMemory? memory = null)
{
    public const int ChunkSize = 1 << Shift;

    private const int Shift = 14;

    private byte[]?[] _chunks = [];
    private long _firstChunk;

    // No chunk with this number or a higher one exists.
    private long _endChunk;

    /// <summary>Bytes of memory in use.</summary>
    public long Held { get; private set; }

    /// <summary>The number of the chunk that contains an offset.</summary>
    public static long NumberOf(long offset) => offset >> Shift;

    /// <summary>Stores a copy of bytes.</summary>
    public void Write(long offset, ReadOnlySpan<byte> data)
    {
        while (!data.IsEmpty)
        {
            var chunk = ChunkFor(offset >> Shift);
            var at = (int)(offset & (ChunkSize - 1));
            var count = Math.Min(data.Length, ChunkSize - at);
            data[..count].CopyTo(chunk.AsSpan(at));
            data = data[count..];
            offset += count;
        }
    }

    /// <summary>Copies stored bytes.</summary>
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

    /// <summary>Returns stored bytes without copying. The result is shorter if they are in several chunks.</summary>
    public ReadOnlyMemory<byte> Slice(long offset, int length)
    {
        var chunk = _chunks[(int)((offset >> Shift) & (_chunks.Length - 1))];
        Invariant.Check(chunk is not null && offset >> Shift >= _firstChunk, "bytes that are read were written");
        var at = (int)(offset & (ChunkSize - 1));
        return chunk.AsMemory(at, Math.Min(length, ChunkSize - at));
    }

    /// <summary>Releases the bytes before an offset, and the chunks that contain no others.</summary>
    /// <param name="offset">The offset. It is also the lowest one for later writes.</param>
    /// <param name="all">Whether to release all chunks, because no byte from the offset on was written.</param>
    public void Release(long offset, bool all)
    {
        var until = offset >> Shift;
        var end = all ? _endChunk : Math.Min(_endChunk, until);
        for (; _firstChunk < end; _firstChunk++)
        {
            var slot = (int)(_firstChunk & (_chunks.Length - 1));
            if (_chunks[slot] is not { } chunk)
                continue;
            _chunks[slot] = null;
            Held -= ChunkSize;
            ChunkPool.Return(chunk);
        }
        _firstChunk = all ? until : Math.Max(_firstChunk, until);
        if (all)
            _endChunk = until;
    }

    private byte[] ChunkFor(long number)
    {
        Invariant.Check(number >= _firstChunk, "bytes are written above what was released");
        while (number - _firstChunk >= _chunks.Length)
            Grow();
        _endChunk = Math.Max(_endChunk, number + 1);
        var slot = (int)(number & (_chunks.Length - 1));
        if (_chunks[slot] is { } chunk)
            return chunk;
        memory?.BeforeAllocation();
        var rented = ChunkPool.Rent();
        Held += ChunkSize;
        return _chunks[slot] = rented;
    }

    private void Grow()
    {
        memory?.BeforeAllocation();
        var grown = new byte[Math.Max(4, _chunks.Length * 2)][];
        for (var i = 0; i < _chunks.Length; i++)
        {
            var number = _firstChunk + i;
            grown[number & (grown.Length - 1)] = _chunks[number & (_chunks.Length - 1)]!;
        }
        _chunks = grown;
    }
}

/// <summary>
/// A pool of chunks for all connections. The data behind a lost datagram occupies hundreds of chunks.
/// <see cref="ArrayPool{T}.Shared"/> keeps only tens, and would allocate the others after each loss. Chunks that weren't needed
/// between two full garbage collections are released. Thread-safe.
/// </summary>
internal static class ChunkPool
{
    /// <summary>The maximum number of spare chunks. They fill the default maximum window of one lane.</summary>
    private const int Maximum = (16 << 20) / ChunkBuffer.ChunkSize;

    private static readonly Lock _gate = new();

    // It never grows, so returning a chunk can't fail.
    private static readonly Stack<byte[]> _spare = new(Maximum);

    // The lowest number of spare chunks since the last full garbage collection.
    private static int _unneeded;

    static ChunkPool() => _ = new Trimmer();

    public static byte[] Rent()
    {
        lock (_gate)
        {
            if (_spare.TryPop(out var chunk))
            {
                _unneeded = Math.Min(_unneeded, _spare.Count);
                return chunk;
            }
        }
        return GC.AllocateUninitializedArray<byte>(ChunkBuffer.ChunkSize);
    }

    public static void Return(byte[] chunk)
    {
        lock (_gate)
        {
            if (_spare.Count < Maximum)
                _spare.Push(chunk);
        }
    }

    private static void Trim()
    {
        lock (_gate)
        {
            for (; _unneeded > 0; _unneeded--)
                _spare.Pop();
            _unneeded = _spare.Count;
        }
    }

    /// <summary>Its finalizer runs again after each full garbage collection, and at first also after others.</summary>
    private sealed class Trimmer
    {
        private int _fullCollections = GC.CollectionCount(GC.MaxGeneration);

        ~Trimmer()
        {
            var now = GC.CollectionCount(GC.MaxGeneration);
            if (now != _fullCollections)
                Trim();
            _fullCollections = now;
            GC.ReRegisterForFinalize(this);
        }
    }
}
