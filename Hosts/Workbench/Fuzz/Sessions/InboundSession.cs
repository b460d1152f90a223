using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Checks;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Sessions;

/// <summary>
/// An established inbound connection whose dialer sends any datagrams, from several addresses. Memory must stay within its
/// limits. Acknowledgements must only name received packets, and go only to validated addresses. Datagrams that are damaged or of
/// other connections must not change anything. The option of the first step is the dialer's number of lanes, that of every other
/// step the source address.
/// </summary>
internal sealed class InboundSession : Session
{
    private const ulong LocalId = 0x1001;
    private const ulong DialerId = 0x2001;

    // After a datagram: an acknowledgement, and another one with new credit after messages were polled.
    private const int MaximumAnswers = 4;

    private const int OwnLanes = 4;

    // Option 0 means the number of lanes of the listener, this one the maximum number.
    private const int MostLanes = (OwnLanes - 1) ^ (LaneIds.MaximumOrdinaryLanes - 1);

    private static readonly LocalIdentity _identity = new(22, "c", "listener", "");
    private static readonly ResetToken _token = new(1, 2);

    // A few hundred bytes at large distances can fill windows of this size with chunks.
    private static readonly ProtocolSettings _settings =
        Settings with { OrdinaryLanes = OwnLanes, InitialWindow = 256 << 10, MaximumWindow = 256 << 10 };

    // The handshake has validated the first address.
    private static readonly object[] _paths = [0, 1, 2, 3];

    private static readonly SessionFormat _format = new(
        (random, option) =>
            new(random, ConnectionSide.Dialer) { Channels = ChannelsOf(option), Window = (ulong)_settings.InitialWindow },
        forge => forge.Data(),
        random => random.Next(8) switch { 0 => MostLanes, 1 or 2 => random.Next(SessionFormat.Options), _ => 0 },
        ActsInSixteen: 1);

    private readonly byte[] _buffer = new byte[_settings.DatagramSize];
    private readonly long[] _bytesFrom = new long[_paths.Length];
    private readonly long[] _bytesTo = new long[_paths.Length];
    private readonly bool[] _hasAnswered = [true, false, false, false];

    // The path to which each token was sent.
    private readonly Dictionary<ulong, int> _challenged = [];
    private readonly InboundConnection _connection;
    private readonly int _channels;
    private ulong _lastToken;
    private ulong _largestTaken;
    private ulong _largestSent;
    private bool _isEnded;

    private InboundSession(int option, FuzzTrail trail)
        : base(trail)
    {
        _channels = ChannelsOf(option);
        var dialer = new HelloInfo(11, DialerId, "c", "dialer", "", _channels - LaneIds.FirstOrdinary);
        _connection = new InboundConnection(_settings, _identity, dialer, LocalId, _token, Now, _paths[0], () => ++_lastToken);
    }

    // The memory is the limit of the connection, twice, because buffers double their size.
    public static FuzzTarget Target { get; } = _format.Target(
        "inbound", 2 * MemoryBounds.OfReceiver(_settings, 2 + SessionFormat.Options),
        (option, trail) => new InboundSession(option, trail));

    protected override MonotonicNanos? NextTimeout => _connection.NextTimeout;

    protected override bool IsOver => _isEnded;

    protected override Verdict Arrive(ReadOnlySpan<byte> datagram, int option)
    {
        var isOurs = Datagram.Open(datagram, out var header, out var body) == Verdict.Ok
            && header.Type == PacketType.Data && header.ConnectionId == LocalId;
        var answered = isOurs ? LargestToken(body) : 0;
        if (answered > _lastToken)
            return Verdict.BadToken; // nobody can know a token that was not sent yet
        var path = option % _paths.Length;
        _bytesFrom[path] += datagram.Length;
        var before = Observable();
        var dueBefore = _connection.NextTimeout;
        var verdict = _connection.OnDatagram(new(datagram, Now, _paths[path]));
        if (verdict is Verdict.Ok or Verdict.Duplicate)
            Must.Hold(isOurs, "only what is whole and of this connection is taken");
        if (verdict == Verdict.Ok)
        {
            _largestTaken = Math.Max(_largestTaken, header.PacketNumber);
            if (answered > 0)
                _hasAnswered[_challenged.GetValueOrDefault(answered)] = true;
        }
        // Data beyond the credit is the only refused datagram with a consequence: the connection is closed.
        if (verdict is not (Verdict.Ok or Verdict.Duplicate or Verdict.FlowControlViolation))
        {
            Must.Hold(before == Observable() && dueBefore == _connection.NextTimeout, "a refused datagram changes nothing");
            if (!isOurs)
            {
                Must.Hold(
                    !_connection.PollEvent(out _) && !_connection.PollMessage(out _)
                        && _connection.PollTransmit(_buffer, Now) == 0,
                    "a datagram that is not of this connection has no effect");
            }
        }
        Trail.See(1, (long)verdict, FuzzTrail.Magnitude(_connection.Stats.BytesBuffered));
        return verdict;
    }

