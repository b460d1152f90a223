using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Checks;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Nodes;

/// <summary>
/// An outbound connection and the account of its messages. It runs the same turn as the <c>PeerSender</c> actor.
/// </summary>
internal sealed class SenderLink : EndpointLink, ISender
{
    /// <summary>The most datagrams that one turn of the actor sends.</summary>
    private const int MaximumBurst = 256;

    private readonly SenderCheck _check;
    private readonly SecondPath _second;

    // Without a pause, a peer that rejects each dial would use up all ports.
    private readonly long _nextMessageAt;
    private SimulatedSocket _socket;
    private int _turns;

    /// <param name="node">The node.</param>
    /// <param name="name">The address of the peer. Port 0 stands for the host name of a place.</param>
    /// <param name="place">Index of the peer's place.</param>
    /// <param name="flow">The peer's connection, whose path this link uses; null: it dials the address.</param>
    public SenderLink(SimulatedNode node, Address name, int place, ReceiverLink? flow = null)
        : base(node)
    {
        (Name, Flow) = (name, flow);
        _nextMessageAt = World.Clock.NowNanos + (10 * MonotonicNanos.PerMillisecond);
        TargetPlace = place;
        Target = HasHostName ? World.Places[place].Address : name;
        Connection = new OutboundConnection(
            node.Settings, node.Identity, node.NewId, (ulong)node.Random.Next(), node.Clock.Now, node.NewTls(name))
        {
            Owner = Owner,
            Refuses = node.Refuses,
            TakesBack = unsent => Account!.TakeBack(unsent),
        };
        Account = World.Ledger.Open(this);
        _check = new SenderCheck(this);
        _socket = NewSocket();
        _second = new SecondPath(this);
        var dialing = new PeerDialing(new PeerRoute(timeouts: null, Now), _second, HasHostName);
        Turn = new PeerTurn(Owner, dialing, node.Settings, Now);
    }

    public ReceiverLink? Flow { get; }

    /// <summary>Whether both nodes have a second path.</summary>
    public bool HasSecondPath =>
        Node.Place.Plan.HasSecondPath && World.Places[TargetPlace] is { Plan.HasSecondPath: true } place
        && place.Address == Target;

    /// <summary>Whether datagrams use the second path.</summary>
    public bool UsesSecondPath => _second.Socket is not null;

    /// <summary>The configured address. Port 0 stands for the host name of a place.</summary>
    public Address Name { get; }

    public bool IsRequested => true;

    /// <inheritdoc/>
    /// <remarks>After it has forgotten a peer, a node begins with the first address again, where nobody may listen.</remarks>
    public bool IsKept =>
        Node.Place.Plan.KeepsPeers || Connection.Addressee != default || World.Places[TargetPlace].Plan.HasFalseAddress;

    public bool IsExpected => false;

    /// <summary>Whether the peer has a host name instead of an address.</summary>
    public bool HasHostName => Name.Port == 0;

    /// <summary>Whether nobody listens at any address of the peer.</summary>
    public bool IsInVain => !World.Network.IsOpen(HasHostName ? World.Places[TargetPlace].Address : Target);

    /// <summary>The resolved address.</summary>
    public Address Target { get; private set; }

    /// <summary>Index of the peer's place.</summary>
    public int TargetPlace { get; }

    public OutboundConnection Connection { get; }

    public PeerTurn Turn { get; }

    public MessageAccount Account { get; }

    /// <summary>Called after each turn, so that more messages can be sent.</summary>
    public Action? OnTurn { get; set; }

    /// <summary>Called for each event of the connection.</summary>
    public Action<ConnectionEvent>? OnEvent { get; set; }

    private SimulatedSocket? OwnSocket => Node.Place.Plan.SharesSocket || Flow is not null ? null : _socket;

    /// <summary>Sends one message, and adds it to the account if the connection accepts it.</summary>
    public SendResult Send(int lane, int length) => IsOver
        ? SendResult.Closed
        : Send(lane, Account.Write(lane, length), (lane, length), static (to, m) => to.OnAccepted(m.lane, m.length));

    /// <summary>Sends a message of a stream. The receiving node processes it.</summary>
    public SendResult SendOfStream(int lane, byte[] message) => IsOver
        ? SendResult.Closed
        : Send(lane, message, (lane, message), static (to, m) => to.OnStreamAccepted(m.lane, m.message));

