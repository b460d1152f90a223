using System.Net.Sockets;
using System.Runtime.InteropServices;
using ActorUdp.Sockets.Linux;
using Level = System.Net.Sockets.SocketOptionLevel;
using Option = System.Net.Sockets.SocketOptionName;

namespace ActorUdp.Sockets;

/// <summary>An option that a socket also works without. <see cref="SocketOptions"/> sets it.</summary>
/// <param name="Name">Its name in the system's manual.</param>
/// <param name="Effect">What is different without it, for the log.</param>
/// <param name="Write">Sets it.</param>
/// <param name="Read">Reads it. Null if the system has no call for that.</param>
internal sealed record SocketOption(string Name, string Effect, Action<Socket, int> Write, Func<Socket, int>? Read)
{
    private const string SmallDatagrams =
        "To avoid IP fragments, datagrams to other machines don't grow beyond actor-udp.datagram-size, which is slower.";

    private const string DefaultBuffer = "Sockets keep the system's default size, so bursts may be lost or slower.";
    private const string AnySource = "On a machine with several addresses, an answer may leave from another one than was dialed.";
    private const string LateLoss = "A TCP connection that the other end has lost is found later.";
    private const string MoreErrors = "ICMP errors interrupt receiving for a moment.";

    public static SocketOption ReceiveBuffer { get; } = Portable("SO_RCVBUF", Level.Socket, Option.ReceiveBuffer, DefaultBuffer);

    public static SocketOption SendBuffer { get; } = Portable("SO_SNDBUF", Level.Socket, Option.SendBuffer, DefaultBuffer);

    public static SocketOption DontFragment { get; } = Portable("IP_DONTFRAG", Level.IP, Option.DontFragment, SmallDatagrams);

    /// <summary>See ws2ipdef.h (Windows) and netinet6/in6.h (BSD, macOS).</summary>
    public static SocketOption DontFragmentV6 { get; } =
        Raw("IPV6_DONTFRAG", LibC.SolIpV6, OperatingSystem.IsWindows() ? 14 : 62, SmallDatagrams);

    public static SocketOption LinuxMtuDiscover { get; } = Raw("IP_MTU_DISCOVER", LibC.SolIp, 10, SmallDatagrams);

    public static SocketOption LinuxMtuDiscoverV6 { get; } = Raw("IPV6_MTU_DISCOVER", LibC.SolIpV6, 23, SmallDatagrams);

    public static SocketOption LinuxSegment { get; } =
        Raw("UDP_SEGMENT", LibC.SolUdp, LibC.UdpSegment, "The system sends each datagram on its own, which is slower.");

    public static SocketOption LinuxCoalesce { get; } =
        Raw("UDP_GRO", LibC.SolUdp, LibC.UdpGro, "The system delivers each datagram on its own, which is slower.");

    public static SocketOption LinuxCountDrops { get; } =
        Raw("SO_RXQ_OVFL", LibC.SolSocket, LibC.ReceiveOverflow, "Datagrams that a full receive buffer drops aren't counted.");

    public static SocketOption LinuxPacketInfo { get; } = Raw("IP_PKTINFO", LibC.SolIp, LibC.IpPacketInfo, AnySource);

    public static SocketOption LinuxPacketInfoV6 { get; } =
        Raw("IPV6_RECVPKTINFO", LibC.SolIpV6, LibC.IpV6ReceivePacketInfo, AnySource);

    /// <summary>Unless it is off, Windows reports ICMP's "port unreachable" to unconnected sockets, too (mstcpip.h).</summary>
    public static SocketOption WindowsPortErrors { get; } = Control("SIO_UDP_CONNRESET", 0x9800000C, MoreErrors);

    /// <summary>The same for "time exceeded".</summary>
    public static SocketOption WindowsTimeErrors { get; } = Control("SIO_UDP_NETRESET", 0x9800000F, MoreErrors);

    public static SocketOption NoDelay { get; } =
        Portable("TCP_NODELAY", Level.Tcp, Option.NoDelay, "Over TCP, small messages may wait for an acknowledgement.");

    /// <summary>How many bytes may wait unsent in a TCP socket.</summary>
    public static SocketOption LinuxUnsentLimit { get; } =
        Raw("TCP_NOTSENT_LOWAT", (int)Level.Tcp, 25, "Over TCP, a transfer may delay other messages for longer.");

    public static SocketOption KeepAlive { get; } = Portable("SO_KEEPALIVE", Level.Socket, Option.KeepAlive, LateLoss);

    public static SocketOption KeepAliveTime { get; } = Portable("TCP_KEEPIDLE", Level.Tcp, Option.TcpKeepAliveTime, LateLoss);

    public static SocketOption KeepAliveInterval { get; } =
        Portable("TCP_KEEPINTVL", Level.Tcp, Option.TcpKeepAliveInterval, LateLoss);

    public static SocketOption KeepAliveCount { get; } =
        Portable("TCP_KEEPCNT", Level.Tcp, Option.TcpKeepAliveRetryCount, LateLoss);

    /// <summary>Whether closing resets a connection, instead of sending FIN.</summary>
    public static SocketOption ResetOnClose { get; } = new(
        "SO_LINGER",
        "If this node crashes, other members can't prove that, so Akka's times apply.",
        (socket, value) => socket.LingerState = new(enable: value != 0, seconds: 0),
        socket => socket.LingerState is { Enabled: true, LingerTime: 0 } ? 1 : 0);

    private static SocketOption Portable(string name, Level level, Option option, string effect) => new(
        name,
        effect,
        (socket, value) => socket.SetSocketOption(level, option, value),
        socket => (int)socket.GetSocketOption(level, option)!);

    private static SocketOption Raw(string name, int level, int option, string effect) => new(
        name,
        effect,
        (socket, value) => socket.SetRawSocketOption(level, option, BitConverter.GetBytes(value)),
        socket =>
        {
            var value = 0;
            socket.GetRawSocketOption(level, option, MemoryMarshal.AsBytes(new Span<int>(ref value)));
            return value;
        });

    private static SocketOption Control(string name, uint code, string effect) =>
        new(name, effect, (socket, value) => socket.IOControl((int)code, BitConverter.GetBytes(value), null), Read: null);
}
