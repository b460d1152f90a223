using System.Collections.Concurrent;
using ActorUdp.Endpoints;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>A node with several threads (<c>actor-udp.threads</c>).</summary>
public sealed class ThreadsSpec
{
    private const string Four = "threads = 4";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("on")]
    [InlineData("off")]
    public async Task Each_peer_stays_on_one_thread_and_handlers_run_one_at_a_time(string batchIo)
    {
        const int Messages = 2_000;
        await using var hub = Node.Start("hub", $"{Four}, batch-io = {batchIo}");
        await using Node a = Node.Start("a"), b = Node.Start("b"), c = Node.Start("c");
        ConcurrentDictionary<(PeerAddress Peer, string? Thread), bool> seen = [];
        var (running, overlaps) = (0, 0);
        hub.Udp.Register("echo", (in ReceivedPayload message) =>
        {
            Interlocked.Add(ref overlaps, Interlocked.Increment(ref running) - 1);
            seen[(message.Peer, Thread.CurrentThread.Name)] = true;
            message.ReplyTo!.TrySend(message.Payload);
            Interlocked.Decrement(ref running);
        });

        await Task.WhenAll(((Node[])[a, b, c]).Select(peer => Task.Run(async () =>
        {
            var (replies, echo) = (peer.Named("replies"), peer.Open(hub, "echo", "replies"));
            for (var i = 0; i < Messages; i++)
                echo.TrySend($"message {i}");
            for (var i = 0; i < Messages; i++)
                Assert.Equal($"message {i}", await replies.NextText());
        })));

        Assert.Equal(0, overlaps);
        Assert.Equal(["actor-udp-2", "actor-udp-3", "actor-udp-4"], seen.Keys.Select(key => key.Thread).Order());
        Assert.Equal(3, hub.Udp.Core.Outbound.DistinctBy(link => link.Thread).Count());
    }

    [Fact]
    public async Task A_link_that_has_ended_no_longer_counts_for_its_thread()
    {
        await using Node hub = Node.Start("hub", "threads = 2"), a = Node.Start("a"), b = Node.Start("b"), c = Node.Start("c");
        await hub.Udp.ConnectAsync(a.Address);
        await hub.Udp.ConnectAsync(b.Address);
        var freed = hub.Udp.Core.Outbound.Find(b.Address)!.Thread;

        await hub.Udp.DisconnectAsync(b.Address);
        await hub.Udp.ConnectAsync(c.Address);

        Assert.Same(freed, hub.Udp.Core.Outbound.Find(c.Address)!.Thread);
        Assert.NotSame(freed, hub.Udp.Core.Outbound.Find(a.Address)!.Thread);
    }

    [Fact]
    public async Task A_start_that_fails_because_of_a_file_starts_no_thread()
    {
        var system = ActorSystem.Create("node", "actor-udp { threads = 4, tls.secret-file = missing.secret }");

        Assert.Contains("missing.secret", $"{Record.Exception(() => UdpTransport.Get(system))}", StringComparison.Ordinal);

        Assert.Null(EndpointThreads.Of(system));
        await system.Terminate();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3)]
    public async Task A_stalled_thread_is_reported_and_its_time_counts(int index)
    {
        using var metrics = new CollectedMetrics();
        await using var node = Node.Start("node", Four);
        var (warnings, thread) = (node.Events<Warning>(), node.Udp.Core.Threads.All[index]);

        using (new Blocker(thread))
            await NextWith(warnings, $"thread {thread.Name} has stalled");

        Assert.True(
            SpinWait.SpinUntil(() => metrics.Read("actorudp.thread.busy.time", node.Address, thread.Name) >= 1, _timeout));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public async Task The_log_names_the_setting_if_a_thread_has_no_time_left(int threads)
    {
        var time = new SkippingTime();
        var settings = $"threads = {threads} }} akka {{ loglevel = INFO";
        await using var node = Node.Start("node", new FaultyNetwork { Time = time }, settings);
        var (lines, thread) = (node.Events<Info>(), node.Udp.Core.Threads.All[^1]);
        using var blocker = new Blocker(thread);

        // In steps, because the thread adds up its time between turns.
        var found = NextWith(lines, $"raise actor-udp.threads (now {threads})");
        while (!found.IsCompleted)
        {
            time.Skip(TimeSpan.FromMilliseconds(200));
            blocker.Renew();
        }

        Assert.Contains($"thread {thread.Name} had work for", await found, StringComparison.Ordinal);
    }

    private static async Task<string> NextWith<T>(Collector<T> log, string text)
        where T : LogEvent
    {
        while (true)
        {
            if ($"{(await log.Next()).Message}" is var line && line.Contains(text, StringComparison.Ordinal))
                return line;
        }
    }
}
