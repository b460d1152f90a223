using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using Akka.Serialization;

namespace ActorUdp.Workbench.Parity.Nodes;

/// <summary>The system's network, which can drop all datagrams that one node sends. TCP isn't affected. Thread-safe.</summary>
internal sealed class UdpFilter : IDatagramNetwork
{
    private volatile bool _drops;

    /// <summary>Only this setup gets an actor system before its remoting starts. Akka may call it again.</summary>
    public SerializationSetup Setup => SerializationSetup.Create(system =>
    {
        if (TransportEnvironment.Of(system).Network != this)
            UdpTransport.UseEnvironment(system, TransportEnvironment.System with { Network = this });
        return [];
    });

    public static Outcome Switch(ActorSystem system, bool drops)
    {
        ((UdpFilter)TransportEnvironment.Of(system).Network)._drops = drops;
        return Outcome.Best("done");
    }

    public IDatagramSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram) =>
        new Socket(SystemNetwork.Instance.Bind(local, buffers, maximumDatagram), this);

    public IDatagramSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram) =>
        new Socket(SystemNetwork.Instance.Connect(remote, buffers, maximumDatagram), this);

    public Task<IPAddress[]> Resolve(string host) => SystemNetwork.Instance.Resolve(host);

    private sealed class Socket(IDatagramSocket inner, UdpFilter filter) : IDatagramSocket
    {
        public IPEndPoint LocalEndPoint => inner.LocalEndPoint;

        public void Start(IDatagramHandler handler) => inner.Start(handler);

        public SocketError SendTo(ReadOnlySpan<byte> datagram, SocketAddress to) =>
            filter._drops ? SocketError.Success : inner.SendTo(datagram, to);

        public void Dispose() => inner.Dispose();
    }
}
