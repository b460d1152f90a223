using ActorUdp.TestKit.Limits;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Rewritten;

[Replaces(typeof(Task))]
[Replaces(typeof(Task<>))]
internal static class TaskCalls
{
    private static TimeProvider Clock => AmbientClock.Simulated ?? TimeProvider.System;

    public static Task Delay(int milliseconds) => Delay(milliseconds, CancellationToken.None);

    public static Task Delay(int milliseconds, CancellationToken token) =>
        AmbientClock.Simulated is null ? Task.Delay(milliseconds, token) : Delay(TimeSpan.FromMilliseconds(milliseconds), token);

    public static Task Delay(TimeSpan delay) => Task.Delay(delay, Clock);

    public static Task Delay(TimeSpan delay, CancellationToken token) => Task.Delay(delay, Clock, token);

    public static Task WaitAsync(Task task, TimeSpan timeout) => task.WaitAsync(timeout, Clock);

    public static Task WaitAsync(Task task, TimeSpan timeout, CancellationToken token) => task.WaitAsync(timeout, Clock, token);

    public static Task<T> WaitAsync<T>(Task<T> task, TimeSpan timeout) => task.WaitAsync(timeout, Clock);

    public static Task<T> WaitAsync<T>(Task<T> task, TimeSpan timeout, CancellationToken token) =>
        task.WaitAsync(timeout, Clock, token);

    public static bool Wait(Task task, int milliseconds) => Wait(task, TimeSpan.FromMilliseconds(milliseconds));

    public static bool Wait(Task task, TimeSpan timeout)
    {
        var isLimit = timeout > TimeSpan.Zero && timeout.TotalMilliseconds <= int.MaxValue;
        if (task.IsCompleted || !isLimit)
            return task.Wait(timeout);
        if (NodeProcess.Current is { Environment: { } program } process)
        {
            // Virtual time passes while an entry point waits.
            using var limit = new CancellationTokenSource(timeout, process.Clock);
            if (program.TryWait(() => task.IsCompleted || limit.IsCancellationRequested))
                return task.Wait(TimeSpan.Zero);
        }
        return SpecClock.IsOfTest && SpecClock.Current is not null ? WaitInTest(task, timeout) : task.Wait(timeout);
    }

    // This wait gets a timer, because RealLimits can't see the timeout of a blocked thread.
    private static bool WaitInTest(Task task, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout);
        var limited = task.WaitAsync(limit.Token);

        // The timer needs the thread pool, which may be starved.
        Task.WaitAny([task, limited], timeout);
        var hasExpired = limited.IsCanceled && limit.IsCancellationRequested;
        limit.Cancel();
        return !hasExpired && task.Wait(TimeSpan.Zero);
    }
}

/// <summary>
/// A thread that blocks on a task first moves its <see cref="LocalWork"/> to the real thread pool. An entry point always blocks
/// in the end, so its tasks become turns at once.
/// </summary>
[Replaces(typeof(Task))]
internal static class RunCalls
{
    public static Task Run(Action action) => AsTurn(() => Task.Run(action));

    public static Task Run(Action action, CancellationToken token) => AsTurn(() => Task.Run(action, token));

    public static Task Run(Func<Task?> function) => AsTurn(() => Task.Run(function));

    public static Task Run(Func<Task?> function, CancellationToken token) => AsTurn(() => Task.Run(function, token));

    public static Task<T> Run<T>(Func<T> function) => AsTurn(() => Task.Run(function));

    public static Task<T> Run<T>(Func<T> function, CancellationToken token) => AsTurn(() => Task.Run(function, token));

    public static Task<T> Run<T>(Func<Task<T>?> function) => AsTurn(() => Task.Run(function));

    public static Task<T> Run<T>(Func<Task<T>?> function, CancellationToken token) => AsTurn(() => Task.Run(function, token));

    // An actor that waits for its task keeps the turn, so it must still be able to run that task itself.
    private static T AsTurn<T>(Func<T> start) =>
        SynchronizationContext.Current is TurnContext context && context.IsWaitNotificationRequired()
            ? context.StartTask(start)
            : start();
}

[Replaces(typeof(CancellationTokenSource))]
internal static class TokenCalls
{
    public static CancellationTokenSource New(int milliseconds) =>
        AmbientClock.Simulated is null ? new(milliseconds) : New(TimeSpan.FromMilliseconds(milliseconds));

    public static CancellationTokenSource New(TimeSpan delay) => new(delay, AmbientClock.Simulated ?? TimeProvider.System);

    public static void CancelAfter(CancellationTokenSource source, int milliseconds)
    {
        Prepare(source);
        source.CancelAfter(milliseconds);
    }

    public static void CancelAfter(CancellationTokenSource source, TimeSpan delay)
    {
        Prepare(source);
        source.CancelAfter(delay);
    }

    // CancelAfter only creates a real timer if the source has none.
    private static void Prepare(CancellationTokenSource source)
    {
        if (AmbientClock.Simulated is { } clock && TaskInternals.TimerOf(source) is null)
            TaskInternals.SetTimer(source, clock.CreateTimer(Cancel, source, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan));
    }

    private static void Cancel(object? source)
    {
        try
        {
            ((CancellationTokenSource)source!).Cancel();
        }
        catch (ObjectDisposedException)
        {
            // It was disposed while the timer waited for its turn.
        }
    }
}

[Replaces(typeof(SemaphoreSlim))]
internal static class SemaphoreCalls
{
    public static Task<bool> WaitAsync(SemaphoreSlim semaphore, int milliseconds) =>
        WaitAsync(semaphore, milliseconds, CancellationToken.None);

    public static Task<bool> WaitAsync(SemaphoreSlim semaphore, int milliseconds, CancellationToken token) =>
        WaitAsync(semaphore, TimeSpan.FromMilliseconds(milliseconds), token);

    public static Task<bool> WaitAsync(SemaphoreSlim semaphore, TimeSpan timeout) =>
        WaitAsync(semaphore, timeout, CancellationToken.None);

    public static Task<bool> WaitAsync(SemaphoreSlim semaphore, TimeSpan timeout, CancellationToken token) =>
        timeout > TimeSpan.Zero && AmbientClock.Simulated is { } clock
            ? Enter(semaphore, new(timeout, clock), token)
            : semaphore.WaitAsync(timeout, token);

    private static async Task<bool> Enter(SemaphoreSlim semaphore, CancellationTokenSource timeout, CancellationToken token)
    {
        using var timer = timeout;
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, token);
        try
        {
            await semaphore.WaitAsync(either.Token).ConfigureAwait(false);
            return true;
        }
        catch (OperationCanceledException)
        {
            token.ThrowIfCancellationRequested();
            return false;
        }
    }
}
