using System.IO.Pipelines;

namespace ActorUdp.TestKit.Processes;

/// <summary>
/// Runs the TLS handshakes and streams of a process in its turns. On the thread pool, virtual time could outrun them.
/// </summary>
/// <param name="process">The process.</param>
/// <param name="dispatcher">The work waits whenever this dispatcher does.</param>
internal sealed class LibraryTurns(NodeProcess process, string dispatcher) : PipeScheduler
{
    /// <summary>For work that only waits while the process is paused.</summary>
    public static LibraryTurns OnOwnThreads(NodeProcess process) => new(process, UdpTransport.Dispatcher);

    /// <summary>For work that also waits while its thread pool is blocked.</summary>
    public static LibraryTurns OnPool(NodeProcess process) => new(process, Dispatchers.DefaultDispatcherId);

    // A task doesn't continue inline while the thread has a synchronization context.
    public override void Schedule(Action<object?> action, object? state) => process.PostOn(dispatcher, () =>
    {
        var context = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        try
        {
            action(state);
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(context);
        }
    });
}
