using ActorUdp.Diagnostics;

namespace ActorUdp;

/// <summary>
/// Totals of one transport since its start. They are also published as metrics of the meter <c>ActorUdp</c>. Thread-safe. Values
/// that are read one after the other may belong to different moments.
/// </summary>
public sealed class TransportCounters
{
    private readonly long[] _verdicts = new long[Enum.GetValues<Verdict>().Length];
    private readonly long[] _drops = new long[Enum.GetValues<MessageDropReason>().Length];
    private readonly long[] _tlsFailures = new long[Enum.GetValues<SecureExchangeProblem>().Length];
    private readonly long[] _rejections = new long[Enum.GetValues<RejectReason>().Length];
    private readonly long[] _undelivered = new long[Enum.GetValues<UndeliveredReason>().Length];
    private readonly long[] _unsent = new long[Enum.GetValues<UnsentReason>().Length];
    private long _datagramsReceived;
    private long _datagramsSent;
    private long _bytesReceived;
    private long _bytesSent;
    private long _inboxOverflows;
    private long _socketOverflows;
    private long _sendErrors;
    private long _sendsHeldBack;
    private long _segmentationRefusals;
    private long _networkErrors;
    private long _messagesDelivered;
    private long _resetsSent;

    internal TransportCounters()
    {
    }

    /// <summary>Received datagrams, including invalid ones.</summary>
    public long DatagramsReceived => Volatile.Read(ref _datagramsReceived);

    /// <summary>Sent datagrams.</summary>
    public long DatagramsSent => Volatile.Read(ref _datagramsSent);

    /// <summary>Received UDP payload bytes.</summary>
    public long BytesReceived => Volatile.Read(ref _bytesReceived);

    /// <summary>Sent UDP payload bytes.</summary>
    public long BytesSent => Volatile.Read(ref _bytesSent);

    /// <summary>Datagrams dropped because a connection's receive queue was full. Their data is retransmitted.</summary>
    public long InboxOverflows => Volatile.Read(ref _inboxOverflows);

    /// <summary>
    /// Datagrams that the system dropped because a socket's receive buffer was full. Their data is retransmitted. Datagrams that
    /// the system has coalesced count as one. Available only on Linux with batch-io.
    /// </summary>
    public long SocketOverflows => Volatile.Read(ref _socketOverflows);

    /// <summary>Failed sends, except those to a closed port.</summary>
    public long SendErrors => Volatile.Read(ref _sendErrors);

    /// <summary>Sends that were delayed because the send buffer was full.</summary>
    public long SendsHeldBack => Volatile.Read(ref _sendsHeldBack);

    /// <summary>Sockets for which the system refused segmentation (UDP_SEGMENT).</summary>
    public long SegmentationRefusals => Volatile.Read(ref _segmentationRefusals);

    /// <summary>Network errors reported to the sockets (ICMP).</summary>
    public long NetworkErrors => Volatile.Read(ref _networkErrors);

    /// <summary>Messages delivered to actors and handlers.</summary>
    public long MessagesDelivered => Volatile.Read(ref _messagesDelivered);

    /// <summary>Stateless resets sent for unknown connections.</summary>
    public long ResetsSent => Volatile.Read(ref _resetsSent);

    internal WaitingStreams WaitingStreams { get; } = new();

    internal SendTotals Sends { get; } = new();

    internal ConsensusCounters Consensus { get; } = new();

    /// <summary>Received datagrams with a verdict. <see cref="Verdict.Ok"/> counts the valid ones.</summary>
    public long Of(Verdict verdict) => Volatile.Read(ref _verdicts[(int)verdict]);

    /// <summary>Inbound messages dropped for a reason.</summary>
    public long Of(MessageDropReason reason) => Volatile.Read(ref _drops[(int)reason]);

    /// <summary>TLS handshakes in both directions that failed for a reason.</summary>
    public long Of(SecureExchangeProblem problem) => Volatile.Read(ref _tlsFailures[(int)problem]);

    /// <summary>Handshakes that this node or its peer rejected for a reason.</summary>
    public long Of(RejectReason reason) => Volatile.Read(ref _rejections[(int)reason]);

    /// <summary>
    /// Messages that were reported as undelivered for a reason: the sum of <see cref="MessagesUndelivered.Count"/>.
    /// </summary>
    public long Of(UndeliveredReason reason) => Volatile.Read(ref _undelivered[(int)reason]);

    internal long Of(UnsentReason reason) => Volatile.Read(ref _unsent[(int)reason]);

    /// <summary>Received datagrams with any verdict except <see cref="Verdict.Ok"/>.</summary>
    public long DatagramsRefused
    {
        get
        {
            long sum = 0;
            for (var i = 1; i < _verdicts.Length; i++)
                sum += Volatile.Read(ref _verdicts[i]);
            return sum;
        }
    }

    internal void Received(int bytes)
    {
        Interlocked.Increment(ref _datagramsReceived);
        Interlocked.Add(ref _bytesReceived, bytes);
    }

    internal void Sent(int bytes, int datagrams = 1)
    {
        Interlocked.Add(ref _datagramsSent, datagrams);
        Interlocked.Add(ref _bytesSent, bytes);
    }

    internal void Count(Verdict verdict) => Interlocked.Increment(ref _verdicts[(int)verdict]);

    internal void Count(SecureExchangeProblem problem) => Interlocked.Increment(ref _tlsFailures[(int)problem]);

    internal void Count(MessageDropReason reason) => Interlocked.Increment(ref _drops[(int)reason]);

    internal void Count(RejectReason reason) => Interlocked.Increment(ref _rejections[(int)reason]);

    internal void Count(UndeliveredReason reason, long messages) => Interlocked.Add(ref _undelivered[(int)reason], messages);

    internal void Count(UnsentReason reason, long messages = 1) => Interlocked.Add(ref _unsent[(int)reason], messages);

    internal void InboxOverflow() => Interlocked.Increment(ref _inboxOverflows);

    internal void SocketOverflow(long datagrams) => Interlocked.Add(ref _socketOverflows, datagrams);

    internal void SendError() => Interlocked.Increment(ref _sendErrors);

    internal void SendHeldBack() => Interlocked.Increment(ref _sendsHeldBack);

    internal void SegmentationRefused() => Interlocked.Increment(ref _segmentationRefusals);

    internal void NetworkError() => Interlocked.Increment(ref _networkErrors);

    internal void Delivered(long messages) => Interlocked.Add(ref _messagesDelivered, messages);

    internal void ResetSent() => Interlocked.Increment(ref _resetsSent);
}
