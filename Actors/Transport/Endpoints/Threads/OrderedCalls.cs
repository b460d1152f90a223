using System.Collections.Concurrent;

namespace ActorUdp.Endpoints;

/// <summary>
/// Runs calls on another thread, one after the other. It has no limit, so it only stands in front of mailboxes that have none.
/// Thread-safe.
/// </summary>
/// <param name="execute">Starts work on that thread.</param>
internal sealed class OrderedCalls(Action<IRunnable> execute) : IRunnable
{
    private readonly ConcurrentQueue<Action> _waiting = new();
    private int _count;

    public bool IsEmpty => Volatile.Read(ref _count) == 0;

    /// <param name="call">Must not throw.</param>
    public void Add(Action call)
    {
        _waiting.Enqueue(call);
        if (Interlocked.Increment(ref _count) == 1)
            execute(this);
    }

    public void Run()
    {
        var calls = Volatile.Read(ref _count);
        for (var i = 0; i < calls && _waiting.TryDequeue(out var call); i++)
            call();
        if (Interlocked.Add(ref _count, -calls) > 0)
            execute(this);
    }

    public void Execute() => Run();
}
