using System.Net;
using System.Net.Sockets;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// The socket and the address for a sender's datagrams: its own connected socket, the listener's, that of the second path, or the
/// one on which a peer without an advertised address has connected. It does what <see cref="PeerDialing"/> decides. The last
/// socket that got answers stays open until another one does. Owned by the sender actor.
/// </summary>
internal sealed class PeerSocket(OutboundLink link, InboundLinks inbound, ListenerSocket listener, RoutedSockets sockets)
{
    private readonly NodeServices _services = link.Services;
    private readonly string _name = link.Peer.HostAndPort;

    // Where datagrams go now.
    private IDatagramSocket? _socket;
    private SocketAddress _to = new(AddressFamily.InterNetwork);

    // Where that socket comes from. If all three are null, it is the listener's.
    private OwnSocket? _own;
    private ArrivalPath? _secondPath;
    private ArrivalPath? _flow;

    // Where data goes instead, because TCP is faster; and whether it has, since the second path was last needed.
    private ArrivalPath? _chosen;
    private bool _hasChosen;

    // The connection whose dialer is told that this sender's datagrams don't arrive over its flow.
    private InboundLink? _stuckFlow;

    // The last socket of a working connection, if another one has replaced it. Until either is answered, both send the Hellos.
    private OwnSocket? _spare;
    private bool _usesSpare;

    // Where the current address comes from, until its process has answered there.
    private AddressHint? _hint;

    // The address for the next turn, which may open a socket.
    private Resolved? _next;

    // The last socket that can't be used any more.
    private volatile IDatagramSocket? _broken;

    // The address at which the peer has accepted the connection over UDP. It may dial back from there.
    private (IPEndPoint At, IDisposable? Visit)? _accepted;

    /// <summary>The peer's last known address.</summary>
    public IPEndPoint? EndPoint { get; private set; }

    /// <summary>Whether that is the address from which the peer has connected. Its name may lead elsewhere.</summary>
    public bool IsAtHint { get; private set; }

    /// <summary>Whether the first lookup of the peer's host name hasn't ended.</summary>
    public bool AwaitsName { get; private set; }

    /// <summary>Why datagrams can't be sent to the peer; null if no such reason is known.</summary>
    public Refusal? Problem { get; private set; }

    /// <summary>When <see cref="Prepare"/> must be called again after it has returned false.</summary>
    public long RetryAt { get; private set; }

    /// <summary>The socket for data. If it changes, what waits for the last one must be released.</summary>
    public IDatagramSocket? CurrentSocket => _chosen?.Socket ?? _socket;

    private AddressSearch Search => link.Dialing.Search;

    // Whether a turn on the thread pool will open a socket. Answers to datagrams that leave before would be lost with the old
    // one.
    private bool IsOpening => _next is not null && (_socket is null || MustReplaceSocket);

    // Other hosts can name any address to the users of channels. Their own one lets this node in anyway.
    private bool MayKnock => _secondPath is null && _flow is null && (link.IsRequested || link.AkkaLink?.IsUsed == true);

    // The system chooses the source of an own socket as it does for TCP.
    private IPAddress? SharedSource =>
        _own is null && listener.LocalEndPoint.Address is var bound && !AdvertisedAddress.IsAny(bound) ? bound : null;

    private bool IsBroken => _own is not null && ReferenceEquals(_broken, _own.Socket);

    private bool HasLostFile => _own?.Socket.LocalEndPoint is UnixEndPoint { Exists: false };

    private bool MustReplaceSocket => _own is not null && (Search.IsSocketOld || IsBroken || HasLostFile);

    /// <summary>Chooses the socket and the address for this turn. Begins a lookup, or opens a socket, if necessary.</summary>
    /// <returns>Whether datagrams can be sent now.</returns>
    public bool Prepare(OutboundConnection connection, MonotonicNanos now)
    {
        RetryAt = Deadline.Never;
        var isReady = Choose(connection, now);
        _chosen = link.Dialing.Choice.UsesTcp ? link.SecondPath.Beside : null;
        _hasChosen = _secondPath is null && (_hasChosen || _chosen is not null);
        connection.HasBatches = _socket?.SendsBatches == true;
        connection.UseSocket(CurrentSocket is { IsOverTcp: true } tcp ? tcp.DatagramSize : 0, isTry: _chosen is not null, now);
        if (_socket is { IsOverTcp: true })
            connection.OnReceivedOverTcp(ReceivedOverTcp());
        if (IsOpening)
            link.Dialing.OnSocketDelayed();
        ReportStuck(FindStuckFlow(connection, now));
        if (!connection.IsSearching)
            link.Knock.OnSearchEnded();
        if (connection.RemoteConnectionId == 0)
            NoteAccepted(null);
        return isReady;
    }

