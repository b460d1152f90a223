using System.Diagnostics.CodeAnalysis;

namespace ActorUdp.Protocol;

/// <summary>
/// The sender's state of a stream. The owner reads the content and sends what <see cref="PollFrame"/> returns, and chunks while
/// there is <see cref="Room"/>. If messages or the connection are lost, the stream is offered again, and continues where the
/// receiver says. Not thread-safe.
/// </summary>
internal sealed class OutgoingStream
{
    /// <summary>The smallest window in bytes that a receiver may allow. Chunks are not larger.</summary>
    public const int MinimumWindow = 256 * 1024;

    /// <summary>
    /// The largest window in bytes that a sender uses. It keeps that much content in memory until it is stored.
    /// </summary>
    public const int MaximumWindow = 8 * 1024 * 1024;

    /// <summary>The receiver is asked after this time without an answer.</summary>
    public static readonly TimeSpan QueryInterval = TimeSpan.FromSeconds(1);

    private static readonly long _firstRetry = 50 * MonotonicNanos.PerMillisecond;
    private static readonly long _longestRetry = MonotonicNanos.PerSecond;

    private readonly string _name;
    private readonly Guid _content;
    private readonly ReadOnlyMemory<byte> _metadata;
    private readonly TimeSpan _giveUp;
    private State _state = State.Offering;
    private long _length;
    private long _window;
    private ReadOnlyMemory<byte> _hash;
    private MonotonicNanos _heard;
    private MonotonicNanos _asked;

    // When the first query since the last answer was sent. Before that, the owner may have been busy, so the time doesn't count
    // as silence of the receiver.
    private MonotonicNanos? _waiting;
    private MonotonicNanos _offerAt;
    private MonotonicNanos _offered;
    private long _retry;

    /// <param name="id">A random ID.</param>
    /// <param name="content">Identifies the content. A later stream with the same one may continue this one.</param>
    /// <param name="name">The name.</param>
    /// <param name="length">The number of bytes, or <see cref="StreamFrame.Offer.UnknownLength"/>.</param>
    /// <param name="metadata">Bytes for the receiving application.</param>
    /// <param name="giveUp">The longest time without an answer.</param>
    /// <param name="now">The time.</param>
    public OutgoingStream(
        Guid id, Guid content, string name, long length, ReadOnlyMemory<byte> metadata, TimeSpan giveUp, MonotonicNanos now)
    {
        Id = id;
        _content = content;
        _name = name;
        _length = length;
        _metadata = metadata;
        _giveUp = giveUp;
        _heard = _asked = _offerAt = now;
    }

    private enum State
    {
        Offering,
        Offered,
        Streaming,
        Finishing,
    }

    /// <summary>The ID of the stream.</summary>
    public Guid Id { get; }

    /// <summary>The position of the next byte to send.</summary>
    public long Position { get; private set; }

    /// <summary>The number of bytes that the receiver has stored. They need not be sent again while it runs.</summary>
    public long Stored { get; private set; }

    /// <summary>The number of bytes that may be sent now.</summary>
    public long Room => Outcome is null && _state == State.Streaming ? Math.Max(0, Stored + _window - Position) : 0;

    /// <summary>The number of offers.</summary>
    public uint Attempts { get; private set; }

    /// <summary>Whether the offers say that everybody may read the content.</summary>
    public bool IsPublic { get; init; }

    /// <summary>Null until the stream has ended.</summary>
    public StreamOutcome? Outcome { get; private set; }

    /// <summary>When <see cref="PollFrame"/> must be called without other events.</summary>
    public MonotonicNanos NextTimeout =>
        _state == State.Offering ? _offerAt : Earlier((_waiting ?? LastContact) + _giveUp, LastContact + QueryInterval);

    private uint OfferedAttempt => IsPublic ? Attempts | StreamFrame.Offer.PublicBit : Attempts;

    private MonotonicNanos LastContact => _heard > _asked ? _heard : _asked;

