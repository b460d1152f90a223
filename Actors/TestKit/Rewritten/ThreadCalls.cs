using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>Threads stay real. A node that uses them is reported.</summary>
[Replaces(typeof(Thread))]
internal static class ThreadCalls
{
    private const string Sleeps = "sleeps in real time", Starts = "starts a real thread";

    public static void Sleep(int milliseconds)
    {
        if (milliseconds == Timeout.Infinite)
            WaitCalls.TryWaitForEver();
        if (milliseconds != 0)
            Escapes.Report(Sleeps);
        Thread.Sleep(milliseconds);
    }

    public static void Sleep(TimeSpan time)
    {
        if (time == Timeout.InfiniteTimeSpan)
            WaitCalls.TryWaitForEver();
        if (time != TimeSpan.Zero)
            Escapes.Report(Sleeps);
        Thread.Sleep(time);
    }

    public static void Start(Thread thread)
    {
        Escapes.Report(Starts);
        thread.Start();
    }

    public static void Start(Thread thread, object? argument)
    {
        Escapes.Report(Starts);
        thread.Start(argument);
    }

    /// <summary>The thread of a node keeps the node's context, and with it the firewall.</summary>
    public static void UnsafeStart(Thread thread)
    {
        if (ContextCalls.IsOfNode)
            Start(thread);
        else
            thread.UnsafeStart();
    }

    /// <inheritdoc cref="UnsafeStart(Thread)"/>
    public static void UnsafeStart(Thread thread, object? argument)
    {
        if (ContextCalls.IsOfNode)
            Start(thread, argument);
        else
            thread.UnsafeStart(argument);
    }
}

/// <summary>
/// Work that keeps its execution context belongs to the node. Other work may be that of a real actor system, so it stays on the
/// real pool. In a program, it gets the context nevertheless, and with it the firewall.
/// </summary>
[Replaces(typeof(ThreadPool))]
internal static class ThreadPoolCalls
{
    private const string Queues = "puts work on the real thread pool";

    public static bool QueueUserWorkItem(WaitCallback work) => QueueUserWorkItem(work, null);

    public static bool QueueUserWorkItem(WaitCallback work, object? state) =>
        TryPost(() => work(state)) || ThreadPool.QueueUserWorkItem(work, state);

    public static bool QueueUserWorkItem<T>(Action<T> work, T state, bool preferLocal) =>
        TryPost(() => work(state)) || ThreadPool.QueueUserWorkItem(work, state, preferLocal);

    public static bool UnsafeQueueUserWorkItem(WaitCallback work, object? state)
    {
        Escapes.Report(Queues);
        return ContextCalls.IsOfNode
            ? ThreadPool.QueueUserWorkItem(work, state)
            : ThreadPool.UnsafeQueueUserWorkItem(work, state);
    }

    public static bool UnsafeQueueUserWorkItem(IThreadPoolWorkItem work, bool preferLocal)
    {
        Escapes.Report(Queues);
        return ContextCalls.IsOfNode
            ? ThreadPool.QueueUserWorkItem(static item => item.Execute(), work, preferLocal)
            : ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal);
    }

    public static bool UnsafeQueueUserWorkItem<T>(Action<T> work, T state, bool preferLocal)
    {
        Escapes.Report(Queues);
        return ContextCalls.IsOfNode
            ? ThreadPool.QueueUserWorkItem(work, state, preferLocal)
            : ThreadPool.UnsafeQueueUserWorkItem(work, state, preferLocal);
    }

    private static bool TryPost(Action work)
    {
        if (NodeProcess.Current is not { } process)
            return false;
        process.Post(process.WithContext(work));
        return true;
    }
}
