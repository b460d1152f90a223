using ActorUdp.TestKit.Outcomes;
using ActorUdp.TestKit.Rewritten;
using ActorUdp.TestKit.Search;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Processes;

/// <summary>
/// The simulated process of a node. Code belongs to it by its execution context, which .NET passes on to tasks. Such code runs in
/// turn with the actors, waits while the node is paused, and doesn't continue after the process has ended. Thread-safe.
/// </summary>
internal sealed class NodeProcess
{
    private static readonly AsyncLocal<NodeProcess?> _current = new(OnChanged);

    [ThreadStatic]
    private static bool _isInspecting;

    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly VirtualTime _time;
    private readonly ExecutionContext _context;
    private readonly Action<ActorSystem> _connect;
    private readonly Action<Exception> _failed;

    /// <param name="time">The network's time.</param>
    /// <param name="connect">Gets the actor system before its transport starts.</param>
    /// <param name="failed">Gets an unhandled exception.</param>
    public NodeProcess(VirtualTime time, Action<ActorSystem> connect, Action<Exception> failed)
    {
        (_time, _connect, _failed) = (time, connect, failed);
        (var outer, _current.Value) = (_current.Value, this);
        _context = ExecutionContext.Capture()!;
        _current.Value = outer;
    }

    /// <summary>The process has ended, or its node has crashed.</summary>
    public event Action? Ending;

    /// <summary>The process of the calling code. Null: the test, or a node without a process.</summary>
    public static NodeProcess? Current => _current.Value;

    /// <summary>Null until Akka creates it.</summary>
    public ActorSystem? System { get; private set; }

    /// <summary>Null until the actor system has started.</summary>
    public AskTimeouts? Asks { get; set; }

    /// <summary>Null unless the process runs the entry point of a program.</summary>
    public IProgramEnvironment? Environment { get; set; }

    public required Warnings Warnings { get; init; }

    public required Firewall Firewall { get; init; }

    /// <summary>Null if nobody counts its requests.</summary>
    public RequestLog? Requests { get; init; }

    /// <summary>Null if nobody counts its lost messages.</summary>
    public Discards? Discards { get; init; }

    /// <summary>Whether the actor system is the whole program, as on a node without a host.</summary>
    public bool EndsWithSystem { get; init; }

    public ApplicationClock Clock => _time.Turns.Clock;

    /// <summary>Completes at <see cref="End"/>.</summary>
    public Task Ended => _ended.Task;

    public bool HasEnded => Ended.IsCompleted || IsReleased;

    /// <summary>Whether the process has ended, but its actor system may still have to terminate.</summary>
    public bool IsReleased
    {
        get => field || (EndsWithSystem && System?.WhenTerminated.IsCompleted == true);
        private set;
    }

    public static NodeProcess? Of(ExecutionContext? context)
    {
        NodeProcess? process = null;
        _isInspecting = true;
        if (context is not null)
            ExecutionContext.Run(context, _ => process = Current, null);
        _isInspecting = false;
        return process;
    }

    /// <summary>Call when Akka creates a dispatcher. It creates the first one before it starts the transport.</summary>
    public void OnDispatcher(ActorSystem system)
    {
        if (System is not null)
            return;
        System = system;
        _time.Processes[system] = this;
        _connect(system);
    }

    /// <summary>Takes a system that has started outside the process. The tasks of its actors stay outside.</summary>
    public void Accompany(ActorSystem system) => System = system;

