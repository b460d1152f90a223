using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Datagrams;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Sessions;

/// <summary>
/// An outbound connection whose listener sends any datagrams. Refused datagrams must not change anything. Every accepted message
/// must be acknowledged or reported, and timers and transmissions must end.
/// </summary>
internal sealed class OutboundSession : Session
{
    private const ulong FirstId = 0x1001;
    private const ulong ListenerId = 0x2001;
    private const ulong OwnUid = 11;
    private const ulong ListenerUid = 22;
    private const int MaximumTransmissions = 4_096;
    private const int MaximumEvents = 1_024;

    private static readonly LocalIdentity _identity = new(OwnUid, "c", "dialer", "");
    private static readonly ResetToken _token = new(1, 2);
    private static readonly byte[] _content = new byte[4_096];

    private readonly byte[] _buffer = new byte[Datagram.HelloMinimumSize];
    private readonly OutboundConnection _connection;
    private ulong _ids = FirstId;
    private ulong _session;
    private ulong _largestSent;
    private long _reported;
    private bool _isClosed;

    private OutboundSession(bool isEstablished, CongestionControl congestion, FuzzTrail trail)
        : base(trail)
    {
        _connection = new OutboundConnection(Settings with { CongestionControl = congestion }, _identity, () => _ids++, 1, Now);
        _connection.Open(Now);
        if (!isEstablished)
            return;
        // The answer of a listener that accepts the dialer.
        _connection.PollTransmit(_buffer, Now);
        var fields = new HandshakeFields { Version = HandshakeFields.FirstVersion, Features = Features.Always };
        var length = new RetryMessage { Uid = 7, Cookie = _content.AsSpan(0, Cookie.Size), Fields = fields }
            .Write(_buffer, _connection.LocalConnectionId, 0);
        _connection.OnDatagram(new(_buffer.AsSpan(0, length), Now));
        _connection.PollTransmit(_buffer, Now);
        length = new WelcomeMessage
        {
            Version = fields.Version,
            OrdinaryLanes = (byte)Settings.OrdinaryLanes,
            MaximumAckDelayMicroseconds = 1_000,
            DatagramSize = (ushort)Settings.DatagramSize,
            MaximumMessageSize = (uint)Settings.MaximumMessageSize,
            InitialWindow = (uint)Settings.InitialWindow,
            ConnectionId = ListenerId,
            Uid = ListenerUid,
            ResetToken = _token,
            NodeName = "listener"u8,
            Fields = fields,
        }.Write(_buffer, _connection.LocalConnectionId);
        _connection.OnDatagram(new(_buffer.AsSpan(0, length), Now));
        Must.Hold(_connection.State == OutboundState.Established, "a connection is established by Retry and Welcome");
    }

    protected override MonotonicNanos? NextTimeout => _connection.NextTimeout;

    // Each dial has its own records of packets, and queues grow up to their limits. This needs the memory.
    public static FuzzTarget Target(string name, bool isEstablished, CongestionControl congestion) =>
        new SessionFormat(CreateForge, forge => Forge(forge, isEstablished), DrawOption: _ => 0, ActsInSixteen: 4)
            .Target(name, allocationBound: 4 << 20, (_, trail) => new OutboundSession(isEstablished, congestion, trail));

    // Accepted messages must be acknowledged or reported, whatever the listener has sent.
    public override void Run(SessionStep[] steps)
    {
        base.Run(steps);
        _connection.Abort(UndeliveredReason.Aborted, Now);
        RunTimersAndPoll();
        var stats = _connection.Stats;
        Must.Hold(
            _isClosed && _connection.State == OutboundState.Closed && _connection.NextTimeout is null,
            "an aborted connection is closed");
        Must.Equal(_reported, stats.MessagesUndelivered, "undelivered messages are reported");
        Must.Equal(
            stats.MessagesAccepted,
            stats.MessagesAcknowledged + stats.MessagesUndelivered,
            "every accepted message is acknowledged or reported");
    }

    protected override Verdict Arrive(ReadOnlySpan<byte> datagram, int option)
    {
        var isOurs = Datagram.Open(datagram, out var header, out var body) == Verdict.Ok
            && (header.Type == PacketType.Reset
                ? header.ConnectionId == _connection.RemoteConnectionId && _connection.RemoteConnectionId != 0
                    && ResetMessage.Read(body, out _) == Verdict.Ok
                : header.ConnectionId == _connection.LocalConnectionId);
        var before = Snapshot.Of(_connection);
        var verdict = _connection.OnDatagram(new(datagram, Now));
        Trail.See(1, (long)verdict, (long)before.Stats.State * 16 + (long)_connection.State);
        if (verdict == Verdict.Ok)
        {
            Must.Hold(isOurs, "only what is whole and of this connection is taken");
            return verdict;
        }
        // After a Reset with a wrong token the dialer asks the peer for its incarnation.
        var due = verdict == Verdict.BadToken ? _connection.NextTimeout : before.NextTimeout;
        Must.Equal(before with { NextTimeout = due }, Snapshot.Of(_connection), "a refused datagram changes nothing");
        Must.Hold(!_connection.PollEvent(out _), "a refused datagram is no event");
        if (!isOurs)
            Must.Hold(_connection.PollTransmit(_buffer, Now) == 0, "a datagram that is not of this connection is not answered");
        return verdict;
    }

