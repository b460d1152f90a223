using System.Runtime.CompilerServices;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Limits;

/// <summary>
/// Tells a simulation about the watched tasks that it completes. Only a scheduler is always called on the thread that completes a
/// task. Thread-safe.
/// </summary>
internal sealed class EndWatcher : TaskScheduler
{
    private static readonly EndWatcher _instance = new();
    private static readonly ConditionalWeakTable<Task, object?> _watched = [];

    public static void Watch(Task task)
    {
        if (!_watched.TryAdd(task, null))
            return;

        // The task may belong to another test, and must not keep this one in memory.
        using (ExecutionContext.SuppressFlow())
            task.ContinueWith(OnEnded, CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, _instance);
    }

    protected override void QueueTask(Task task) => TryExecuteTask(task);

    protected override bool TryExecuteTaskInline(Task task, bool taskWasPreviouslyQueued) => TryExecuteTask(task);

    protected override IEnumerable<Task> GetScheduledTasks() => [];

    private static void OnEnded(Task task) => Turns.Simulating?.Limits.OnEndedBySimulation(task);
}
