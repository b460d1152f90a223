using System.Runtime.CompilerServices;
using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Limits;

/// <summary>Finds out what waits for a task, and what an async method waits for. Thread-safe.</summary>
internal static class Continuations
{
    /// <summary>The open tasks that wait for a task directly.</summary>
    public static IEnumerable<Task> Next(Task task) => Of(task).Select(TaskOf).OfType<Task>().Where(next => !next.IsCompleted);

    /// <summary>Some tasks, and all that wait for them. What waits for a call of the network doesn't count.</summary>
    public static HashSet<Task> Behind(IEnumerable<Task> tasks) =>
        Behind(tasks, method => method.Assembly != typeof(Continuations).Assembly);

    /// <summary>Some tasks, and all that wait for them.</summary>
    /// <param name="tasks">The tasks.</param>
    /// <param name="isFollowed">Chooses the async methods that count. Tasks like that of <c>WaitAsync</c> always do.</param>
    public static HashSet<Task> Behind(IEnumerable<Task> tasks, Func<Type, bool> isFollowed)
    {
        HashSet<Task> found = [.. tasks];
        Stack<Task> open = new(found);
        while (open.TryPop(out var task))
        {
            foreach (var next in Next(task))
            {
                var counts = MethodOf(next) is not { } method || isFollowed(method);
                if (counts && found.Add(next))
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
        return Of(task).Select(TaskOf).Any(Counts);

        bool Counts(Task? next)
        {
            if (next is null || MethodOf(next) is not { } method)
                return true;

            // The task of an iterator doesn't know its consumer.
            if (method.IsAssignableTo(typeof(IAsyncDisposable)))
                return true;
            return !isRelay(method) || IsAwaited(next, isRelay);
        }
    }

    /// <summary>
    /// The type that the compiler has made of the async method that a task stands for. Null: it is another task.
    /// </summary>
    public static Type? MethodOf(Task task)
    {
        if (task.GetType().GenericTypeArguments is not [_, var method])
            return null;
        return method.IsAssignableTo(typeof(IAsyncStateMachine)) ? method : null;
    }

    /// <summary>The variables of the async method that a task stands for.</summary>
    public static IEnumerable<object?> VariablesOf(Task task) => Fields.All(Fields.Read(task, "StateMachine"));

    /// <summary>What an async method awaits: a task, or the source of a <see cref="ValueTask"/>. Null: the method runs.</summary>
    public static object? AwaitedBy(Task method)
    {
        // The compiler only fills these fields while the method is suspended.
        var awaiters = Fields.All(Fields.Read(method, "StateMachine"), prefix: "<>u__");
        return ObjectsIn(awaiters).FirstOrDefault();

        static IEnumerable<object> ObjectsIn(IEnumerable<object?> values) => values.SelectMany(value => value switch
        {
            null or IConvertible => [],
            ValueType => ObjectsIn(Fields.All(value)),
            _ => [value],
        });
    }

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
        if (all is List<object?> list)
        {
            lock (list)
                return [.. list.OfType<object>().Where(one => !IsWatcher(one))];
        }

        // A complete task has a marker in that field.
        if (all is null || task.IsCompleted)
            return [];
        return IsWatcher(all) ? [] : [all];
    }

    private static bool IsWatcher(object continuation) => Fields.Read(continuation, "m_taskScheduler") is EndWatcher;
}
