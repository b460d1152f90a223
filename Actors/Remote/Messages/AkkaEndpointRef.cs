using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The reference to an endpoint of Akka's own remoting. At a shutdown, each endpoint asks its connection to say goodbye. Akka
/// closes all connections as soon as the last endpoint has stopped, so that goodbye can be lost. The peer then logs a failure,
/// and may not reach the next process at this address. Here, an endpoint only counts as stopped after the connections' turns.
/// </summary>
internal sealed class AkkaEndpointRef(
    ActorSystemImpl system, Props props, MessageDispatcher dispatcher, IInternalActorRef supervisor, ActorPath path)
    : LocalActorRef(
        system, props, dispatcher, system.Mailboxes.GetMailboxType(props, dispatcher.Configurator.Config), supervisor, path)
{
    /// <summary>Called for each new actor. Null: it is another one.</summary>
    public static IInternalActorRef? TryCreate(
        ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path) =>
        RemotingInternals.IsEndpointManager(supervisor.Path)
            ? new AkkaEndpointRef(system, props, system.Dispatchers.Lookup(props.Dispatcher), supervisor, path)
            : null;

    public override void SendSystemMessage(ISystemMessage message)
    {
        // The shutdown watches with a temporary reference, and limits its wait to flush-wait-on-shutdown.
        if (message is Watch { Watcher: MinimalActorRef shutdown } watch)
            message = new Watch(watch.Watchee, new LateWatcher(shutdown));
        base.SendSystemMessage(message);
    }

    /// <summary>Passes the end of the endpoint on when each connection has taken the messages that it had then.</summary>
    private sealed class LateWatcher(MinimalActorRef watcher) : MinimalActorRef
    {
        private ISystemMessage? _end;
        private int _missing;

        public override ActorPath Path => watcher.Path;

        public override IActorRefProvider Provider => watcher.Provider;

        public override void SendSystemMessage(ISystemMessage message)
        {
            var connections = RemotingInternals.ConnectionsOf(Provider);
            _end = message;
            _missing = connections.Length + 1;

            // For a connection that has stopped, the dead letters answer.
            foreach (var connection in connections)
                connection.Tell(new Identify(null), this);
            CountDown();
        }

        protected override void TellInternal(object message, IActorRef sender) => CountDown();

        private void CountDown()
        {
            if (Interlocked.Decrement(ref _missing) == 0)
                watcher.SendSystemMessage(_end!);
        }
    }
}
