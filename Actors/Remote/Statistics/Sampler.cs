using System.Numerics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Chooses all events up to a rate. Above it, it chooses at random, and the fewer the busier the node is, because each sample
/// takes many microseconds. Only <see cref="Draw"/> is thread-safe.
/// </summary>
internal sealed class Sampler(int perSecond)
{
    private const int Rarest = 32_768;

    // At 256 times that rate, a quarter as many events are chosen in a second.
    private const double Growth = 1.25;

    [ThreadStatic]
    private static ulong _random;

    private long _since;
    private long _events;

    /// <summary>A power of two.</summary>
    public int OneIn { get; private set; } = 1;

    /// <summary>For how many events this one counts; 0: it isn't examined.</summary>
    /// <param name="doublings">How often its chance is doubled.</param>
    public int Draw(int doublings = 0)
    {
        // Knuth's linear congruential generator. Random.Shared showed in the profile of Ask.
        var (weight, last) = (Math.Max(1, OneIn >> doublings), _random);
        var next = _random = last == 0 ? (ulong)Random.Shared.NextInt64() : (last * 6364136223846793005) + 1442695040888963407;
        return ((int)(next >> 48) & (weight - 1)) == 0 ? weight : 0;
    }

    public void OnSample(int weight, long now)
    {
        Adjust(now);
        if ((_events += weight) > (long)perSecond * OneIn && OneIn < Rarest)
            OneIn *= 2;
    }

    /// <summary>Follows the rate of the last second, which may have fallen.</summary>
    public void Adjust(long now)
    {
        if (now - _since < MonotonicNanos.PerSecond)
            return;
        var load = (double)_events * MonotonicNanos.PerSecond / (now - _since) / perSecond;
        OneIn = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(Math.Ceiling(Math.Pow(load, Growth)), 1, Rarest));
        (_since, _events) = (now, 0);
    }
}
