using System.Reflection;
using System.Runtime.ExceptionServices;
using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Time;

/// <summary>Reads what .NET's tasks don't make public.</summary>
internal static class TaskInternals
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo? _state = typeof(Task).GetField("m_stateObject", Any);
    private static readonly FieldInfo? _action = typeof(Task).GetField("m_action", Any);
    private static readonly FieldInfo? _continuations = typeof(Task).GetField("m_continuationObject", Any);
    private static readonly PropertyInfo? _context = typeof(Task).GetProperty("CapturedContext", Any);
    private static readonly FieldInfo? _next =
        Type.GetType("System.Threading.Tasks.ContinueWithTaskContinuation")?.GetField("m_task", Any);
    private static readonly FieldInfo? _awaitAction =
        Type.GetType("System.Threading.Tasks.AwaitTaskContinuation")?.GetField("m_action", Any);
    private static readonly FieldInfo? _timer = typeof(CancellationTokenSource).GetField("_timer", Any);

    public static bool IsSupported { get; } =
        !new object?[] { _state, _action, _continuations, _context, _next }.Contains(null) && _timer?.FieldType == typeof(ITimer);

    /// <summary>The timer that cancels a source. Null: it has none yet.</summary>
    public static ITimer? TimerOf(CancellationTokenSource source) => (ITimer?)_timer!.GetValue(source);

    public static void SetTimer(CancellationTokenSource source, ITimer timer) => _timer!.SetValue(source, timer);

    /// <summary>The context in which work of the thread pool will run. An async method keeps it in its task's state.</summary>
    public static ExecutionContext? ContextOf(object work)
    {
        if (ContinuationOf(work) is { } continuation)
            return RuntimeAsyncInternals.ContextOf(continuation);
        return work is Task && IsSupported
            ? _state!.GetValue(work) as ExecutionContext ?? _context!.GetValue(work) as ExecutionContext
            : null;
    }

    /// <summary>The type whose method the work continues, if .NET itself has suspended that method.</summary>
    public static Type? RuntimeAsyncCodeOf(object? work) =>
        ContinuationOf(work) is { } continuation ? RuntimeAsyncInternals.MethodOf(continuation)?.DeclaringType : null;

    /// <summary>Whether a task has failed, and nobody has awaited it or read its exception.</summary>
    public static bool IsUnobserved(Task task) => task.IsFaulted && Fields.Read(ExceptionsOf(task), "m_isHandled") is false;

    /// <summary>The first exception of a task, which doesn't count as observed afterwards. Null: it has none.</summary>
    public static ExceptionDispatchInfo? PeekException(Task task) => task.IsFaulted
        ? (Fields.Read(ExceptionsOf(task), "m_faultExceptions") as List<ExceptionDispatchInfo>)?[0]
        : null;

    /// <summary>The delegate of the first <c>ContinueWith</c> of a task. Null: there is none, or the task is complete.</summary>
    public static Delegate? FirstContinuationOf(Task task)
    {
        var first = Limits.Continuations.Of(task).FirstOrDefault();
        return _next!.DeclaringType!.IsInstanceOfType(first) && _next.GetValue(first) is Task next
            ? _action!.GetValue(next) as Delegate
            : null;
    }

    private static object? ExceptionsOf(Task task) =>
        Fields.Read(Fields.Read(task, "m_contingentProperties"), "m_exceptionsHolder");

    private static object? ContinuationOf(object? work)
    {
        // An awaiter that is no task only gets a delegate.
        if (_awaitAction?.DeclaringType!.IsInstanceOfType(work) == true)
            work = (_awaitAction.GetValue(work) as Delegate)?.Target;
        var candidate = work is Task && IsSupported ? _state!.GetValue(work) : work;
        return RuntimeAsyncInternals.IsContinuation(candidate) ? candidate : null;
    }
}
