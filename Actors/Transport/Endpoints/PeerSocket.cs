using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// The socket and the address for a sender's datagrams: its own connected socket, the listener's, that of the second path, or the
/// one on which a peer without an advertised address has connected. Resolves the host name again while the peer doesn't answer.
/// Owned by the sender actor.
/// </summary>
internal sealed class PeerSocket(PeerLink link) : IDisposable
{
    private readonly TransportCore _core = link.Core;
    private readonly AddressSearch _search = new(isName: link.Peer.UnixPath is null && !IPAddress.TryParse(link.Peer.Host, out _));
    private ArrivalPath? _detour;
    private ArrivalPath? _arrival;
    private IDatagramSocket? _own;
    private IDatagramSocket? _socket;
    private SocketAddress _to = new(AddressFamily.InterNetwork);

    // The address for the next turn, which may open a socket.
    private IPEndPoint? _next;
    private bool _isDisposed;

    // The last socket that can't be used any more.
    private volatile IDatagramSocket? _broken;

    /// <summary>Why datagrams can't be sent to the peer; null if no such reason is known.</summary>
    public Refusal? Problem { get; private set; }

    /// <summary>When <see cref="IsReady"/> must be called again after it has returned false.</summary>
    public long RetryAt { get; private set; }

    private bool IsBroken => _own is not null && ReferenceEquals(_broken, _own);

