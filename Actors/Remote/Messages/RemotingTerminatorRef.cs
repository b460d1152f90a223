using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The reference to the actor that shuts Akka's own remoting down, and with it the path over TCP. That actor learns that the
/// remotely deployed actors have stopped only when the transport no longer needs the path.
/// </summary>
internal sealed class RemotingTerminatorRef(
    Func<IActorRef?> findLifecycle, ActorSystemImpl system, Props props,
    MessageDispatcher dispatcher, IInternalActorRef supervisor,
    ActorPath path)
    : LocalActorRef(
        system, props, dispatcher, system.Mailboxes.GetMailboxType(props, dispatcher.Configurator.Config), supervisor, path)
{
    /// <summary>Called for each new actor. Null: it is another one.</summary>
    public static IInternalActorRef? TryCreate(
        Func<IActorRef?> findLifecycle, ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path) =>
        RemotingInternals.IsTerminator(path)
            ? new RemotingTerminatorRef(
                findLifecycle, system, props, system.Dispatchers.Lookup(props.Dispatcher), supervisor, path)
            : null;

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is TerminationHookDone && findLifecycle() is { } lifecycle)
            lifecycle.Tell(new NodeLifecycle.TcpEnds(() => base.TellInternal(message, sender)), ActorRefs.NoSender);
        else
            base.TellInternal(message, sender);
    }
}
