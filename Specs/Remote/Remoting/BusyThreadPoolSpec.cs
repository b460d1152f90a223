using System.Collections.Concurrent;
using ActorUdp.Remote;

namespace ActorUdp.Specs.Remote;

/// <summary>A node ends while the thread pool has no free thread. No other spec may run meanwhile.</summary>
[CollectionDefinition(nameof(BusyThreadPoolSpec), DisableParallelization = true)]
[Collection(nameof(BusyThreadPoolSpec))]
public sealed class BusyThreadPoolSpec : NodesSpec
{
    // Far more than the threads that the pool adds within akka.remote.shutdown-timeout.
    private const int BlockingItems = 5_000;

    [Fact]
    public async Task The_last_events_are_published_without_a_free_pool_thread()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        ConcurrentQueue<RemotingLifecycleEvent> events = [];
        await a.Reaches(b);
        Subscriber.Add<DisassociatedEvent>(a, events.Enqueue);

        // Akka publishes this event on a pool thread. That may be the last one, for example if several actor systems end.
        WithoutPool(() => NodeWiring.Of(a.System)!.Events.Tell(new RemotingShutdownEvent(), ActorRefs.NoSender));

        Assert.Single(events);
    }

    private static void WithoutPool(Action action)
    {
        // The pool would add threads quickly for those that wait for a task.
        var released = new ManualResetEventSlim();
        try
        {
            for (var i = 0; i < BlockingItems; i++)
                ThreadPool.UnsafeQueueUserWorkItem(static released => released.Wait(), released, preferLocal: false);
            action();
        }
        finally
        {
            released.Set();
        }
    }
}
