using ActorUdp.Streams;
using ActorUdp.TestKit.Processes;
using ActorUdp.TestKit.Time;

namespace ActorUdp.TestKit.Disks;

/// <summary>
/// Runs the work of a node's streams in its turns, in place of real threads. It waits while the node is paused.
/// </summary>
internal sealed class StreamTurns(VirtualTime time, ActorSystem system) : StreamThreads
{
    /// <summary>Null while the node starts.</summary>
    public NodeProcess? Process
    {
        get => field ?? time.Processes.GetValueOrDefault(system);
        set;
    }

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (Process is { } process)
            process.PostOn(UdpTransport.Dispatcher, Run);
        else
            time.Turns.Continue(Run);

        void Run()
        {
            // The work includes code of the application, and a host that has ended runs none.
            if (Process is { HasEnded: true, EndsWithSystem: false })
                return;
            var outer = Current;
            SetSynchronizationContext(this);
            try
            {
                d(state);
            }
            finally
            {
                SetSynchronizationContext(outer);
            }
        }
    }

    // .NET would run the callbacks on its thread pool.
    public override Task CancelAsync(CancellationTokenSource source)
    {
        try
        {
            source.Cancel();
            return Task.CompletedTask;
        }
        catch (AggregateException e)
        {
            return Task.FromException(e);
        }
    }
}