    public SendResult SendUnreliable(int length) => IsOver
        ? SendResult.Closed
        : Send(
            ChannelKinds.UnreliableLane, Account.WriteUnreliable(length), length, static (to, n) => to.OnUnreliableAccepted(n));

    private SendResult Send<T>(int lane, ReadOnlySpan<byte> message, T argument, Action<MessageAccount, T> onAccepted)
    {
        var result = Connection.Send(new OutboundMessage { Lane = lane, Body = message }, out var wake);
        if (result == SendResult.Accepted)
        {
            onAccepted(Account, argument);
        }
        else if (result == SendResult.TooLarge && lane >= 0 && message.Length <= SmallestLimitOf(lane))
        {
            throw new SimulationException(
                $"{this} rejects {message.Length} bytes on channel {lane}, although all nodes accept that");
        }
        else if (result == SendResult.Closed && !Turn.IsEnding)
        {
            throw new SimulationException($"{this} is closed without a call to Close");
        }
        if (wake)
            Wake();
        return result;
    }

    private long SmallestLimitOf(int lane) => World.Places.Min(p => p.Plan.Settings.MaximumMessageSizeOf(lane));

    /// <summary>Makes a request for the next turn, and wakes the sender.</summary>
    public void Request(Action<PeerTurn> request)
    {
        request(Turn);
        Wake();
    }

    /// <summary>A restarted actor opens a new socket, so it sends from another port.</summary>
    public override void RestartActor(long downtime)
    {
        base.RestartActor(downtime);
        ReplaceSocket();
    }

    private void ReplaceSocket()
    {
        OwnSocket?.Close();
        _socket = NewSocket();
    }

    /// <summary>A NAT assigns another source address.</summary>
    public void Rebind() => OwnSocket?.Rebind();

    /// <summary>Sends all datagrams with a forged source address. Null ends that.</summary>
    public void ForgeSource(Address? source) => OwnSocket?.ForgedSource = source;

    /// <summary>Starts or stops dropping everything that it sends.</summary>
    public void SetBlocked(bool isBlocked) => World.Network.SetBlocked(_socket, Target, isBlocked);

    public void DrainSocket()
    {
        _socket.Drain();
        _second.Socket?.Drain();
    }

    public void Die()
    {
        IsOver = true;
        _second.Socket?.Close();
        OwnSocket?.Close();
    }

    public override string ToString() => $"{Node} -> {Target}";

    public bool Receive(MonotonicNanos now)
    {
        while (TryTake() is var (datagram, socket, source))
        {
            var isFromPeer = _second.Socket is { } second ? socket == second : socket == _socket && source == Target;
            var verdict = Connection.OnDatagram(new(datagram, now, isFromPeer: isFromPeer));
            Node.CountVerdict(verdict, datagram, source);
            // A Retry or a Handshake shows that the listener runs, not that it has the connection.
            _check.Observe(
                verdict == Verdict.Ok && PacketHeader.TypeOf(datagram) is not (PacketType.Retry or PacketType.Handshake));
        }
        return false;
    }

    public bool Transmit(RouteWork work, MonotonicNanos now)
    {
        _check.OnPathChosen();
        Resolve();
        for (var i = 0; i < MaximumBurst; i++)
        {
            var length = Connection.PollTransmit(Node.Buffer, now);
            if (length == 0)
                return false;
            MadeProgress = true;
            Node.Route(this, Connection);
            if (_second.Socket is { } second)
                second.Send(Node.Buffer.AsSpan(0, length), Target.OnSecondPath);
            else if (length > Node.Place.Plan.DeviceMtu)
                Connection.OnTooLarge(length, now);
            else
                _socket.Send(Node.Buffer.AsSpan(0, length), Target);
        }
        return true;
    }

    public void OnRefused() => MadeProgress = true;

    public void OnStep() => _check.Observe(false);

    public void OnVerify(ulong uid)
    {
        if (Connection.RemoteConnectionId != 0 && Connection.RemoteUid != uid)
            Account.Hold();
    }

    void ISender.OnEvent(in ConnectionEvent happened)
    {
        MadeProgress = true;
        World.Trace?.Event(this, happened);
        _check.OnEvent(happened);
        OnEvent?.Invoke(happened);
    }

