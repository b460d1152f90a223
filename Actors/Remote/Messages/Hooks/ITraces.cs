namespace ActorUdp.Remote.Messages;

/// <summary>What follows traces through the actors of this node. Messages only carry them. Thread-safe.</summary>
internal interface ITraces
{
    /// <summary>Adds the trace of the calling thread, unless the message has one.</summary>
    IActorRef? AddTo(IActorRef? sender, object message);

    /// <summary>Whether the mailbox of an actor takes a <see cref="TracedSender"/>.</summary>
    bool AreKeptBy(IActorRef actor);

    /// <summary>Changes a type of mailbox. If it keeps traces, the queue that does so stays outside.</summary>
    MailboxType Inside(MailboxType type, Func<MailboxType, MailboxType> change);
}
