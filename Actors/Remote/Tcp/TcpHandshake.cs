using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using ActorUdp.Security;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// A TLS handshake at Akka's TCP port, with the rules of UDP. Two nodes with a mode then tell each other whether they accept the
/// certificate, because TLS doesn't give the reason on all systems. Disposing it leaves the connection open.
/// </summary>
internal sealed class TcpHandshake(TransportTls tls, TlsInnerStream innerStream, PeerAddress peer, bool isDial) : IDisposable
{
    private static readonly SslApplicationProtocol _protocol = new("actor-udp-tcp/1");

    private bool _isChecked;

    /// <summary>Only to be used if there is no <see cref="Failure"/>.</summary>
    public SslStream Stream { get; } = new(innerStream, leaveInnerStreamOpen: true);

    public PeerCredentials Credentials { get; } = new(tls.Keys?.Issuer);

    public SecureExchangeFailure? Failure { get; private set; }

    /// <summary>Whether both ends know the result, and can repeat the handshake. DotNetty can't.</summary>
    public bool IsAgreed { get; private set; }

    /// <summary>Whether the server has shown its certificate, and then ended the handshake.</summary>
    public bool IsEndedByPeer { get; private set; }

    /// <summary>Another handshake on the same connection.</summary>
    public TcpHandshake Next() => new(tls, innerStream, peer, isDial);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var turns = new HandshakeScheduler.Handshake(tls.Scheduler, isDial);
        innerStream.BeginHandshake(tls.Simulated ?? turns);
        try
        {
            await AuthenticateAsync(cancellationToken).ConfigureAwait(false);
            TlsExchange.RequireForwardSecrecy(Stream);
            if (!_isChecked)
                throw new AuthenticationException("the operating system hasn't checked the other end");
            if (Failure is null && !isDial)
                turns.OnProven();
            if (Stream.NegotiatedApplicationProtocol == _protocol)
                await AgreeAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (AuthenticationException) when (isDial && _isChecked && !Stream.IsAuthenticated)
        {
            IsEndedByPeer = true;
            Failure ??= TransportTls.EndedBy(peer);
        }
        catch (Exception e) when (e is AuthenticationException or CryptographicException)
        {
            var text = $"The TLS handshake over TCP with {peer.HostAndPort} has failed: {e.Message} {e.InnerException?.Message}";
            Failure ??= new(SecureExchangeProblem.NoAgreement, text.TrimEnd(), "");
        }
        catch (Exception e)
        {
            var cause = cancellationToken.IsCancellationRequested ? "it took too long" : e.Message;
            var text = $"The TLS handshake over TCP with {peer.HostAndPort} wasn't completed: {cause}";
            Failure ??= new(SecureExchangeProblem.Incomplete, text, "");
        }
        innerStream.EndHandshake();

        // Ends the turn of the scheduler.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
    }

    public void Dispose() => Stream.Dispose();

    private Task AuthenticateAsync(CancellationToken cancellationToken)
    {
        if (isDial)
        {
            var client = tls.ClientOptions(peer, Check);
            client.ApplicationProtocols = [_protocol];
            return Stream.AuthenticateAsClientAsync(client, cancellationToken);
        }
        var server = tls.ServerOptions(Check);
        server.ApplicationProtocols = [_protocol];
        return Stream.AuthenticateAsServerAsync(server, cancellationToken);
    }

    // A refusal is only noted. DotNetty would end a node whose handshake fails.
    private bool Check(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        Credentials.Peer = Issuer.Of(certificate is null ? null : chain);
        Failure = tls.Rules.Check(certificate as X509Certificate2, chain, errors, peer.HostAndPort, isDial ? peer : null);
        return _isChecked = true;
    }

    private async Task AgreeAsync(CancellationToken cancellationToken)
    {
        var reason = Encoding.ASCII.GetBytes(Failure?.TextForPeer ?? "");
        await Stream.WriteAsync((byte[])[(byte)reason.Length, .. reason], cancellationToken).ConfigureAwait(false);
        var length = new byte[1];
        await Stream.ReadExactlyAsync(length, cancellationToken).ConfigureAwait(false);
        reason = new byte[length[0]];
        await Stream.ReadExactlyAsync(reason, cancellationToken).ConfigureAwait(false);
        IsAgreed = true;
        if (reason.Length > 0)
        {
            var text = string.Concat(Encoding.ASCII.GetString(reason).Where(letter => !char.IsControl(letter)));
            Failure ??= new(
                SecureExchangeProblem.RejectedByPeer,
                $"{peer.HostAndPort} refuses this node's certificate of {Credentials.Own?.Name}: {text}. Its log says more.",
                "");
        }
    }
}