    private bool MustReplaceSocket => _own is not null && (_search.IsSocketOld || IsBroken || _own.LocalEndPoint is UnixEndPoint { Exists: false });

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
        if (_detour is not null || !link.SecondPath.AllowsUdp)
            return _detour is not null;
        if (link.NeedsTcp && link.Route.State == RouteState.Udp)
            link.NeedsTcp = false;
        if (connection.State == OutboundState.Idle)
        {
            // A connection that rests needs no file descriptor.
            _own?.Dispose();
            (_own, _socket) = (null, null);
            return false;
        }
        if (_search.Poll(connection, _socket is not null, IsBroken, now) is { } avoidsCurrent)
            Resolve(avoidsCurrent);
        var isReady = _socket is not null && !_search.MustWait(now);
        RetryAt = isReady ? Deadline.Never : _search.NextTimeout(now);
        return isReady;
    }

    /// <summary>
    /// Whether a datagram came from the address that datagrams are sent to. A connected socket receives no others.
    /// </summary>
    public bool IsFromPeer(ArrivalPath path) =>
        _own is null or { LocalEndPoint: UnixEndPoint } ? ArrivalPath.IsSame(path.Source, _to) : ReferenceEquals(path.Socket, _own);

    /// <summary>Sends datagrams of equal size, of which the last may be shorter.</summary>
    /// <param name="train">The datagrams.</param>
    /// <param name="parts">
    /// Channel data that the datagrams refer to. Empty unless the train is complete. May be copied into the train.
    /// </param>
    /// <param name="segment">Size in bytes of each datagram except the last.</param>
    /// <param name="sent">Bytes of the datagrams that the socket accepted.</param>
    public SendOutcome Send(Span<byte> train, DatagramParts parts, int segment, out int sent)
    {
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
                _broken = _own;
                goto default;
            default:
                // The listener's socket may be closed at the moment. Loss detection repairs it.
                _core.Counters.SendError();
                return SendOutcome.Lost;
        }
    }

    public void Dispose()
    {
        _own?.Dispose();
        _isDisposed = true;
    }

    private void Resolve(bool avoidsCurrent)
    {
        if (IPAddress.TryParse(link.Peer.Host, out var literal))
        {
            Use(new IPEndPoint(literal, link.Peer.Port));
            return;
        }
        if (link.Peer.UnixPath is { } file)
        {
            // If only messages from other machines name it, they must not make this node write to sockets here.
            if (link.IsRequested || _core.Listener.LocalEndPoint is UnixEndPoint)
                Use(new UnixEndPoint(file));
            else
                link.OnRefused();
            return;
        }
        if (!link.Introductions.TryBeginLookup(out var introducer))
        {
            _search.OnPostponed();
            return;
        }

        // Behind a NAT, or with several interfaces, a peer doesn't listen where it connects from.
        var claimed = PeerLocation.ClaimedBy(link) is { } source && !source.Equals(link.SecondPath.FalseSource) ? source : null;
        HostNames.Resolve(_core.Environment.Network, _core.Listener.NameFamily, link.Peer, link.EndPoint?.Address, avoidsCurrent, claimed)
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

    private void OnResolved(Task<IPEndPoint> lookup, MonotonicNanos now)
    {
        var error = lookup.Exception?.InnerException;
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

    private void Use(IPEndPoint resolved)
    {
        if (EndpointThread.TryLeave(link))
        {
            // .NET tells listeners for traces that a socket connects.
            _next = resolved;
            return;
        }

        // Without the connection that has named it, the peer may still be where it was.
        if ((PeerLocation.Find(link, resolved) ?? link.EndPoint) is not { } endPoint)
        {
            link.OnRefused();
            return;
        }
        var isSame = endPoint.Equals(link.EndPoint);
        if (_socket is not null && isSame && !MustReplaceSocket)
            return;
        var old = _own;
        (_own, _socket) = (null, null);
        _search.OnSocketReplaced();
        if (link.EndPoint is not null && !isSame)
        {
            link.Introductions.OnAddressChanged();
            link.Connection.OnPathChanged(_core.Clock.Now);
        }
        link.EndPoint = endPoint;
        _to = endPoint.Serialize();
        Open(endPoint);

        // Without a network, no other socket can be opened. The old one may work again later.
        if (_socket is null && isSame)
            _socket = _own = old;
        else
            old?.Dispose();
    }

    private void Open(IPEndPoint endPoint)
    {
        if (!link.IsRequested && !PeerLocation.IsUnicast(endPoint.Address))
        {
            Problem = new(UnavailableReason.Refused, $"{link.Peer} isn't the address of a single host");
            link.OnRefused();
            return;
        }

        // Other hosts can name any number of peers, which must not use up the file descriptors.
        var isShared = _core.Settings.SendSocket == SendSocketKind.Shared || link.Introductions.IsForeign;
        if (isShared && endPoint is UnixEndPoint == _core.Listener.LocalEndPoint is UnixEndPoint)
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
            _socket = _own = own;
            link.Connection.IsSameMachine = PeerLocation.IsSameMachine(endPoint, own.LocalEndPoint);
            if (endPoint is UnixEndPoint)
            {
                Problem = null;
                link.Connection.OnPathChanged(_core.Clock.Now, own.DatagramSize);
            }
            own.Start(new DatagramRouter(_core, own, link, _ =>
            {
                _broken = own;
                link.Wake();
            }));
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
        _own?.Dispose();
        (_own, _socket, _detour) = (null, null, detour);
        if (detour is not null)
        {
            _search.OnSecondPath();
            _socket = detour.Socket;
            _to = detour.Source;
        }
        else if ((link.SecondPath.Answered ?? link.EndPoint) is { } last)
        {
            (link.EndPoint, link.SecondPath.Answered) = (null, null);
            Use(last);
        }
        connection.OnPathChanged(now, detour?.Socket.DatagramSize ?? 0);
    }

    private bool TakeArrivalPath(OutboundConnection connection, MonotonicNanos now)
    {
        if (_core.Peers.PathTo(link.Peer) is not { } path)
        {
            _socket = null;
            return false;
        }
        if (path.Source.Family == AddressFamily.Unix)
        {
            // Until a unix peer reads its datagrams, they occupy the send buffer of the socket. That of the listener is needed
            // for all other peers.
            if ((_socket is null && connection.NeedsSocket) || !ReferenceEquals(path, _arrival))
            {
                _arrival = path;
                Use(UnixEndPoint.Of(path.Source));
            }
            return _socket is not null;
        }
        if (_socket is not null && _socket is StreamSocket != path.Socket is StreamSocket)
        {
            // The peer has changed between UDP and TCP, which carry datagrams of different sizes.
            connection.OnPathChanged(now, path.Socket.DatagramSize);
        }
        _socket = path.Socket;
        _to = path.Source;
        return true;
    }
}
