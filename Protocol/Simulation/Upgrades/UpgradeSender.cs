using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Simulation.Upgrades;

/// <summary>
/// The sending node of an upgrade. It runs the product's outbox, turn, route and connection, and connects them as
/// <c>RemotePeer</c>, <c>AkkaLink</c> and <c>AkkaSecondPath</c> do. The outbox outlives each link.
/// </summary>
internal sealed class UpgradeSender(UpgradeRun run) : Outbox<int>(UpgradeRun.Lanes), ISender, ISecondPath
{
    // Akka's defaults.
    private static readonly PeerTimeouts _timeouts =
        new(Answer: 15 * MonotonicNanos.PerSecond, Gate: 5 * MonotonicNanos.PerSecond, System: 180 * MonotonicNanos.PerSecond);

    private static readonly TimeSpan _delay = TimeSpan.FromMilliseconds(1);

    private readonly LocalIdentity _identity = new(run.NewId(), "", "sender", "sender:1");
    private readonly Queue<byte[]> _received = new();
    private readonly byte[] _buffer = new byte[run.Settings.LargestDatagram];

    // A large size lets the outbox move a backlog in many turns, so that new messages can try to overtake it.
    private readonly long _size = 1L << run.Random.Next(8, 19);
    private (PeerTurn Turn, OutboundConnection Connection)? _link;
    private ulong _epoch;
    private long _turnAt = Deadline.Never;
    private object? _question;
    private bool _isRefused;

    /// <summary>The state of the route, as the last turn has published it.</summary>
    public RouteState State { get; private set; } = RouteState.Asked;

    public bool IsRequested => true;

    public bool IsKept => false;

    public bool IsExpected => HasWaiting;

    public RouteFacts Facts => new() { AllowsSecondPath = HasWaiting || !Connection.IsDrained, IsRefused = _isRefused };

    public bool AllowsUdp => true;

    bool ISecondPath.IsClosed => false;

    private PeerTurn Turn => _link!.Value.Turn;

    private OutboundConnection Connection => _link!.Value.Connection;

    /// <summary>The application sends a message.</summary>
    public void Send(int number, int lane)
    {
        var message = new Waiting<int>(number, lane, run.Clock.NowNanos);
        var way = WayOf(State, lane);
        if (way == Way.AkkaRemote)
            TrySendOverAkkaRemote(message);
        else if (way == Way.Outbox || !TryQueue(message))
            TryAdd(number, lane, message.Since);
    }

    public void OnDialedBy(ulong uid)
    {
        if (_link is null)
            return;
        if (Connection.IsInDoubt(uid))
            Turn.OnPeerDialed(Connection, uid);
        Post(now => Turn.Dialing.Route.OnPeerDialed(now));
    }

    public void OnDisassociated() => Post(now => Turn.Dialing.Route.Fire(RouteInput.AkkaRemoteEnded, now));

    public bool Receive(MonotonicNanos now)
    {
        while (_received.TryDequeue(out var datagram))
            Connection.OnDatagram(new(datagram, now));
        return false;
    }

    void ISender.Collect(MonotonicNanos now)
    {
        if (Collect(now) is { } since && !Turn.Dialing.Route.IsConnected)
            Turn.Dialing.Route.OnMessageWaits(new(since));
    }

    public bool Transmit(RouteWork work, MonotonicNanos now)
    {
        Publish();
        var more = Move(State);
        if (!more && work.HasFlag(RouteWork.GiveUp))
            Remove(_ => true).ForEach(waiting => run.Note($"message {waiting.Message} is given up"));
        while (Connection.PollTransmit(_buffer, now) is > 0 and var length)
            Transmit(_buffer[..length]);
        return more;
    }

    public void OnEvent(in ConnectionEvent happened)
    {
        if (happened.Kind is ConnectionEventKind.Unreachable or ConnectionEventKind.Connected)
            _isRefused = happened.Unreachable == UnreachableReason.Refused && happened.Kind == ConnectionEventKind.Unreachable;
    }

    public void OnRefused()
    {
    }

    public void Try() => Later(now =>
    {
        if (run.Process is null || _question is not null)
            Turn.Dialing.OnMissing(Connection, isRefused: false, now);
        if (run.Process is null || Turn.Dialing.Route.State == RouteState.AkkaRemote)
            return;
        var question = _question = new();
        run.Process.Ask(hasTransport => Later(answeredAt =>
        {
            if (question != _question)
                return;
            _question = null;
            _ = hasTransport ? Turn.Dialing.OnFound(Connection, answeredAt) : Turn.Dialing.OnTransportMissing(
                Connection, answeredAt);
        }));
    });

    // Datagrams take the same way on both paths.
    public void ProbeUdp() => Later(now => Turn.Dialing.Route.OnUdpAnswered(now));

    public void Leave()
    {
    }

    protected override void Wake() => TurnAt(run.Clock.NowNanos + MonotonicNanos.ToNanos(run.Seconds(0.002)));

    protected override long SizeOf(in int message) => _size;

    protected override void OnArrived(in Waiting<int> waiting)
    {
    }

    protected override bool TryQueue(in Waiting<int> waiting)
    {
        if (_epoch == 0)
            return false;
        var body = BitConverter.GetBytes(waiting.Message);
        var result = Connection.Send(
            new() { Lane = LaneIds.FirstOrdinary + waiting.Lane, Body = body, Epoch = _epoch }, out var wake);
        if (wake)
            Wake();
        return result == SendResult.Accepted;
    }

    protected override bool TrySendOverAkkaRemote(in Waiting<int> waiting)
    {
        run.Process?.SendOverAkkaRemote(waiting.Message, waiting.Lane);
        return true;
    }

    private void Publish()
    {
        if (State != Turn.Dialing.Route.State)
            run.Note($"the route is {Turn.Dialing.Route.State}");
        (State, _epoch) = (Turn.Dialing.Route.State, Connection.Epoch);
    }

    private void Post(Action<MonotonicNanos> input) => TryPost(now =>
    {
        input(now);
        Publish();
    });

    private void Later(Action<MonotonicNanos> input)
    {
        var turn = _link?.Turn;
        run.Clock.After(_delay, () =>
        {
            if (turn?.Post(input) == true)
                Wake();
        });
    }

    private void Transmit(byte[] datagram) => run.Clock.After(_delay, () =>
    {
        if (run.Process is not { HasTransport: true } process)
            _link?.Turn.OnRefused();
        else
            process.OnDatagram(datagram).ToList().ForEach(_received.Enqueue);
        Wake();
    });

    private void TurnAt(long time)
    {
        if (time >= _turnAt)
            return;
        _turnAt = time;
        run.Clock.At(time, () =>
        {
            if (_turnAt == time)
                Work();
        });
    }

    private void Work()
    {
        _turnAt = Deadline.Never;
        var now = run.Clock.Now;
        if (_link is null && !HasWaiting)
            return;
        if (_link is null)
        {
            Owner = new();
            var dialing = new PeerDialing(new PeerRoute(_timeouts, now), this);
            _link = (new(Owner, dialing, run.Settings, now),
                new(run.Settings, _identity, run.NewId, run.NewId(), now) { Owner = Owner });
        }
        using var owned = Owner.Enter();
        var more = Turn.Run(this, Connection, now);
        if (Connection.State == OutboundState.Closed)
            (_link, State, _epoch, _question, _isRefused, more) = (null, RouteState.Asked, 0, null, false, true);
        if (more)
            Wake();
        else if (Turn.NextTimeout(Connection) is { } next)
            TurnAt(Math.Max(next.Value, now.Value + MonotonicNanos.PerMicrosecond));
    }
}
