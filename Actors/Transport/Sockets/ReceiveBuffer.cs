using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ActorUdp.Sockets;

/// <summary>
/// Pinned memory for received datagrams, with a reference count. Code that keeps a part of it after a call needs a reference.
/// Releasing the last reference returns the buffer to its pool. The count is thread-safe. The content must not change once others
/// have references.
/// </summary>
internal sealed class ReceiveBuffer
{
    /// <summary>The size in bytes. It is enough for coalesced datagrams, and more than the largest single one.</summary>
    public const int Size = 65_536;

    // For smaller data, copying costs less than keeping the whole buffer.
    private const int MinimumToKeep = Size / 4;

    private readonly ReceivePool? _pool;
    private readonly byte[] _memory;
    private int _references;

    internal ReceiveBuffer(ReceivePool pool)
    {
        _pool = pool;
        _memory = GC.AllocateUninitializedArray<byte>(Size, pinned: true);
    }

    /// <summary>Wraps bytes that others have received, and never change. They belong to no pool.</summary>
    public ReceiveBuffer(byte[] received)
    {
        _memory = received;
        _references = 1;
    }

    /// <summary>The whole memory.</summary>
    public byte[] Memory => _memory;

    /// <summary>The number of received bytes.</summary>
    public int Used { get; set; }

    /// <summary>Whether keeping a reference to this buffer is cheaper than copying its datagrams.</summary>
    public bool ShouldKeep => IsLong(Used);

    /// <summary>Whether keeping a buffer with this number of bytes is cheaper than copying them.</summary>
    public static bool IsLong(int bytes) => bytes >= MinimumToKeep;

    /// <summary>Adds a reference.</summary>
    public void AddReference()
    {
        if (Interlocked.Increment(ref _references) < 2)
            throw new InvalidOperationException("The receive buffer has no references, so none can be added.");
    }

    /// <summary>Releases a reference.</summary>
    public void Release()
    {
        var left = Interlocked.Decrement(ref _references);
        if (left == 0)
            _pool?.Return(this);
        else if (left < 0)
            throw new InvalidOperationException("The receive buffer was released more often than references were added.");
    }

    /// <summary>The offset of a part of this buffer.</summary>
    public int OffsetOf(ReadOnlySpan<byte> part) =>
        (int)Unsafe.ByteOffset(ref MemoryMarshal.GetArrayDataReference(_memory), ref MemoryMarshal.GetReference(part));

    internal void Reset()
    {
        Used = 0;
        Volatile.Write(ref _references, 1);
    }
}
