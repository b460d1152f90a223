using System.Numerics;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Chooses all events up to a rate. Above that rate, it chooses at random. A busier node takes fewer samples, because each
/// costs several microseconds. Groups of events share the rate equally, so a frequent one doesn't hide a rare one. Only
/// <see cref="Draw"/> is thread-safe.
/// </summary>
internal sealed class Sampler(int perSecond, int groups = 1)
{
    private const int Rarest = 32_768;

    // At 256 times that rate, a quarter as many events are chosen in a second.
    private const double Growth = 1.25;

    [ThreadStatic]
    private static ulong _random;

    // Powers of two.
    private readonly int[] _oneIn = [.. Enumerable.Repeat(1, groups)];
    private readonly long[] _events = new long[groups];
    private long _since;

    /// <summary>How rare the samples of the most frequent group are.</summary>
    public int OneIn => _oneIn.Max();

    /// <summary>How rare the samples of a group are.</summary>
    public int OneInOf(int group) => _oneIn[group];

    /// <summary>For how many events this one counts; 0: it isn't examined.</summary>
    /// <param name="group">Its group.</param>
    /// <param name="doublings">How often its chance is doubled.</param>
    public int Draw(int group = 0, int doublings = 0)
    {
        // Knuth's linear congruential generator. Random.Shared showed in the profile of Ask, and in a simulation,
        // its numbers belong to the application.
        var (weight, last) = (Math.Max(1, _oneIn[group] >> doublings), _random);
        var next = _random = last == 0 ? (ulong)Guid.NewGuid().GetHashCode() : (last * 6364136223846793005) + 1442695040888963407;
        return ((int)(next >> 48) & (weight - 1)) == 0 ? weight : 0;
    }

    public void OnSample(int weight, long now, int group = 0)
    {
        Adjust(now);
        if ((_events[group] += weight) > (long)perSecond * _oneIn[group] && _oneIn[group] < Rarest)
            _oneIn[group] *= 2;
    }

    /// <summary>Follows the rates of the last second, which may have fallen.</summary>
    public void Adjust(long now)
    {
        if (now - _since < MonotonicNanos.PerSecond)
            return;

        // What rare groups leave is shared among the others.
        var seconds = (double)(now - _since) / MonotonicNanos.PerSecond;
        var (left, sharing) = (perSecond * seconds, groups);
        foreach (var events in _events.Order())
        {
            if (sharing > 1 && events < left / sharing)
                (left, sharing) = (left - events, sharing - 1);
        }
        for (var group = 0; group < groups; group++)
        {
            // A frequent group may have had no sample by chance, so its samples only return step by step.
            var least = _oneIn[group] / Math.Pow(4, seconds);
            var oneIn = Math.Ceiling(Math.Max(least, Math.Pow(_events[group] * sharing / left, Growth)));
            _oneIn[group] = (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(oneIn, 1, Rarest));
        }
        Array.Clear(_events);
        _since = now;
    }
}