    /// <summary>Returns a frame to send before further chunks, or null. If it can't be sent, call <see cref="OnLost"/>.</summary>
    /// <param name="now">The time.</param>
    public StreamFrame? PollFrame(MonotonicNanos now)
    {
        if (Outcome is null && _waiting is { } waiting && now >= waiting + _giveUp)
            Fail(StreamStatus.Unreachable, $"the receiver hasn't answered for {_giveUp.TotalSeconds:0.#} s");
        if (Outcome is not null)
            return null;
        switch (_state)
        {
            case State.Offering when now >= _offerAt:
                _state = State.Offered;
                _offered = now;
                OnAsked(now);
                Attempts++;
                return new StreamFrame.Offer(Id, OfferedAttempt, _content, _length, _name, _metadata);
            case State.Streaming when !_hash.IsEmpty && Position == _length:
                _state = State.Finishing;
                OnAsked(now);
                return new StreamFrame.Finish(Id, _length, _hash);
            case not State.Offering when now >= LastContact + QueryInterval:
                // The last messages may be lost. The receiver notices that when it learns how much was sent.
                OnAsked(now);
                return _state == State.Finishing
                    ? new StreamFrame.Finish(Id, _length, _hash)
                    : new StreamFrame.Query(Id, _state == State.Offered ? 0 : Position);
            default:
                return null;
        }
    }

    /// <summary>Bytes up to a position were sent.</summary>
    /// <param name="end">The position after the last sent byte.</param>
    public void OnSent(long end) => Position = Math.Max(Position, end);

    /// <summary>The content's end is known.</summary>
    /// <param name="length">The length of the content.</param>
    /// <param name="hash">Its SHA-256.</param>
    public void OnEnd(long length, ReadOnlyMemory<byte> hash)
    {
        _length = length;
        _hash = hash;
        if (Position > length)
        {
            Fail(
                StreamStatus.ContentFailed, $"the receiver has stored {Position} bytes of this content, which has only {length}");
        }
    }

    /// <summary>Processes an answer of the receiver.</summary>
    /// <param name="frame">The frame.</param>
    /// <param name="now">The time.</param>
    public void OnFrame(StreamFrame frame, MonotonicNanos now)
    {
        if (frame.Id != Id || Outcome is not null)
            return;
        _heard = now;
        _waiting = null;
        switch (frame)
        {
            case StreamFrame.Accept accept when _state == State.Offered && accept.Attempt == OfferedAttempt:
                OnAccept(accept);
                break;
            case StreamFrame.Progress progress when _state is State.Streaming or State.Finishing && progress.Stored <= Position:
                Stored = Math.Max(Stored, progress.Stored);
                break;
            case StreamFrame.Progress when _state == State.Offered && now >= _offered + QueryInterval:
                // It knows the stream, so its answer to the offer was lost.
                OnLost(now);
                break;
            case StreamFrame.OfferAgain when _state != State.Offering:
                OnLost(now);
                break;
            case StreamFrame.Completed when !_hash.IsEmpty:
                Stored = _length;
                Outcome = new StreamOutcome(StreamStatus.Stored, null, "");
                break;
            case StreamFrame.Refuse refuse:
                Outcome = new StreamOutcome(StreamStatus.Refused, refuse.Reason, refuse.Text);
                break;
        }
    }

    /// <summary>Frames or chunks could not be sent or were lost. The stream is offered again, after a delay that grows.</summary>
    /// <param name="now">The time.</param>
    public void OnLost(MonotonicNanos now)
    {
        if (_state != State.Offering)
        {
            _state = State.Offering;
            _offerAt = now.Plus(_retry);
            _retry = Math.Clamp(2 * _retry, _firstRetry, _longestRetry);
        }
    }

    /// <summary>Ends the stream. Send <see cref="StreamFrame.Cancel"/> then.</summary>
    /// <param name="status">The status.</param>
    /// <param name="text">The explanation, for users.</param>
    [MemberNotNull(nameof(Outcome))]
    public void Fail(StreamStatus status, string text) => Outcome ??= new StreamOutcome(status, null, text);

    private static MonotonicNanos Earlier(MonotonicNanos left, MonotonicNanos right) => left < right ? left : right;

    private void OnAsked(MonotonicNanos now)
    {
        _asked = now;
        _waiting ??= now;
    }

    private void OnAccept(StreamFrame.Accept accept)
    {
        if (accept.Stored > accept.Offset || (_length >= 0 && accept.Offset > _length) || accept.Window < MinimumWindow)
        {
            Fail(StreamStatus.Refused, "the receiver violates the protocol: it accepts an impossible range");
            return;
        }
        _state = State.Streaming;
        _window = Math.Min(accept.Window, MaximumWindow);
        _retry = 0;
        Position = accept.Offset;
        Stored = accept.Stored;
    }
}
