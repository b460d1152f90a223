using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Reflection;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using ActorUdp.Security;
using DotNetty.Handlers.Tls;
using DotNetty.Transport.Channels;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Makes Akka's TCP transport send and build the same chains of certificates as UDP. DotNetty passes .NET a single certificate,
/// and .NET looks for the others only in the stores of the operating system. Akka's validators still decide. Thread-safe.
/// </summary>
/// <param name="tls">The certificates.</param>
/// <param name="isMutual">Whether Akka shows its certificate when it dials.</param>
internal sealed class TcpChains(TransportTls tls, bool isMutual) : ChannelHandlerAdapter
{
    public override bool IsSharable => true;

    /// <summary>Applies to all connections from now on. Akka's own remoting has started.</summary>
    public void Attach(LocalNode local)
    {
        const string Consequence = "For TCP, the operating system must have the certificates of all authorities.";
        if (local.Checks.Works(TlsInternals.Feature(), Consequence)
            && TlsInternals.FindDotNetty(local.Provider.Transport) is { } transport)
        {
            TlsInternals.ListenerOf(transport).Pipeline.AddFirst(new Accepted(this));
            TlsInternals.WrapClientLoops(transport, loops => Dialed.Wrap(loops, this));
        }
    }

    public override void ChannelRegistered(IChannelHandlerContext context)
    {
        // Akka adds its handlers during this event. The handshake begins later.
        context.FireChannelRegistered();
        var pipeline = context.Channel.Pipeline;
        if (pipeline.Context(this) is null)
            return;
        pipeline.Remove(this);
        var (own, policy) = (tls.Chain, tls.Rules.ChainPolicy());
        if (own.IntermediateCertificates.Count + policy.CustomTrustStore.Count > 0 && pipeline.Get<TlsHandler>() is { } handler)
            TlsInternals.SetStream(handler, new HandshakeStart(handler, own, policy, isMutual));
    }

    /// <summary>Adds a handler to each connection that the transport accepts.</summary>
    private sealed class Accepted(IChannelHandler handler) : ChannelHandlerAdapter
    {
        public override void ChannelRead(IChannelHandlerContext context, object message)
        {
            (message as IChannel)?.Pipeline.AddLast(handler);
            context.FireChannelRead(message);
        }
    }

    /// <summary>Event loops that add a handler to each connection that the transport opens.</summary>
    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives a class from it.")]
    private class Dialed : DispatchProxy
    {
        private IEventLoopGroup _loops = null!;
        private IChannelHandler _handler = null!;

        public static T Wrap<T>(T loops, IChannelHandler handler)
            where T : IEventLoopGroup
        {
            var proxy = Create<T, Dialed>();
            var self = (Dialed)(object)proxy;
            (self._loops, self._handler) = (loops, handler);
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
        {
            if (args is [IChannel registered])
                registered.Pipeline.AddLast(_handler);
            var result = targetMethod!.Invoke(_loops, BindingFlags.DoNotWrapExceptions, null, args, null);
            return result is IEventLoop next ? Wrap(next, _handler) : result;
        }
    }

    /// <summary>Replaces the stream of a handler until the handshake begins, and passes the chains to that stream.</summary>
    private sealed class HandshakeStart(
        TlsHandler handler, SslStreamCertificateContext own, X509ChainPolicy policy, bool isMutual)
        : SslStream(new MemoryStream())
    {
        private readonly SslStream _stream = TlsInternals.StreamOf(handler);

        public override Task AuthenticateAsClientAsync(
            string targetHost, X509CertificateCollection? clientCertificates, SslProtocols enabledSslProtocols,
            bool checkCertificateRevocation) => Restore().AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = targetHost,
                ClientCertificateContext = isMutual ? own : null,
                EnabledSslProtocols = enabledSslProtocols,
                CertificateChainPolicy = policy,
                AllowTlsResume = false,
            });

        public override Task AuthenticateAsServerAsync(
            X509Certificate serverCertificate, bool clientCertificateRequired, SslProtocols enabledSslProtocols,
            bool checkCertificateRevocation) => Restore().AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = own,
                ClientCertificateRequired = clientCertificateRequired,
                EnabledSslProtocols = enabledSslProtocols,
                CertificateChainPolicy = policy,
                AllowTlsResume = false,
            });

        private SslStream Restore()
        {
            TlsInternals.SetStream(handler, _stream);
            Dispose();
            return _stream;
        }
    }
}
