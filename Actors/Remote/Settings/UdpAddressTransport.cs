using System.Net;
using System.Net.Sockets;
using Akka.Remote.Transport;

namespace ActorUdp.Remote;

/// <summary>
/// Only provides the address of a node that doesn't use TCP. Enable it with <c>akka.remote.enabled-transports =
/// ["akka.remote.actor-udp"]</c> and <c>akka.remote.actor-udp.transport-class = "ActorUdp.Remote.UdpAddressTransport,
/// ActorUdp.Remote"</c>, next to <c>hostname</c> and <c>port</c>.
/// </summary>
public sealed class UdpAddressTransport : Transport
{
    /// <summary>Called by Akka when the actor system starts.</summary>
    /// <param name="system">The actor system.</param>
    /// <param name="config">The section of the configuration.</param>
    public UdpAddressTransport(ActorSystem system, Config config)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(config);
        System = system;
        Config = config;

        // The same as for TCP, so that a node keeps its address.
        SchemeIdentifier = "tcp";
        MaximumPayloadBytes = 128_000;
    }

    /// <inheritdoc/>
    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var hostname = Config.GetString("hostname", "127.0.0.1");
        var host = Config.GetString("public-hostname", "") is { Length: > 0 } known ? known : hostname;
        var port = Config.GetInt("port");
        var publicPort = Config.GetInt("public-port");
        publicPort = publicPort != 0 ? publicPort : port != 0 ? port : FreePort();
        return Task.FromResult((
            new Address(SchemeIdentifier, System.Name, host, publicPort), new TaskCompletionSource<IAssociationEventListener>()));
    }

    /// <inheritdoc/>
    public override bool IsResponsibleFor(Address remote) => true;

    /// <inheritdoc/>
    public override Task<AssociationHandle> Associate(Address remoteAddress) =>
        Task.FromException<AssociationHandle>(new InvalidAssociationException("This node doesn't use TCP."));

    /// <inheritdoc/>
    public override Task<bool> Shutdown() => Task.FromResult(true);

    private static int FreePort()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }
}
