using System.IO.Pipelines;

namespace ActorUdp.TestKit.Processes;

/// <summary>Runs the TLS handshakes and streams of a host in its turns. On the thread pool, virtual time could outrun them.</summary>
internal sealed class HandshakeTurns(NodeProcess process) : PipeScheduler
{
    // A task doesn't continue inline while the thread has a synchronization context.
    public override void Schedule(Action<object?> action, object? state) => process.Post(
        () =>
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
        },
        isOfLibrary: true);
}
