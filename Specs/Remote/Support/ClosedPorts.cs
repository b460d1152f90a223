using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Specs.Remote;

/// <summary>Ports of 127.0.0.1 at which nobody listens. No node gets them until this object is disposed.</summary>
internal sealed class ClosedPorts : IDisposable
{
    private readonly List<Socket> _sockets = [];

    public int Next()
    {
        while (true)
        {
            var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            _sockets.Add(socket);
            socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            var address = (IPEndPoint)socket.LocalEndPoint!;
            try
            {
                using var udp = new UdpClient(address);
                return address.Port;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // Another socket has this UDP port.
            }
        }
    }

    public void Dispose() => _sockets.ForEach(socket => socket.Dispose());
}
