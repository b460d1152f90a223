namespace ActorUdp;

/// <summary>
/// The context in which the transport calls code of the application. If that code completes a task, whoever awaits the task
/// continues on the thread pool. Without the context, it would continue inside the call. The transport would wait for it, and
/// <c>ActorSystem.Dispose</c> would wait for the transport.
/// </summary>
internal sealed class HandlerContext : SynchronizationContext
{
    private static readonly HandlerContext _instance = new();

    /// <summary>Begins a call. Disposing the result ends it.</summary>
    /// <param name="exclusion">Held during the call; null: none.</param>
    public static Call Enter(Lock? exclusion = null)
    {
        exclusion?.Enter();
        var outer = Current;
        SetSynchronizationContext(_instance);
        return new Call(outer, exclusion);
    }

    /// <summary>A call of the application's code.</summary>
    /// <param name="outer">The context of the caller.</param>
    /// <param name="exclusion">The lock that it holds, or null.</param>
    public readonly ref struct Call(SynchronizationContext? outer, Lock? exclusion)
    {
        public void Dispose()
        {
            SetSynchronizationContext(outer);
            exclusion?.Exit();
        }
    }
}
