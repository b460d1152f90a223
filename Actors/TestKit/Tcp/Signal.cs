using System.IO.Pipelines;
using ActorUdp.TestKit.Processes;

namespace ActorUdp.TestKit.Tcp;

/// <summary>
/// Lets one task wait for a change of guarded state. It continues as a turn of its process, never within the change. Like the
/// reader of a real socket, it needs the thread pool for that.
/// </summary>
internal sealed class Signal
{
    private Action? _wake;

    /// <summary>Call after each change, with the lock held.</summary>
    public void Set() => Interlocked.Exchange(ref _wake, null)?.Invoke();

    public async Task UntilAsync(Lock guard, Func<bool> condition, CancellationToken cancellationToken)
    {
        // All callers must continue inline. The streams of .NET would otherwise move to the real thread pool.
        var turns = NodeProcess.Current is { } process ? LibraryTurns.OnPool(process) : PipeScheduler.ThreadPool;
        using var cancellation = cancellationToken.Register(Set);
        while (true)
        {
            var waiter = new TaskCompletionSource();
            lock (guard)
            {
                if (condition())
                    return;
                _wake = () => turns.Schedule(_ => waiter.SetResult(), null);
            }
            cancellationToken.ThrowIfCancellationRequested();
            await waiter.Task.ConfigureAwait(false);
        }
    }
}