    protected override void Act(ReadOnlySpan<byte> payload)
    {
        var what = payload.IsEmpty ? (byte)0 : payload[0];
        if (what < 32)
            _connection.Close((CloseReason)(what % 5), Now);
        else if (what < 96)
            Must.BeAtMost(_connection.WriteWelcome(_buffer), 400, "a Welcome is short");
        else
            _connection.FlushAcknowledgements(Now);
    }

    protected override void RunTimersAndPoll()
    {
        _connection.OnTimeout(Now);
        PollMessages();
        PollDatagrams();
        for (var i = 0; _connection.PollEvent(out var e); i++)
        {
            Must.BeAtMost(i, 8, "events are few");
            Must.Hold(!_isEnded, "the end is the last event");
            _isEnded = e.Kind == InboundEventKind.Ended;
            Trail.See(2, (long)e.Kind, (long)e.Verdict);
        }
    }

    private void PollMessages()
    {
        // Each message has at least a byte, which was buffered or is in this datagram.
        for (var i = 0; _connection.PollMessage(out var message); i++)
        {
            Must.BeAtMost(i, _settings.LaneCount * _settings.MaximumWindow, "messages come to an end");
            Must.BeAtMost(message.Payload.Length, _settings.MaximumMessageSize, "a message is not above the maximum");
            Must.Hold(message.Kind == ChannelKinds.Of(message.Lane), "a message has the kind of its channel");
            Must.Hold(message.Lane < _channels, "a message is of a channel that exists");
            Trail.See(3, message.Lane, FuzzTrail.Magnitude(message.Payload.Length));
        }
        MemoryBounds.Check(_connection, _settings, "inbound");
        Trail.See(5, _connection.BytesHeld >> 18, FuzzTrail.Magnitude(_channels - LaneIds.FirstOrdinary));
    }

    private void PollDatagrams()
    {
        int length;
        for (var i = 0; (length = _connection.PollTransmit(_buffer, Now)) > 0; i++)
        {
            Must.BeAtMost(i, MaximumAnswers, "one datagram leads to few others");
            Must.Hold(
                Datagram.Open(_buffer.AsSpan(0, length), out var header, out var body) == Verdict.Ok
                && FrameReader.Check(body, ConnectionSide.Listener, out _) == Verdict.Ok,
                "what a listener sends is valid");
            Must.Hold(
                header.ConnectionId == DialerId && header.PacketNumber > _largestSent, "packet numbers of a listener go up");
            _largestSent = header.PacketNumber;
            var path = (int)_connection.Destination!;
            _bytesTo[path] += length;
            Must.Hold(
                _hasAnswered[path] || _bytesTo[path] <= 3 * _bytesFrom[path],
                "an address that has not answered its challenge gets at most three times what came from it");
            var frames = new FrameReader(body);
            while (frames.TryNext(out var frame, out _))
            {
                if (frame.Type == FrameType.PathChallenge)
                    _challenged[frame.Token] = path;
                else
                    Must.Hold(_hasAnswered[path], "an address that has not answered its challenge gets nothing else");
                if (frame.Type == FrameType.Ack)
                    Must.Hold(frame.Ack.Largest <= _largestTaken, "only what came is acknowledged");
            }
            Trail.See(4, FuzzTrail.Magnitude(length), FuzzTrail.Magnitude((long)header.PacketNumber));
        }
    }

    private static int ChannelsOf(int option) => LaneIds.FirstOrdinary + (option ^ (OwnLanes - 1)) + 1;

    private static ulong LargestToken(ReadOnlySpan<byte> body)
    {
        ulong largest = 0;
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
        {
            if (frame.Type == FrameType.PathResponse)
                largest = Math.Max(largest, frame.Token);
        }

        return largest;
    }

    private InboundStats Observable() => _connection.Stats with { PacketsRejected = 0 };
}
