using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Checks;
using ActorUdp.Simulation.Runs;
using ActorUdp.Simulation.Streams;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Nodes;

/// <summary>
/// One incarnation of a node: a listener, and its outbound and inbound connections. It uses the protocol's state machines and
/// drives them like the actors of the transport.
/// </summary>
internal sealed class SimulatedNode
{
    private readonly Dictionary<Address, SenderLink> _peers = [];
    private readonly HashSet<ulong> _formerInbound = [];
    private readonly HashSet<ulong> _refused = [];
    private readonly List<FloodLink> _flood = [];
    private readonly long[] _verdicts = new long[Enum.GetValues<Verdict>().Length];
    private readonly ListenerLink _listener;
    private readonly SimulatedSocket? _secondListener;
    private BatchLimits _batch;
    private long _batchAt;

    public SimulatedNode(Place place, Random random)
    {
        Place = place;
        StartedAt = World.Clock.NowNanos;
        Random = random;
        var advertised = place.Plan.Advertises switch
        {
            Advertising.Own => place.Address.ToString(),
            Advertising.Another => World.Places[0].Address.ToString(),
            _ => "",
        };
        Identity = new LocalIdentity(NewId(), "simulated", $"n{place.Index}", advertised);
        Connections = new(NewId, place.Plan.MaximumInbound, place.Plan.MaximumInboundPerHost);
        var handshake = new ListenerHandshake(Settings, Identity, NewKey(), ResetKey()) { Tls = place.Plan.AcceptsTls };
        Endpoint = new(
            Settings, Identity, handshake, Connections, NewId, _ => new FakeExchange(isDialer: false, World.Seals.Add))
        {
            Refuses = dialer => Refuses(dialer.Uid),
            FindOtherAddress = dialed => dialed.Length == 0 || dialed == $"{place.Address}" ? null : $"{place.Address}",
        };
        _listener = new ListenerLink(this);
        CookieCheck = new CookieCheck(this);
        AddressCheck = new AddressCheck(this);
        Streams = new NodeStreams(this);
        Buffer = new byte[place.Plan.Settings.LargestDatagram];
        Listener = new SimulatedSocket(this, null, place.Address, default).Open();
        _secondListener = place.Plan.HasSecondPath
            ? new SimulatedSocket(this, null, place.Address.OnSecondPath, default).Open()
            : null;
    }

    public Place Place { get; }

    public World World => Place.World;

    public NodeClock Clock => Place.Clock;

    public Random Random { get; }

    public ProtocolSettings Settings => Place.Plan.Settings;

    public LocalIdentity Identity { get; }

    public ulong Uid => Identity.Uid;

    public ConnectionTable<EndpointLink, ReceiverLink> Connections { get; }

    public Endpoint<EndpointLink, ReceiverLink> Endpoint { get; }

    public CookieCheck CookieCheck { get; }

    public AddressCheck AddressCheck { get; }

    public NodeStreams Streams { get; }

    public SimulatedSocket Listener { get; }

    /// <summary>Holds the datagram to send.</summary>
    public byte[] Buffer { get; }

    public bool IsDead => EndedAt != 0;

    public long StartedAt { get; }

    /// <summary>When it ended; 0: it hasn't.</summary>
    public long EndedAt { get; private set; }

    public bool IsShuttingDown => Connections.IsShuttingDown;

    /// <summary>Whether dialers have begun TLS handshakes that have neither succeeded nor timed out.</summary>
    public bool HasHandshakes => Endpoint.Handshakes.NextTimeout is not null;

    /// <summary>The node is suspended until this virtual time.</summary>
    public long StalledUntil { get; private set; }

    public bool IsStalled => StalledUntil > World.Clock.NowNanos;

    /// <summary>The node consumes no messages until this virtual time.</summary>
    public long ConsumptionPausedUntil { get; private set; }

    public IReadOnlyCollection<SenderLink> Senders => _peers.Values;

    public ICollection<ReceiverLink> Receivers => Connections.Inbound;

    private EndpointLink[] Links => [.. _peers.Values, .. Receivers];

    /// <summary>How a new outbound connection to an address or a host name uses TLS; null: not at all.</summary>
    public OutboundTls? NewTls(Address to) =>
        Place.Plan.UsesTls ? new OutboundTls(() => new FakeExchange(isDialer: true), to.Port == 0 ? "" : $"{to}") : null;

