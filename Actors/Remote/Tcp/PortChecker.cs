using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using ActorUdp.Security;
using ActorUdp.Sockets;

namespace ActorUdp.Remote.Tcp;

/// <inheritdoc/>
internal sealed class PortChecker(LocalNode local) : IPortChecker
{
    // A new attempt finds a host that returns sooner than TCP's own retransmissions do.
    private static readonly TimeSpan _connectTimeout = TimeSpan.FromSeconds(5);

    public async Task<PortCheck> RunAsync(
        PeerAddress peer, Action accepted, Action<string>? mismatch, Action<IDisposable>? keep, Func<IPEndPoint, Address?>? doubt,
        bool awaitsProcess)
    {
        // A transport that we don't know may have no TCP port. Only its own attempt shows whether the node runs.
        if (TcpProtection.IsUnknown(local.Config, local.Section))
        {
            accepted();
            return new(Runs: true);
        }
        try
        {
            var connection = await ConnectAsync(peer).ConfigureAwait(false);
            accepted();
            var doubted = doubt?.Invoke(connection.Remote);
            if (local.Tls is { Node.DialsTls: true } tls)
            {
                return tls.Node.HasMode
                    ? await CheckWithModeAsync(tls, connection, peer, keep, doubted).ConfigureAwait(false)
                    : await HandshakeAsync(tls, new SslStream(connection.Stream), peer, doubted).ConfigureAwait(false);
            }
            if (doubted is not null)
                return await ConfirmAsync(connection.Stream, doubted, peer).ConfigureAwait(false);
            if (awaitsProcess)
                await AskForTlsAsync(connection.Stream, peer, mismatch).ConfigureAwait(false);
            else if (mismatch is null)
                connection.Dispose();
            else
                _ = AskForTlsAsync(connection.Stream, peer, mismatch);
            return new(Runs: true);
        }
        catch (SocketException e)
        {
            return new(IsClosed: true, Error: e.SocketErrorCode);
        }
        catch (Exception e) when (e is IOException or OperationCanceledException or ArgumentException)
        {
            return new(IsLate: e is OperationCanceledException);
        }
    }

    /// <summary>With Akka's own TLS, DotNetty logs an error for a connection that ends before its handshake.</summary>
    public async Task EndVisitAsync(ITcpConnection connection, PeerAddress peer)
    {
        if (local.Tls is not { Node.DialsTls: true } tls || !local.HasTcp)
            return;
        var mayBeDotNetty = !tls.Node.HasMode || local.Tcp.Scheme != "tcp";
        if (!mayBeDotNetty || local.Network.IsSimulated)
            return;
        using var stream = new SslStream(connection.Stream);
        try
        {
            using var timeout = NewTimeout();
            await tls.CheckOverTcpAsync(stream, peer, timeout.Token).ConfigureAwait(false);
            await CloseAsync(stream).ConfigureAwait(false);
        }
        catch (AuthenticationException)
        {
            // The handshake over UDP reports it.
        }
    }

    public Task<ulong?> AskForOtherAsync(Address seed, PeerAddress peer) => NameQuestion.AskAsync(local.Tcp, seed, peer);

    private async Task<ITcpConnection> ConnectAsync(PeerAddress peer)
    {
        // .NET would look up the name on a thread of the pool, which a silent name server blocks.
        var network = local.Network.Tcp;
        using var deadline = NewTimeout();
        var addresses = IPAddress.TryParse(peer.Host, out var literal)
            ? [literal]
            : await network.Resolve(peer.Host).WaitAsync(deadline.Token).ConfigureAwait(false);
        using var timeout = new CancellationTokenSource(_connectTimeout);
        return await network.ConnectAsync(addresses, peer.Port, source: null, timeout.Token).ConfigureAwait(false);
    }

    /// <summary>Asks whether the node has an address, and closes the connection.</summary>
    private async Task<PortCheck> ConfirmAsync(Stream stream, Address address, PeerAddress peer)
    {
        using var owned = stream;
        var isOther = await NameQuestion.AskAsync(local.Tcp, stream, address, peer).ConfigureAwait(false) is not null;
        return new(Runs: !isOther, IsOtherNode: isOther);
    }

