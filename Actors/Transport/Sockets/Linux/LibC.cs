using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace ActorUdp.Sockets.Linux;

/// <summary>Constants and structures of the Linux kernel headers that .NET doesn't have.</summary>
internal static class LibC
{
    /// <summary>IPPROTO_UDP: the level of UDP options.</summary>
    public const int SolUdp = 17;

    /// <summary>UDP_SEGMENT: the segment size of a batch to send (u16).</summary>
    public const int UdpSegment = 103;

    /// <summary>
    /// UDP_GRO. As an option: coalesce received datagrams. As a control message: the segment size of coalesced datagrams (int).
    /// </summary>
    public const int UdpGro = 104;

    public const int SolSocket = 1;

    /// <summary>SO_RXQ_OVFL: report the number of dropped datagrams with each received one, unless it is 0 (u32).</summary>
    public const int ReceiveOverflow = 40;

    /// <summary>SO_MEMINFO: how much memory the socket uses, and its limits.</summary>
    public const int MemoryInformation = 55;

    public const int SolIp = 0;
    public const int SolIpV6 = 41;

    /// <summary>
    /// IP_PKTINFO. As an option: report the local address of each received datagram. As a control message: that address, or the
    /// one to send from.
    /// </summary>
    public const int IpPacketInfo = 8;

    /// <summary>IPV6_RECVPKTINFO: enables the control message <see cref="IpV6PacketInfo"/> (RFC 3542).</summary>
    public const int IpV6ReceivePacketInfo = 49;
    public const int IpV6PacketInfo = 50;

    public const int MsgDontWait = 0x40;

    static LibC()
    {
        // A wrong layout would corrupt memory, so check it.
        var pointer = IntPtr.Size;
        Require(Unsafe.SizeOf<IoVector>() == 2 * pointer, nameof(IoVector));
        Require(Unsafe.SizeOf<MessageHeader>() == 7 * pointer, nameof(MessageHeader));
        Require(Unsafe.SizeOf<MultiMessageHeader>() == (pointer == 8 ? 64 : 32), nameof(MultiMessageHeader));
        Require(Unsafe.SizeOf<ControlHeader>() == pointer + 8, nameof(ControlHeader));
        Require(Unsafe.SizeOf<PacketInfo>() == 12, nameof(PacketInfo));
        Require(Unsafe.SizeOf<PacketInfoV6>() == 20, nameof(PacketInfoV6));
    }

    /// <summary>CMSG_SPACE of a payload.</summary>
    public static int ControlSpace(int payload) => Align(Unsafe.SizeOf<ControlHeader>()) + Align(payload);

    /// <summary>CMSG_LEN of a payload.</summary>
    public static int ControlLength(int payload) => Align(Unsafe.SizeOf<ControlHeader>()) + payload;

    /// <summary>CMSG_ALIGN.</summary>
    public static int Align(int length) => (length + IntPtr.Size - 1) & ~(IntPtr.Size - 1);

    private static void Require(bool holds, string structure)
    {
        if (!holds)
        {
            throw new PlatformNotSupportedException(
                $"{structure} has a different layout on this platform. Set actor-udp.batch-io = off.");
        }
    }

    /// <summary>struct iovec.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public unsafe struct IoVector
    {
        public byte* Base;
        public nuint Length;
    }

    /// <summary>struct msghdr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public unsafe struct MessageHeader
    {
        public byte* Name;
        public uint NameLength;
        public IoVector* Vectors;
        public nuint VectorCount;
        public byte* Control;
        public nuint ControlLength;
        public int Flags;
    }

    /// <summary>struct mmsghdr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct MultiMessageHeader
    {
        public MessageHeader Header;
        public uint Length;
    }

    /// <summary>struct cmsghdr.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct ControlHeader
    {
        public nuint Length;
        public int Level;
        public int Type;
    }

    /// <summary>struct in_pktinfo, with addresses in network order.</summary>
    [StructLayout(LayoutKind.Sequential)]
    public struct PacketInfo
    {
        public int Interface;
        public uint Local;
        public uint Destination;
    }

    /// <summary>struct in6_pktinfo, with the address in network order.</summary>
    [StructLayout(LayoutKind.Sequential, Pack = 4)]
    public struct PacketInfoV6
    {
        public ulong LocalFirst;
        public ulong LocalLast;
        public int Interface;
    }
}