    public ulong NewId() => (ulong)Random.NextInt64(1, long.MaxValue);

    /// <summary>Connects to a place by its address or its host name, unless there is a connection already.</summary>
    /// <returns>The new connection, or null.</returns>
    public SenderLink? LinkTo(Address address, int place)
    {
        if (World.Places[place].Plan.HasHostName)
            address = new Address((ushort)place, 0);
        if (_peers.ContainsKey(address) || IsShuttingDown)
            return null;
        var link = new SenderLink(this, address, place);
        _peers.Add(address, link);
        link.Wake();
        World.StartProducers(link);
        return link;
    }

    /// <summary>The connection to the present address of a place.</summary>
    public SenderLink? FindSender(int place) =>
        _peers.Values.FirstOrDefault(
            l => (l.HasHostName ? l.TargetPlace == place : l.Target == World.Places[place].Address) && !l.Turn.IsEnding);

    public bool HasInbound(ulong connectionId) => Connections.Find(connectionId) is ReceiverLink;

    /// <summary>Whether the node had an inbound connection with this ID.</summary>
    public bool HadInbound(ulong connectionId) => _formerInbound.Contains(connectionId);

    /// <summary>Processes a received datagram, as the transport's <c>DatagramRouter</c> does.</summary>
    public void OnDatagram(byte[] datagram, SimulatedSocket socket, Address source)
    {
        AddressCheck.OnReceived(datagram, source);
        var verdict = PacketHeader.Read(datagram, out var header);
        if (verdict == Verdict.Ok)
        {
            if ((Connections.Find(header) ?? (header.Type == PacketType.Handshake ? _listener : null)) is { } link)
            {
                link.Enqueue(datagram, socket, source);
                link.Wake();
                return;
            }
            verdict = OnUnknown(datagram, header, socket, source);
        }
        CountVerdict(verdict, datagram, source);
    }

    /// <summary>Whether the node refuses connections with an incarnation.</summary>
    public bool Refuses(ulong uid) => _refused.Contains(uid);

    /// <summary>Refuses connections with an incarnation from now on, and drops those that exist.</summary>
    /// <returns>The dropped outbound connections.</returns>
    public SenderLink[] Refuse(ulong uid)
    {
        _refused.Add(uid);
        foreach (var link in Receivers.Where(link => link.Connection.Peer.Uid == uid))
            link.Close(CloseReason.Requested);
        var dropped = _peers.Values.Where(link => link.Connection.RemoteUid == uid).ToArray();
        foreach (var link in dropped)
            link.Request(turn => turn.Drop(UndeliveredReason.Rejected));
        return dropped;
    }

    /// <summary>Opens connections of an attacker on this machine.</summary>
    public void Flood(Address target, string claimed, int count)
    {
        for (var i = 0; i < count; i++)
        {
            var link = new FloodLink(this, target, claimed);
            _flood.Add(link);
            link.Wake();
        }
    }

    public void EndFlood()
    {
        foreach (var link in _flood)
            link.Die();
        _flood.Clear();
    }

    /// <summary>Sends a datagram of the listener or of an inbound connection.</summary>
    public void Answer(SimulatedSocket socket, ReadOnlySpan<byte> datagram, Address target)
    {
        AddressCheck.OnSent(datagram, target);
        socket.Send(datagram, target);
    }

    /// <summary>Finds datagrams for an outbound connection under its present IDs. Null: no more.</summary>
    public void Route(EndpointLink link, OutboundConnection? connection) =>
        link.RoutedIds = Connections.Route(link, connection, link.RoutedIds);

    public void Remove(SenderLink link)
    {
        if (_peers.GetValueOrDefault(link.Name) == link)
            _peers.Remove(link.Name);
        Route(link, null);
    }

    public void Remove(ReceiverLink link)
    {
        Connections.Remove(link);
        _formerInbound.Add(link.Connection.LocalConnectionId);
    }

    /// <summary>Counts the verdict on a datagram. Some indicate a bug, because all simulated peers follow the protocol.</summary>
    public void CountVerdict(Verdict verdict, byte[] datagram, Address source)
    {
        World.Trace?.Received(this, verdict, datagram, source);
        _verdicts[(int)verdict]++;
        if (verdict is Verdict.BadFrame or Verdict.TruncatedFrame
            or Verdict.UnexpectedFrame or Verdict.BadChannel or Verdict.BadOffset
            or Verdict.BadAckRange or Verdict.AckOfUnsent or Verdict.FlowControlViolation or Verdict.MessageTooLarge
            or Verdict.BadHandshake or Verdict.BadPadding or Verdict.BadText)
        {
            throw new SimulationException($"{this} rejects an undamaged datagram of its peer: {verdict}");
        }
    }

