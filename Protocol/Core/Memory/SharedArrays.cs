using System.Runtime.InteropServices;

namespace ActorUdp.Protocol;

/// <summary>
/// Finds the arrays that several messages contain, as in a broadcast. Each message counts its size, but the heap only has
/// it once. Thread-safe.
/// </summary>
internal sealed class SharedArrays
{
    // For smaller ones, an entry would cost much of what it saves.
    private const int SmallestSize = 1 << 10;

    private readonly Lock _lock = new();
    private readonly Dictionary<byte[], int> _holders = new(ReferenceEqualityComparer.Instance);

    // The last result of Reuse, for as long as a queue keeps it.
    private readonly WeakReference<byte[]?> _last = new(null);
    private long _repeated;

    /// <summary>The bytes that are counted more than once.</summary>
    public long Repeated => Volatile.Read(ref _repeated);

    /// <summary>
    /// Returns the previous array instead of one with the same bytes. A message that is sent again and again, or to many nodes,
    /// then waits once, as its object would. Nobody may change either array.
    /// </summary>
    public byte[] Reuse(byte[] serialized)
    {
        if (serialized.Length < SmallestSize)
            return serialized;
        if (_last.TryGetTarget(out var last) && last.AsSpan().SequenceEqual(serialized))
            return last;
        _last.SetTarget(serialized);
        return serialized;
    }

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

    private static byte[]? ArrayOf(ReadOnlyMemory<byte> payload)
    {
        if (payload.Length < SmallestSize || !MemoryMarshal.TryGetArray(payload, out var segment))
            return null;
        return segment.Count == segment.Array!.Length ? segment.Array : null;
    }
}
