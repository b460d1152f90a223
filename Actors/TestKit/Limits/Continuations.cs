using System.Runtime.CompilerServices;

namespace ActorUdp.TestKit.Limits;

/// <summary>Finds out what waits for a task. Thread-safe.</summary>
internal static class Continuations
{
    /// <summary>The open tasks that wait for a task directly.</summary>
    public static IEnumerable<Task> Next(Task task) => Of(task).Select(TaskOf).OfType<Task>().Where(next => !next.IsCompleted);

    /// <summary>Some tasks, and all that wait for them. What waits for a call of the network doesn't count.</summary>
    public static HashSet<Task> Behind(IEnumerable<Task> tasks)
    {
        HashSet<Task> found = [.. tasks];
        Stack<Task> open = new(found);
        while (open.TryPop(out var task))
        {
            foreach (var next in Next(task).Where(next => MethodOf(next)?.Assembly != typeof(Continuations).Assembly))
            {
                if (found.Add(next))
                    open.Push(next);
            }
        }
        return found;
    }

    /// <summary>Whether code awaits a task, or blocks for it.</summary>
    /// <param name="task">The task.</param>
    /// <param name="isRelay">Chooses async methods that only count if they are awaited, too.</param>
    public static bool IsAwaited(Task task, Func<Type, bool> isRelay)
    {
        return Of(task).Select(TaskOf).Any(next => next is null || !IsRelay(next) || IsAwaited(next, isRelay));

        // The task of an iterator doesn't know its consumer.
        bool IsRelay(Task next) =>
            MethodOf(next) is { } method && isRelay(method) && !method.IsAssignableTo(typeof(IAsyncDisposable));
    }

    /// <summary>The variables of the async method that a task stands for.</summary>
    public static IEnumerable<object?> VariablesOf(Task task) => Fields.All(Fields.Read(task, "StateMachine"));

    /// <summary>Returns the task that a continuation runs or completes. Null: it has none, like a blocked thread.</summary>
    public static Task? TaskOf(object? continuation) => continuation switch
    {
        null => null,
        Task task => task,
        Delegate action => TaskOf(action.Target),
        _ => TaskOf(Fields.Read(continuation, "m_task")
            ?? Fields.Read(continuation, "m_action")
            ?? Fields.Read(continuation, "_innerTask")
            ?? Fields.Read(continuation, "RuntimeAsyncTask")),
    };

    /// <summary>The continuations of a task, in their order.</summary>
    public static IEnumerable<object> Of(Task task)
    {
        var all = Fields.Read(task, "m_continuationObject");
        if (all is not List<object?> list)
            return all is null || task.IsCompleted || IsWatcher(all) ? [] : [all];
        lock (list)
            return [.. list.OfType<object>().Where(one => !IsWatcher(one))];
    }

    private static bool IsWatcher(object continuation) => Fields.Read(continuation, "m_taskScheduler") is EndWatcher;

    private static Type? MethodOf(Task task) =>
        task.GetType().GenericTypeArguments is [_, var method]
            && method.IsAssignableTo(typeof(IAsyncStateMachine)) ? method : null;
}