    public long Count(Verdict verdict) => _verdicts[(int)verdict];

    /// <summary>Suspends the node. Afterwards it processes everything that has arrived in the meantime.</summary>
    public void Stall(long nanos)
    {
        StalledUntil = Math.Max(StalledUntil, World.Clock.NowNanos + nanos);
        World.Clock.At(StalledUntil, ResumeSockets);
    }

    public void PauseConsuming(long nanos)
    {
        ConsumptionPausedUntil = Math.Max(ConsumptionPausedUntil, World.Clock.NowNanos + nanos);
        World.Clock.At(ConsumptionPausedUntil, ResumeConsuming);
    }

    /// <summary>Ends all faults of the node.</summary>
    public void Heal()
    {
        StalledUntil = ConsumptionPausedUntil = World.Clock.NowNanos;
        ResumeSockets();
        ResumeConsuming();
        EndFlood();
        foreach (var link in _peers.Values)
            link.ForgeSource(null);
        foreach (var link in Links)
            link.Resume();
        Streams.Resume();
    }

    public void JumpClock(long nanos)
    {
        Clock.Jump(nanos);
        _listener.OnClockJump();
        foreach (var link in Links)
            link.OnClockJump();
        Streams.OnClockJump();
    }

    /// <summary>Flushes and closes the outbound connections. The listener rejects new connections.</summary>
    public void ShutDown()
    {
        Connections.IsShuttingDown = true;
        foreach (var link in _peers.Values)
            link.Request(turn => turn.Close(CloseReason.Shutdown));
    }

    /// <summary>The last step of a graceful shutdown: closes the inbound connections.</summary>
    public void CloseReceivers()
    {
        foreach (var link in Receivers)
            link.Close(CloseReason.Shutdown);
    }

    public void Die()
    {
        EndedAt = World.Clock.NowNanos;
        EndFlood();
        Listener.Close();
        _secondListener?.Close();
        foreach (var link in _peers.Values)
            link.Die();
    }

    public override string ToString() => $"n{Place.Index}.{Place.Incarnations}";

    private Verdict OnUnknown(byte[] datagram, in PacketHeader header, SimulatedSocket socket, Address source)
    {
        // Datagrams that arrive at the same time form one batch.
        if (_batchAt != World.Clock.NowNanos)
            (_batchAt, _batch) = (World.Clock.NowNanos, default);
        Span<byte> sourceBytes = stackalloc byte[Address.Size];
        source.Write(sourceBytes);
        var result = Endpoint.Answer(datagram, header, sourceBytes, Clock.Now, ref _batch, Buffer);
        if (result.ReplyLength > 0)
        {
            CookieCheck.OnReply(Buffer.AsSpan(0, result.ReplyLength), header.ConnectionId, source);
            Answer(socket, Buffer.AsSpan(0, result.ReplyLength), source);
        }
        if (result.Dialer is { } dialer)
        {
            CookieCheck.OnValidated(datagram, source, Clock.Now);
            AddressCheck.OnValidated(source);
            if (Endpoint.TryAdd(dialer, source.Machine, new SimulatedPath(socket, source)))
                _listener.Wake();
        }
        return result.Verdict;
    }

    private void ResumeSockets()
    {
        if (IsDead || IsStalled)
            return;
        Listener.Drain();
        _secondListener?.Drain();
        foreach (var link in _peers.Values.ToArray())
            link.DrainSocket();
    }

    private void ResumeConsuming()
    {
        if (IsDead || ConsumptionPausedUntil > World.Clock.NowNanos)
            return;
        foreach (var link in Receivers)
            link.Wake();
    }

    // The key is stable across restarts only if the node advertises its own address.
    private byte[] ResetKey() => Place.Plan.Advertises != Advertising.Own
        ? NewKey()
        : ListenerHandshake.DeriveResetKey(
            Place.Plan.ChangesSecret ? $"{Place.Incarnations}" : Identity.ClusterId, Identity.AdvertisedAddress);

    private byte[] NewKey()
    {
        var key = new byte[Cookie.KeySize];
        Random.NextBytes(key);
        return key;
    }
}
