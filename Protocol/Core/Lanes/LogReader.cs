namespace ActorUdp.Protocol;

/// <summary>
/// The reading side of a <see cref="ByteLog"/>: finds and returns committed bytes. For the owner of the log only.
/// </summary>
internal struct LogReader(LogSegment first)
{
    // The segment with the end of the readable bytes.
    private LogSegment _last = first;

    // The segment that was read last. Most reads continue there.
    private LogSegment _current = first;
    private long _end;

    /// <summary>The first segment of the log.</summary>
    public LogSegment Head { get; private set; } = first;

    /// <summary>Finds the end of the readable bytes.</summary>
    /// <param name="searchLimit">The search stops at the first record that ends at or beyond this offset.</param>
    public long FindEnd(long searchLimit)
    {
        var segment = _last;
        while (_end < searchLimit)
        {
            var at = (int)(_end - segment.Start);
            if (at < segment.Capacity && Volatile.Read(ref segment.Buffer[at]) != 0)
            {
                _end += RecordHeader.Read(segment.Buffer.AsSpan(at), out var header) + header;
                continue;
            }
            // Either the next record is not committed yet, or the segment ends here and the next one continues.
            if (segment.Next is not { } next || next.Start != _end)
                break;
            segment = next;
        }
        _last = segment;
        return _end;
    }

    /// <summary>Returns readable bytes, up to the end of their segment.</summary>
    public ReadOnlyMemory<byte> Slice(long offset, int maximum)
    {
        var segment = offset >= _current.Start ? _current : Head;
        while (segment.Next is { } next && next.Start <= offset)
            segment = next;
        _current = segment;
        var at = (int)(offset - segment.Start);
        // A closed segment may have unused space at its end. Its data ends where the next segment starts.
        var available = segment.Next is { } following ? (int)(following.Start - offset) : segment.Capacity - at;
        return segment.Slice(at, Math.Min(maximum, available));
    }

    /// <summary>
    /// Removes the first segment, unless it is the only one, contains uncommitted records or ends after an offset.
    /// </summary>
    public LogSegment? TryRemoveHead(long offset)
    {
        var head = Head;
        if (head.Next is not { } next || next.Start > Math.Min(offset, _end))
            return null;
        Head = next;
        if (ReferenceEquals(_current, head))
            _current = next;
        if (ReferenceEquals(_last, head))
            _last = next;
        return head;
    }
}
