using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Protocol.Wire;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Owns the listening socket, and accepts the connections of dialers that have proved their address. After a failure it binds the
/// same port again.
/// </summary>
internal sealed class Listener(TransportCore core) : UntypedActor
{
    // Twice this is the longest time until a warning. Half of it is longer than the default heartbeat interval of idle peers.
    private static readonly TimeSpan _sharedAddressDelay = TimeSpan.FromSeconds(10);

    // A lost file of a unix socket is replaced after this time at the latest.
    private static readonly TimeSpan _fileCheckInterval = TimeSpan.FromSeconds(5);

    // How often a port that was taken is tried again.
    private static readonly TimeSpan _portInterval = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = core.Events.Wrap(TransportLog.Of(Context));
    private readonly RestartBudget _bindAttempts = new(core.Settings);
    private readonly byte[] _buffer = new byte[Datagram.HelloMinimumSize];
    private readonly Dictionary<Chore, ITimer> _timers = [];

    public static Props Props(TransportCore core) => OrdinaryDispatcher.For(AkkaProps.Create(() => new Listener(core)));

    protected override void PreStart()
    {
        core.Handshakes.Link.Attach(Self);
        Listen();
    }

    protected override void PostRestart(Exception reason)
    {
        _log.Warning(
            "The listener on {Socket} failed and restarts; established connections continue. Cause: {Cause}",
            core.Listener.Name, reason.Message);
        ListenAgain();
    }

