namespace ActorUdp.TestKit.Tcp;

/// <summary>Lets one task wait for a change of guarded state. It continues as a turn of its process, never within the change.</summary>
internal sealed class Signal
{
    private TaskCompletionSource? _waiter;

    /// <summary>Call after each change, with the lock held.</summary>
    public void Set() => _waiter?.TrySetResult();

    public async Task UntilAsync(Lock guard, Func<bool> condition, CancellationToken cancellationToken)
    {
        while (true)
        {
            TaskCompletionSource waiter;
            lock (guard)
            {
                if (condition())
                    return;
                waiter = _waiter = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
            using var cancellation = cancellationToken.Register(() => waiter.TrySetCanceled(cancellationToken));
            await waiter.Task.ConfigureAwait(false);
        }
    }
}
