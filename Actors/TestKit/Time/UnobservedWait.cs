using System.Runtime.CompilerServices;

namespace ActorUdp.TestKit.Time;

/// <summary>Awaits a task, and throws its exception. Unlike a plain <c>await</c>, it doesn't count as observing that.</summary>
internal readonly struct UnobservedWait(Task task) : ICriticalNotifyCompletion
{
    public bool IsCompleted => task.IsCompleted;

    public UnobservedWait GetAwaiter() => this;

    public void OnCompleted(Action continuation) => task.GetAwaiter().OnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation) => task.GetAwaiter().UnsafeOnCompleted(continuation);

    public void GetResult()
    {
        TaskInternals.PeekException(task)?.Throw();
        task.GetAwaiter().GetResult();
    }
}
