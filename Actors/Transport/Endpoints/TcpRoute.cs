using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>
/// Carries a peer's datagrams over TCP when its <see cref="PeerRoute"/> decides so. Those to a gateway always travel over a WebSocket. The sender actor calls it
/// in its turns; only the attempts run elsewhere.
/// </summary>
internal sealed class TcpRoute(PeerLink link) : IDisposable
{
    // How long a TCP connection stays open when it is no longer used, because datagrams are still under way.
    private static readonly TimeSpan _linger = TimeSpan.FromSeconds(2);

    // The longest pause between two attempts to reach a gateway, each of which costs its server a TLS handshake.
    private static readonly long _maximumPause = 10 * MonotonicNanos.PerSecond;

    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(3);

    private readonly TransportCore _core = link.Core;
    private readonly PeerRoute _route = new(Patience.Endless, allowsUdp: link.Core.Path != PathKind.Tcp && !link.Peer.NeedsConnection, link.Core.Clock.Now);
    private TcpPath? _tcp;
    private IPAddress? _lastAddress;
    private bool _hasWarned;
    private long _pause;
    private long _pausedUntil;

    // What runs elsewhere. The next turn takes the result.
    private Task<Attempt>? _attempt;
    private Task<bool>? _probe;

    /// <summary>When <see cref="OnTurn"/> must be called again; null: at any time.</summary>
    public MonotonicNanos? NextTurn => IsAllowed && _route.NextTimeout is { } next ? new(Math.Max(next.Value, _pausedUntil)) : null;

    /// <summary>Why the last attempt has failed, if there is no other path; null after a successful one.</summary>
    public Refusal? Problem { get; private set; }

    private bool IsGateway => link.Peer.NeedsConnection;

    private bool IsAllowed => IsGateway || (_core.Path != PathKind.Udp && link.Peer is { IsUnadvertised: false, UnixPath: null });

    /// <summary>Chooses the path. Called in each turn, before datagrams are sent.</summary>
    public void OnTurn(OutboundConnection connection, MonotonicNanos now)
    {
        if (!IsAllowed)
            return;
        var isRefusing = connection.State == OutboundState.BackingOff
            && link.Unavailable?.Reason is UnavailableReason.Rejected or UnavailableReason.TlsFailed;
        _route.Observe(connection, isRefusing, now);
        if (_attempt is { IsCompleted: true } attempt)
        {
            _attempt = null;
            OnFinished(attempt.Result, connection, now);
        }
        var isUdpBack = _probe is { IsCompletedSuccessfully: true, Result: true };
        if (_tcp?.IsClosed == true)
            _route.Fire(RouteInput.SecondPathFailed, now);
        else if (isUdpBack && _route.Fire(RouteInput.UdpAnswered, now))
            _core.Log.Info("{0} responds over UDP again.", link.Peer);
        _probe = _probe?.IsCompleted == true ? null : _probe;
        var work = _route.Poll(new RouteFacts { AllowsSecondPath = now.Value >= _pausedUntil }, now);
        if (_tcp is not null && !_route.UsesSecondPath)
            LeaveTcp();
        if (work != RouteWork.None && _attempt is null && _probe is null)
        {
            Task running = work == RouteWork.ProbeUdp ? _probe = PathProbe.RespondsOverUdpAsync(_core, link.Peer) : _attempt = Task.Run(TryTcpAsync);
            running.ContinueWith(_ => link.Wake(), TaskScheduler.Default);
        }
    }

    /// <summary>
    /// The network refused a datagram over UDP. Returns true if TCP is tried first; if that fails, the refusal counts.
    /// </summary>
    public bool HoldsRefusal(MonotonicNanos now) => IsAllowed && link.EndPoint is not null && _route.OnRefused(now);

    /// <summary>The peer is removed.</summary>
    public void Dispose()
    {
        _tcp?.Dispose();
        _attempt?.ContinueWith(attempt => attempt.Result.Found?.Dispose(), TaskScheduler.Default);
    }

    private void OnFinished(Attempt attempt, OutboundConnection connection, MonotonicNanos now)
    {
        if (IsGateway)
            OnGateway(attempt, now);
        Problem = attempt.Problem;
        if (attempt.Found is not { } found)
        {
            if (_route.OnSecondPathMissing() || attempt.IsRefused)
                connection.OnRefused(now);
            return;
        }

        // It has answered. The Hellos over UDP may have used up what is allowed before that.
        link.Introductions.OnAnswered();
        var use = _route.OnSecondPathFound(now);
        if (use == SecondPathUse.Now)
            UseTcp(found);
        else
            found.Dispose();
        if (use != SecondPathUse.None)
        {
            // If the peer was unreachable, it is dialed now.
            connection.Verify(now);
        }
    }

