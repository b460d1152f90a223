using System.Diagnostics;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Time;

/// <summary>
/// The synchronization context of a turn that isn't an actor's, until it is disposed. With a context, .NET doesn't run code that
/// awaits a task within the turn that completes the task. It also tells the context when the thread blocks.
/// </summary>
internal class TurnContext : SynchronizationContext, IDisposable
{
    private readonly SynchronizationContext? _previous = Current;
    private readonly NodeProcess? _process;

    /// <param name="turns">Runs the continuations.</param>
    /// <param name="yields">Whether actors run while the thread waits for a task.</param>
    /// <param name="process">The process whose code runs, if any. It gets all continuations.</param>
    public TurnContext(Turns turns, bool yields, NodeProcess? process = null)
    {
        (Turns, _process) = (turns, process);
        if (yields)
            SetWaitNotificationRequired();
        SetSynchronizationContext(this);
    }

    protected Turns Turns { get; }

    public override void Post(SendOrPostCallback d, object? state)
    {
        var isOfLibrary = LocalWork.IsOfLibrary((state as Delegate)?.Target ?? state);
        if (_process is not null)
            _process.Post(() => d(state), isOfLibrary);
        else if (isOfLibrary)
            Turns.Continue(() => d(state));
        else if (_previous is not null)
            _previous.Post(d, state);
        else
            base.Post(d, state);
    }

    public override int Wait(IntPtr[] waitHandles, bool waitAll, int millisecondsTimeout)
    {
        SetSynchronizationContext(null);
        try
        {
            // Whether a thread must wait for a lock depends on other threads, so that must not change the order.
            var callers = new StackTrace().GetFrames().Take(6).Select(frame => frame.GetMethod()?.DeclaringType);
            if (!callers.Contains(typeof(ManualResetEventSlim)))
                return WaitHelper(waitHandles, waitAll, millisecondsTimeout);
            var (result, began) = (WaitHandle.WaitTimeout, Environment.TickCount64);
            Yield(() => (result = WaitHelper(waitHandles, waitAll, 0)) != WaitHandle.WaitTimeout
                || (millisecondsTimeout >= 0 && Environment.TickCount64 - began >= millisecondsTimeout));
            return result;
        }
        finally
        {
            SetSynchronizationContext(this);
        }
    }

    /// <summary>Starts a task, and makes a turn of it at once.</summary>
    public virtual T StartTask<T>(Func<T> start) => Turns.StartTask(start);

    public void Dispose() => SetSynchronizationContext(_previous);

    /// <summary>Lets other code run while this thread waits for a task.</summary>
    protected virtual void Yield(Func<bool> until) => Turns.Yield(until);
}
