using System.Numerics;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Rewritten;

/// <summary>With the default scheduler, these loops put their workers directly on the real thread pool.</summary>
[Replaces(typeof(Parallel))]
internal static class ParallelCalls
{
    public static Task ForEachAsync<T>(IEnumerable<T> items, Func<T, CancellationToken, ValueTask> body) =>
        ForEachAsync(items, CancellationToken.None, body);

    public static Task ForEachAsync<T>(
        IEnumerable<T> items, CancellationToken token, Func<T, CancellationToken, ValueTask> body) =>
        ForEachAsync(items, new ParallelOptions { CancellationToken = token }, body);

    public static Task ForEachAsync<T>(
        IEnumerable<T> items, ParallelOptions options, Func<T, CancellationToken, ValueTask> body) =>
        Parallel.ForEachAsync(items, InTurn(options), body);

    public static Task ForEachAsync<T>(IAsyncEnumerable<T> items, Func<T, CancellationToken, ValueTask> body) =>
        ForEachAsync(items, CancellationToken.None, body);

    public static Task ForEachAsync<T>(
        IAsyncEnumerable<T> items, CancellationToken token, Func<T, CancellationToken, ValueTask> body) =>
        ForEachAsync(items, new ParallelOptions { CancellationToken = token }, body);

    public static Task ForEachAsync<T>(
        IAsyncEnumerable<T> items, ParallelOptions options, Func<T, CancellationToken, ValueTask> body) =>
        Parallel.ForEachAsync(items, InTurn(options), body);

    public static Task ForAsync<T>(T from, T to, Func<T, CancellationToken, ValueTask> body)
        where T : IBinaryInteger<T> => ForAsync(from, to, CancellationToken.None, body);

    public static Task ForAsync<T>(T from, T to, CancellationToken token, Func<T, CancellationToken, ValueTask> body)
        where T : IBinaryInteger<T> => ForAsync(from, to, new ParallelOptions { CancellationToken = token }, body);

    public static Task ForAsync<T>(T from, T to, ParallelOptions options, Func<T, CancellationToken, ValueTask> body)
        where T : IBinaryInteger<T> => Parallel.ForAsync(from, to, InTurn(options), body);

    private static ParallelOptions InTurn(ParallelOptions options)
    {
        if (NodeProcess.Current is not { } process || options?.TaskScheduler != TaskScheduler.Default)
            return options!;
        return new()
        {
            CancellationToken = options.CancellationToken,
            MaxDegreeOfParallelism = options.MaxDegreeOfParallelism,
            TaskScheduler = new ProcessScheduler(process),
        };
    }

    private sealed class ProcessScheduler(NodeProcess process) : TaskScheduler
    {
        protected override IEnumerable<Task>? GetScheduledTasks() => null;

        protected override void QueueTask(Task task) => process.Post(() => TryExecuteTask(task));

        protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => false;
    }
}
