namespace ActorUdp.Remote.Messages;

/// <summary>
/// Whether a peer's backlog has outgrown the budget. Its further messages then wait before the serializer, as in a mailbox, where
/// they may share their parts. That lasts until nothing waits any more. Thread-safe.
/// </summary>
internal sealed class WaitingObjects
{
    private volatile bool _areKept;
    private volatile Action? _resume;

    public bool AreKept => _areKept;

    /// <summary>The caller has the lock of the <see cref="WaitingMemory"/>.</summary>
    /// <returns>False if they are kept already.</returns>
    public bool TryBegin() => !Interlocked.Exchange(ref _areKept, true);

    /// <summary>The caller has the lock of the <see cref="WaitingMemory"/>.</summary>
    public void End() => _areKept = false;

    /// <summary>Sets what <see cref="Resume"/> calls.</summary>
    public void ResumeWith(Action resume) => _resume = resume;

    /// <summary>Lets the queues with the objects check whether they must still wait.</summary>
    public void Resume() => _resume?.Invoke();
}
