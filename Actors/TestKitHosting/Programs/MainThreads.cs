using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Time;
using Akka.Dispatch;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.TestKit.Programs;

/// <summary>
/// Runs an entry point, which blocks until its program ends. Each of its steps gets a thread that borrows the turn. When that
/// thread waits for a task, it returns the turn, so virtual time goes on. The first step of each task that it starts runs in the
/// same way. If such a task blocks otherwise, it loses the turn, and goes on as it would on the thread pool. Thread-safe.
/// </summary>
/// <param name="turns">The network's turns.</param>
/// <param name="process">The program's process.</param>
/// <param name="realTimeLimit">For how much real time a thread may keep the turn.</param>
/// <param name="failed">Gets an unhandled exception.</param>
internal sealed class MainThreads(Turns turns, NodeProcess process, TimeSpan realTimeLimit, Action<Exception> failed)
{
    private readonly List<Step> _steps = [];
    private volatile bool _isAborted;

    /// <summary>Whether the caller may block while virtual time passes.</summary>
    public static bool IsCurrent => SynchronizationContext.Current is StepContext;

    /// <summary>Blocks until a condition holds, if the caller may. Returns whether it has.</summary>
    public static bool TryWait(Func<bool> until)
    {
        (SynchronizationContext.Current as StepContext)?.Block(until);
        return IsCurrent;
    }

    /// <summary>Runs code in a later turn. What it awaits continues in the same way.</summary>
    public void Post(Action code) => Post(code, isTask: false);

    /// <summary>Ends the threads of a process that has ended, with an exception. They would keep the network in memory.</summary>
    public void Abort()
    {
        _isAborted = true;
        Step[] waiting;
        lock (_steps)
            waiting = [.. _steps];
        foreach (var step in waiting)
        {
            step.Lent.Release();
            step.Returned.Wait(realTimeLimit);
        }
    }

    private void Post(Action code, bool isTask) => process.Post(() =>
    {
        var step = new Step(own => Run(own, code)) { IsTask = isTask };
        lock (_steps)
            _steps.Add(step);
        step.Thread.UnsafeStart();
        Lend(step);
    });

    private void Lend(Step step) => turns.Lend(step.Thread, () =>
    {
        // A task that has lost the turn may have returned it since.
        step.Returned.Wait(0);
        step.Lent.Release();
        if (step.IsTask ? turns.WaitUnlessBlocked(step.Thread, step.Returned) : step.Returned.Wait(realTimeLimit))
            return;
        lock (_steps)
            _steps.Remove(step);
        if (step.IsTask)
        {
            process.Warnings.AddEscape("blocks in a Task.Run of its entry point", place: null);
            return;
        }

        // A client may repeat a refused connection until its timeout, which doesn't pass meanwhile.
        var warnings = string.Concat(process.Warnings.All.Select(warning => $" {warning}"));
        failed(
            new TimeoutException($"The program's entry point has blocked for {realTimeLimit} of real time. It may only wait for "
                + "tasks, events, semaphores, threads or the console. "
                + $"If it only needs longer, raise the network's patience.{warnings}"));
    });

    private void Run(Step step, Action code)
    {
        step.Lent.Wait();
        turns.Enter(() => process.Run(new ActionRunnable(Call)), end: () => { });
        lock (_steps)
            _steps.Remove(step);
        step.Returned.Release();

        void Call()
        {
            using var context = new StepContext(turns, process, this, step);
            try
            {
                code();
            }
            catch (Exception e)
            {
                failed(e);
            }
        }
    }

    private void Park(Step step, Func<bool> until)
    {
        if (!_isAborted)
        {
            turns.ContinueWhen(() => process.HasEnded || until(), () => process.Dispatch(() => Lend(step), isOfLibrary: false));
            step.Returned.Release();
            step.Lent.Wait();
        }
        if (_isAborted)
            throw new HostAbortedException();
    }

    private sealed class Step
    {
        public Step(Action<Step> run) => Thread = new(() => run(this)) { IsBackground = true, Name = "simulated Main" };

        public Thread Thread { get; }

        public bool IsTask { get; init; }

        public SemaphoreSlim Lent { get; } = new(0);

        public SemaphoreSlim Returned { get; } = new(0);
    }

    private sealed class StepContext(Turns turns, NodeProcess process, MainThreads owner, Step step)
        : TurnContext(turns, yields: true, process)
    {
        // A thread for each step would slow down the loops of tasks.
        public override void Post(SendOrPostCallback d, object? state)
        {
            if (step.IsTask)
                base.Post(d, state);
            else
                owner.Post(() => d(state));
        }

        public override T StartTask<T>(Func<T> start) =>
            Turns.StartTask(start, work => owner.Post(() => LocalWork.Run(work), isTask: true));

        public void Block(Func<bool> until)
        {
            // Otherwise, the wait for the next turn would come back here.
            SetSynchronizationContext(null);
            try
            {
                Yield(until);
            }
            finally
            {
                SetSynchronizationContext(this);
            }
        }

        protected override void Yield(Func<bool> until) => owner.Park(step, until);
    }
}
