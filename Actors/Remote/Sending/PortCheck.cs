using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Remote;

/// <summary>What a connection to the TCP port of an Akka node has shown. Without any property: nothing.</summary>
/// <param name="Runs">Whether Akka's own remoting may connect.</param>
/// <param name="IsClosed">Whether the network has said that there is no such port or host.</param>
/// <param name="IsLate">Whether the port has neither accepted nor refused the connection in time.</param>
/// <param name="TlsProblem">Why the TLS handshake has failed.</param>
internal readonly record struct PortCheck(
    bool Runs = false, bool IsClosed = false, bool IsLate = false, string? TlsProblem = null)
{
    // A new attempt finds a host that returns sooner than TCP's own retransmissions do.
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Connects to a node, and checks its certificate.</summary>
    /// <param name="remoting">This node.</param>
    /// <param name="peer">The other one.</param>
    /// <param name="accepted">Called when the port has accepted the connection.</param>
    public static async Task<PortCheck> RunAsync(UdpRemoting remoting, PeerAddress peer, Action accepted)
    {
        Socket? socket = null;
        try
        {
            // .NET would look up the name on a thread of the pool, which a silent name server blocks.
            using var timeout = new CancellationTokenSource(_connectTimeout);
            var addresses = IPAddress.TryParse(peer.Host, out var literal)
                ? [literal]
                : await SystemNetwork.Instance.Resolve(peer.Host).WaitAsync(timeout.Token).ConfigureAwait(false);
            socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(addresses, peer.Port, timeout.Token).ConfigureAwait(false);
            accepted();
            if (remoting.Tls is not { DialsTls: true } tls)
                return new(Runs: true);
            var stream = new SslStream(new NetworkStream(socket, ownsSocket: true));
            socket = null;
            return await HandshakeAsync(remoting, tls, stream, peer).ConfigureAwait(false);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException or ArgumentException)
        {
            return new(IsClosed: e is SocketException, IsLate: e is OperationCanceledException);
        }
        finally
        {
            socket?.Dispose();
        }
    }

    private static async Task<PortCheck> HandshakeAsync(UdpRemoting remoting, TlsContext tls, SslStream stream, PeerAddress peer)
    {
        try
        {
            using var timeout = TimeoutOf(remoting);
            var refusal = await tls.CheckOverTcpAsync(stream, peer, timeout.Token).ConfigureAwait(false);
            return new(Runs: refusal is null, TlsProblem: refusal?.Text);
        }
        catch (Exception e) when (e is AuthenticationException or OperationCanceledException)
        {
            return new(TlsProblem: (e as AuthenticationException)?.Message);
        }
        finally
        {
            _ = CloseAsync(remoting, stream);
        }
    }

    /// <summary>
    /// Lets the other node close the connection. It may still check this node's certificate, and would report an attack if the
    /// connection ended before that.
    /// </summary>
    private static async Task CloseAsync(UdpRemoting remoting, SslStream stream)
    {
        using var owned = stream;
        if (!stream.IsAuthenticated)
            return;
        try
        {
            using var timeout = TimeoutOf(remoting);
            var frame = TlsInternals.Disassociate(remoting.System.Settings.Config.GetConfig(remoting.Binding.Section));
            await stream.WriteAsync(frame, timeout.Token).ConfigureAwait(false);
            _ = await stream.ReadAsync(frame, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or AuthenticationException)
        {
            // The connection has served its purpose.
        }
    }

    private static CancellationTokenSource TimeoutOf(UdpRemoting remoting) => new(TimeSpan.FromTicks(
        Math.Clamp(remoting.Patience.Answer / TimeSpan.NanosecondsPerTick, _connectTimeout.Ticks, TimeSpan.TicksPerHour)));
}
