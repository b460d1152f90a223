using System.Buffers;
using System.Numerics;

namespace ActorUdp.Protocol;

/// <summary>
/// Assembles a message that spans several chunks. The buffer grows with the received data, not with the announced length. It is
/// reused until the lane is idle.
/// </summary>
internal sealed class MessageAssembly(ReceiveMemory memory)
{
    // Larger buffers are rarely reused, so the pool doesn't keep them.
    private const int PooledMaximum = 16 << 20;

    // Many messages may wait for the application. The pool would keep much memory for larger ones.
    private const int HandedOverMaximum = 64 << 10;

    private const int FirstSize = ChunkBuffer.ChunkSize * 2;

    // While the buffer grows, the old one exists, too. So the last step begins from at most this part of the message.
    private const int LastStep = 8;

    private byte[] _buffer = [];
    private bool _isKept;
    private bool _isExact;
    private int _length;
    private int _filled;

    // The length of the previous message.
    private int _last;

    /// <summary>The size of the buffer.</summary>
    public int Held => _buffer.Length;

    /// <summary>The size of the buffer, or the larger one that the current message needs.</summary>
    public int Reserved => IsActive ? Math.Max(_buffer.Length, BufferSize(_length)) : _buffer.Length;

    /// <summary>Whether a message is being assembled.</summary>
    public bool IsActive { get; private set; }

    public int Missing => _length - _filled;

    /// <summary>Whether the message is complete.</summary>
    public bool IsComplete => IsActive && _filled == _length;

    /// <summary>The size of the buffer for a message of this length. Pooled buffers have powers of two.</summary>
    public static int BufferSize(int length) =>
        length > PooledMaximum ? length : (int)BitOperations.RoundUpToPowerOf2((uint)length);

    /// <summary>Begins a message.</summary>
    /// <param name="length">Its length.</param>
    /// <param name="isKept">Whether the application keeps the memory. It then gets an array of this length.</param>
    /// <param name="mayBeRented">Whether it also accepts a longer array from the pool.</param>
    public void Begin(int length, bool isKept = false, bool mayBeRented = false)
    {
        if (isKept)
            Release();
        _isKept = isKept;
        _isExact = isKept && !(mayBeRented && length <= HandedOverMaximum);
        IsActive = true;
        _length = length;
        _filled = 0;
    }

    /// <summary>Extends the message. The caller fills the returned bytes.</summary>
    public Span<byte> Append(int count)
    {
        if (_filled + count > _buffer.Length)
            Grow(_filled + count);
        var room = _buffer.AsSpan(_filled, count);
        _filled += count;
        return room;
    }

    /// <summary>
    /// The whole message. Unless the application keeps it, it is valid until the next begins or <see cref="Release"/>.
    /// </summary>
    public ReadOnlyMemory<byte> Complete()
    {
        Invariant.Check(IsActive && Missing == 0, "a message is complete when it is taken");
        IsActive = false;
        _last = _length;
        var message = _buffer.AsMemory(0, _length);
        if (_isKept)
            _buffer = [];
        return message;
    }

    /// <summary>Releases the memory, unless a message is being assembled.</summary>
    public void Release()
    {
        if (IsActive || _buffer.Length == 0)
            return;
        var unused = _buffer;
        _buffer = [];
        Return(unused);
    }

    private static void Return(byte[] buffer)
    {
        if (buffer.Length is > 0 and <= PooledMaximum)
            ArrayPool<byte>.Shared.Return(buffer);
    }

    private void Grow(int needed)
    {
        var size = (int)Math.Min(_length, Math.Max(Math.Max(needed, _last), Math.Max(FirstSize, _filled * 2L)));
        if (size > _length / LastStep)
            size = _length;
        memory.BeforeAllocation();
        var grown = size <= PooledMaximum && !_isExact
            ? ArrayPool<byte>.Shared.Rent(size)
            : GC.AllocateUninitializedArray<byte>(size);
        _buffer.AsSpan(0, _filled).CopyTo(grown);
        var outgrown = _buffer;
        _buffer = grown;
        if (!_isExact)
            Return(outgrown);
    }
}
