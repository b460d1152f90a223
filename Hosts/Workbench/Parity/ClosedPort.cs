using System.Net;
using System.Net.Sockets;

namespace ActorUdp.Workbench.Parity;

/// <summary>A port of 127.0.0.1 that refuses UDP and TCP, and that no node gets.</summary>
internal sealed class ClosedPort : IDisposable
{
    private readonly Socket _tcp, _udp;

    public ClosedPort()
    {
        while (true)
        {
            (_tcp, _udp) = (New(SocketType.Stream), New(SocketType.Dgram));
            _tcp.Bind(new IPEndPoint(IPAddress.Loopback, 0));
            try
            {
                // A connected socket refuses the datagrams of all others.
                _udp.Bind(_tcp.LocalEndPoint!);
                _udp.Connect(_tcp.LocalEndPoint!);
                return;
            }
            catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                Dispose();
            }
        }
    }

    public int? Number => ((IPEndPoint)_tcp.LocalEndPoint!).Port;

    public void Dispose()
    {
        _tcp.Dispose();
        _udp.Dispose();
    }

    private static Socket New(SocketType type) => new(AddressFamily.InterNetwork, type, ProtocolType.Unspecified);
}
