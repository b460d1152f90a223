using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// The socket and the address for a sender's datagrams: its own connected socket, the listener's, that of the second path, or the
/// one on which a peer without an advertised address has connected. Resolves the host name again while the peer doesn't answer.
/// The last socket that got answers stays open until another one does. Owned by the sender actor.
/// </summary>
internal sealed class PeerSocket(PeerLink link) : IDisposable
{
    private readonly TransportCore _core = link.Core;
    private readonly AddressSearch _search = new(isName: link.Peer.UnixPath is null && !IPAddress.TryParse(link.Peer.Host, out _));
    private readonly string _name = link.Peer.HostAndPort;
    private ArrivalPath? _detour;
    private ArrivalPath? _arrival;
    private OwnSocket? _own;
    private IDatagramSocket? _socket;
    private SocketAddress _to = new(AddressFamily.InterNetwork);

    // The last socket of a working connection, if another one has replaced it. Until either is answered, both send the Hellos.
    private OwnSocket? _spare;
    private bool _usesSpare;

    // Where the current address comes from, until its process has answered there.
    private Hint? _hint;

    // The address for the next turn, which may open a socket.
    private Resolved? _next;
    private bool _isDisposed;

    // The last socket that can't be used any more.
    private volatile IDatagramSocket? _broken;

    /// <summary>Why datagrams can't be sent to the peer; null if no such reason is known.</summary>
    public Refusal? Problem { get; private set; }

    /// <summary>When <see cref="IsReady"/> must be called again after it has returned false.</summary>
    public long RetryAt { get; private set; }

    /// <summary>
    /// Whether a turn on the thread pool will open a socket. Answers to datagrams that leave before would be lost with the old one.
    /// </summary>
    public bool IsOpening => _next is not null && (_socket is null || MustReplaceSocket);

    private bool IsBroken => _own is not null && ReferenceEquals(_broken, _own.Socket);

    private bool MustReplaceSocket => _own is not null && (_search.IsSocketOld || IsBroken || _own.Socket.LocalEndPoint is UnixEndPoint { Exists: false });

    /// <summary>Whether datagrams can be sent now. Starts to resolve the host name and open the socket if necessary.</summary>
    public bool IsReady(OutboundConnection connection, MonotonicNanos now)
    {
        RetryAt = Deadline.Never;
        if (_next is { } next)
        {
            _next = null;
            Use(next);
            if (_next is not null)
                return false;
        }
        if (link.Peer.IsUnadvertised)
            return TakeArrivalPath(connection, now);
        TakeDetour(connection, now);
        CheckAnswers(connection);
        if (_detour is not null || !link.SecondPath.AllowsUdp)
            return _detour is not null;
        if (link.NeedsTcp && link.Route.State == RouteState.Udp)
            link.NeedsTcp = false;
        if (connection.State == OutboundState.Idle)
        {
            // A connection that rests needs no file descriptor.
            CloseOwn();
            _socket = null;
            return false;
        }
        if (_search.Poll(connection, _socket is not null, IsBroken, now) is { } avoidsCurrent)
            Resolve(avoidsCurrent);
        SetAddressee(connection);
        var isReady = _socket is not null && !IsOpening && !_search.MustWait(now);
        RetryAt = isReady ? Deadline.Never : _search.NextTimeout(now);
        return isReady;
    }

    /// <summary>
    /// Whether a datagram came from the address that datagrams are sent to. A connected socket receives no others.
    /// </summary>
    public bool IsFromPeer(ArrivalPath path) =>
        (_usesSpare && ReferenceEquals(path.Socket, _spare!.Socket)) || (_own is null or { Socket.LocalEndPoint: UnixEndPoint }
            ? ArrivalPath.IsSame(path.Source, _to)
            : ReferenceEquals(path.Socket, _own.Socket));

    /// <summary>The connection has accepted a datagram. The socket that has received it works.</summary>
    public void OnAnswered(ArrivalPath path)
    {
        if (!_usesSpare || !IsFromPeer(path))
            return;
        _usesSpare = false;
        if (!ReferenceEquals(path.Socket, _spare!.Socket))
            return;
        _own?.Socket.Dispose();
        (_own, _spare, _hint) = (_spare, null, null);
        (_socket, _to, link.EndPoint, _own.Router.IsSpare) = (_own.Socket, _own.EndPoint.Serialize(), _own.EndPoint, false);
    }

