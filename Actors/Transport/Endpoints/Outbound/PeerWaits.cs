namespace ActorUdp.Endpoints;

/// <summary>
/// The tasks that wait for a peer: for its connection, for acknowledgements, or for space. Any thread may begin to wait. The
/// sender actor calls the other methods.
/// </summary>
internal sealed class PeerWaits(OutboundLink link)
{
    private readonly Lock _lock = new();
    private TaskCompletionSource? _connected;
    private TaskCompletionSource<bool>? _drained;
    private List<SpaceWaiter>? _spaceWaiters;
    private volatile PeerUnavailableException? _unavailable;
    private volatile Refusal? _onSecondPath;
    private volatile bool _hasTriedSecondPath;

    /// <summary>Why the peer is unavailable, or null.</summary>
    public PeerUnavailableException? Unavailable => _unavailable;

    /// <summary>The <see cref="SecondPath.Problem"/> after the last turn, while no path is found.</summary>
    public Refusal? OnSecondPath => _onSecondPath;

    /// <summary>Whether an attempt on the second path has had a result. <see cref="OnSecondPath"/> is set first.</summary>
    public bool HasTriedSecondPath => _hasTriedSecondPath;

    /// <summary>Whether a task waits until the peer is connected.</summary>
    public bool IsAwaited => Volatile.Read(ref _connected) is not null;

    /// <summary>Whether a task waits until messages are acknowledged.</summary>
    public bool NeedsAcknowledgement => Volatile.Read(ref _drained) is not null || Volatile.Read(ref _spaceWaiters) is not null;

    /// <summary>
    /// Completes when the connection is established. Fails with <see cref="PeerUnavailableException"/> if the peer is
    /// unavailable.
    /// </summary>
    public Task WhenConnected()
    {
        Task task;
        lock (_lock)
        {
            task = _unavailable is not null ? Task.FromException(_unavailable)
                : link.Connection.State == OutboundState.Established ? Task.CompletedTask
                : (_connected ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
        link.Wake();
        return task;
    }

    /// <summary>
    /// Completes when no accepted message waits for acknowledgement: true if all are acknowledged, false if some are lost.
    /// </summary>
    public Task<bool> WhenDrained()
    {
        Task<bool> task;
        lock (_lock)
        {
            if (link.IsRemoved)
                return Task.FromResult(link.Connection.IsDrained);
            task = (_drained ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
        link.Wake();
        return task;
    }

    /// <summary>Completes when another attempt to send on a lane may have another result than BackPressured.</summary>
    public Task WhenSpace(int lane)
    {
        var epoch = link.Connection.Epoch;
        SpaceWaiter waiter;
        lock (_lock)
        {
            if (link.IsRemoved)
                return Task.CompletedTask;

            // All callers of a lane share a task, because each turn looks at the list.
            _spaceWaiters ??= [];
            waiter = _spaceWaiters.Find(other => other.Lane == lane && other.Epoch == epoch);
            if (waiter == default)
            {
                waiter = new(lane, epoch, new(TaskCreationOptions.RunContinuationsAsynchronously));
                _spaceWaiters.Add(waiter);
            }
        }
        link.Wake();
        return waiter.Source.Task;
    }

    /// <summary>
    /// Call before an event says that the peer is there. Whoever connects because of it must not get an earlier failure.
    /// </summary>
    public void ForgetUnavailable() => _unavailable = null;

    /// <param name="why">Why the peer is unavailable; null: it is connected.</param>
    public void SetUnavailable(PeerUnavailableException? why)
    {
        lock (_lock)
        {
            _unavailable = why;
            _ = why is null ? _connected?.TrySetResult() : _connected?.TrySetException(why);
            _connected = null;
        }
    }

    /// <summary>
    /// Completes the tasks that have nothing to wait for in the current state, whatever has led to it. Whoever begins to wait
    /// wakes the sender actor, which calls this method at the end of each turn.
    /// </summary>
    public void Check()
    {
        var connection = link.Connection;
        _onSecondPath = link.Route.IsUndecided ? link.SecondPath.Problem : null;
        _hasTriedSecondPath = _onSecondPath is not null || link.Route.WasMissing;

        // A connection that rests dials again for the next one who waits.
        if (connection.State == OutboundState.Idle)
            ForgetUnavailable();
        if (Volatile.Read(ref _drained) is not null && connection.IsDrained)
            OnDrained(true);

        // Below the high watermark, many messages fit, so tasks aren't woken for each message that leaves a full queue. A new
        // connection may have another size limit.
        if (Volatile.Read(ref _spaceWaiters) is not null)
            EndSpaceWaits(all: connection.Refusal is not null);
    }

    public void OnDrained(bool delivered)
    {
        lock (_lock)
        {
            _drained?.TrySetResult(delivered);
            _drained = null;
        }
    }

    public void OnRemoved(PeerUnavailableException why)
    {
        SetUnavailable(why);
        EndSpaceWaits(all: true);
        OnDrained(link.Connection.IsDrained);
    }

    private void EndSpaceWaits(bool all)
    {
        var connection = link.Connection;
        lock (_lock)
        {
            // The tasks continue on the thread pool, not under this lock.
            _spaceWaiters?.RemoveAll(waiter =>
                (all || connection.Epoch != waiter.Epoch || !connection.IsHigh(waiter.Lane)) && waiter.Source.TrySetResult());
            if (_spaceWaiters?.Count == 0)
                _spaceWaiters = null;
        }
    }

    private readonly record struct SpaceWaiter(int Lane, ulong Epoch, TaskCompletionSource Source);
}
