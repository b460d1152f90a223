using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace ActorUdp.Specs.Hosting;

/// <summary>Records all packets from and to some ports on the loopback interface. Needs Linux and root.</summary>
internal sealed class LoopbackCapture : IDisposable
{
    private const int EthernetHeader = 14;
    private const string End = "the last packet";

    // From linux/if_ether.h, in network byte order.
    private const ProtocolType AllProtocols = (ProtocolType)0x0300;

    private static readonly Lazy<string?> _unavailable = new(Try);

    private readonly Socket _socket = Open();
    private readonly int[] _ports;
    private readonly Task<byte[]> _packets;

    public LoopbackCapture(params int[] ports)
    {
        _ports = ports;
        _packets = Task.Factory.StartNew(Record, TaskCreationOptions.LongRunning);
    }

    /// <summary>Why it isn't possible on this machine. Null: it is.</summary>
    public static string? Unavailable => _unavailable.Value;

    /// <summary>Ends the recording.</summary>
    /// <returns>Everything that was sent before this call, with the headers of TCP and UDP.</returns>
    public Task<byte[]> Stop()
    {
        using var last = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        last.SendTo(Encoding.UTF8.GetBytes(End), new IPEndPoint(IPAddress.Loopback, _ports[0]));
        return _packets;
    }

    public void Dispose() => _socket.Dispose();

    private static Socket Open() => new(AddressFamily.Packet, SocketType.Raw, AllProtocols) { ReceiveBufferSize = 4 << 20 };

    private static string? Try()
    {
        if (!OperatingSystem.IsLinux())
            return "capturing packets is written for Linux";
        try
        {
            Open().Dispose();
            return null;
        }
        catch (SocketException e)
        {
            return $"packets can't be captured (root may): {e.Message}";
        }
    }

    private byte[] Record()
    {
        using var packets = new MemoryStream();
        var buffer = new byte[128 << 10];
        while (true)
        {
            ReadOnlySpan<byte> packet = buffer.AsSpan(0, _socket.Receive(buffer));
            if (packet.Length <= EthernetHeader || packet[EthernetHeader] >> 4 != 4)
                continue;

            // Both begin with the ports.
            var ip = packet[EthernetHeader..];
            var isKnown = (ProtocolType)ip[9] is ProtocolType.Udp or ProtocolType.Tcp;
            var content = ip[(4 * (ip[0] & 15))..];
            if (isKnown
                && (_ports.Contains(BinaryPrimitives.ReadUInt16BigEndian(content))
                    || _ports.Contains(BinaryPrimitives.ReadUInt16BigEndian(content[2..]))))
            {
                packets.Write(content);
                if (content.EndsWith(Encoding.UTF8.GetBytes(End)))
                    return packets.ToArray();
            }
        }
    }
}