    /// <summary>
    /// Whether a datagram came from the address that datagrams are sent to. A connected socket receives no others.
    /// </summary>
    public bool IsFromPeer(ArrivalPath path)
    {
        if (_usesSpare && ReferenceEquals(path.Socket, _spare!.Socket))
            return true;
        var isConnected = _own is not null && _own.Socket.LocalEndPoint is not UnixEndPoint;
        return isConnected ? ReferenceEquals(path.Socket, _own!.Socket) : ArrivalPath.IsSame(path.Source, _to);
    }

    /// <summary>
    /// Whether a datagram asks this node to prove a path that it has only chosen. It gets no answer, so acknowledgements stay
    /// on UDP. They then show that UDP works, and the peer sees no change.
    /// </summary>
    public bool Ignores(ArrivalPath path) => _hasChosen && path.IsTcp;

    /// <summary>The connection has accepted a datagram. The socket that has received it works.</summary>
    public void OnAnswered(ArrivalPath path)
    {
        if (!_usesSpare || !IsFromPeer(path))
            return;
        _usesSpare = false;
        if (!ReferenceEquals(path.Socket, _spare!.Socket))
            return;
        _own?.Socket.Dispose();
        _own = _spare;
        _own.IsSpare = false;
        _spare = null;
        _hint = null;
        _socket = _own.Socket;
        _to = _own.EndPoint.Serialize();
        EndPoint = _own.EndPoint;
    }

    /// <summary>Sends datagrams of equal size, of which the last may be shorter.</summary>
    /// <param name="batch">The datagrams.</param>
    /// <param name="parts">
    /// Channel data that the datagrams refer to. Empty unless the batch is complete. May be copied into the batch.
    /// </param>
    /// <param name="segment">Size in bytes of each datagram except the last.</param>
    /// <param name="sent">Bytes of the datagrams that the socket accepted.</param>
    public SendOutcome Send(Span<byte> batch, DatagramParts parts, int segment, out int sent)
    {
        if (_services.Mesh.Forbids(_socket!))
        {
            sent = 0;
            return SendOutcome.Lost;
        }
        var isHello = PacketHeader.TypeOf(batch) == PacketType.Hello;
        if (isHello && MayKnock && EndPoint is { } port and not UnixEndPoint && !IsTrustedBy(port))
            link.Knock.OnHello(port, SharedSource);
        if (_usesSpare && isHello
            && _spare!.Socket.SendTo(batch[..segment], _spare.EndPoint.Serialize()) == SocketError.Success)
        {
            _services.Counters.Sent(segment);
        }
        var error = _chosen is { } tcp && PacketHeader.TypeOf(batch) is PacketType.Data or PacketType.Sealed
            ? SendOver(tcp, batch, parts, segment, out sent)
            : _socket!.SendBatch(batch, parts, segment, _to, out sent);
        if (sent > 0)
            _services.Counters.Sent(sent, (sent + segment - 1) / segment);
        if (Problem?.Reason == UnavailableReason.NoRoute)
            Problem = null;
        switch (error)
        {
            case SocketError.Success:
                return SendOutcome.Sent;
            case SocketError.WouldBlock or SocketError.NoBufferSpaceAvailable:
                _services.Counters.SendHeldBack();
                return SendOutcome.HeldBack;
            case SocketError.MessageSize:
                // Larger than the MTU of the local interface, which limits the whole path.
                _services.Counters.SendError();
                if (segment <= Datagram.HelloMinimumSize)
                    link.Locator.OnHelloTooLarge();
                link.Connection.OnTooLarge(segment, _services.Clock.Now);
                return SendOutcome.TooLarge;
            case SocketError.ConnectionRefused or SocketError.ConnectionReset:
                // The error is about an earlier datagram (ICMP port unreachable). This one wasn't sent; loss detection repairs
                // it.
                _services.Counters.NetworkError();
                if (_secondPath is null)
                    link.OnPortClosed();
                return SendOutcome.Unreachable;
            case SocketError.HostUnreachable or SocketError.NetworkUnreachable
                or SocketError.HostDown or SocketError.NetworkDown or SocketError.AccessDenied:
                _services.Counters.SendError();
                Problem = EndPoint is UnixEndPoint
                    ? new(UnavailableReason.Refused, $"this process may not write to {EndPoint}")
                    : Refusal.Of(link.Peer.Host, link.Label, error);
                return SendOutcome.Unreachable;
            case SocketError.InvalidArgument or SocketError.AddressNotAvailable or SocketError.NotConnected
                or SocketError.DestinationAddressRequired:
                // This machine has lost the local address of the socket.
                _broken = _own?.Socket;
                goto default;
            default:
                // The listener's socket may be closed at the moment. Loss detection repairs it.
                _services.Counters.SendError();
                return SendOutcome.Lost;
        }
    }