    /// <summary>Sends datagrams of equal size, of which the last may be shorter.</summary>
    /// <param name="train">The datagrams.</param>
    /// <param name="parts">
    /// Channel data that the datagrams refer to. Empty unless the train is complete. May be copied into the train.
    /// </param>
    /// <param name="segment">Size in bytes of each datagram except the last.</param>
    /// <param name="sent">Bytes of the datagrams that the socket accepted.</param>
    public SendOutcome Send(Span<byte> train, DatagramParts parts, int segment, out int sent)
    {
        if (_usesSpare && PacketHeader.TypeOf(train) == PacketType.Hello
            && _spare!.Socket.SendTo(train[..segment], _spare.EndPoint.Serialize()) == SocketError.Success)
        {
            _core.Counters.Sent(segment);
        }
        var error = _socket!.SendTrain(train, parts, segment, _to, out sent);
        if (sent > 0)
            _core.Counters.Sent(sent, (sent + segment - 1) / segment);
        if (Problem?.Reason == UnavailableReason.NoRoute)
            Problem = null;
        switch (error)
        {
            case SocketError.Success:
                return SendOutcome.Sent;
            case SocketError.WouldBlock or SocketError.NoBufferSpaceAvailable:
                _core.Counters.SendHeldBack();
                return SendOutcome.HeldBack;
            case SocketError.MessageSize:
                // Larger than the MTU of the local interface, which limits the whole path.
                _core.Counters.SendError();
                link.SecondPath.HasSmallMtu |= segment <= Datagram.HelloMinimumSize;
                link.Connection.OnTooLarge(segment, _core.Clock.Now);
                return SendOutcome.TooLarge;
            case SocketError.ConnectionRefused or SocketError.ConnectionReset:
                // The error is about an earlier datagram (ICMP port unreachable). This one wasn't sent; loss detection repairs
                // it.
                _core.Counters.NetworkError();
                if (_detour is null)
                    link.PortClosedAt = _core.Clock.Now;
                return SendOutcome.Unreachable;
            case SocketError.HostUnreachable or SocketError.NetworkUnreachable or SocketError.HostDown or SocketError.NetworkDown or SocketError.AccessDenied:
                _core.Counters.SendError();
                Problem = link.EndPoint is UnixEndPoint
                    ? new(UnavailableReason.Refused, $"this process may not write to {link.EndPoint}")
                    : Refusal.Of(link.Peer, error);
                return SendOutcome.Unreachable;
            case SocketError.InvalidArgument or SocketError.AddressNotAvailable or SocketError.NotConnected or SocketError.DestinationAddressRequired:
                // This machine has lost the local address of the socket.
                _broken = _own?.Socket;
                goto default;
            default:
                // The listener's socket may be closed at the moment. Loss detection repairs it.
                _core.Counters.SendError();
                return SendOutcome.Lost;
        }
    }

    public void Dispose()
    {
        CloseOwn();
        _isDisposed = true;
    }

    private void CloseOwn()
    {
        _own?.Socket.Dispose();
        _own = null;
        CloseSpare();
    }

    private void CloseSpare()
    {
        _spare?.Socket.Dispose();
        (_spare, _usesSpare) = (null, false);
    }

    /// <summary>Keeps a socket that is no longer used if it has worked, and closes it otherwise.</summary>
    private void Retire(OwnSocket? old)
    {
        if (old is { HasWorked: true, EndPoint: not UnixEndPoint } && !ReferenceEquals(_broken, old.Socket))
        {
            CloseSpare();
            (_spare, old.Router.IsSpare) = (old, true);
        }
        else
        {
            old?.Socket.Dispose();
        }
        _usesSpare = _spare is not null && _detour is null;
    }

