namespace ActorUdp.Remote;

/// <summary>
/// Knows whether a node's connection contains system messages that aren't confirmed. If it loses one, the node's state is out of
/// date. Senders only count up and the turn only follows, so that neither can undo what the other has written. Thread-safe.
/// </summary>
internal sealed class SentSystemMessages
{
    private int _queuing;
    private long _queued;
    private long _confirmed;

    /// <summary>Whether a system message may be among those that the connection hasn't confirmed.</summary>
    public bool MayBeLost => Volatile.Read(ref _queuing) > 0 || Volatile.Read(ref _queued) != Volatile.Read(ref _confirmed);

    /// <summary>A system message is about to be queued. <see cref="EndQueuing"/> must follow.</summary>
    public void BeginQueuing() => Interlocked.Increment(ref _queuing);

    /// <param name="isQueued">Whether the connection has accepted the message.</param>
    public void EndQueuing(bool isQueued)
    {
        if (isQueued)
            Interlocked.Increment(ref _queued);
        Interlocked.Decrement(ref _queuing);
    }

    /// <summary>Forgets the messages so far if the connection has confirmed everything. Called in the sender's turn.</summary>
    public void Confirm<T>(T connection, Func<T, bool> isDrained)
    {
        var queued = Volatile.Read(ref _queued);
        if (queued != _confirmed && isDrained(connection))
            Volatile.Write(ref _confirmed, queued);
    }
}
