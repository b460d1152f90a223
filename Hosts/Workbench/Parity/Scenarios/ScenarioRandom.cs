using System.Numerics;

namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>
/// Random numbers by xoshiro256** (Blackman and Vigna, 2018), with a seed by splitmix64. Unlike System.Random, all versions of
/// .NET return the same numbers for a seed, which <see cref="FixedSeeds"/> needs. Not thread-safe.
/// </summary>
internal sealed class ScenarioRandom(ulong seed)
{
    private ulong _s0 = Split(ref seed), _s1 = Split(ref seed), _s2 = Split(ref seed), _s3 = Split(ref seed);

    public ulong Next()
    {
        var result = BitOperations.RotateLeft(_s1 * 5, 7) * 9;
        (_s0, _s1, _s2, _s3) =
            (_s0 ^ _s3 ^ _s1, _s1 ^ _s2 ^ _s0, _s2 ^ _s0 ^ (_s1 << 17), BitOperations.RotateLeft(_s3 ^ _s1, 45));
        return result;
    }

    /// <summary>Returns a number from 0 to below <paramref name="limit"/>; 0 if the limit is 0 or less.</summary>
    public int Below(int limit) => limit <= 0 ? 0 : (int)((Next() >> 32) * (ulong)limit >> 32);

    /// <summary>Returns a number from <paramref name="low"/> to <paramref name="high"/>.</summary>
    public int Between(int low, int high) => low + Below(high - low + 1);

    public bool OneIn(int times) => Below(times) == 0;

    public T Pick<T>(T[] values) => values[Below(values.Length)];

    private static ulong Split(ref ulong state)
    {
        var z = state += 0x9E37_79B9_7F4A_7C15;
        z = (z ^ (z >> 30)) * 0xBF58_476D_1CE4_E5B9;
        z = (z ^ (z >> 27)) * 0x94D0_49BB_1331_11EB;
        return z ^ (z >> 31);
    }
}
