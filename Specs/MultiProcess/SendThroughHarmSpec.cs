using System.Net;
using System.Text;
using ActorUdp.Specs.MultiProcess.Support;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>Lines and files through a relay that loses, duplicates, reorders and damages datagrams in both directions.</summary>
public sealed class SendThroughHarmSpec
{
    [Fact]
    public async Task Lines_arrive_identical_and_in_order()
    {
        (var node, var address) = await CommandProcess.Node("--print");
        await using var _ = node;
        using var relay = Harm(address);
        var lines = Lines(20_000);

        await using var send = CommandProcess.Run("send", relay.Address.HostAndPort, "--lines");
        await send.Write(lines);
        send.CloseInput();
        (var exitCode, var ignored) = await send.End();
        (var nodeExitCode, var printed) = await node.Stop();

        Assert.True(exitCode == 0, send.Errors);
        Assert.Equal(0, nodeExitCode);
        Assert.True(printed.AsSpan().SequenceEqual(lines), $"{printed.Length} bytes printed of {lines.Length}");
        Assert.True(relay.TrafficToNode.Lost > 0);
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task A_file_arrives_identical()
    {
        using var folder = new TempFolder();
        var file = folder.NoiseFile("noise.bin", 8 << 20);
        var received = folder["received"];
        (var node, var address) = await CommandProcess.Node("--out", received);
        await using var _ = node;
        using var relay = Harm(address);

        await using var send = CommandProcess.Run("send", relay.Address.HostAndPort, file);
        (var exitCode, var ignored) = await send.End();

        Assert.True(exitCode == 0, send.Errors);
        Assert.True(File.ReadAllBytes(Path.Combine(received, "noise.bin")).AsSpan().SequenceEqual(File.ReadAllBytes(file)));
        Assert.Equal(["noise.bin"], Directory.GetFiles(received).Select(Path.GetFileName));
        Assert.True(relay.TrafficToNode.Lost > 0);
    }

    private static UdpRelay Harm(string address)
    {
        var relay = new UdpRelay(IPEndPoint.Parse(address));
        relay.BothWays.Lose(0.05).Duplicate(0.02).Reorder(0.05).Corrupt(0.01);
        return relay;
    }

    private static byte[] Lines(int count)
    {
        var text = new StringBuilder();
        var random = new Random(7);
        for (var i = 0; i < count; i++)
            text.Append(i).Append(' ').Append('x', random.Next(0, 120)).Append('\n');
        return Encoding.UTF8.GetBytes(text.ToString());
    }
}