    /// <summary>The actor stops or restarts. Only the last address is kept, so a restarted actor opens a new socket.</summary>
    public void Close()
    {
        CloseOwn();
        ReportStuck(null);
        NoteAccepted(null);
        _socket = null;
        _chosen = null;
        _secondPath = null;
        _flow = null;
        _hint = null;
        _next = null;
        Problem = null;
        link.Dialing.OnSocketsClosed();
    }

    // Its errors say nothing about the peer. UDP carries what is missing.
    private static SocketError SendOver(ArrivalPath tcp, Span<byte> batch, DatagramParts parts, int segment, out int sent)
    {
        var error = tcp.Socket.SendBatch(batch, parts, segment, tcp.Source, out sent);
        return error is SocketError.Success or SocketError.WouldBlock ? error : SocketError.Shutdown;
    }

    /// <summary>
    /// Whether this node has accepted a new process from an address, and may dial back. With TLS, a visit would cost a handshake,
    /// in which a certificate for servers isn't valid. Without it, a visit also helps if this node has two addresses.
    /// </summary>
    private bool IsTrustedBy(IPEndPoint port) => _services.Tls is not null && Array.Exists(
        inbound.DialersAt(link.Peer),
        dialer => dialer is { IsActive: true, Path: { IsTcp: false, Host: { } host } }
            && dialer.Connection.Peer.Uid != link.Connection.RemoteUid
            && host.MapToIPv6().Equals(port.Address.MapToIPv6()));

    private long ReceivedOverTcp()
    {
        var bytes = 0L;
        foreach (var dialer in inbound.DialersAt(link.Peer))
            bytes += dialer.Path.IsTcp ? dialer.Connection.BytesReceived : 0;
        return bytes;
    }

    private bool Choose(OutboundConnection connection, MonotonicNanos now)
    {
        // 1. Open the socket that the last turn couldn't open.
        if (_next is { } next)
        {
            _next = null;
            Use(next);
            if (_next is not null)
                return false;
        }

        // 2. A peer without an address is reached over its flow.
        if (link.Peer.IsUnadvertised)
            return FollowFlow(connection, now);

        // 3. The second path needs neither an address nor a socket of this sender.
        FollowSecondPath(connection, now);
        CheckAnswers(connection);
        if (_secondPath is not null)
            return true;
        if (!link.SecondPath.AllowsUdp)
            return false;

        // 4. A connection that rests needs no file descriptor.
        if (connection.State == OutboundState.Idle)
        {
            CloseOwn();
            _socket = null;
            return false;
        }

        // 5. Look up the address, first for the dial and again while the peer doesn't answer.
        if (Search.Poll(connection, _socket is not null, IsBroken, now) is { } avoidsCurrent)
            Resolve(avoidsCurrent);
        SetAddressee(connection);
        var isReady = _socket is not null && !IsOpening && !Search.MustWait(now);
        RetryAt = isReady ? Deadline.Never : Search.NextTimeout(now);
        return isReady;
    }

    private InboundLink? FindStuckFlow(OutboundConnection connection, MonotonicNanos now)
    {
        var name = link.Peer.IsUnadvertised ? link.Peer : link.SecondPath.Flow;
        if (name is null || !connection.NeedsSocket)
            return null;
        return link.Route.IsStuck(now) ? inbound.FlowOf(name) : null;
    }

    private void ReportStuck(InboundLink? flow)
    {
        if (flow == _stuckFlow)
            return;
        _stuckFlow?.CountStuckSender(-1);
        _stuckFlow = flow;
        flow?.CountStuckSender(1);
    }

    private void NoteAccepted(IPEndPoint? at)
    {
        if (ReferenceEquals(at, _accepted?.At))
            return;
        _accepted?.Visit?.Dispose();
        _accepted = at is null or UnixEndPoint ? null : (at, _services.Remoting?.Visitors?.Add(at.Address));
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
        _spare = null;
        _usesSpare = false;
    }

