namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Receive buffers are returned in all cases. Every spec also checks this when its nodes stop.</summary>
public abstract class ReceiveMemorySpec(bool isUnix)
{
    private const int Messages = 200;

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task An_idle_node_holds_no_receive_buffers(string batchIo)
    {
        await using var a = Node.Start("a", isUnix, $"batch-io = {batchIo}");
        await using var b = Node.Start("b", isUnix, $"batch-io = {batchIo}");
        var inbox = b.Named("inbox");

        await Send(a, b);
        for (var i = 0; i < Messages; i++)
            await inbox.Next();
        Assert.True(await a.Udp.FlushAsync(b.Address, TimeSpan.FromSeconds(20)));
        await a.AssertNothingHeld();
        await b.AssertNothingHeld();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_overflowing_receive_queue_leaks_no_buffers()
    {
        await using var a = Node.Start("a", isUnix, "datagram-size = 8000 B, congestion-control = fixed, fixed-window = 16 MiB");
        await using var b = Node.Start("b", isUnix, "receive-queue = 64 KiB");
        var inbox = b.Named("inbox");

        await Send(a, b);
        for (var i = 0; i < Messages; i++)
            await inbox.Next();
        Assert.True(await a.Udp.FlushAsync(b.Address, TimeSpan.FromSeconds(20)));
        await b.AssertNothingHeld();
    }

    [Fact]
    public async Task A_node_that_stops_during_a_transfer_returns_all_buffers()
    {
        await using var a = Node.Start("a", isUnix, "shutdown-flush-timeout = 1 ms");
        var b = Node.Start("b", isUnix, "shutdown-flush-timeout = 1 ms");
        var inbox = b.Named("inbox");

        await Send(a, b);
        await inbox.Next();
        await b.DisposeAsync();
    }

    private static async Task Send(Node from, Node to)
    {
        var channel = from.Udp.Open(to.Address, ChannelKind.Bulk, "inbox");
        for (var i = 0; i < Messages; i++)
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(new byte[50_000]));
    }
}

public sealed class UdpReceiveMemorySpec() : ReceiveMemorySpec(isUnix: false);

public sealed class UnixReceiveMemorySpec() : ReceiveMemorySpec(isUnix: true);
