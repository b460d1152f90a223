using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>
/// Briefly connects to a peer's TCP port beside the Hellos, because an Akka node only answers its <see cref="TcpVisitors"/>.
/// Owned by the sender actor.
/// </summary>
/// <param name="services">Those of this node.</param>
/// <param name="peer">The peer.</param>
/// <param name="turn">That of its sender.</param>
/// <param name="post">Requests a call in that turn.</param>
internal sealed class PortKnock(NodeServices services, PeerAddress peer, PeerTurn turn, Func<Action<MonotonicNanos>, bool> post)
{
    // A new attempt finds a host that returns sooner than TCP's own retransmissions do.
    private const long AttemptInterval = MonotonicNanos.PerSecond / 2;

    // The peer remembers a visit for longer.
    private const long Validity = 10 * MonotonicNanos.PerSecond;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(2);

    private IPEndPoint? _port;
    private int _attempt;
    private long _nextAt;
    private volatile bool _isUnanswered;
    private volatile bool _wasTried;

    /// <summary>Whether the port has accepted a connection for the last Hellos; null if it wasn't tried. Any thread.</summary>
    public bool? IsPortOpen => _wasTried ? !_isUnanswered : null;

    // A peer that requires TLS, too, needs no visit. For any other, the attempt to use TCP is one.
    private bool IsLeftToAkka => services.Tls?.Settings.TlsMode == TlsMode.Require && services.Remoting?.UsesTcpPort == true;

    /// <summary>Connects once, and closes the connection. Any thread but the transport's.</summary>
    /// <param name="services">Those of this node.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="port">Its port.</param>
    /// <param name="source">Null: the system chooses it.</param>
    /// <param name="accepted">Called when the port has accepted the connection.</param>
    /// <returns>False if anything has failed.</returns>
    public static async Task<bool> VisitAsync(
        NodeServices services, PeerAddress peer, IPEndPoint port, IPAddress? source = null, Action? accepted = null)
    {
        if (!services.Environment.Network.CarriesTcp)
            return false;
        try
        {
            using var timeout = new CancellationTokenSource(_timeout, services.Environment.Time);
            using var connection = await services.Environment.Network.Tcp
                .ConnectAsync([port.Address], port.Port, source, timeout.Token).ConfigureAwait(false);
            accepted?.Invoke();
            if (services.Remoting is { } remoting)
                await remoting.EndVisitAsync(connection, peer).ConfigureAwait(false);
            return true;
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>A Hello leaves over UDP.</summary>
    /// <param name="port">Its destination.</param>
    /// <param name="source">Its source; null: the system chooses it.</param>
    public void OnHello(IPEndPoint port, IPAddress? source)
    {
        var now = services.Clock.Now.Value;
        if ((port.Equals(_port) && now < _nextAt) || IsLeftToAkka || !services.Environment.Network.CarriesTcp)
            return;
        _port = port;
        _nextAt = now + AttemptInterval;
        _isUnanswered = true;
        _wasTried = true;
        var attempt = ++_attempt;

        // Not on the transport's thread, because sockets call listeners.
        _ = Task.Run(() => KnockAsync(port, source, attempt));
    }

    /// <summary>No Hellos are due. The next ones may be for another process.</summary>
    public void OnSearchEnded() => _port = null;

    private async Task KnockAsync(IPEndPoint port, IPAddress? source, int attempt)
    {
        var visit = VisitAsync(services, peer, port, source, () => post(now => OnAccepted(port, now)));
        if (!await visit.ConfigureAwait(false))
            post(_ => OnFailed(attempt));
    }

    private void OnAccepted(IPEndPoint port, MonotonicNanos now)
    {
        _isUnanswered = false;
        if (!port.Equals(_port))
            return;
        _nextAt = now.Value + Validity;
        turn.Dialing.Route.OnPortReached(now);
    }

    private void OnFailed(int attempt)
    {
        if (attempt == _attempt && _isUnanswered)
            _port = null;
    }
}