    /// <summary>Keeps a socket that is no longer used if it has worked, and closes it otherwise.</summary>
    private void Retire(OwnSocket? old)
    {
        if (old is { HasWorked: true, EndPoint: not UnixEndPoint } && !ReferenceEquals(_broken, old.Socket))
        {
            CloseSpare();
            _spare = old;
            old.IsSpare = true;
        }
        else
        {
            old?.Socket.Dispose();
        }
        _usesSpare = _spare is not null && _secondPath is null;
    }

    /// <summary>Takes note of who has answered since the last turn.</summary>
    private void CheckAnswers(OutboundConnection connection)
    {
        if (connection.IsMisdirected)
        {
            connection.IsMisdirected = false;
            link.Locator.OnMisdirected(_hint);
            Search.OnMisdirected();
        }
        if (_secondPath is not null)
        {
            SetAddressee(connection);
        }
        else if (connection.IsPathValidated && !connection.IsSearching)
        {
            _hint = null;
            _own?.HasWorked = true;
            NoteAccepted(EndPoint);
            if (_spare is not null)
                CloseSpare();
        }
    }

    // Akka's messages name the address of their node, and no other node delivers them. A channel may use any name of its peer.
    private void SetAddressee(OutboundConnection connection)
    {
        var name = link is { AkkaLink.IsUsed: true, IsKept: false } ? _name : null;

        // A NAT may have given the port of a flow to another process.
        connection.Addressee = link.SecondPath.Flow is { } alias && inbound.FlowOf(alias) is { } flow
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
            if (link.IsRequested || listener.LocalEndPoint is UnixEndPoint)
                Use(new(new UnixEndPoint(file)));
            else
                link.OnRefused();
            return;
        }
        if (!link.DialLimits.TryBeginLookup(out var introducer))
        {
            Search.OnPostponed();
            return;
        }