    private void OnGateway(Attempt attempt, MonotonicNanos now)
    {
        _pause = attempt.Found is null ? Math.Min(Math.Max(2 * _pause, PeerRoute.AttemptInterval), _maximumPause) : 0;

        // When a server returns, its clients must not all connect at the same time.
        _pausedUntil = now.Value + (long)(_pause * (0.5 + (Random.Shared.NextDouble() / 2)));

        if (attempt.Found is not null && Problem is not null)
        {
            _core.Log.Info("{0} can be reached again.", link.Peer);
        }
        else if (attempt.Problem != Problem && !link.IsAwaited)
        {
            // Whoever waits for the connection gets the reason as an exception.
            _core.Log.Warning("{0} Further attempts follow.", attempt.Problem?.Text);
        }
    }

    private void UseTcp(TcpPath found)
    {
        _tcp = found;
        link.Detour = new ArrivalPath(found, found.Remote);
        if (_core.Path == PathKind.Auto && !IsGateway)
        {
            // A firewall that changes often must not fill the log.
            _core.Log.Log(_hasWarned ? LogLevel.InfoLevel : LogLevel.WarningLevel, null, ReasonText.OfTcp(link.Peer.ToString(), link.Peer.Port, link.HasSmallMtu));
            _hasWarned = true;
        }
    }

    private void LeaveTcp()
    {
        var unused = _tcp!;
        Task.Delay(_linger, _core.Environment.Time).ContinueWith(_ => unused.Dispose(), TaskScheduler.Default);
        _tcp = null;
        link.Detour = null;
    }

    private async Task<Attempt> TryTcpAsync()
    {
        if (IsGateway)
        {
            (var gateway, var problem) = await WebSocketDialer.ConnectAsync(_core, link.Peer).ConfigureAwait(false);
            gateway?.Start(new DatagramRouter(_core, gateway, link, _ => link.Wake()));
            return new Attempt(gateway, IsRefused: gateway is null, gateway is null ? new(UnavailableReason.Refused, problem) : null);
        }
        if (!link.Introductions.TryBeginLookup(out var introducer))
            return new Attempt(null);
        try
        {
            // After a failure, another address of the host name may work.
            var resolved = await HostNames.Resolve(
                _core.Environment.Network,
                _core.Listener.NameFamily,
                link.Peer,
                _lastAddress ?? link.EndPoint?.Address,
                avoidsCurrent: _lastAddress is not null).ConfigureAwait(false);
            _lastAddress = resolved.Address;
            if (PeerLocation.Find(_core, link.Peer, resolved) is not { } endPoint
                || !MayDial(endPoint)
                || await ConnectAsync(endPoint).ConfigureAwait(false) is not { } found)
            {
                return new Attempt(null);
            }
            _lastAddress = null;
            return new Attempt(found);
        }
        catch (SocketException e) when (_core.Path == PathKind.Tcp)
        {
            return new Attempt(null, IsRefused: true, Refusal.Of(link.Peer, e.SocketErrorCode));
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return new Attempt(null);
        }
        finally
        {
            introducer?.EndLookup();
        }
    }

    private async Task<TcpPath?> ConnectAsync(IPEndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        TcpPath path;
        try
        {
            using var timeout = new CancellationTokenSource(_connectTimeout, _core.Environment.Time);
            await socket.ConnectAsync(endPoint, timeout.Token).ConfigureAwait(false);
            path = new TcpPath(socket, _core.Buffers.Pool, _core.Environment.Time, _core.Settings.IdleTimeout, _core.Settings.IdleTimeout);
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        // Another program may have the port.
        path.Start(new DatagramRouter(_core, path, link, _ => link.Wake()));
        if (await PathProbe.RespondsAsync(_core, link.Peer, path, path.Remote).ConfigureAwait(false))
            return path;
        path.Dispose();
        return null;
    }

    /// <summary>
    /// Whether a TCP connection may be opened. Messages of other hosts can name any address, and must not make this node connect
    /// to services that they can't reach themselves.
    /// </summary>
    private bool MayDial(IPEndPoint endPoint)
    {
        var host = HostCounts.HostOf(endPoint.Serialize());
        return link.IsRequested || _core.Inbound.Any(dialer => dialer.Peer == link.Peer && dialer.Host == host);
    }

    /// <summary>The result of an attempt to reach the peer over TCP, and for gateways why it has failed.</summary>
    private sealed record Attempt(TcpPath? Found, bool IsRefused = false, Refusal? Problem = null);
}
