using System.Net;
using System.Net.Sockets;
using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Sockets;
using ActorUdp.TestKit;
using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Loss, reordering, duplication, damage and garbage on real sockets, with batch I/O and without.</summary>
public sealed class PacketFaultSpec
{
    [Theory]
    [InlineData("on", 1)]
    [InlineData("on", 2)]
    [InlineData("off", 3)]
    public async Task Messages_arrive_once_and_in_order_despite_loss_duplication_reordering_and_damage(string batchIo, int seed)
    {
        const int Messages = 3_000;
        await using var a = Node.Start("a", $"batch-io = {batchIo}, {Node.ShortShutdown}");
        await using var b = Node.Start("b", $"batch-io = {batchIo}");
        using var relay = new UdpRelay(b.EndPoint, seed: seed);
        relay.BothWays.Lose(0.04).Reorder(0.04).Duplicate(0.02).Corrupt(0.02);
        var inbox = b.Named("inbox");
        var channel = a.Udp.Open(relay.Address, ChannelKind.Ordinary, "inbox");
        var sending = Task.Run(async () =>
        {
            for (var i = 0; i < Messages; i++)
                Assert.Equal(SendResult.Accepted, await channel.SendAsync(Message(i)));
        });

        for (var i = 0; i < Messages; i++)
            Assert.Equal(Message(i), (await inbox.Next()).Payload);
        await sending;
        Assert.True(await a.Udp.FlushAsync(relay.Address, TimeSpan.FromSeconds(20)));
        inbox.AssertNoMore();
        Assert.True(relay.Batches > 0);
        Assert.True(b.Udp.Counters.Of(Verdict.BadChecksum) > 0);
        Assert.True(a.Udp.Peers()[0].Statistics.PacketsLost > 0);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("on", false)]
    [InlineData("off", false)]
    [InlineData("on", true)]
    [InlineData("off", true)]
    public async Task Garbage_datagrams_are_counted_and_do_not_affect_connections(string batchIo, bool isUnix)
    {
        const int Batches = 2_000;
        await using var a = Node.Start("a", isUnix, $"batch-io = {batchIo}");
        await using var b = Node.Start("b", isUnix, $"batch-io = {batchIo}");
        var inbox = b.Named("inbox");
        var restarts = b.Events<EndpointRestarted>();
        var rebound = b.Events<ListenerRestarted>();
        var remote = a.Open(b, "inbox");
        remote.TrySend("before");
        Assert.Equal("before", await inbox.NextText());

        using var thread = new EndpointThread(new TransportClock(TimeProvider.System), IdleStrategyKind.Blocking, "garbage");
        using var attacker = UdpSocket.Connect(
            b.EndPoint, new SocketBuffers(1 << 20, 1 << 20, Clamped: null, thread.Poller), 65_507);
        var received = b.Udp.Counters.DatagramsReceived;
        var sent = SendGarbage(attacker, b.EndPoint.Serialize(), new Random(5), Batches);
        for (var i = 0; i < 500; i++)
            remote.TrySend("during " + i);
        for (var i = 0; i < 500; i++)
            Assert.Equal("during " + i, await inbox.NextText());
        Assert.True(sent > 0);
        Assert.True(b.Udp.Counters.DatagramsReceived > received);
        Assert.True(b.Udp.Counters.DatagramsRefused > 0);
        restarts.AssertNoMore();
        rebound.AssertNoMore();
    }

    /// <summary>Sends batches of random bytes, some with a valid packet header. Returns the number of datagrams sent.</summary>
    private static long SendGarbage(IDatagramSocket socket, SocketAddress to, Random random, int batches)
    {
        long sent = 0;
        var magic = new byte[PacketHeader.Size];
        using var noise = new GeneratedContent(long.MaxValue);
        for (var i = 0; i < batches; i++)
        {
            var segment = random.Next(1, 1_500);
            var count = random.Next(
                1, Math.Min(IDatagramSocket.MaximumBatchSegments, IDatagramSocket.MaximumBatch / segment) + 1);
            var batch = new byte[(segment * (count - 1)) + random.Next(1, segment + 1)];
            noise.ReadExactly(batch);
            new PacketHeader((PacketType)random.Next(8), (ulong)random.NextInt64(4), (ulong)random.NextInt64(1 << 20))
                .Write(magic);
            for (var at = 0; at < batch.Length; at += segment)
            {
                if (random.Next(2) == 0)
                    magic.AsSpan(0, Math.Min(magic.Length, Math.Min(segment, batch.Length - at))).CopyTo(batch.AsSpan(at));
            }

            // The send buffer may be full, because the loop sends without pauses. The rest of the batch is then dropped.
            var error = SocketError.Success;
            for (var at = 0; at < batch.Length && error == SocketError.Success;)
            {
                error = socket.SendBatch(batch.AsSpan(at), segment, to, out var taken);
                at += taken;
                sent += (taken + segment - 1) / segment;
            }
        }
        return sent;
    }

    private static byte[] Message(int number)
    {
        var message = new byte[2_000 + (number % 3_000)];
        using var noise = new GeneratedContent(long.MaxValue) { Position = number * 5_000L };
        noise.ReadExactly(message);
        return message;
    }
}
