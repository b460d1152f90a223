using ActorUdp.Protocol;

namespace ActorUdp.Remote.Statistics;

/// <summary>Counters that only grow, and their growth in two recent periods. Not thread-safe.</summary>
internal sealed class CountedRow(int columns)
{
    private readonly Period _current = new(3 * MonotonicNanos.PerSecond, columns + 1);
    private readonly Period _recent = new(30 * MonotonicNanos.PerSecond, columns + 1);

    /// <summary>The columns, and then the score.</summary>
    public long[] Totals { get; } = new long[columns + 1];

    /// <summary>The growth in the last 3 to 6 s.</summary>
    public long[] Current => GrowthIn(_current);

    /// <summary>The growth in the last 30 to 60 s.</summary>
    public long[] Recent => GrowthIn(_recent);

    public long RecentScore => Totals[^1] - _recent.Before[^1];

    /// <summary>The time that <see cref="Current"/> covers.</summary>
    public double CurrentSeconds(long now) => (double)(_current.Length + (now % _current.Length)) / MonotonicNanos.PerSecond;

    public void Add(long score, long now)
    {
        Advance(now);
        Totals[^1] += score;
    }

    /// <summary>Call it before the counters are changed or read.</summary>
    public void Advance(long now)
    {
        _current.Advance(Totals, now);
        _recent.Advance(Totals, now);
    }

    private long[] GrowthIn(Period period) => [.. Totals.Zip(period.Before, (total, before) => total - before)];

    private sealed class Period(long length, int columns)
    {
        private readonly long[] _atStart = new long[columns];
        private long _number;

        public long Length => length;

        /// <summary>The totals at the start of the previous period.</summary>
        public long[] Before { get; } = new long[columns];

        public void Advance(long[] totals, long now)
        {
            if (now / length <= _number)
                return;
            (now / length == _number + 1 ? _atStart : totals).CopyTo(Before, 0);
            totals.CopyTo(_atStart, 0);
            _number = now / length;
        }
    }
}
