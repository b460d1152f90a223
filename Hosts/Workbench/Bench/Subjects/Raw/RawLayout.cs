using System.Buffers.Binary;
using System.Net.Sockets;

namespace ActorUdp.Workbench.Bench.Subjects.Raw;

/// <summary>
/// The positions of messages in bare datagrams. Several small messages share a datagram, each after its length (u16). Large ones
/// are divided. On Linux, a system call sends or receives a batch of datagrams (UDP_SEGMENT, UDP_GRO). All but the last have the
/// same length.
/// </summary>
internal sealed class RawLayout(int size)
{
    public const int HeaderLength = sizeof(ushort);

    // The limits of Ethernet, and of the kernel for a batch.
    private const int DatagramLimit = 1_400;
    private const int BatchBytes = 65_507;
    private const int BatchLimit = 64;

    private const int SolUdp = 17;
    private const int UdpSegment = 103;
    private const int UdpGro = 104;

    /// <summary>The number of messages in a datagram; 0: a message needs several datagrams.</summary>
    public int PerDatagram { get; } = DatagramLimit / (size + HeaderLength);

    public int DatagramLength => PerDatagram > 0 ? PerDatagram * (size + HeaderLength) : DatagramLimit;

    /// <summary>The bytes that a system call sends.</summary>
    public int BatchLength => BatchDatagrams(DatagramLength) * DatagramLength;

    public static Socket NewSocket() => new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp)
    {
        SendBufferSize = 4 << 20,
        ReceiveBufferSize = 8 << 20,
    };

    /// <summary>Returns the number of datagrams that a system call sends; 1 on other systems than Linux.</summary>
    public static int BatchDatagrams(int datagramLength) =>
        OperatingSystem.IsLinux() ? Math.Clamp(BatchBytes / datagramLength, 1, BatchLimit) : 1;

    /// <summary>Lets the kernel divide sent bytes into datagrams.</summary>
    public static void Segment(Socket socket, int datagramLength)
    {
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption(SolUdp, UdpSegment, BitConverter.GetBytes(datagramLength));
    }

    /// <summary>Lets the kernel combine received datagrams.</summary>
    public static void Coalesce(Socket socket)
    {
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption(SolUdp, UdpGro, BitConverter.GetBytes(1));
    }

    /// <summary>Fills a batch with copies of a message, and returns their number.</summary>
    public int Fill(Span<byte> batch, ReadOnlySpan<byte> message)
    {
        var count = batch.Length / (HeaderLength + size);
        for (; batch.Length >= HeaderLength + size; batch = batch[(HeaderLength + size)..])
        {
            BinaryPrimitives.WriteUInt16LittleEndian(batch, (ushort)size);
            message.CopyTo(batch[HeaderLength..]);
        }
        return count;
    }

    /// <summary>Counts the messages of a batch by their lengths.</summary>
    public static int Count(ReadOnlySpan<byte> batch)
    {
        var count = 0;
        while (batch.Length >= HeaderLength)
        {
            batch = batch[Math.Min(HeaderLength + BinaryPrimitives.ReadUInt16LittleEndian(batch), batch.Length)..];
            count++;
        }
        return count;
    }
}
