using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Sockets;

/// <summary>
/// The search for the largest datagram needs sockets that don't fragment. <c>./actorudp platforms</c> runs this on Windows, too.
/// </summary>
public sealed class FragmentationSpec
{
    // IP_MTU_DISCOVER in linux/in.h, and its value IP_PMTUDISC_PROBE.
    private const int LinuxMtuDiscover = 10;
    private const int LinuxProbe = 3;

    [Theory]
    [InlineData(AddressFamily.InterNetwork)]
    [InlineData(AddressFamily.InterNetworkV6)]
    public void A_socket_that_can_send_IPv4_forbids_its_fragmentation(AddressFamily family)
    {
        using var socket = new Socket(family, SocketType.Dgram, ProtocolType.Udp);
        if (family == AddressFamily.InterNetworkV6)
            socket.DualMode = true;

        Assert.True(Fragmentation.TryDisable(socket, SocketOptions.Instance));

        if (OperatingSystem.IsLinux())
        {
            var value = new byte[sizeof(int)];
            socket.GetRawSocketOption(0, LinuxMtuDiscover, value);
            Assert.Equal(LinuxProbe, BitConverter.ToInt32(value));
        }
        else
        {
            Assert.Equal(1, socket.GetSocketOption(SocketOptionLevel.IP, SocketOptionName.DontFragment));
        }
    }
}