    protected override void Act(ReadOnlySpan<byte> payload)
    {
        if (payload.Length < 4)
            return;
        var channel = payload[1] % Settings.LaneCount;
        ReadOnlySpan<byte> content = _content.AsSpan(0, (payload[2] | payload[3] << 8) % _content.Length);
        if (payload[0] < 190)
            Send(channel, content);
        else if (payload[0] < 215)
            Send(ChannelKinds.UnreliableLane, content[..Math.Min(content.Length, 1_300)]);
        else if (payload[0] < 240)
            _connection.OnRefused(Now);
        else if (payload[0] < 250)
            _connection.Close(CloseReason.Requested, Now);
        else
            _connection.Abort(UndeliveredReason.Aborted, Now);
    }

    protected override void RunTimersAndPoll()
    {
        _connection.OnTimeout(Now);
        int length;
        for (var i = 0; (length = _connection.PollTransmit(_buffer, Now)) > 0; i++)
        {
            Must.BeAtMost(i, MaximumTransmissions, "transmissions come to an end");
            CheckTransmission(_buffer.AsSpan(0, length));
        }
        for (var i = 0; _connection.PollEvent(out var e); i++)
        {
            Must.BeAtMost(i, MaximumEvents, "events come to an end");
            if (_isClosed)
                throw new InvariantBrokenException("the end is the last event", $"{e.Kind} came after it");
            Trail.See(2, (long)e.Kind, (long)_connection.State);
            if (e.Kind == ConnectionEventKind.Undelivered)
                _reported += e.Count;
            _isClosed = e.Kind == ConnectionEventKind.Closed;
        }
        var stats = _connection.Stats;
        Must.Hold(
            stats.BytesInFlight >= 0 && stats.ControlQueuedBytes >= 0 && stats.OrdinaryQueuedBytes >= 0
                && stats.BulkQueuedBytes >= 0
            && stats.CongestionWindow >= 0 && stats.Rtt >= TimeSpan.Zero,
            "figures are not negative");
        Must.BeAtMost(stats.CongestionWindow, Settings.MaximumCongestionWindow, "the congestion window has a bound");
        Trail.See(3, FuzzTrail.Magnitude(stats.BytesInFlight), FuzzTrail.Magnitude(stats.PacketsLost));
        Trail.See(4, FuzzTrail.Magnitude(stats.CongestionWindow), FuzzTrail.Magnitude((long)stats.Rtt.TotalMilliseconds));
        Trail.See(5, FuzzTrail.Magnitude(stats.MessagesAcknowledged), FuzzTrail.Magnitude(stats.ProbeTimeouts));
    }

    // The constructor of a connection uses the first ID, the first dial the next one, and so on.
    private static FrameForge CreateForge(Random random, int option) => new(random, ConnectionSide.Listener)
    {
        ConnectionId = FirstId + 1,
        Channels = Settings.LaneCount,
        Window = (ulong)Settings.InitialWindow,
    };

    private static byte[] Forge(FrameForge forge, bool isEstablished)
    {
        var random = forge.Random;
        var id = forge.ConnectionId = FirstId + 1 + (ulong)(random.OneIn(4) ? random.Next(4) : 0);
        forge.LargestSent = (ulong)random.Next(random.OneIn(4) ? 64 : 8);
        var uid = random.OneIn(8) ? random.OneIn(2) ? OwnUid : ListenerUid + 1 : ListenerUid;
        return random.Next(isEstablished ? 32 : 8) switch
        {
            0 or 1 => HandshakeForge.Retry(id, random),
            2 or 3 => HandshakeForge.Welcome(id, random.OneIn(4) ? random.UInt64() | 1 : ListenerId, uid, _token, random),
            4 => HandshakeForge.Reject(id, uid, random),
            5 => HandshakeForge.Reset(
                random.OneIn(8) ? random.UInt64() : ListenerId, random.OneIn(2) ? _token : new ResetToken(3, 4)),
            _ => forge.Data(),
        };
    }

    private void Send(int channel, ReadOnlySpan<byte> content)
    {
        var result = _connection.Send(new OutboundMessage { Lane = channel, Body = content }, out _);
        Trail.See(6, (long)result, (long)_connection.State);
    }

    private void CheckTransmission(ReadOnlySpan<byte> datagram)
    {
        Must.Hold(Datagram.Open(datagram, out var header, out var body) == Verdict.Ok, "what a dialer sends is a datagram");
        if (header.Type == PacketType.Hello)
        {
            Must.Hold(
                header.ConnectionId == _connection.LocalConnectionId && HelloMessage.Read(body, out _) == Verdict.Ok,
                "what a dialer sends is a Hello");
            return;
        }
        Must.Hold(
            header.Type == PacketType.Data && header.ConnectionId == _connection.RemoteConnectionId
            && FrameReader.Check(body, ConnectionSide.Dialer, out _) == Verdict.Ok,
            "what a dialer sends is valid");
        if (_session != _connection.LocalConnectionId)
            _largestSent = 0;
        _session = _connection.LocalConnectionId;
        Must.Hold(header.PacketNumber > _largestSent, "packet numbers of a dialer go up");
        _largestSent = header.PacketNumber;
    }

    private readonly record struct Snapshot(
        OutboundStats Stats, MonotonicNanos? NextTimeout, ulong RemoteUid, ulong LocalId, ulong RemoteId, bool IsDrained)
    {
        public static Snapshot Of(OutboundConnection connection) => new(
            connection.Stats, connection.NextTimeout, connection.RemoteUid,
            connection.LocalConnectionId, connection.RemoteConnectionId,
            connection.IsDrained);
    }
}
