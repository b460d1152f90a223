using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>With the smallest socket buffers, transfers are slow but complete.</summary>
public sealed class SmallSocketBuffersSpec
{
    private const int Messages = 3_000;
    private const int LargeMessages = 10;
    private const int LargeSize = 100_000;

    [Fact]
    public async Task All_messages_arrive_in_both_directions_and_the_limit_is_reported()
    {
        await using var a = Start("a", out var clampedAtA);
        await using var b = Start("b", out var clampedAtB);

        await Task.WhenAll(Exchange(a, b), Exchange(b, a));

        foreach (var clamped in (Collector<SocketBufferClamped>[])[clampedAtA, clampedAtB])
        {
            SocketBufferClamped[] reports = [await clamped.Next(), await clamped.Next()];
            Assert.Equal(["receive", "send"], reports.Select(e => e.Buffer).Order());
            Assert.All(reports, e => Assert.InRange(e.Granted, 1, 8 * 1024));
            clamped.AssertNoMore();
        }
    }

    private static Node Start(string name, out Collector<SocketBufferClamped> clamped)
    {
        Collector<SocketBufferClamped>? events = null;
        var node = Node.Start(name, new FaultyNetwork { Buffers = Smallest }, prepare: system =>
            events = Collector<SocketBufferClamped>.Events(system));
        clamped = events!;
        return node;
    }

    /// <summary>
    /// Requests the smallest buffers instead of lowering the system's limit, which would affect all processes. Reports them as if
    /// the configured size had been limited.
    /// </summary>
    private static SocketBuffers Smallest(SocketBuffers configured)
    {
        var smallest = configured with { Receive = 1, Send = 1 };
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        smallest.ApplyTo(probe);
        configured.Clamped?.Invoke("receive", configured.Receive, probe.ReceiveBufferSize / 2);
        configured.Clamped?.Invoke("send", configured.Send, probe.SendBufferSize / 2);
        return smallest;
    }

    private static async Task Exchange(Node from, Node to)
    {
        var undelivered = from.Events<MessagesUndelivered>();
        var small = to.Named("small");
        var large = to.Named("large");
        await Task.WhenAll(
            Send(from.Udp.Open(to.Address, ChannelKind.Ordinary, "small"), Messages, 100),
            Send(from.Udp.Open(to.Address, ChannelKind.Bulk, "large"), LargeMessages, LargeSize),
            Receive(small, Messages, 100),
            Receive(large, LargeMessages, LargeSize));
        Assert.True(await from.Udp.FlushAsync(to.Address, TimeSpan.FromSeconds(20)));
        small.AssertNoMore();
        large.AssertNoMore();
        undelivered.AssertNoMore();
    }

    private static async Task Send(PeerChannel channel, int count, int size)
    {
        for (var i = 0; i < count; i++)
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(Message(i, size)));
    }

    private static async Task Receive(Collector<PeerMessage> inbox, int count, int size)
    {
        for (var i = 0; i < count; i++)
            Assert.Equal(Message(i, size), (await inbox.Next()).Payload);
    }

    private static byte[] Message(int number, int size)
    {
        var message = new byte[size];
        new Random(number).NextBytes(message);
        return message;
    }
}
