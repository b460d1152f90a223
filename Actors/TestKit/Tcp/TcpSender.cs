namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// The sending half of a connection. It repeats segments until they are acknowledged, with Linux's times. It has a fixed window
/// instead of congestion control. The lock of its machine guards it.
/// </summary>
internal sealed class TcpSender : IDisposable
{
    private const int Window = 64;
    private const int DuplicatesForRepetition = 3;
    private const int MaximumRepetitions = 15;

    private static readonly TimeSpan _firstTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _shortestTimeout = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan _longestTimeout = TimeSpan.FromSeconds(120);

    private readonly Queue<Segment> _unsent = [];
    private readonly Queue<(Segment Segment, long SentAt)> _inFlight = [];
    private readonly TcpMachine _machine;
    private readonly Action<Segment> _transmit;
    private readonly Action _giveUp;
    private readonly ITimer _timer;
    private TimeSpan? _roundTrip;
    private int _next;
    private int _duplicates;
    private int _repetitions;

    // The segments before this number were in flight when a loss was noticed.
    private int _recoversUntil;

    public TcpSender(TcpMachine machine, Action<Segment> transmit, Action giveUp)
    {
        _machine = machine;
        _transmit = transmit;
        _giveUp = giveUp;
        _timer = machine.CreateTimer(OnTimeout);
    }

    /// <summary>The number of segments that the peer has.</summary>
    public int Acknowledged { get; private set; }

    public bool IsIdle => Acknowledged == _next;

    public void Send(SegmentKind kind, ReadOnlyMemory<byte> payload = default)
    {
        _unsent.Enqueue(new(kind, _next++, Expected: 0, payload));
        FillWindow();
    }

    public void OnSegment(Segment received)
    {
        if (received.Expected > Acknowledged && received.Expected <= Acknowledged + _inFlight.Count)
            OnProgress(received.Expected);
        else if (received.Kind == SegmentKind.Ack && received.Expected == Acknowledged && _inFlight.Count > 0)
            OnDuplicate();
    }

    public void Dispose() => _timer.Dispose();

    private void OnProgress(int expected)
    {
        var sentAt = 0L;
        for (; Acknowledged < expected; Acknowledged++)
            sentAt = _inFlight.Dequeue().SentAt;
        _duplicates = 0;
        _repetitions = 0;

        // After a repetition, it isn't known which copy the peer has acknowledged (Karn's algorithm).
        if (expected > _recoversUntil)
        {
            var sample = _machine.Clock.GetElapsedTime(sentAt);
            _roundTrip = (((_roundTrip ?? sample) * 7) + sample) / 8;
        }
        if (expected < _recoversUntil)
            _transmit(_inFlight.Peek().Segment);
        SetTimer();
        FillWindow();
    }

    private void OnDuplicate()
    {
        _duplicates++;
        if (_duplicates == DuplicatesForRepetition && Acknowledged >= _recoversUntil)
            Repeat();
    }

    private void OnTimeout()
    {
        _repetitions++;
        if (_repetitions > MaximumRepetitions)
        {
            _giveUp();
            return;
        }
        Repeat();
        SetTimer();
    }

    private void Repeat()
    {
        _recoversUntil = Acknowledged + _inFlight.Count;
        _transmit(_inFlight.Peek().Segment);
    }

    private void FillWindow()
    {
        while (_inFlight.Count < Window && _unsent.TryDequeue(out var segment))
        {
            _inFlight.Enqueue((segment, _machine.Clock.GetTimestamp()));
            _transmit(segment);
            if (_inFlight.Count == 1)
                SetTimer();
        }
    }

    private void SetTimer()
    {
        var timeout = (_roundTrip + _shortestTimeout ?? _firstTimeout) * (1 << _repetitions);
        var due = timeout < _longestTimeout ? timeout : _longestTimeout;
        _timer.Change(_inFlight.Count == 0 ? Timeout.InfiniteTimeSpan : due, Timeout.InfiniteTimeSpan);
    }
}