        var search = Search;
        AwaitsName = EndPoint is null && Problem is null;
        link.Locator.ResolveAsync(EndPoint?.Address, avoidsCurrent, link.Locator.FindUsefulHint())
            .ContinueWith(
                lookup =>
                {
                    introducer?.EndLookup();
                    link.Post(now => OnResolved(search, lookup, now));
                },
                CancellationToken.None,
                TaskContinuationOptions.ExecuteSynchronously,
                TaskScheduler.Default);
    }

    private void OnResolved(AddressSearch search, Task<Resolved> lookup, MonotonicNanos now)
    {
        var error = lookup.Exception?.InnerException;
        AwaitsName = false;

        // The actor has stopped or restarted meanwhile.
        if (search != Search)
            return;
        Search.OnFound(link.Connection, now);
        if (error is not null || Problem?.Reason == UnavailableReason.Unresolvable)
        {
            Problem = error is null
                ? null
                : new(UnavailableReason.Unresolvable, ReasonText.OfName(link.Peer.Host, error.Message));
        }
        if (_secondPath is null && error is null)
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
        if ((link.Locator.DestinationOf(resolved.EndPoint) ?? EndPoint) is not { } endPoint)
        {
            link.OnRefused();
            return;
        }
        var isSame = endPoint.Equals(EndPoint);

        // An address that has worked remains the peer's, also for its next process.
        _hint = isSame && _hint is null ? null : resolved.Hint;
        IsAtHint = resolved.Hint is not null || (isSame && IsAtHint);
        if (_socket is not null && isSame && !MustReplaceSocket)
            return;
        var old = _own;
        _own = null;
        _socket = null;
        Search.OnSocketReplaced();
        if (EndPoint is not null && !isSame)
        {
            link.DialLimits.OnAddressChanged();
            link.Connection.OnPathChanged(_services.Clock.Now);
        }
        EndPoint = endPoint;
        _to = endPoint.Serialize();
        Open(endPoint);

        // Without a network, no other socket can be opened. The old one may work again later.
        if (_socket is null && isSame)
        {
            _own = old;
            _socket = old?.Socket;
        }
        else
        {
            Retire(old);
        }
    }

    private void Open(IPEndPoint endPoint)
    {
        if (!link.IsRequested && !PeerLocation.IsUnicast(endPoint.Address))
        {
            Problem = new(UnavailableReason.Refused, $"{link.Peer} isn't the address of a single host");
            link.OnRefused();
            return;
        }

        if (link.Locator.SharesSocket && endPoint is UnixEndPoint == listener.LocalEndPoint is UnixEndPoint)
        {
            _socket = listener;
            _to = listener.AddressOf(endPoint);
            link.Connection.IsSameMachine = PeerLocation.IsSameMachine(endPoint, listener.LocalEndPoint);
            return;
        }
        try
        {
            // The link's own thread receives the acknowledgements.
            var socket = sockets.Connect(endPoint, link.Thread);
            var own = new OwnSocket(socket, endPoint);
            _socket = socket;
            _own = own;
            link.Connection.IsSameMachine = PeerLocation.IsSameMachine(endPoint, socket.LocalEndPoint);
            if (endPoint is UnixEndPoint)
            {
                Problem = null;
                link.Connection.OnPathChanged(_services.Clock.Now, socket.DatagramSize);
            }
            socket.Start(sockets.NewRouter(socket, new(error => OnError(own, error), _ => OnStopped(socket))));
        }
        catch (SocketException e)
        {
            // No route, unsupported address family, or connected to itself. The connection handles it like a refused dial.
            Problem = endPoint is UnixEndPoint
                ? new(UnavailableReason.Refused, $"can't create a socket next to {endPoint}: {e.Message}")
                : Refusal.Of(link.Peer.Host, link.Label, e.SocketErrorCode);
            _services.Counters.SendError();
            link.OnRefused();
        }
    }

    // On the receiving thread.
    private void OnError(OwnSocket own, SocketError error)
    {
        if (own.IsSpare)
            return;
        if (error == SocketError.MessageSize)
            link.Post(_ => link.Connection.OnSizeHint());
        if (error is SocketError.ConnectionRefused or SocketError.ConnectionReset)
        {
            link.OnPortClosed();
            link.OnRefused();
        }
    }

    // On the receiving thread.
    private void OnStopped(IDatagramSocket socket)
    {
        _broken = socket;
        link.Wake();
    }

    /// <summary>Uses the second path, or returns to UDP if the link has left it.</summary>
    private void FollowSecondPath(OutboundConnection connection, MonotonicNanos now)
    {
        var path = link.SecondPath.Path;
        if (ReferenceEquals(path, _secondPath))
            return;
        _secondPath = path;
        Retire(_own);
        _own = null;
        _socket = path?.Socket;
        _hint = null;
        if (path is not null)
        {
            Search.OnSecondPath();
            _to = path.Source;
        }
        else if ((link.Locator.TakeAnswered() ?? LastAddress()) is { } last)
        {
            EndPoint = null;
            Use(last);
        }
        connection.OnPathChanged(now, path?.Socket.DatagramSize ?? 0);
    }

    private Resolved? LastAddress()
    {
        if (EndPoint is not { } last)
            return null;
        var hint = Search.IsName ? link.Locator.FindHint() : null;
        return new(last, last.Address.Equals(hint?.Address) ? hint : null);
    }

    private bool FollowFlow(OutboundConnection connection, MonotonicNanos now)
    {
        if (inbound.FlowOf(link.Peer) is not { Path: var path } flow)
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
            if ((_socket is null && connection.NeedsSocket) || !ReferenceEquals(path, _flow))
            {
                _flow = path;
                Use(new(UnixEndPoint.Of(path.Source)));
            }
            return _socket is not null;
        }
        if (path.IsTcp != (_flow?.IsTcp == true))
        {
            // The peer has changed between UDP and TCP, which carry datagrams of different sizes.
            connection.OnPathChanged(now, path.Socket.DatagramSize);
            connection.OnPathFound(now);
        }
        _flow = path;
        _socket = path.Socket;
        _to = path.Source;
        return true;
    }

    /// <summary>A connected socket of this sender.</summary>
    private sealed record OwnSocket(IDatagramSocket Socket, IPEndPoint EndPoint)
    {
        public bool HasWorked { get; set; }

        /// <summary>Whether it is only kept in reserve. Its errors then say nothing about the current address.</summary>
        public bool IsSpare { get; set; }
    }
}

/// <summary>The result of sending datagrams.</summary>
internal enum SendOutcome
{
    /// <summary>The socket accepted all datagrams.</summary>
    Sent,

    /// <summary>The socket's send buffer is full. Send the rest again soon.</summary>
    HeldBack,

    /// <summary>The datagram exceeds the MTU of the interface. It wasn't sent.</summary>
    TooLarge,

    /// <summary>Not sent. Loss detection repairs it.</summary>
    Lost,

    /// <summary>The system reported that the peer or its network is unreachable.</summary>
    Unreachable,
}
