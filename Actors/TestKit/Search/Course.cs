namespace ActorUdp.TestKit.Search;

/// <summary>A checksum of the events in each virtual second, to compare two runs. One thread at a time may use it.</summary>
internal sealed class Course
{
    private const long NanosPerSecond = 1_000_000_000;

    private readonly List<(long Second, int Checksum)> _seconds = [];

    /// <param name="at">The time of an event, in nanoseconds.</param>
    /// <param name="turns">The number of turns before it.</param>
    public void Add(long at, long turns)
    {
        var second = at / NanosPerSecond;
        if (_seconds is [] || _seconds[^1].Second != second)
            _seconds.Add((second, 0));
        _seconds[^1] = (second, HashCode.Combine(_seconds[^1].Checksum, at, turns));
    }

    public Course Copy()
    {
        var copy = new Course();
        copy._seconds.AddRange(_seconds);
        return copy;
    }

    /// <summary>The first second in which two runs differ. Null: they are the same.</summary>
    public long? FirstDifference(Course other)
    {
        foreach (var (own, others) in _seconds.Zip(other._seconds))
        {
            if (own != others)
                return Math.Min(own.Second, others.Second);
        }
        var longer = _seconds.Count > other._seconds.Count ? _seconds : other._seconds;
        return _seconds.Count == other._seconds.Count ? null : longer[Math.Min(_seconds.Count, other._seconds.Count)].Second;
    }
}