    /// <summary>Takes note of who has answered since the last turn.</summary>
    private void CheckAnswers(OutboundConnection connection)
    {
        if (connection.IsMisdirected)
        {
            connection.IsMisdirected = false;
            link.SecondPath.FalseHint = _hint;
            _search.OnMisdirected();
        }
        if (_detour is not null)
        {
            SetAddressee(connection);
        }
        else if (connection.IsPathValidated && !connection.IsSearching)
        {
            _hint = null;
            _own?.HasWorked = true;
            if (_spare is not null)
                CloseSpare();
        }
    }

    // Akka's messages name the address of their node, and no other node delivers them. A channel may use any name of its peer.
    private void SetAddressee(OutboundConnection connection)
    {
        var name = link is { Node.IsUsed: true, IsKept: false } ? _name : null;

        // A NAT may have given the port of a flow to another process.
        connection.Addressee = link.SecondPath.Flow is { } alias && _core.Peers.FlowOf(alias) is { } flow
            ? new(name, flow.Connection.Peer.Uid, IsOverFlow: true)
            : new(name, _hint?.Uid ?? 0);
    }

    private void Resolve(bool avoidsCurrent)
    {
        if (IPAddress.TryParse(link.Peer.Host, out var literal))
        {
            Use(new(new IPEndPoint(literal, link.Peer.Port)));
            return;
        }
        if (link.Peer.UnixPath is { } file)
        {
            // If only messages from other machines name it, they must not make this node write to sockets here.
            if (link.IsRequested || _core.Listener.LocalEndPoint is UnixEndPoint)
                Use(new(new UnixEndPoint(file)));
            else
                link.OnRefused();
            return;
        }
        if (!link.DialLimits.TryBeginLookup(out var introducer))
        {
            _search.OnPostponed();
            return;
        }

        // Behind a NAT, or with several interfaces, a peer doesn't listen where it connects from.
        var hint = PeerLocation.HintFor(link) is { } found && found != link.SecondPath.FalseHint ? found : null;
        link.AwaitsName = link.EndPoint is null && Problem is null;
        HostNames.Resolve(_core.Environment.Network, _core.Listener.NameFamily, link.Peer, link.EndPoint?.Address, avoidsCurrent, hint)
            .ContinueWith(
                lookup =>
                {
                    introducer?.EndLookup();
                    link.Post(now => OnResolved(lookup, now));
                },
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
    }

    private void OnResolved(Task<Resolved> lookup, MonotonicNanos now)
    {
        var error = lookup.Exception?.InnerException;
        link.AwaitsName = false;
        if (_isDisposed)
            return;
        _search.OnFound(link.Connection, now);
        if (error is not null || Problem?.Reason == UnavailableReason.Unresolvable)
            Problem = error is null ? null : new(UnavailableReason.Unresolvable, ReasonText.OfName(link.Peer.Host, error.Message));
        if (_detour is null && error is null)
            Use(lookup.Result);
        else if (_socket is null)
            link.OnRefused();
    }

    private void Use(Resolved resolved)
    {
        if (EndpointThread.TryLeave(link))
        {
            // .NET tells listeners for traces that a socket connects.
            _next = resolved;
            return;
        }

        // Without the connection that has named it, the peer may still be where it was.
        if ((PeerLocation.Find(link, resolved.EndPoint) ?? link.EndPoint) is not { } endPoint)
        {
            link.OnRefused();
            return;
        }
        var isSame = endPoint.Equals(link.EndPoint);

        // An address that has worked remains the peer's, also for its next process.
        _hint = isSame && _hint is null ? null : resolved.Hint;
        if (_socket is not null && isSame && !MustReplaceSocket)
            return;
        var old = _own;
        (_own, _socket) = (null, null);
        _search.OnSocketReplaced();
        if (link.EndPoint is not null && !isSame)
        {
            link.DialLimits.OnAddressChanged();
            link.Connection.OnPathChanged(_core.Clock.Now);
        }
        link.EndPoint = endPoint;
        _to = endPoint.Serialize();
        Open(endPoint);

        // Without a network, no other socket can be opened. The old one may work again later.
        if (_socket is null && isSame)
            (_own, _socket) = (old, old?.Socket);
        else
            Retire(old);
    }

    private void Open(IPEndPoint endPoint)
    {
        if (!link.IsRequested && !PeerLocation.IsUnicast(endPoint.Address))
        {
            Problem = new(UnavailableReason.Refused, $"{link.Peer} isn't the address of a single host");
            link.OnRefused();
            return;
        }

        if (link.SharesSocket && endPoint is UnixEndPoint == _core.Listener.LocalEndPoint is UnixEndPoint)
        {
            _socket = _core.Listener;
            _to = _core.Listener.AddressOf(endPoint);
            link.Connection.IsSameMachine = PeerLocation.IsSameMachine(endPoint, _core.Listener.LocalEndPoint);
            return;
        }
        try
        {
            // The link's own thread receives the acknowledgements.
            var buffers = _core.Buffers.Poller is null ? _core.Buffers : _core.Buffers with { Poller = link.Thread!.Poller };
            var own = _core.Environment.Network.Connect(endPoint, buffers, _core.MaximumDatagram);
            var router = new DatagramRouter(_core, own, link, _ =>
            {
                _broken = own;
                link.Wake();
            });
            (_socket, _own) = (own, new(own, endPoint, router));
            link.Connection.IsSameMachine = PeerLocation.IsSameMachine(endPoint, own.LocalEndPoint);
            if (endPoint is UnixEndPoint)
            {
                Problem = null;
                link.Connection.OnPathChanged(_core.Clock.Now, own.DatagramSize);
            }
            own.Start(router);
        }
        catch (SocketException e)
        {
            // No route, unsupported address family, or connected to itself. The connection handles it like a refused dial.
            Problem = endPoint is UnixEndPoint
                ? new(UnavailableReason.Refused, $"can't create a socket next to {endPoint}: {e.Message}")
                : Refusal.Of(link.Peer, e.SocketErrorCode);
            _core.Counters.SendError();
            link.OnRefused();
        }
    }

    /// <summary>Uses the detour of the link, or returns to UDP if it has none any more.</summary>
    private void TakeDetour(OutboundConnection connection, MonotonicNanos now)
    {
        var detour = link.SecondPath.Detour;
        if (ReferenceEquals(detour, _detour))
            return;
        _detour = detour;
        Retire(_own);
        (_own, _socket, _hint) = (null, null, null);
        if (detour is not null)
        {
            _search.OnSecondPath();
            _socket = detour.Socket;
            _to = detour.Source;
        }
        else if ((link.SecondPath.Answered ?? LastAddress()) is { } last)
        {
            (link.EndPoint, link.SecondPath.Answered) = (null, null);
            Use(last);
        }
        connection.OnPathChanged(now, detour?.Socket.DatagramSize ?? 0);
    }

    private Resolved? LastAddress() => link.EndPoint is not { } last ? null
        : new(last, PeerLocation.HintFor(link) is { } hint && hint.Address.Equals(last.Address) && _search.IsName ? hint : null);

    private bool TakeArrivalPath(OutboundConnection connection, MonotonicNanos now)
    {
        if (_core.Peers.FlowOf(link.Peer) is not { Path: var path } flow)
        {
            _socket = null;
            return false;
        }

        // A NAT may have given the port to another process.
        if (flow.Alias is not null)
            connection.Addressee = new(Uid: flow.Connection.Peer.Uid, IsOverFlow: true);
        if (path.Source.Family == AddressFamily.Unix)
        {
            // Until a unix peer reads its datagrams, they occupy the send buffer of the socket. That of the listener is needed
            // for all other peers.
            if ((_socket is null && connection.NeedsSocket) || !ReferenceEquals(path, _arrival))
            {
                _arrival = path;
                Use(new(UnixEndPoint.Of(path.Source)));
            }
            return _socket is not null;
        }
        if (path.IsTcp != (_arrival?.IsTcp == true))
        {
            // The peer has changed between UDP and TCP, which carry datagrams of different sizes.
            connection.OnPathChanged(now, path.Socket.DatagramSize);
        }
        (_arrival, _socket, _to) = (path, path.Socket, path.Source);
        return true;
    }

    /// <summary>A connected socket of this sender.</summary>
    private sealed record OwnSocket(IDatagramSocket Socket, IPEndPoint EndPoint, DatagramRouter Router)
    {
        public bool HasWorked { get; set; }
    }
}
