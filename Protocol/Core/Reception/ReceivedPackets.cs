using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>
/// The received packet numbers, for acknowledgements and to detect duplicates. Only the highest ranges are stored. All numbers
/// below them count as received, because the sender sends their data again in new packets.
/// </summary>
internal sealed class ReceivedPackets
{
    // For the result of ToRanges. Most connections are idle, and would waste an array of their own.
    [ThreadStatic]
    private static AckRange[]? _ranges;

    private readonly RangeSet _runs = new();
    private long _floor = 1;

    /// <summary>The highest number received, 0 before the first.</summary>
    public long Largest { get; private set; }

    public bool IsEmpty => _runs.IsEmpty;

    public bool Contains(long number) => number < _floor || _runs.Contains(number);

    public void Add(long number)
    {
        _runs.Add(number, number + 1);
        Largest = Math.Max(Largest, number);
        while (_runs.Count > AckFrame.MaximumRanges)
        {
            _floor = _runs.First.End;
            _runs.RemoveFirst();
        }
    }

    /// <summary>
    /// The ranges in descending order, as in an ACK frame. Valid until the next call on this thread, for any connection.
    /// </summary>
    public ReadOnlySpan<AckRange> ToRanges()
    {
        var ranges = _ranges ??= new AckRange[AckFrame.MaximumRanges];
        for (var i = 0; i < _runs.Count; i++)
        {
            var run = _runs[_runs.Count - 1 - i];
            ranges[i] = new AckRange((ulong)run.Start, (ulong)run.End - 1);
        }
        return ranges.AsSpan(0, _runs.Count);
    }
}
