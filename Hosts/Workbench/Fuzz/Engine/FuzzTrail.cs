using System.Numerics;

namespace ActorUdp.Workbench.Fuzz.Engine;

/// <summary>
/// Records the outcomes of a target's inputs, and which kinds of behaviour occurred. Inputs that show new behaviour are kept,
/// because their mutations reach more code than others. Not thread-safe.
/// </summary>
internal sealed class FuzzTrail
{
    private const int HashBits = 16;

    private readonly bool[] _seen = new bool[1 << HashBits];
    private int _kinds;
    private long _baseline;

    /// <summary>The numbers of datagrams, messages or texts by their outcome. A session has several.</summary>
    public Dictionary<string, long> Outcomes { get; } = [];

    /// <summary>The number of kinds of behaviour.</summary>
    public int Behaviours => _kinds + Outcomes.Count;

    /// <summary>The bytes that this thread has allocated since the last <see cref="Ready"/>.</summary>
    public long Allocated => GC.GetAllocatedBytesForCurrentThread() - _baseline;

    /// <summary>
    /// Returns the order of magnitude of a size for <see cref="See"/>, because 10 and 11 usually cause the same behaviour.
    /// </summary>
    public static int Magnitude(long size) => size <= 0 ? 0 : 1 + BitOperations.Log2((ulong)size);

    /// <summary>Call this when buffers and the objects under test exist. Their memory doesn't count for the input.</summary>
    public void Ready() => _baseline = GC.GetAllocatedBytesForCurrentThread();

    public void Count(string outcome) => Outcomes[outcome] = Outcomes.GetValueOrDefault(outcome) + 1;

    public void Count(Verdict verdict) => Count(Enum.GetName(verdict)!);

    /// <summary>Records behaviour, which three numbers identify.</summary>
    public void See(int what, long first, long second = 0)
    {
        var hash = ((ulong)what * 0x9E37_79B9_7F4A_7C15) ^ ((ulong)first * 0xC2B2_AE3D_27D4_EB4F) ^ ((ulong)second << 20);
        ref var isSeen = ref _seen[(hash * 0xD6E8_FEB8_6659_FD93) >> (64 - HashBits)];
        (_kinds, isSeen) = (_kinds + (isSeen ? 0 : 1), true);
    }
}