    /// <summary>A node that doesn't require TLS closes the connection.</summary>
    private async Task AskForTlsAsync(Stream stream, PeerAddress peer, Action<string>? mismatch)
    {
        var frames = local.Tcp.Frames;
        var (question, answer) = (frames.Of(PduInternals.Disassociate), frames.Of(PduInternals.TlsRequired));
        if (await AnswersAsync(stream, question, answer).ConfigureAwait(false))
            mismatch?.Invoke($"{peer.HostAndPort} requires TLS, but this node dials without it.");
    }

    private async Task<PortCheck> CheckWithModeAsync(
        TransportTls tls, ITcpConnection network, PeerAddress peer, Action<IDisposable>? keep, Address? doubted)
    {
        using var timeout = NewTimeout();
        var innerStream = new TlsInnerStream(network.Stream);
        var handshake = new TcpHandshake(tls, innerStream, peer, isDial: true);
        var connection = new CheckedConnection(network, handshake);
        await handshake.RunAsync(timeout.Token).ConfigureAwait(false);
        if (handshake is { IsAgreed: true, Failure: null } && keep is not null && doubted is null)
        {
            keep(connection);
            return new(Runs: true, HasTransport: true);
        }
        using var owned = connection;
        if (handshake.Failure is null && doubted is not null)
            return await ConfirmAsync(handshake.Stream, doubted, peer).ConfigureAwait(false);
        if (handshake.Failure is not { Problem: SecureExchangeProblem.Incomplete })
        {
            // DotNetty says nothing before it has accepted this node. So a server may be one if it has asked for a certificate,
            // or if the address of a node begins with akka.ssl.tcp.
            var stream = handshake.Stream;
            var mayBeDotNetty = stream.IsAuthenticated && (stream.IsMutuallyAuthenticated || local.Tcp.Scheme != "tcp");
            var isNode = handshake.IsAgreed || handshake.IsEndedByPeer || mayBeDotNetty;
            if (!handshake.IsAgreed)
                await CloseAsync(stream).ConfigureAwait(false);
            return new(Runs: handshake.Failure is null, TlsProblem: handshake.Failure?.Text, IsNode: isNode);
        }
        if (innerStream.SpeaksTls)
            return default;

        // A node without TLS closes the connection, but so does a proxy before a stopped node. This frame has no message.
        var settings = local.Tcp;
        var (question, answer) = (settings.Frames.Of(PduInternals.Heartbeat), settings.Frames.Of(PduInternals.Disassociate));
        using var again = new CancellationTokenSource(_connectTimeout);
        var plain = await settings.ConnectAsync(peer, again.Token).ConfigureAwait(false);
        return await AnswersAsync(plain.Stream, question, answer).ConfigureAwait(false)
            ? new(
                TlsProblem: $"{peer.HostAndPort} answers only without TLS. It needs at least actor-udp.tls.mode = accept.",
                IsNode: true)
            : default;
    }

    /// <summary>Sends a frame, compares the answer, and closes the connection.</summary>
    private async Task<bool> AnswersAsync(Stream stream, byte[] question, byte[] expected)
    {
        using var owned = stream;
        try
        {
            using var timeout = NewTimeout();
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

    private async Task<PortCheck> HandshakeAsync(TransportTls tls, SslStream stream, PeerAddress peer, Address? doubted)
    {
        try
        {
            using var timeout = NewTimeout();
            var refusal = await tls.CheckOverTcpAsync(stream, peer, timeout.Token).ConfigureAwait(false);
            if (refusal is null && doubted is not null)
                return await ConfirmAsync(stream, doubted, peer).ConfigureAwait(false);
            return new(Runs: refusal is null, TlsProblem: refusal?.Text, IsNode: true);
        }
        catch (Exception e) when (e is AuthenticationException or OperationCanceledException)
        {
            return new(TlsProblem: (e as AuthenticationException)?.Message);
        }
        finally
        {
            _ = CloseAsync(stream);
        }
    }

    /// <summary>
    /// Lets the other node close the connection. It may still check this node's certificate, and would report an attack if the
    /// connection ended before that.
    /// </summary>
    private async Task CloseAsync(SslStream stream)
    {
        using var owned = stream;
        var frame = local.Tcp.Frames.Of(PduInternals.Disassociate);
        if (stream.IsAuthenticated)
            await AnswersAsync(stream, frame, frame).ConfigureAwait(false);
    }

    private CancellationTokenSource NewTimeout() => new(TimeSpan.FromTicks(
        Math.Clamp(local.Timeouts.Answer / TimeSpan.NanosecondsPerTick, _connectTimeout.Ticks, TimeSpan.TicksPerHour)));
}
