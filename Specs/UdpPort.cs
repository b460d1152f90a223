using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs;

internal static class UdpPort
{
    /// <summary>Occupies a UDP port of 127.0.0.1 whose TCP port is free, so that a node can start there, but without UDP.</summary>
    public static Socket Take(out int port)
    {
        var udp = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        while (true)
        {
            using var tcp = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            tcp.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            port = ((IPEndPoint)tcp.LocalEndPoint!).Port;
            try
            {
                udp.Bind(tcp.LocalEndPoint);
                return udp;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // Another socket has this UDP port.
            }
        }
    }
}
