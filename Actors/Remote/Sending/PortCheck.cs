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
/// <param name="IsNode">Whether the other end of that handshake has behaved like a node, and not like another server.</param>
/// <param name="HasTransport">Whether a node with ActorUdp has accepted this one.</param>
internal readonly record struct PortCheck(
    bool Runs = false, bool IsClosed = false, bool IsLate = false, string? TlsProblem = null, bool IsNode = false,
    bool HasTransport = false)
{
    // A new attempt finds a host that returns sooner than TCP's own retransmissions do.
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Connects to a node, and checks its certificate.</summary>
    /// <param name="remoting">This node.</param>
    /// <param name="peer">The other one.</param>
    /// <param name="accepted">Called when the port has accepted the connection.</param>
    /// <param name="mismatch">Called, maybe after the result, if only the other node uses TLS. Null: that isn't asked.</param>
    /// <param name="keep">Takes the connection if Akka can use it. Null: it is closed.</param>
    public static async Task<PortCheck> RunAsync(
        UdpRemoting remoting, PeerAddress peer, Action accepted, Action<string>? mismatch = null,
        Action<CheckedConnection>? keep = null)
    {
        Socket? socket = null;
        try
        {
            // .NET would look up the name on a thread of the pool, which a silent name server blocks.
            using var timeout = new CancellationTokenSource(_connectTimeout);
            var addresses = IPAddress.TryParse(peer.Host, out var literal)
                ? [literal]
                : await SystemNetwork.Instance.Resolve(peer.Host).WaitAsync(timeout.Token).ConfigureAwait(false);
            socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(addresses, peer.Port, timeout.Token).ConfigureAwait(false);
            accepted();
            if (remoting.Tls is not { DialsTls: true } tls)
            {
                if (mismatch is not null)
                    (_, socket) = (AskForTlsAsync(remoting, new NetworkStream(socket, ownsSocket: true), peer, mismatch), null);
                return new(Runs: true);
            }
            var network = new NetworkStream(socket, ownsSocket: true);
            socket = null;
            return await (tls.Keys is null
                ? HandshakeAsync(remoting, tls, new SslStream(network), peer)
                : CheckWithModeAsync(remoting, tls, network, peer, keep)).ConfigureAwait(false);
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

    public static TcpSettings SettingsOf(UdpRemoting remoting) => new(remoting.Provider.RemoteSettings.Transports[0].Config);

    private static async Task AskForTlsAsync(UdpRemoting remoting, Stream stream, PeerAddress peer, Action<string> mismatch)
    {
        var frames = SettingsOf(remoting).Frames;
        var (question, answer) = (frames.Of(PduInternals.Disassociate), frames.Of(PduInternals.TlsRequired));
        if (await AnswersAsync(remoting, stream, question, answer).ConfigureAwait(false))
            mismatch($"{peer.HostAndPort} requires TLS, but this node dials without it.");
    }

    private static async Task<PortCheck> CheckWithModeAsync(
        UdpRemoting remoting, TlsContext tls, NetworkStream network, PeerAddress peer, Action<CheckedConnection>? keep)
    {
        using var timeout = TimeoutOf(remoting);
        var carrier = new TlsCarrier(network);
        var handshake = new TcpHandshake(tls, carrier, peer, isDial: true);
        var connection = new CheckedConnection(network, handshake);
        await handshake.RunAsync(timeout.Token).ConfigureAwait(false);
        if (handshake is { IsAgreed: true, Failure: null } && keep is not null)
        {
            keep(connection);
            return new(Runs: true, HasTransport: true);
        }
        using var owned = connection;
        if (handshake.Failure is not { Problem: SecureExchangeProblem.Incomplete })
        {
            // DotNetty says nothing before it has accepted this node. So a server may be one if it has asked for a certificate,
            // or if the address of a node begins with akka.ssl.tcp.
            var stream = handshake.Stream;
            var isNode = handshake.IsAgreed
                || (stream.IsAuthenticated && (stream.IsMutuallyAuthenticated || SettingsOf(remoting).Scheme != "tcp"));
            if (!handshake.IsAgreed)
                await CloseAsync(remoting, stream).ConfigureAwait(false);
            return new(Runs: handshake.Failure is null, TlsProblem: handshake.Failure?.Text, IsNode: isNode);
        }
        if (carrier.SpeaksTls)
            return default;

        // A node without TLS closes the connection, but so does a proxy before a stopped node. This frame has no message.
        var settings = SettingsOf(remoting);
        var (question, answer) = (settings.Frames.Of(PduInternals.Heartbeat), settings.Frames.Of(PduInternals.Disassociate));
        using var again = new CancellationTokenSource(_connectTimeout);
        var plain = await settings.ConnectAsync(peer, again.Token).ConfigureAwait(false);
        return await AnswersAsync(remoting, plain, question, answer).ConfigureAwait(false)
            ? new(
                TlsProblem: $"{peer.HostAndPort} answers only without TLS. It needs at least actor-udp.tls.mode = accept.",
                IsNode: true)
            : default;
    }

    /// <summary>Sends a frame, compares the answer, and closes the connection.</summary>
    private static async Task<bool> AnswersAsync(UdpRemoting remoting, Stream stream, byte[] question, byte[] expected)
    {
        using var owned = stream;
        try
        {
            using var timeout = TimeoutOf(remoting);
            await stream.WriteAsync(question, timeout.Token).ConfigureAwait(false);
            var answer = new byte[expected.Length];
            var length = await stream.ReadAtLeastAsync(answer, answer.Length, false, timeout.Token).ConfigureAwait(false);
            return answer.AsSpan(0, length).SequenceEqual(expected);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or AuthenticationException)
        {
            return false;
        }
    }

    private static async Task<PortCheck> HandshakeAsync(UdpRemoting remoting, TlsContext tls, SslStream stream, PeerAddress peer)
    {
        try
        {
            using var timeout = TimeoutOf(remoting);
            var refusal = await tls.CheckOverTcpAsync(stream, peer, timeout.Token).ConfigureAwait(false);
            return new(Runs: refusal is null, TlsProblem: refusal?.Text, IsNode: true);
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
        var frame = SettingsOf(remoting).Frames.Of(PduInternals.Disassociate);
        if (stream.IsAuthenticated)
            await AnswersAsync(remoting, stream, frame, frame).ConfigureAwait(false);
    }

    private static CancellationTokenSource TimeoutOf(UdpRemoting remoting) => new(TimeSpan.FromTicks(
        Math.Clamp(remoting.Patience.Answer / TimeSpan.NanosecondsPerTick, _connectTimeout.Ticks, TimeSpan.TicksPerHour)));
}
