namespace ActorUdp.Remote.HandOff;

/// <summary>
/// The reference to a region or proxy. While its node leaves, the <see cref="HandOff.Relay"/> decides where a message goes. Other
/// nodes don't find it once the actor has stopped, so a relayed message can't come back to it.
/// </summary>
internal sealed class RelayingRef(
    Relay relay, ActorSystemImpl system, Props props, MessageDispatcher dispatcher, MailboxType mailbox,
    IInternalActorRef supervisor, ActorPath path) : LocalActorRef(system, props, dispatcher, mailbox, supervisor, path)
{
    public Relay Relay => relay;

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (relay.IsArmed)
            relay.Tell(message, sender);
        else
            base.TellInternal(message, sender);
    }
}
