using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Path MTU discovery on loopback with real sockets.</summary>
public sealed class PathMtuSpec
{
    private const int Bulk = 64 * 1024;

    [Theory]
    [InlineData("", "")]
    [InlineData("", "maximum-datagram-size = 9000")]
    [InlineData("maximum-datagram-size = 5000", "")]
    [InlineData("batch-io = off", "send-socket = shared, batch-io = off")]
    public async Task A_transfer_over_loopback_finds_the_largest_datagram_that_both_nodes_accept(string sender, string receiver)
    {
        var expected = Math.Min(Largest(sender), Largest(receiver));
        await using var a = Node.Start("a", sender);
        await using var b = Node.Start("b", receiver);
        var found = await Transfer(a, b, size => size == expected);
        Assert.True(expected == found, $"{found} of {expected}: {a.Udp.Peers().Single()}");
    }

    [Fact]
    public async Task A_size_that_the_interface_refuses_is_not_tried_again()
    {
        var refused = new ConcurrentQueue<int>();
        await using var a = Node.Start("a", Interface(1_472, refused));
        await using var b = Node.Start("b");
        Assert.Equal(1_472, await Transfer(a, b, size => size == 1_472));
        // Lost probes are repeated, but the interface's refusal is final.
        Assert.NotEmpty(refused);
        Assert.Equal(refused.Distinct(), refused);
    }

    [Fact]
    public async Task A_datagram_size_above_the_interface_MTU_is_reduced()
    {
        await using var a = Node.Start("a", Interface(1_472, []), "datagram-size = 4000");
        await using var b = Node.Start("b");
        Assert.Equal(1_472, await Transfer(a, b, size => size == 1_472));
    }

    private static int Largest(string settings) => MachineLimits.Apply(UdpSettings.Create(settings)).LargestDatagram;

    /// <summary>Sends bulk messages until the path's datagram size meets the condition, and checks that they arrive.</summary>
    private static async Task<int> Transfer(Node a, Node b, Func<int, bool> isDone)
    {
        var inbox = b.Named("inbox");
        var channel = a.Udp.Open(b.Address, ChannelKind.Bulk, "inbox");
        var message = new byte[Bulk];
        var timeLimit = DateTime.UtcNow.AddSeconds(30);
        int size;
        do
        {
            for (var i = 0; i < 64; i++)
                await channel.SendAsync(message);
            for (var i = 0; i < 64; i++)
                Assert.Equal(Bulk, ((await inbox.Next()).Payload).Length);
            size = a.Udp.Peers().Single().Statistics.PathDatagramSize;
        }
        while (!isDone(size) && DateTime.UtcNow < timeLimit);

        return size;
    }

    /// <summary>A network interface that refuses datagrams above a size and records their sizes.</summary>
    private static FaultyNetwork Interface(int maximum, ConcurrentQueue<int> refused) =>
        new() { Socket = inner => new NarrowSocket(inner, maximum, refused) };

    private sealed class NarrowSocket(IDatagramSocket inner, int maximum, ConcurrentQueue<int> refused) : FaultySocket(inner)
    {
        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            var size = Math.Min(segment, batch.Length);
            if (size <= maximum)
                return base.SendBatch(batch, segment, to, out sent);
            refused.Enqueue(size);
            sent = 0;
            return SocketError.MessageSize;
        }
    }
}
