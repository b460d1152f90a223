using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Messages arrive in order with every idle strategy, with batch I/O and without.</summary>
public sealed class IdleStrategySpec
{
    [Theory]
    [InlineData("blocking", "on")]
    [InlineData("blocking", "off")]
    [InlineData("backoff", "on")]
    [InlineData("backoff", "off")]
    [InlineData("spinning", "on")]
    [InlineData("spinning", "off")]
    public async Task Messages_go_both_ways_in_order(string strategy, string batchIo)
    {
        var settings = $"idle-strategy = {strategy}, batch-io = {batchIo}";
        await using var a = Node.Start("a", settings);
        await using var b = Node.Start("b", settings);
        b.Udp.RegisterEcho();
        var replies = a.Named("replies");
        var echo = a.Open(b, "echo", "replies");

        for (var i = 0; i < 2_000; i++)
            echo.TrySend("message " + i);
        for (var i = 0; i < 2_000; i++)
            Assert.Equal("message " + i, await replies.NextText());
    }

    [Fact]
    public async Task An_actor_on_the_transports_dispatcher_runs_on_the_thread_that_receives()
    {
        await using var a = Node.Start("a");
        await using var b = Node.Start("b");
        var threads = new ConcurrentQueue<string?>();
        b.Udp.Register("echo", b.System.ActorOf(Props.Create(() => new Echo(threads)).WithDispatcher(UdpTransport.Dispatcher)));

        for (var i = 0; i < 10; i++)
            Assert.Equal("ping", await a.Udp.Ask(b.Address, "echo", "ping"));
        Assert.Equal(["actor-udp"], threads.Distinct());
    }

    [Fact]
    public async Task A_message_after_an_idle_period_is_sent_on_the_calling_thread()
    {
        var threads = new ConcurrentBag<int>();
        await using var a = Node.Start("a", new FaultyNetwork { Socket = inner => new ObservedSocket(inner, threads) });
        await using var b = Node.Start("b");
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        var channel = a.Udp.Open(b.Address, ChannelKind.Ordinary, "inbox");
        var link = a.Udp.Core.Outbound.Find(b.Address)!;
        var sentHere = false;

        // Repeat, because sometimes a heartbeat or acknowledgement wakes the sender first, or this thread loses its core.
        for (var i = 0; i < 1_000 && !sentHere; i++)
        {
            Assert.True(SpinWait.SpinUntil(
                () => a.Udp.Core.Services.Clock.Now.Value - link.LastTurn > 200_000, TimeSpan.FromSeconds(20)));
            threads.Clear();
            channel.TrySend("message " + i);
            sentHere = threads.Contains(Environment.CurrentManagedThreadId);
            Assert.Equal("message " + i, await inbox.NextText());
        }
        Assert.True(sentHere);
    }

    [Fact]
    public async Task The_calling_thread_sends_only_the_first_datagrams_of_a_large_message()
    {
        var threads = new ConcurrentBag<int>();
        await using var a = Node.Start("a", new FaultyNetwork { Socket = inner => new ObservedSocket(inner, threads) });
        await using var b = Node.Start("b");
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        var channel = a.Udp.Open(b.Address, ChannelKind.Ordinary, "inbox");
        var link = a.Udp.Core.Outbound.Find(b.Address)!;
        var large = new byte[1 << 20];

        for (var (i, sentHere) = (0, 0); sentHere < 20; i++)
        {
            Assert.True(i < 1_000, "The calling thread sends nothing.");
            Assert.True(SpinWait.SpinUntil(
                () => a.Udp.Core.Services.Clock.Now.Value - link.LastTurn > 200_000, TimeSpan.FromSeconds(20)));
            threads.Clear();
            channel.TrySend(large);
            var datagrams = threads.Count(thread => thread == Environment.CurrentManagedThreadId);
            Assert.InRange(datagrams, 0, 4);
            sentHere += Math.Sign(datagrams);
            await inbox.Next();
        }
    }

    private sealed class Echo : ReceiveActor
    {
        public Echo(ConcurrentQueue<string?> threads) => Receive<PeerMessage>(message =>
        {
            threads.Enqueue(Thread.CurrentThread.Name);
            message.ReplyTo!.TrySend(message.Payload);
        });
    }

    /// <summary>Records the thread that sends each datagram.</summary>
    private sealed class ObservedSocket(IDatagramSocket inner, ConcurrentBag<int> threads) : FaultySocket(inner)
    {
        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            for (var left = batch.Length; left > 0; left -= segment)
                threads.Add(Environment.CurrentManagedThreadId);
            return base.SendBatch(batch, segment, to, out sent);
        }
    }
}
