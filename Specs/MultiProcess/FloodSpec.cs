using System.Net;
using System.Net.Sockets;
using System.Text;
using ActorUdp.Protocol;
using ActorUdp.Protocol.Wire;
using ActorUdp.Sockets;
using ActorUdp.Specs.MultiProcess.Support;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>Invalid datagrams don't affect a listening node.</summary>
public sealed class FloodSpec
{
    private const int Datagrams = 100_000;
    private const int Hellos = 10_000;
    private const long AllowedGrowth = 20 << 20;

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Random_and_damaged_datagrams_and_hellos_from_everywhere_neither_stop_nor_fill_a_node(bool isUnix)
    {
        using var folder = new TempFolder();
        var file = isUnix && OperatingSystem.IsLinux() ? new UnixEndPoint(folder["node.sock"]) : null;
        (var node, var address) = await CommandProcess.Node("--print", "--listen", file?.ToString() ?? "127.0.0.1:0");
        await using var _ = node;
        var target = file ?? IPEndPoint.Parse(address);
        await SendLines(address, 20_000);
        var before = node.ResidentBytes;
        var logBefore = node.Text;

        var concurrent = SendLines(address, 20_000);
        SendRandom(target);
        SendDamaged(target);
        SendHellos(target);

        Assert.Equal(0, await concurrent);
        Assert.Equal(0, await SendLines(address, 100));
        var growth = node.ResidentBytes - before;
        Assert.True(growth < AllowedGrowth, $"grew by {growth} bytes");
        Assert.InRange(node.Text.Count(c => c == '\n') - logBefore.Count(c => c == '\n'), 0, 20);
        Assert.Equal(0, (await node.Stop()).ExitCode);
    }

    private static async Task<int> SendLines(string address, int count)
    {
        await using var send = CommandProcess.Run("send", address, "--lines");
        await send.Write(Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(0, count).Select(i => $"line {i}\n"))));
        send.CloseInput();
        return (await send.End()).ExitCode;
    }

    private static Socket Open(IPEndPoint target)
    {
        try
        {
            return target is UnixEndPoint file
                ? UnixSocketFile.Connect(file, new SocketBuffers(1 << 16, 1 << 16, Clamped: null))
                : new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            // The files stay. Among 10,000 random names, two are equal in one run of a hundred.
            return Open(target);
        }
    }

    private static void SendRandom(IPEndPoint target)
    {
        using var socket = Open(target);
        var random = new Random(1);
        var noise = new byte[1_500];
        for (var i = 0; i < Datagrams; i++)
        {
            random.NextBytes(noise);
            socket.SendTo(noise.AsSpan(0, random.Next(noise.Length)), target);
        }
    }

    private static void SendDamaged(IPEndPoint target)
    {
        using var socket = Open(target);
        var random = new Random(2);
        var hello = Hello(1);
        for (var i = 0; i < Datagrams; i++)
        {
            var damaged = hello[..random.Next(1, hello.Length + 1)];
            for (var n = random.Next(4); n >= 0; n--)
                damaged[random.Next(damaged.Length)] = (byte)random.Next(256);
            socket.SendTo(damaged, target);
        }
    }

    private static void SendHellos(IPEndPoint target)
    {
        for (var i = 0; i < Hellos; i++)
        {
            using var socket = Open(target);
            socket.SendTo(Hello((ulong)i + 1), target);
        }
    }

    /// <summary>The first datagram of a dialer.</summary>
    private static byte[] Hello(ulong id)
    {
        var dialer = new OutboundConnection(
            ProtocolSettings.Default, new LocalIdentity(id, "default", "flood", ""), () => id, id, new MonotonicNanos(1));
        dialer.Open(new MonotonicNanos(1));
        var hello = new byte[Datagram.HelloMinimumSize];
        return hello[..dialer.PollTransmit(hello, new MonotonicNanos(1))];
    }
}
