using static ActorUdp.Simulation.Scoring.SharedPath;

namespace ActorUdp.Simulation.Scoring;

/// <summary>
/// The receiving end of a <see cref="KernelFlow"/>. The kernel acknowledges every second segment, and each one near a gap. It
/// also does so while the process pauses, until the socket is full.
/// </summary>
internal sealed class KernelReceiver(SharedPath path, KernelFlow flow, Host host)
{
    private const int QuickAnswers = 16;
    private const int AnswerLength = 24;

    private readonly PriorityQueue<Segment, long> _unread = new();
    private long _arrivals;
    private long _segments;
    private long _inOrder;
    private long _read;
    private long _heardAt;
    private int _unanswered;
    private int _quickAnswers;
    private bool _isReading;

    /// <summary>What has arrived. An acknowledgement has the number of arrivals, which stands for selective ones.</summary>
    public Queue<Transmission> Arrivals { get; } = new();

    /// <summary>The first segment for which the socket has no room.</summary>
    public long Limit => _read + host.Buffer / Packet.FullSize;

    public void OnSegment(Packet packet)
    {
        var segment = packet.Transmission.Segment;
        var isExpected = segment.Number == _inOrder && _segments == _inOrder;
        Arrivals.Enqueue(packet.Transmission);
        _arrivals++;
        if (!segment.HasArrived)
            Store(segment, packet.Size);
        if (path.Now - _heardAt > Ms(200))
            _quickAnswers = QuickAnswers;
        _heardAt = path.Now;
        _unanswered++;
        _quickAnswers--;
        var isUrgent = !isExpected || packet.IsMarked || _quickAnswers >= 0;
        if (isUrgent || _unanswered > 1)
            Answer(packet.IsMarked);
        else
            AnswerLater();
        path.Free(packet);
    }

    private void Store(Segment segment, int size)
    {
        segment.HasArrived = true;
        _segments++;
        flow.OnStored(size);
        _unread.Enqueue(segment, segment.Number);
        _inOrder = flow.FirstMissing(_inOrder);
        var at = host.RunsAt(path.Now);
        if (at == path.Now)
            Read();
        else if (!_isReading)
            path.Clock.At(at, ReadAfterPause);
        _isReading = at > path.Now;
    }

    private void ReadAfterPause()
    {
        _isReading = false;
        Read();
        Answer(isMarked: false);
    }

    private void Read()
    {
        for (; _read < _inOrder; _read++)
            flow.OnRead(_unread.Dequeue().Kind);
    }

    private void AnswerLater()
    {
        var arrivals = _arrivals;
        path.Clock.At(path.Now + Ms(40), () =>
        {
            if (_arrivals == arrivals && _unanswered > 0)
                Answer(isMarked: false);
        });
    }

    private void Answer(bool isMarked)
    {
        _unanswered = 0;
        var answer = path.Rent(flow);
        answer.Length = AnswerLength;
        answer.Number = _arrivals;
        answer.Limit = Limit;
        answer.IsMarked = isMarked;
        path.Answer(answer);
    }
}
