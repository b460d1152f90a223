using ActorUdp.Protocol;
using ActorUdp.Timing;

namespace ActorUdp.Diagnostics;

/// <summary>Counts equal cases until none has happened for a minute. A new kind displaces the oldest one. Thread-safe.</summary>
internal sealed class RecentCases<T>(TransportClock clock)
    where T : notnull
{
    public const int Maximum = 32;

    private const long Kept = 60 * MonotonicNanos.PerSecond;

    private readonly Dictionary<T, (long Count, long LastAt)> _cases = [];

    public void Add(T what, long count = 1)
    {
        var now = clock.Now.Value;
        lock (_cases)
        {
            if (!_cases.TryGetValue(what, out var known) && _cases.Count == Maximum)
                _cases.Remove(_cases.MinBy(other => other.Value.LastAt).Key);
            var earlier = now - known.LastAt < Kept ? known.Count : 0;
            _cases[what] = (earlier + count, now);
        }
    }

    /// <summary>The most frequent first.</summary>
    public (T What, long Count)[] Read()
    {
        var now = clock.Now.Value;
        lock (_cases)
        {
            var recent = _cases.Where(one => now - one.Value.LastAt < Kept);
            return [.. recent.Select(one => (one.Key, one.Value.Count)).OrderByDescending(one => one.Count)];
        }
    }
}
