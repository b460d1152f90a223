using System.Runtime.InteropServices;

namespace ActorUdp.Protocol;

/// <summary>
/// Finds the large arrays that several messages contain, as in a broadcast. Each message counts its size, but the heap only has
/// it once. Thread-safe.
/// </summary>
internal sealed class SharedArrays
{
    private readonly Lock _lock = new();
    private readonly Dictionary<byte[], int> _holders = new(ReferenceEqualityComparer.Instance);
    private long _repeated;

    /// <summary>The bytes that are counted more than once.</summary>
    public long Repeated => Volatile.Read(ref _repeated);

    public bool Contains(ReadOnlyMemory<byte> payload)
    {
        if (ArrayOf(payload) is not { } array)
            return false;
        lock (_lock)
            return _holders.ContainsKey(array);
    }

    /// <summary>A queue keeps a payload.</summary>
    public void Add(ReadOnlyMemory<byte> payload)
    {
        if (ArrayOf(payload) is not { } array)
            return;
        lock (_lock)
        {
            ref var holders = ref CollectionsMarshal.GetValueRefOrAddDefault(_holders, array, out var isKnown);
            holders++;
            _repeated += isKnown ? array.Length : 0;
        }
    }

    public void Remove(ReadOnlyMemory<byte> payload)
    {
        if (ArrayOf(payload) is not { } array)
            return;
        lock (_lock)
        {
            if (!_holders.Remove(array, out var holders) || holders == 1)
                return;
            _holders[array] = holders - 1;
            _repeated -= array.Length;
        }
    }

    // A send queue copies smaller ones.
    private static byte[]? ArrayOf(ReadOnlyMemory<byte> payload)
    {
        if (payload.Length < ByteLog.MinimumBorrowedSize || !MemoryMarshal.TryGetArray(payload, out var segment))
            return null;
        return segment.Count == segment.Array!.Length ? segment.Array : null;
    }
}
