using System.Collections.Concurrent;
using System.Reflection;
using ActorUdp.Remote.Internals;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// Keeps the tasks that one thread starts or continues from the thread pool, until it is disposed. .NET puts them into a local
/// queue of that thread, from which other threads steal. This class substitutes a queue that the pool doesn't know.
/// </summary>
/// <remarks>
/// No public API can do that: <c>PipeTo</c> ignores schedulers and synchronization contexts. If a later .NET lacks one of the
/// members, all tasks run on the pool, and <c>ClusterReproducibilitySpec</c> fails.
/// </remarks>
internal sealed class LocalWork : IDisposable
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly Type? _localsType = Type.GetType("System.Threading.ThreadPoolWorkQueueThreadLocals");
    private static readonly object? _pool = typeof(ThreadPool).GetField("s_workQueue", Any)?.GetValue(null);
    private static readonly ConstructorInfo? _create = _pool is null ? null : _localsType?.GetConstructor([_pool.GetType()]);
    private static readonly FieldInfo? _locals = _localsType?.GetField("threadLocals", Any);
    private static readonly FieldInfo? _queue = _localsType?.GetField("workStealingQueue", Any);
    private static readonly MethodInfo? _steal = _queue?.FieldType.GetMethod("TrySteal", [typeof(bool).MakeByRefType()]);
    private static readonly MethodInfo? _hide = _pool?.GetType().GetNestedType("WorkStealingQueueList", Any)?.GetMethod("Remove");
    private static readonly MethodInfo? _execute = typeof(Task).GetMethod("ExecuteDirectly", Any, [typeof(Thread)]);
    private static readonly FieldInfo? _action = typeof(Task).GetField("m_action", Any);
    private static readonly bool _isSupported =
        !new object?[] { _create, _locals, _steal, _hide, _execute, _action }.Contains(null)
        && _steal!.ReturnType == typeof(object);

    private static readonly ConcurrentDictionary<Assembly, string?> _names = [];

    [ThreadStatic]
    private static (object Locals, Steal Take)? _ofThread;

    private readonly object? _previous;
    private readonly Steal? _take;

    public LocalWork()
    {
        if (!_isSupported)
            return;
        _previous = _locals!.GetValue(null);
        (var locals, _take) = _ofThread ??= CreateQueue();
        _locals.SetValue(null, locals);
    }

    private delegate object? Steal(ref bool missed);

    /// <summary>
    /// Whether work continues a task of Akka or ActorUdp. Other work may block, or may be the test itself.
    /// </summary>
    public static bool IsOfLibrary(object? work)
    {
        var type = work?.GetType();

        // It completes WhenAll, WhenAny or Unwrap.
        if (type?.Name == "CompletionActionInvoker")
            return true;
        var assembly = AssemblyOf(work);
        return assembly is "ActorUdp" or "ActorUdp.Remote" || TestKitInternals.HasShortTasks(assembly);
    }

    /// <summary>Whether work continues an HTTP request. One of the test then ends at the same virtual time in each run.</summary>
    public static bool IsOfHttpClient(object work) => AssemblyOf(work)
        is "ActorUdp.TestKit.Hosting" or "System.IO.Pipelines"
            or "System.Net.Http" or "System.Net.Http.Json" or "System.Text.Json";

    /// <summary>Whether code belongs to the transport, or to one of the packages that send with it.</summary>
    public static bool IsOfTransport(Type code) =>
        NameOf(code.Assembly) is "ActorUdp" or "ActorUdp.Remote" or "ActorUdp.Consensus";

    /// <summary>Whether code belongs to the transport or to the TestKit.</summary>
    public static bool IsOfActorUdp(Type code) =>
        IsOfTransport(code) || NameOf(code.Assembly) is "ActorUdp.TestKit" or "ActorUdp.TestKit.Hosting";

    /// <summary>Runs work on this thread.</summary>
    public static void Run(object work)
    {
        // With a thread as the argument, the task would assume that it has no contexts to restore.
        if (work is Task)
            _execute!.Invoke(work, [null]);
        else
            ((IThreadPoolWorkItem)work).Execute();
    }

    /// <summary>Returns the oldest work; null: none. Any thread may call it, but only one at a time.</summary>
    public object? Take()
    {
        var missed = false;
        return _take?.Invoke(ref missed);
    }

    public void Dispose()
    {
        if (_isSupported)
            _locals!.SetValue(null, _previous);
    }

    private static string? NameOf(Assembly assembly) => _names.GetOrAdd(assembly, static owner => owner.GetName().Name);

    private static string? AssemblyOf(object? work) =>
        (TaskInternals.RuntimeAsyncCodeOf(work) ?? CodeOf(work)) is { } code ? NameOf(code.Assembly) : null;

    private static Type? CodeOf(object? work)
    {
        if (work is not Task task || !_isSupported)
            return null;

        // Task.Run sets this option. Libraries use it for work that blocks.
        if (task.CreationOptions.HasFlag(TaskCreationOptions.DenyChildAttach))
            return null;
        return Limits.Continuations.MethodOf(task) ?? (_action!.GetValue(work) as Delegate)?.Method.DeclaringType;
    }

    private static (object, Steal) CreateQueue()
    {
        var locals = _create!.Invoke([_pool]);
        var queue = _queue!.GetValue(locals)!;

        // The pool's threads may still see this queue in an older copy of their list, so another one takes its place.
        _hide!.Invoke(null, [queue]);
        queue = Activator.CreateInstance(queue.GetType(), nonPublic: true)!;
        _queue.SetValue(locals, queue);
        return (locals, _steal!.CreateDelegate<Steal>(queue));
    }
}
