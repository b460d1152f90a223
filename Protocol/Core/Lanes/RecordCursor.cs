namespace ActorUdp.Protocol;

/// <summary>Counts acknowledged messages by following the record boundaries of a log, so that no index is necessary.</summary>
internal struct RecordCursor
{
    // The first record that is not completely acknowledged. Its end and payload are known once its header was read.
    private long _position;
    private long _recordEnd;
    private int _payload;
    private bool _isHeaderRead;

    /// <summary>The number of records before the cursor, acknowledged or dropped.</summary>
    public long PassedMessages { get; private set; }

    /// <summary>The size of these messages in bytes, without headers.</summary>
    public long PassedPayload { get; private set; }

    /// <summary>The number of acknowledged messages.</summary>
    public long AcknowledgedMessages { get; private set; }

    /// <summary>
    /// Counts the records up to an acknowledged offset. Skips whole segments, then reads the headers in the last one.
    /// </summary>
    /// <param name="offset">The offset.</param>
    /// <param name="segment">The first segment of the log.</param>
    public void AdvanceTo(long offset, LogSegment segment)
    {
        while (segment.Next is { } next && next.Start <= offset)
            segment = next;
        if (segment.Start > _position)
        {
            AcknowledgedMessages += segment.RecordsBefore - PassedMessages;
            SkipTo(new LogPosition(segment.Start, segment.RecordsBefore, segment.PayloadBefore));
        }
        while (_position < offset)
        {
            if (!_isHeaderRead)
            {
                _payload = RecordHeader.Read(segment.Buffer.AsSpan((int)(_position - segment.Start)), out var header);
                _recordEnd = _position + header + _payload;
                _isHeaderRead = true;
            }
            if (_recordEnd > offset)
                return;
            PassedMessages++;
            PassedPayload += _payload;
            AcknowledgedMessages++;
            _position = _recordEnd;
            _isHeaderRead = false;
        }
    }

    /// <summary>Where the first record begins of which nothing is before the offset that the cursor has advanced to.</summary>
    public readonly long NextRecord(long offset) => _position == offset ? offset : _recordEnd;

    /// <summary>Skips dropped records.</summary>
    public void SkipTo(in LogPosition position)
    {
        _position = position.Offset;
        PassedMessages = position.Records;
        PassedPayload = position.Payload;
        _isHeaderRead = false;
    }
}
