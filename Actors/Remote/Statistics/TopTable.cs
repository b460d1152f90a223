namespace ActorUdp.Remote.Statistics;

/// <summary>
/// Counters for the most important of any number of keys, and one row for the others. Keys without a row compete in groups: each
/// takes its score from the group's leader. A leader replaces the weakest row when its lead is larger than that row's recent
/// score. So many equal keys cancel each other, and don't keep changing the labels of metrics. Not thread-safe.
/// </summary>
/// <param name="maximum">The number of rows with a key of their own.</param>
/// <param name="columns">The number of counters in a row.</param>
/// <param name="others">The key of the last row.</param>
/// <param name="admits">Is asked last whether a key gets a row; null: each may.</param>
internal sealed class TopTable<TKey>(int maximum, int columns, TKey others, Func<TKey, bool>? admits = null)
    where TKey : IEquatable<TKey>
{
    private const int Groups = 64;

    // A key that occurs less often while it leads may do so by chance.
    private const int LeastHits = 4;

    private readonly Dictionary<TKey, CountedRow> _rows = [];
    private readonly CountedRow _others = new(columns);
    private readonly (TKey Key, long Lead, int Hits)[] _leaders = new (TKey, long, int)[Groups];

    /// <summary>Notes the importance of an event, and returns the counters that the caller adds it to.</summary>
    public long[] Add(TKey key, long score, long now)
    {
        if (!_rows.TryGetValue(key, out var row))
        {
            var hasRoom = !key.Equals(others) && (_rows.Count < maximum ? Admits(key) : TryMakeRoom(key, score, now));
            row = hasRoom ? _rows[key] = new(columns) : _others;
        }
        row.Add(score, now);
        return row.Totals;
    }

    public CountedRow Find(TKey key) => _rows.GetValueOrDefault(key, _others);

    public IEnumerable<KeyValuePair<TKey, CountedRow>> Read(long now)
    {
        foreach (var row in _rows.Append(new(others, _others)))
        {
            row.Value.Advance(now);
            yield return row;
        }
    }

    private bool TryMakeRoom(TKey key, long score, long now)
    {
        ref var leader = ref _leaders[(uint)key.GetHashCode() % Groups];
        leader = key.Equals(leader.Key) ? (key, leader.Lead + score, leader.Hits + 1)
            : leader.Lead > score ? leader with { Lead = leader.Lead - score }
            : (key, score, 1);
        if (leader.Hits < LeastHits || !key.Equals(leader.Key))
            return false;
        var weakest = Read(now).Take(maximum).MinBy(row => row.Value.RecentScore);
        if (leader.Lead <= weakest.Value.RecentScore)
            return false;
        leader = default;
        return Admits(key) && _rows.Remove(weakest.Key);
    }

    private bool Admits(TKey key) => admits?.Invoke(key) != false;
}