    protected override void PostStop()
    {
        foreach (var timer in _timers.Values)
            timer.Dispose();
        core.Listener.Close();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Wake:
                core.Handshakes.Link.OnWake();
                if (core.Listener.EndConfinement() is { } use)
                    ListenForOtherMachines(use);
                Work();
                break;
            case SocketStopped stopped:
                throw new BindException(
                    $"The socket on {core.Listener.Name} stopped receiving: {stopped.Cause.Message}", stopped.Cause);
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

    private void Listen()
    {
        try
        {
            // At startup the transport has already bound the socket, because it needs the port.
            if (!core.Listener.IsOpen && !core.Listener.IsDisabled)
                core.Listener.Open();
        }
        catch (BindException e)
        {
            var delay = _bindAttempts.Next(core.Clock.Now) ?? core.Settings.RestartMaximumBackoff;
            _log.Error("{Problem} Next attempt in {Milliseconds} ms.", e.Message, (long)delay.TotalMilliseconds);
            Schedule(Chore.Bind, delay);
            return;
        }
        var self = Self;
        core.Listener.Start(new DatagramRouter(core, core.Listener, owner: null, cause => self.Tell(new SocketStopped(cause), ActorRefs.NoSender)));
        if (core.Ports.IsTaken)
            Schedule(Chore.OpenPort, _portInterval);
        if (core.Listener.LocalEndPoint is UnixEndPoint)
            Schedule(Chore.CheckFile, _fileCheckInterval);
    }

    /// <summary>Replaces a unix socket whose file is lost.</summary>
    private void CheckFile()
    {
        _ = Task.Run(() => UnixSocketFile.RemoveStalePeers((UnixEndPoint)core.Listener.LocalEndPoint));
        Schedule(Chore.CheckFile, _fileCheckInterval);
        if (core.Listener.Problem is not { } problem)
            return;
        _log.Warning("The socket {Socket} is replaced, because {Reason}.", core.Listener.Name, problem);
        core.Listener.Close();
        ListenAgain();
    }

    private void ListenForOtherMachines(string use)
    {
        Listen();
        if (core.Settings.Path == PathKind.Tcp)
            return;
        _log.Warning(
            "Nothing configures remoting, but this program {Use}. So this node opens {Socket} to other machines, which can then "
                + "reach its actors{Protection}. Choose the address with WithRemoting (docs/reference/network.md#without-remoting).",
            use, core.Listener.Name, core.Tls is { Node.AcceptsPlain: false } ? " with TLS" : " without TLS");
    }

    private void ListenAgain()
    {
        Listen();
        if (core.Listener.IsOpen)
            core.Publish(new ListenerRestarted(core.LocalAddress));
    }

    /// <summary>A port was taken when this node started, often by the process that it replaces.</summary>
    private void OpenTakenPort()
    {
        var isUdp = core.Listener.IsDisabled;
        if (core.IsShuttingDown || !core.Ports.TryOpenTaken())
        {
            Schedule(Chore.OpenPort, _portInterval);
            return;
        }
        _log.Info("{Protocol} port {Port} is open now.", isUdp ? "UDP" : "TCP", core.Listener.LocalEndPoint.Port);
        if (isUdp)
            Listen();
    }

    /// <summary>Decides about dialers, and continues their TLS handshakes.</summary>
    private void Work()
    {
        var endpoint = core.Handshakes.Endpoint;
        var now = core.Clock.Now;
        while (core.Handshakes.Link.Inbox.TryNext(out var datagram, out _))
            core.Counters.Count(endpoint.Handshakes.OnDatagram(datagram, now));
        endpoint.Handshakes.OnTimeout(now);
        while (endpoint.PollAccepted(now, out var exchange) is { } connection)
            OnAccepted(new InboundLink(core, connection) { Certificate = (exchange as TlsExchange)?.PeerThumbprint });
        while (endpoint.Handshakes.PollRejected(out var handshake))
        {
            core.Peers.Refused.OnDialerRefused((ArrivalPath)handshake.Path, handshake.Dialer, handshake.Rejection!.Value.Text);
            core.Reports.OnRejected((ArrivalPath)handshake.Path, handshake.Rejection!.Value, endpoint.Handshake.Tls);
        }
        while (endpoint.Handshakes.PollFailure(out var failure))
        {
            if (failure.Failure.Problem != SecureExchangeProblem.Incomplete)
                core.Peers.Refused.OnDialerRefused(new(((ArrivalPath)failure.Path).Host, failure.Uid, Claimed: null, failure.Failure.Text));
            core.Reports.OnFailedHandshake((ArrivalPath)failure.Path, failure.Failure);
        }
        int length;
        while ((length = endpoint.PollTransmit(_buffer, now, out var path)) > 0)
        {
            // What a full socket refuses is sent again after the retry interval, or when the dialer repeats its Hello.
            var to = (ArrivalPath)path!;
            if (to.Socket.SendTo(_buffer.AsSpan(0, length), to.Source) == SocketError.Success)
                core.Counters.Sent(length);
        }
        core.Handshakes.Link.Deadline.Move(endpoint.Handshakes.NextTimeout);
    }

    private void OnAccepted(InboundLink link)
    {
        core.Peers.Add(link);
        if (link.Connection.Peer.AdvertisedAddress.Length > 0)
            Schedule(Chore.FindSharedAddresses, _sharedAddressDelay);

        // The receiver delivers messages at once. By then, replies must be accepted.
        core.Supervisor.Tell(new StartReceiver(link), ActorRefs.NoSender);
        core.Publish(new PeerAccepted(link.Peer, link.Connection.Peer.Uid, link.Connection.Peer.NodeName));
    }

    private void Schedule(Chore chore, TimeSpan delay)
    {
        // Akka's scheduler would tick every 10 ms from its first use on, which costs an idle node several percent of a core.
        var self = Self;
        if (!_timers.ContainsKey(chore))
        {
            _timers[chore] = core.Environment.Time.CreateTimer(
                _ => self.Tell(chore, ActorRefs.NoSender), null, delay, System.Threading.Timeout.InfiniteTimeSpan);
        }
    }

    private void ReportSharedAddresses()
    {
        var recently = core.Clock.Now.Value - (long)(_sharedAddressDelay / 2).TotalNanoseconds;
        var section = core.Remoting?.Section ?? SettingKeys.Section;
        var advertised = core.Inbound.Where(link => link.Connection.Peer.AdvertisedAddress.Length > 0 && !link.IsWebSocket);
        foreach (var links in advertised.GroupBy(link => link.Connection.Peer.AdvertisedAddress))
        {
            // A node that has restarted leaves a connection on which nothing arrives any more. Soon after the restart, that
            // isn't known yet.
            var latest = links.Max(link => link.AcceptedAt);
            var isTooEarly = latest > recently;
            InboundLink[] nodes = [.. links.Where(link => isTooEarly || link.LastTurn >= latest).DistinctBy(link => link.Connection.Peer.Uid)];

            // Clients that can't be dialed may share an address, because each is reached over its own flow.
            if (nodes.Length == 1 || Array.TrueForAll(nodes, node => node.Alias is { } alias && core.Peers.Find(alias) is not null))
                continue;
            if (isTooEarly)
            {
                Schedule(Chore.FindSharedAddresses, _sharedAddressDelay);
            }
            else
            {
                _log.Warning(
                    "{Count} nodes advertise the same address {Address}, for example those at {First} and {Second}. "
                        + "Messages that only name this address reach only one of them. "
                    + "Set {Setting} differently on each node.",
                    nodes.Length,
                    links.Key,
                    nodes[0].Path,
                    nodes[1].Path,
                    UnixEndPoint.IsUnix(links.Key) ? $"{section}.hostname" : $"{section}.public-hostname and {section}.public-port");
            }
        }
    }

    /// <summary>Work that a timer causes.</summary>
    public sealed record Chore(Action<Listener> Run) : INoSerializationVerificationNeeded, IDeadLetterSuppression
    {
        public static readonly Chore Bind = new(listener => listener.ListenAgain());
        public static readonly Chore OpenPort = new(listener => listener.OpenTakenPort());
        public static readonly Chore CheckFile = new(listener => listener.CheckFile());
        public static readonly Chore FindSharedAddresses = new(listener => listener.ReportSharedAddresses());
    }

    /// <summary>Receiving has ended because of an error.</summary>
    private sealed record SocketStopped(Exception Cause) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
}
