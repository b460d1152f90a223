namespace ActorUdp.Protocol;

/// <summary>
/// Whether a connection accepts messages. While its peer is unreachable, sending fails at once (a circuit breaker). The owner
/// changes it, any thread may read and reopen it.
/// </summary>
internal sealed class SendBreaker
{
    private volatile State _state = State.Open;

    private enum State
    {
        Open,
        Suspended,
        Closed,
    }

    /// <summary>Why messages are refused; null if they are accepted.</summary>
    public SendResult? Refusal => _state switch
    {
        State.Open => null,
        State.Suspended => SendResult.NotConnected,
        _ => SendResult.Closed,
    };

    /// <summary>Whether the peer is unreachable. Stays true while the connection closes.</summary>
    public bool IsSuspended { get; private set; }

    /// <summary>The peer is unreachable.</summary>
    /// <param name="refuses">Whether to refuse messages from now on.</param>
    /// <returns>Whether it was reachable before.</returns>
    public bool Suspend(bool refuses = true)
    {
        if (refuses && _state == State.Open)
            _state = State.Suspended;
        var wasReachable = !IsSuspended;
        IsSuspended = true;
        return wasReachable;
    }

    /// <summary>Accepts messages although the peer is unreachable, because it will probably answer soon.</summary>
    public void Reopen() => Interlocked.CompareExchange(ref _state, State.Open, State.Suspended);

    /// <summary>The peer is reachable.</summary>
    /// <returns>Whether it was unreachable before.</returns>
    public bool Resume()
    {
        Reopen();
        var wasSuspended = IsSuspended;
        IsSuspended = false;
        return wasSuspended;
    }

    /// <summary>Refuses messages from now on.</summary>
    public void Close() => _state = State.Closed;
}
