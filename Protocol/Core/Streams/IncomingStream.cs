namespace ActorUdp.Protocol;

/// <summary>
/// The receiver's state of a stream. The owner stores the content, and sends what <see cref="PollFrame"/> returns after each call
/// of another method. Not thread-safe.
/// </summary>
internal sealed class IncomingStream
{
    private readonly uint _window;
    private readonly StreamFrame.Offer _offer;
    private uint _attempt;
    private bool _isOpen;
    private bool _isAnswerDue = true;

    // Bytes are missing. The sender must offer the stream again.
    private bool _isLost;
    private bool _isLossDue;
    private bool _isProgressDue;
    private long _reported;
    private StreamFrame? _end;
    private bool _isEndDue;

    /// <param name="offer">The first offer.</param>
    /// <param name="window">The number of bytes that may be received before they are stored.</param>
    public IncomingStream(StreamFrame.Offer offer, uint window)
    {
        _offer = offer;
        _attempt = offer.Attempt;
        _window = window;
    }

    /// <summary>The number of received bytes, including those of an earlier attempt.</summary>
    public long Received { get; private set; }

    /// <summary>The number of stored bytes.</summary>
    public long Stored { get; private set; }

    /// <summary>Length and SHA-256 of the content, once the sender has sent all of it.</summary>
    public StreamFrame.Finish? Finish { get; private set; }

    /// <summary>Whether all bytes are stored. The owner then verifies the hash.</summary>
    public bool IsComplete => _end is null && Finish is { } finish && Stored == finish.Length;

    /// <summary>The final answer; null until the stream has ended.</summary>
    public StreamFrame? End => _end;

    /// <summary>The content can be received.</summary>
    /// <param name="stored">The number of bytes that an earlier attempt has stored.</param>
    public void OnOpened(long stored)
    {
        _isOpen = true;
        _reported = Received = Stored = stored;
    }

    /// <summary>What was stored is wrong and removed. The content is received again from the beginning.</summary>
    public void OnDiscarded()
    {
        _isOpen = false;
        Received = Stored = 0;
        Finish = null;
        _isAnswerDue = false;
        _isLost = _isLossDue = true;
    }

    /// <summary>Processes a frame of the sender. Chunks go to <see cref="OnChunk"/>.</summary>
    /// <param name="frame">The frame.</param>
    public void OnFrame(StreamFrame frame)
    {
        if (_end is not null)
        {
            _isEndDue = true;
            _isProgressDue = true;
            return;
        }
        switch (frame)
        {
            case StreamFrame.Offer offer when offer.Length != _offer.Length && _offer.Length >= 0:
                Refuse(StreamRefusal.ProtocolViolation, "the length of the content has changed");
                break;
            case StreamFrame.Offer offer:
                _attempt = offer.Attempt;
                _isAnswerDue = true;
                _isLossDue = _isLost = false;
                break;
            case StreamFrame.Finish or StreamFrame.Query when !_isOpen || _isLost:
                _isProgressDue = true;
                break;
            case StreamFrame.Finish or StreamFrame.Query when SentBefore(frame) > Received:
                // Bytes before it were lost.
                ReportGap();
                break;
            case StreamFrame.Finish finish
                when finish.Length == Received && (_offer.Length < 0 || finish.Length == _offer.Length):
                // The sender repeats it while it waits for an answer.
                _isProgressDue |= Finish is not null;
                Finish = finish;
                break;
            case StreamFrame.Finish:
                Refuse(StreamRefusal.ProtocolViolation, "the content has another length than was offered or received");
                break;
            case StreamFrame.Query:
                _isProgressDue = true;
                break;
        }
    }

    /// <summary>Checks a chunk.</summary>
    /// <param name="offset">The position of its first byte.</param>
    /// <param name="length">Its length.</param>
    /// <returns>The number of bytes at its end that are new and must be stored.</returns>
    public int OnChunk(long offset, int length)
    {
        if (_end is not null)
        {
            _isEndDue = true;
            return 0;
        }
        if (!_isOpen || _isLost || offset + length <= Received)
            return 0;
        if (offset > Received)
        {
            ReportGap();
            return 0;
        }
        var added = (int)(offset + length - Received);
        if (Finish is not null || (_offer.Length >= 0 && Received + added > _offer.Length))
        {
            Refuse(StreamRefusal.ProtocolViolation, "more bytes were received than the content has");
            return 0;
        }
        if (Received + added - Stored > _window)
        {
            Refuse(StreamRefusal.ProtocolViolation, $"more than {_window} bytes were sent before they were stored");
            return 0;
        }
        Received += added;
        return added;
    }

    /// <summary>Bytes were stored.</summary>
    /// <param name="count">Their number.</param>
    public void OnStored(int count)
    {
        Stored += count;
        // A report for each eighth of the window keeps the sender busy. The last one is for senders that wait.
        _isProgressDue |= Stored == Received || Stored - _reported >= _window / 8;
    }

    /// <summary>
    /// The whole content is verified and durable. This also holds if the stream was refused meanwhile, as long as the owner
    /// hasn't sent that.
    /// </summary>
    public void Complete()
    {
        _end = null;
        EndWith(new StreamFrame.Completed(_offer.Id));
    }

    /// <summary>Ends the stream without success.</summary>
    /// <param name="reason">The reason.</param>
    /// <param name="text">The explanation, for users.</param>
    public void Refuse(StreamRefusal reason, string text) => EndWith(new StreamFrame.Refuse(_offer.Id, reason, text));

    /// <summary>Returns the next frame to send, or null. A lost frame is repeated after the sender's next query.</summary>
    /// <param name="mayEnd">False while the owner cleans up. That may take long, so queries still get an answer.</param>
    public StreamFrame? PollFrame(bool mayEnd = true)
    {
        if (_end is not null && mayEnd)
            return Take(ref _isEndDue) ? _end : null;
        if (_end is not null)
            return Take(ref _isProgressDue) ? new StreamFrame.Progress(_offer.Id, Stored) : null;
        if (Take(ref _isLossDue))
            return new StreamFrame.OfferAgain(_offer.Id);
        if (_isOpen && Take(ref _isAnswerDue))
        {
            _isProgressDue = false;
            _reported = Stored;
            return new StreamFrame.Accept(_offer.Id, _attempt, Received, Stored, _window);
        }
        if (Take(ref _isProgressDue))
        {
            _reported = Stored;
            return _isLost ? new StreamFrame.OfferAgain(_offer.Id) : new StreamFrame.Progress(_offer.Id, Stored);
        }
        return null;
    }

    private static long SentBefore(StreamFrame frame) =>
        frame is StreamFrame.Finish finish ? finish.Length : ((StreamFrame.Query)frame).Sent;

    private static bool Take(ref bool isDue)
    {
        var was = isDue;
        isDue = false;
        return was;
    }

    // Once per offer. If the report is lost, the sender's next query repeats it.
    private void ReportGap()
    {
        if (!_isLost)
            _isLost = _isLossDue = true;
    }

    private void EndWith(StreamFrame end)
    {
        if (_end is null)
        {
            _end = end;
            _isEndDue = true;
        }
    }
}
