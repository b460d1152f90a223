using System.Numerics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Statistics;

/// <summary>Chooses about 400 events in a second, at random. Only <see cref="Draw"/> is thread-safe.</summary>
internal sealed class Sampler
{
    private const int PerSecond = 400, Rarest = 2_048;

    [ThreadStatic]
    private static ulong _random;

    private long _since;
    private int _samples;

    /// <summary>A power of two.</summary>
    public int OneIn { get; private set; } = 1;

    /// <summary>For how many events this one counts; 0: it isn't examined.</summary>
    public int Draw()
    {
        // Knuth's linear congruential generator. Random.Shared showed in the profile of Ask.
        var (weight, last) = (OneIn, _random);
        var next = _random = last == 0 ? (ulong)Random.Shared.NextInt64() : (last * 6364136223846793005) + 1442695040888963407;
        return ((int)(next >> 48) & (weight - 1)) == 0 ? weight : 0;
    }

    public void OnSample(long now)
    {
        Adjust(now);
        if (++_samples > PerSecond && OneIn < Rarest)
            (OneIn, _samples) = (2 * OneIn, _samples / 2);
    }

    /// <summary>Follows the rate of the last second, which may have fallen.</summary>
    public void Adjust(long now)
    {
        if (now - _since < MonotonicNanos.PerSecond)
            return;
        var rate = (double)OneIn * _samples * MonotonicNanos.PerSecond / (now - _since);
        OneIn = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(Math.Ceiling(rate / PerSecond), 1, Rarest));
        (_since, _samples) = (now, 0);
    }
}
