using System.Collections;
using System.Net.Security;
using System.Reflection;
using Akka.Remote.Transport;
using DotNetty.Handlers.Tls;
using DotNetty.Transport.Channels;

namespace ActorUdp.Remote.Internals;

/// <summary>What TLS over Akka's TCP transport uses of the internals of Akka and DotNetty.</summary>
internal static class TlsInternals
{
    private const string DotNetty = "Akka.Remote.Transport.DotNetty.DotNettyTransport";
    private const string Mapping = "_transportMapping";
    private const string Protocol = "ProtocolTransport";
    private const string Wrapped = "WrappedTransport";
    private const string Server = "ServerChannel";
    private const string Clients = "_clientEventLoopGroup";
    private const string Stream = "sslStream";

    private static Type DotNettyType => AkkaEntry.FindType(DotNetty, AkkaEntry.Remote)!;

    public static AkkaFeature Feature() => new(
        "Sending the chain of a certificate over TCP",
        AkkaEntry.Member("Akka.Remote.Remoting", Mapping, AkkaEntry.Remote),
        AkkaEntry.Member("Akka.Remote.Transport.ProtocolTransportAddressPair", Protocol, AkkaEntry.Remote),
        AkkaEntry.Field(typeof(AbstractTransportAdapter), Wrapped, typeof(Transport)),
        AkkaEntry.That($"the field {DotNetty}.{Server}", () => Field(DotNettyType, Server).FieldType == typeof(IChannel)),
        AkkaEntry.That($"the field {DotNetty}.{Clients}", () =>
            Field(DotNettyType, Clients).FieldType == typeof(IEventLoopGroup)),
        AkkaEntry.Field(typeof(TlsHandler), Stream, typeof(SslStream)),

        // TcpChainSpec checks it.
        AkkaEntry.Later("a TlsHandler that begins handshakes with the virtual methods of SslStream"));

    /// <summary>The transport with the node's address; null if it isn't DotNetty's.</summary>
    public static Transport? FindDotNetty(RemoteTransport akka)
    {
        var mapping = (IDictionary)Field(akka.GetType(), Mapping).GetValue(akka)!;
        if (((IEnumerable?)mapping[akka.DefaultAddress.Protocol])?.Cast<object>().ToArray() is not [var pair])
            return null;
        var transport = pair.GetType().GetProperty(Protocol, AkkaEntry.Any)!.GetValue(pair);
        while (transport is AbstractTransportAdapter)
            transport = Field(typeof(AbstractTransportAdapter), Wrapped).GetValue(transport);
        if (transport is IWrappingTransport own)
            transport = own.Inner;
        return DotNettyType.IsInstanceOfType(transport) ? (Transport)transport : null;
    }

    public static IChannel ListenerOf(Transport transport) => (IChannel)Field(DotNettyType, Server).GetValue(transport)!;

    /// <summary>Replaces the event loops at which a transport registers the connections that it opens.</summary>
    public static void WrapClientLoops(Transport transport, Func<IEventLoopGroup, IEventLoopGroup> wrap)
    {
        var field = Field(DotNettyType, Clients);
        field.SetValue(transport, wrap((IEventLoopGroup)field.GetValue(transport)!));
    }

    public static SslStream StreamOf(TlsHandler handler) => (SslStream)Field(typeof(TlsHandler), Stream).GetValue(handler)!;

    public static void SetStream(TlsHandler handler, SslStream stream) =>
        Field(typeof(TlsHandler), Stream).SetValue(handler, stream);

    private static FieldInfo Field(Type owner, string name) => owner.GetField(name, AkkaEntry.Any)!;
}
