using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// The second path of channels: a TCP connection to the peer's port, or a WebSocket, which is a gateway's only path.
/// </summary>
internal sealed class TcpSecondPath(OutboundLink link, InboundLinks inbound, RoutedSockets sockets, WebSocketDialer webSockets)
    : SecondPath(link, inbound)
{
    // The longest pause between two attempts to reach a gateway, each of which costs its server a TLS handshake.
    private const long MaximumPause = 10 * MonotonicNanos.PerSecond;

    // How long a TCP connection stays open when it is no longer used, because datagrams are still under way.
    private static readonly TimeSpan _closeDelay = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(3);

    // The last connection that was opened. The link may be removed before a turn has seen it.
    private volatile TcpDatagramSocket? _opened;
    private IPAddress? _lastAddress;
    private bool _hasWarned;
    private long _pause;
    private long? _pausedUntil;

    public override RouteFacts Facts => new()
    {
        AllowsSecondPath = IsGateway
            || (Services.ChannelPaths != PathKind.Udp && Link.Peer is { IsUnadvertised: false, UnixPath: null }),
        PausedUntil = _pausedUntil,
        IsRejecting = Link.Waits.Unavailable?.Reason is UnavailableReason.Rejected or UnavailableReason.TlsFailed,
    };

    public override bool AllowsUdp => base.AllowsUdp && !IsGateway;

    public override bool IsClosed => Path?.Socket is TcpDatagramSocket { IsClosed: true };

    public override bool IsOpen => Beside?.Socket is TcpDatagramSocket { IsClosed: false };

    private bool IsGateway => Link.Peer.NeedsConnection;

    public override void Try()
    {
        var current = Link.Socket.EndPoint?.Address;
        Run(() => TryAsync(current), OnAttempted);
    }

    public override void Open()
    {
        if (!Facts.AllowsSecondPath)
            return;
        var current = Link.Socket.EndPoint?.Address;
        Run(() => TryAsync(current), (attempt, _) => OnOpened(attempt));
    }

    public override void Leave()
    {
        var unused = Path?.Socket;
        Task.Delay(_closeDelay, Services.Environment.Time).ContinueWith(_ => unused?.Dispose(), TaskScheduler.Default);
        base.Leave();
    }

    public override void OnRemoved()
    {
        Path?.Socket.Dispose();
        Beside?.Socket.Dispose();
        _opened?.Dispose();
    }

    protected override void OnProbed(bool responds)
    {
        if (responds)
            Services.Log.Info("{Node} responds over UDP again.", Link.Peer);
    }

    private void OnOpened(Attempt attempt)
    {
        // Only the UDP port may lead to the peer, as behind a NAT.
        if (attempt.Found is { } found && attempt.Uid == Link.Connection.RemoteUid)
            Beside = new(found, found.Remote);
        else
            attempt.Found?.Dispose();
    }

    private void OnAttempted(Attempt attempt, MonotonicNanos now)
    {
        if (IsGateway)
            OnGateway(attempt, now);
        Problem = attempt.Problem;
        if (attempt.Found is not { } found)
        {
            Link.Dialing.OnMissing(Link.Connection, attempt.IsRefused, now);
            return;
        }
        if (!TryUse(new ArrivalPath(found, found.Remote), now))
        {
            found.Dispose();
            return;
        }
        if (AllowsUdp)
        {
            // A firewall that changes often must not fill the log.
            var text = ReasonText.OfTcp(Link.Peer.ToString(), Link.Peer.Port, Link.Locator.HasSmallMtu);
            Services.Log.Log(_hasWarned ? LogLevel.InfoLevel : LogLevel.WarningLevel, null, text);
            _hasWarned = true;
        }
    }

    private void OnGateway(Attempt attempt, MonotonicNanos now)
    {
        _pause = attempt.Found is null ? Math.Min(Math.Max(2 * _pause, PeerRoute.AttemptInterval), MaximumPause) : 0;

        // When a server returns, its clients must not all connect at the same time.
        _pausedUntil = now.Value + (long)(_pause * (0.5 + (Random.Shared.NextDouble() / 2)));

        // Whoever waits for the connection gets the reason as an exception.
        if (attempt.Found is not null && Problem is not null)
            Services.Log.Info("{Node} can be reached again.", Link.Peer);
        else if (attempt.Problem != Problem && !Link.Waits.IsAwaited)
            Services.Log.Warning("{Problem} Further attempts follow.", attempt.Problem?.Text);
    }

    private async Task<Attempt> TryAsync(IPAddress? current)
    {
        if (IsGateway)
        {
            (var gateway, var problem) = await webSockets.ConnectAsync(Link.Peer).ConfigureAwait(false);
            return gateway is null ? new(null, IsRefused: true, new(UnavailableReason.Refused, problem)) : new(Start(gateway));
        }
        if (!Link.DialLimits.TryBeginLookup(out var introducer))
            return default;
        try
        {
            // After a failure, another address of the host name may work.
            var (resolved, _) = await Link.Locator.ResolveAsync(_lastAddress ?? current, _lastAddress is not null)
                .ConfigureAwait(false);
            _lastAddress = resolved.Address;
            if (Link.Locator.DestinationOf(resolved) is not { } endPoint || !MayDial(endPoint))
                return default;

            // Another program may have the port.
            var began = Services.Clock.Now;
            var found = Start(await ConnectAsync(endPoint).ConfigureAwait(false));
            var rtt = Services.Clock.Now.Value - began.Value;
            var (uid, _) = await sockets.ProbeAsync(Link.Peer, found, found.Remote, rtt).ConfigureAwait(false);
            if (uid == 0)
            {
                found.Dispose();
                return default;
            }
            _lastAddress = null;
            return new(found, Uid: uid);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or ArgumentException)
        {
            if (e is not SocketException error || Link.Locator.HasUdp)
                return default;
            return new(null, true, Refusal.Of(Link.Peer.Host, Link.Label, error.SocketErrorCode));
        }
        finally
        {
            introducer?.EndLookup();
        }
    }

    private async Task<TcpDatagramSocket> ConnectAsync(IPEndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            using var timeout = new CancellationTokenSource(_connectTimeout, Services.Environment.Time);
            await socket.ConnectAsync(endPoint, timeout.Token).ConfigureAwait(false);
            return sockets.Wrap(socket, Services.Settings.IdleTimeout);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private TcpDatagramSocket Start(TcpDatagramSocket connection)
    {
        connection.Start(sockets.NewRouter(connection, new(OnStopped: _ => Link.Wake())));
        Interlocked.Exchange(ref _opened, connection);
        if (Link.IsRemoved)
            connection.Dispose();
        return connection;
    }

    /// <summary>
    /// Whether a TCP connection may be opened. Messages of other hosts can name any address, and must not make this node connect
    /// to services that they can't reach themselves.
    /// </summary>
    private bool MayDial(IPEndPoint endPoint) =>
        Link.IsRequested || Inbound.DialersAt(Link.Peer).Any(dialer => dialer.Host == HostCounts.HostOf(endPoint.Serialize()));

    /// <summary>The result of an attempt, and why it has failed if there is no other path.</summary>
    private readonly record struct Attempt(
        TcpDatagramSocket? Found, bool IsRefused = false, Refusal? Problem = null, ulong Uid = 0);
}

/// <summary>The parts of a link that only has channels.</summary>
internal sealed class ChannelLinkParts(InboundLinks inbound, RoutedSockets sockets, WebSocketDialer webSockets) : ILinkParts
{
    public PeerTimeouts? Timeouts => null;

    public IAkkaLink? NewAkkaLink(OutboundLink link) => null;

    public SecondPath NewSecondPath(OutboundLink link) => new TcpSecondPath(link, inbound, sockets, webSockets);
}
