using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Sockets;

/// <summary>The network of the operating system.</summary>
internal sealed class SystemNetwork : IDatagramNetwork
{
    private const int DiscardPort = 9;

    // With a method group, nodes that use no names would load the resolver, too.
    private readonly NameLookups _lookups =
        new(new ResolverThreads(host => Dns.GetHostAddresses(host)).Begin, TimeProvider.System);

    public static SystemNetwork Instance { get; } = new();

    public IDatagramSocket Bind(IPEndPoint local, SocketBuffers buffers, int maximumDatagram) =>
        UdpSocket.Bind(local, buffers, maximumDatagram);

    public IDatagramSocket Connect(IPEndPoint remote, SocketBuffers buffers, int maximumDatagram) =>
        UdpSocket.Connect(remote, buffers, maximumDatagram);

    public Task<IPAddress[]> Resolve(string host) => _lookups.Resolve(host);

    public bool IsOfThisMachine(IPAddress address)
    {
        try
        {
            // This sends nothing. Binding would also succeed for other addresses, with Linux's ip_nonlocal_bind and under Wine.
            using var socket = new Socket(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Connect(address, DiscardPort);
            return IPAddress.IsLoopback(address) || address.Equals(((IPEndPoint)socket.LocalEndPoint!).Address);
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