    protected override void Work()
    {
        var more = Turn.Run(this, Connection, Now);
        Node.Route(this, Connection);
        if (Connection.State == OutboundState.Closed)
        {
            End();
            return;
        }
        if (_turns++ % MemoryBounds.CheckInterval == 0)
            MemoryBounds.Check(this);
        if (more)
            Wake();
        OnTurn?.Invoke();
        SetDeadline(Turn.NextTimeout(Connection));
    }

    /// <summary>Looks up the address and replaces the socket, like <c>PeerSocket</c> in the transport.</summary>
    private void Resolve()
    {
        if (Flow is not null)
        {
            Target = Flow.Path;
            return;
        }
        var search = Turn.Dialing.Search;
        if (UsesSecondPath)
            search.OnSecondPath();
        if (UsesSecondPath || search.Poll(Connection, hasSocket: true, isBroken: false, Now) is not { } avoidsCurrent)
            return;
        var found = HasHostName ? World.Places[TargetPlace].Resolve(Target, avoidsCurrent) : Target;
        search.OnFound(Connection, Now);
        if (found != Target)
        {
            Target = found;
            Connection.OnPathChanged(Now);
        }
        else if (!search.IsSocketOld)
        {
            return;
        }
        search.OnSocketReplaced();
        ReplaceSocket();
    }

    private void End()
    {
        Account.CheckTotals(Connection.Stats);
        Die();
        Node.Remove(this);
        if (Turn.IsEnding)
            return;

        // The node has forgotten the peer. The next message opens another connection.
        OnTurn?.Invoke();
        World.PausedSenders++;
        World.Clock.At(Math.Max(World.Clock.NowNanos, _nextMessageAt), () =>
        {
            World.PausedSenders--;
            if (!Node.IsDead)
                Node.LinkTo(World.Places[TargetPlace].Address, TargetPlace)?.Send(LaneIds.Control, 100);
        });
    }

    private SimulatedSocket NewSocket()
    {
        if (Node.Place.Plan.SharesSocket || Flow is not null)
            return Node.Listener;
        var address = new Address(Node.Place.Address.Machine, World.NewPort());
        return new SimulatedSocket(Node, this, address, Target).Open();
    }
}

/// <summary>The second path of an outbound connection, like <c>TcpSecondPath</c> in the transport.</summary>
internal sealed class SecondPath(SenderLink link) : ISecondPath
{
    /// <summary>How long it takes to find out whether a path works.</summary>
    private const long AttemptTime = 5 * MonotonicNanos.PerMillisecond;

    /// <summary>The socket, if datagrams use this path.</summary>
    public SimulatedSocket? Socket { get; private set; }

    public RouteFacts Facts => new() { AllowsSecondPath = link.Node.Place.Plan.HasSecondPath && link.Flow is null };

    public bool AllowsUdp => true;

    public bool IsClosed => !World.Network.IsOpen(link.Target.OnSecondPath);

    private World World => link.Node.World;

    private bool IsUdpOpen => World.Network.IsOpen(link.Target)
        && !World.Network.HasFirewall(link.Node.Place.Address.Machine, link.Target.Machine)
        && !World.Network.HasFirewall(link.Target.Machine, link.Node.Place.Address.Machine);

    public void Try() => After(now =>
    {
        if (IsClosed)
        {
            link.Turn.Dialing.OnMissing(link.Connection, isRefused: false, now);
        }
        else if (link.Turn.Dialing.OnFound(link.Connection, now))
        {
            var address = new Address(link.Node.Place.Address.Machine, World.NewPort());
            Socket?.Close();
            Socket = new SimulatedSocket(link.Node, link, address.OnSecondPath, link.Target.OnSecondPath).Open();
            link.Connection.OnPathChanged(now);
        }
    });

    public void ProbeUdp() => After(now => _ = IsUdpOpen && link.Turn.Dialing.Route.OnUdpAnswered(now));

    public void Leave()
    {
        Socket?.Close();
        Socket = null;
    }

    private void After(Action<MonotonicNanos> finish) =>
        World.Clock.At(World.Clock.NowNanos + AttemptTime, () => link.Request(turn => turn.Post(finish)));
}