    /// <summary>Runs the test's code in the process. The task fails if the process ends first.</summary>
    /// <param name="node">The name of the node.</param>
    /// <param name="code">The code.</param>
    public Task Call(string node, Func<Task> code)
    {
        var result = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task? ofCode = null;
        _time.Calls.OnBegun(result.Task);
        Ending += Abort;
        if (EndsWithSystem)
            System!.WhenTerminated.ContinueWith(_ => Abort(), TaskScheduler.Default);

        // In the turn in which the code ends. On another thread, its failure could be noted after the test has looked for one.
        _time.Alone(() => Post(() => CallAsync().ContinueWith(
            Finish, CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default)));
        return result.Task;

        async Task CallAsync()
        {
            ofCode = code();
            await new UnobservedWait(ofCode);
        }

        void Abort()
        {
            _time.Calls.OnEnded(result.Task);
            result.TrySetException(new InvalidOperationException($"'{node}' has ended before the code of Run did."));
        }

        void Finish(Task task)
        {
            Ending -= Abort;
            _time.Calls.OnEnded(result.Task);
            if (task.IsFaulted && !result.Task.IsCompleted)
                _time.Calls.OnFailed(System is null ? "RunClient" : $"Run on '{node}'", result.Task, ofCode);
            result.TrySetFromTask(task);
        }
    }

    /// <summary>Runs an actor's turn on this thread.</summary>
    public void Run(IRunnable work)
    {
        ExecutionContext.Run(_context, static work => ((IRunnable)work!).Run(), work);
        if (!Rewriting.IsOn)
            Asks?.Adopt();
    }

    /// <summary>Runs other code on this thread, which must have the turn.</summary>
    public void Run(Action action) => Run(new ActionRunnable(() =>
    {
        using (new NoSender())
        using (EnterContext())
            action();
    }));

    /// <summary>Until the result is disposed, what this thread awaits continues in the process.</summary>
    public TurnContext EnterContext() => new(_time.Turns, yields: true, this);

    /// <summary>Keeps the caller's <see cref="AsyncLocal{T}"/> values for code that runs later, as .NET's timers do.</summary>
    public Action WithContext(Action action)
    {
        var context = ExecutionContext.Capture() ?? _context;
        return () => ExecutionContext.Run(context, _ => action(), null);
    }

    /// <summary>Runs code in a later turn.</summary>
    public void Post(Action action, bool isOfLibrary = false) => _time.Turns.Continue(() => Dispatch(action, isOfLibrary));

    /// <summary>Runs code of a library in a later turn, when a dispatcher may run.</summary>
    public void PostOn(string dispatcher, Action action) =>
        _time.Turns.Continue(() => Dispatch(action, isOfLibrary: true, dispatcher));

    /// <summary>Runs code when nothing else is left to do at this moment.</summary>
    public void PostAtRest(Action action) => _time.Turns.ContinueWhen(() => true, () => Dispatch(action, isOfLibrary: false));

    /// <summary>Runs code in this turn, or after the node's pause.</summary>
    /// <param name="action">The code.</param>
    /// <param name="isOfLibrary">Such code runs whenever the transport does, which needs it.</param>
    public void Dispatch(Action action, bool isOfLibrary) =>
        Dispatch(action, isOfLibrary, isOfLibrary ? UdpTransport.Dispatcher : Dispatchers.DefaultDispatcherId);

    /// <summary>Stops all code of the process where it is.</summary>
    public void End()
    {
        if (System is not null)
            _time.Turns.Pause(System);
        Asks?.Abandon();
        _ended.TrySetResult();
        Ending?.Invoke();
    }

    /// <summary>Stops the code of the process, but lets its actor system terminate.</summary>
    public void Release()
    {
        IsReleased = true;
        Ending?.Invoke();
    }

    private void Dispatch(Action action, bool isOfLibrary, string dispatcher)
    {
        if (HasEnded && !isOfLibrary)
            return;
        if (System is not null && _time.Turns.TryHold(() => Dispatch(action, isOfLibrary, dispatcher), System, dispatcher))
            return;
        try
        {
            Run(action);
        }
        catch (Exception e)
        {
            _failed(e);
        }
    }

    private static void OnChanged(AsyncLocalValueChangedArgs<NodeProcess?> change)
    {
        if (!change.ThreadContextChanged || _isInspecting || Turns.HasThread)
            return;
        ThreadVisit.End();
        if (change.CurrentValue is { } process)
            Escapes.OnThread(process);
    }
}
