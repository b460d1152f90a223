using System.Collections.Concurrent;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>What waits for a subscriber that blocks the thread that publishes.</summary>
public sealed class SlowSubscriberSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Dead_letters_count_as_waiting_messages_until_they_are_published()
    {
        // So many messages fit into the limit.
        const int Fitting = 102;
        using var ports = new ClosedPorts();
        var a = Start("a", Remoting.Udp, "actor-udp.send-queue.overflow = 1 MiB\nakka.remote.retry-gate-closed-for = 100 ms");
        var remoting = NodeWiring.Of(a.System)!;
        var missing = new Address("akka.tcp", "b", "127.0.0.1", ports.Next());
        var target = a.Provider.ResolveActorRef($"{missing}/user/shop");
        var published = 0;
        Subscriber.Add<DeadLetter>(a, letter => Interlocked.Add(ref published, letter.Message is string ? 1 : 0));

        using (Block(a))
        {
            for (var round = 1; round <= 3; round++)
            {
                for (var i = 0; i < Fitting; i++)
                    target.Tell(new string('x', 10_000));
                await Eventually.Holds(() => remoting.Peers.Find(missing) is not { HasWaiting: true }, () =>
                    "Messages still wait.");
                Assert.InRange((round * Fitting) - Volatile.Read(ref published), 0, Fitting);
            }
        }
        await Eventually.Holds(() => Volatile.Read(ref published) == 3 * Fitting, () => $"Only {published} are dead letters.");
        await Eventually.Holds(
            () => remoting.Peers.Memory.Bytes == 0 && remoting.Peers.Find(missing) is null, () => "The node isn't forgotten.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Dead_letters_are_in_the_order_of_sending()
    {
        using var ports = new ClosedPorts();
        var a = Start("a", Remoting.Udp, "akka.remote.retry-gate-closed-for = 500 ms");
        var missing = new Address("akka.tcp", "b", "127.0.0.1", ports.Next());
        IActorRef[] targets = [.. Enumerable.Range(0, 40).Select(i => a.Provider.ResolveActorRef($"{missing}/user/shop-{i}"))];
        var deadLetters = a.Subscribe(typeof(DeadLetter));

        for (var i = 0; i < targets.Length; i++)
            targets[i].Tell(i);

        for (var i = 0; i < targets.Length; i++)
            Assert.Equal(i, (await deadLetters.ExpectMsgAsync<DeadLetter>(_timeout)).Message);
    }

    [Fact]
    public async Task Events_beyond_the_limit_are_counted_in_a_warning()
    {
        const int Events = 60_000;
        var a = Start("a", Remoting.Udp);
        var core = NodeWiring.Of(a.System)!.Local.Core;
        ConcurrentQueue<MessagesUndelivered> published = [];
        Subscriber.Add<MessagesUndelivered>(a, published.Enqueue);
        var warnings = a.Subscribe(typeof(Warning));

        using (Block(a))
        {
            for (var i = 0; i < Events; i++)
            {
                core.Services.Publish(
                    new MessagesUndelivered(core.Identity.Address, Count: 2, Bytes: 0, UndeliveredReason.GaveUp));
            }
        }

        var warning = await warnings.FishForMessageAsync<Warning>(
            line => $"{line.Message}".Contains("weren't published", StringComparison.Ordinal), _timeout);
        Assert.InRange(published.Count, 49_000, 50_000);
        Assert.EndsWith($"report: {2 * (Events - published.Count)}.", $"{warning.Message}", StringComparison.Ordinal);
    }

    /// <summary>Until the result is disposed, a subscriber blocks the events of the transport.</summary>
    private static Release Block(RemoteNode node)
    {
        var released = new TaskCompletionSource();
        Subscriber.Add<Release>(node, _ => released.Task.Wait());
        var release = new Release(released);
        NodeWiring.Of(node.System)!.Local.Services.Events.Publish(release);
        return release;
    }

    private sealed record Release(TaskCompletionSource Released) : IDisposable
    {
        public void Dispose() => Released.SetResult();
    }
}
