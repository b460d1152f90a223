using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>The actor that owns the node's socket, and accepts connections.</summary>
/// <remarks>
/// <para>
/// <b>What wakes it:</b> a dialer that has proved its address, a datagram of a TLS handshake, a failed socket, or a timer.
/// Datagrams of connections don't pass its mailbox. It starts the socket with a <see cref="DatagramRouter"/>, which brings them
/// to their actors.
/// </para>
/// <para><b>What it owns:</b> the socket, and the handshakes that haven't ended.</para>
/// <para><b>What a restart keeps:</b> the handshakes and all connections. It binds the same port again.</para>
/// </remarks>
internal sealed class Listener(
    NodeServices services, ListenerSocket socket, Ports ports, OwnIdentity identity, RoutedSockets sockets, TcpAcceptor streams,
    Handshakes handshakes, InboundLinks inbound, OutboundLinks outbound, RefusedDialers refused) : UntypedActor
{
    // A lost file of a unix socket is replaced after this time at the latest.
    private static readonly TimeSpan _fileCheckInterval = TimeSpan.FromSeconds(5);

    // How often a port that was taken is tried again.
    private static readonly TimeSpan _portInterval = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = services.Events.Wrap(TransportLog.Of(Context));
    private readonly RestartBudget _bindAttempts = new(services.Settings);
    private readonly byte[] _buffer = new byte[Datagram.HelloMinimumSize];
    private readonly Dictionary<Chore, ITimer> _timers = [];
    private readonly SharedAddresses _shared = new(services, inbound, outbound);

    protected override void PreStart()
    {
        handshakes.Link.Attach(Self);
        Listen();
    }

    protected override void PostRestart(Exception reason)
    {
        _log.Warning(
            "The listener on {Socket} failed and restarts; established connections continue. Cause: {Cause}",
            socket.Name, reason.Message);
        ListenAgain();
    }

    protected override void PostStop()
    {
        foreach (var timer in _timers.Values)
            timer.Dispose();
        socket.Close();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                handshakes.Link.OnWake();
                Work();
                break;
            case SocketStopped stopped:
                throw new BindException(
                    $"The socket on {socket.Name} stopped receiving: {stopped.Cause.Message}", stopped.Cause);
            case Chore chore:
                if (_timers.Remove(chore, out var timer))
                    timer.Dispose();
                chore.Run(this);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    /// <summary>One turn.</summary>
    private void Work()
    {
        // 1. Continue the TLS handshakes.
        var tls = handshakes.Endpoint.Handshakes;
        var now = services.Clock.Now;
        while (handshakes.Link.Inbox.TryNext(out var datagram, out _))
            services.Counters.Count(tls.OnDatagram(datagram, now));
        tls.OnTimeout(now);

        // 2. Accept dialers. Each gets a link and a receiver actor.
        while (handshakes.PollAccepted(now, out var exchange) is { } connection)
        {
            services.Mesh.Look();
            var accepted = inbound.Add(connection, (exchange as TlsExchange)?.PeerThumbprint);
            handshakes.Gate.OnAccepted(accepted);
            OnAccepted(accepted);
        }

        // 3. Report the others.
        while (tls.PollRejected(out var rejected))
            handshakes.OnRejected((ArrivalPath)rejected.Path, rejected.Dialer, rejected.Rejection!.Value);
        while (tls.PollFailure(out var failed))
            handshakes.OnFailed((ArrivalPath)failed.Path, failed.Uid, failed.Failure);
        while (handshakes.PollRefusal() is { } dialer)
            refused.Add(dialer);

        // 4. Send the answers, and plan the next turn.
        Transmit(now);
        handshakes.Link.Deadline.Move(tls.NextTimeout);
    }

    private void OnAccepted(InboundLink link)
    {
        // First, because the receiver delivers messages at once. By then, replies must be accepted.
        outbound.OnAccepted(link);
        Context.Parent.Tell(new StartReceiver(link), ActorRefs.NoSender);
        services.Publish(new PeerAccepted(link.Peer, link.Connection.Peer.Uid, link.Connection.Peer.NodeName));
        if (link.Connection.Peer.AdvertisedAddress.Length > 0)
            Schedule(Chore.FindSharedAddresses, SharedAddresses.Delay);
    }

    /// <summary>
    /// What a full socket refuses is sent again after the retry interval, or when the dialer repeats its Hello.
    /// </summary>
    private void Transmit(MonotonicNanos now)
    {
        while (handshakes.Endpoint.PollTransmit(_buffer, now, out var path) is > 0 and var length)
        {
            var to = (ArrivalPath)path!;
            if (to.Socket.SendTo(_buffer.AsSpan(0, length), to.Source) == SocketError.Success)
                services.Counters.Sent(length);
        }
    }

    private void FindSharedAddresses()
    {
        if (_shared.Check(_log))
            Schedule(Chore.FindSharedAddresses, SharedAddresses.Delay);
    }

    private void Listen()
    {
        try
        {
            // At startup the transport has already bound the socket, because it needs the port.
            if (!socket.IsOpen && !socket.IsDisabled)
                socket.Open();
        }
        catch (BindException e)
        {
            var delay = _bindAttempts.Next(services.Clock.Now) ?? services.Settings.RestartMaximumBackoff;
            _log.Error("{Problem} Next attempt in {Milliseconds} ms.", e.Message, (long)delay.TotalMilliseconds);
            Schedule(Chore.Bind, delay);
            return;
        }
        var self = Self;
        socket.Start(sockets.NewRouter(socket, new(OnStopped: cause => self.Tell(new SocketStopped(cause), ActorRefs.NoSender))));
        LookForMesh();
        if (ports.IsTaken)
            Schedule(Chore.OpenPort, _portInterval);
        if (socket.LocalEndPoint is UnixEndPoint)
            Schedule(Chore.CheckFile, _fileCheckInterval);
    }

    /// <summary>Replaces a unix socket whose file is lost.</summary>
    private void CheckFile()
    {
        _ = Task.Run(() => UnixSocketFile.RemoveStalePeers((UnixEndPoint)socket.LocalEndPoint));
        Schedule(Chore.CheckFile, _fileCheckInterval);
        if (socket.Problem is not { } problem)
            return;
        _log.Warning("The socket {Socket} is replaced, because {Reason}.", socket.Name, problem);
        socket.Close();
        ListenAgain();
    }

    private void LookForMesh()
    {
        services.Mesh.Look();
        if (services.Mesh.IsLooking)
            Schedule(Chore.FindMesh, MeshWatch.Interval);
    }

    private void ListenAgain()
    {
        Listen();
        if (socket.IsOpen)
            services.Publish(new ListenerRestarted(identity.Address));
    }

    /// <summary>A port was taken when this node started, often by the process that it replaces.</summary>
    private void OpenTakenPort()
    {
        var isUdp = socket.IsDisabled;
        if (services.IsShuttingDown || !ports.TryOpenTaken())
        {
            Schedule(Chore.OpenPort, _portInterval);
            return;
        }
        _log.Info("{Protocol} port {Port} is open now.", isUdp ? "UDP" : "TCP", socket.LocalEndPoint.Port);
        if (isUdp)
            Listen();
        else
            streams.Start(ports.Tcp);
    }

    private void Schedule(Chore chore, TimeSpan delay)
    {
        // Akka's scheduler would tick every 10 ms from its first use on, which costs an idle node several percent of a core.
        var self = Self;
        if (!_timers.ContainsKey(chore))
        {
            _timers[chore] = services.Environment.Time.CreateTimer(
                _ => self.Tell(chore, ActorRefs.NoSender), null, delay, System.Threading.Timeout.InfiniteTimeSpan);
        }
    }

    /// <summary>Work that a timer causes.</summary>
    public sealed record Chore(Action<Listener> Run) : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly Chore Bind = new(listener => listener.ListenAgain());
        public static readonly Chore OpenPort = new(listener => listener.OpenTakenPort());
        public static readonly Chore CheckFile = new(listener => listener.CheckFile());
        public static readonly Chore FindMesh = new(listener => listener.LookForMesh());
        public static readonly Chore FindSharedAddresses = new(listener => listener.FindSharedAddresses());
    }

    /// <summary>Receiving has ended because of an error.</summary>
    private sealed record SocketStopped(Exception Cause) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}

/// <summary>To the supervisor: start the receiver actor of an accepted connection.</summary>
internal sealed record StartReceiver(InboundLink Link) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
