using Akka.Dispatch.SysMsg;
using Akka.Remote.Transport;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The reference to the actor that has the connections of Akka's own remoting. While a question makes Akka dial a system again,
/// whatever Akka compares with that system's UID waits here for the result: its connections, and quarantines. Thread-safe.
/// </summary>
/// <remarks>
/// If two systems dial each other at once, each writes to its own connection, and only reads the other one. Akka's first dial
/// ensures that by the same wait. But an endpoint that dials again still has the UID of its last peer. A quarantine of that UID,
/// or a connection with another one, then ends the dial, although the new process reads nothing else. Akka alone soon drops such
/// an endpoint, because a dial fails. Here, it stays until the node returns, because Akka only dials open ports.
/// </remarks>
internal sealed class EndpointManagerRef(
    ActorSystemImpl system, Props props, MessageDispatcher dispatcher, IInternalActorRef supervisor, ActorPath path)
    : LocalActorRef(
        system, props, dispatcher, system.Mailboxes.GetMailboxType(props, dispatcher.Configurator.Config), supervisor, path)
{
    private readonly Lock _lock = new();

    // Replaced under the lock. Each message to a node passes this reference, and mostly finds none.
    private volatile Redial[] _redials = [];

    /// <summary>Called for each new actor. Null: it is another one.</summary>
    public static IInternalActorRef? TryCreate(
        ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path) =>
        RemotingInternals.IsEndpointManager(path)
            ? new EndpointManagerRef(system, props, system.Dispatchers.Lookup(props.Dispatcher), supervisor, path)
            : null;

    /// <summary>Runs an action that sends a question to another system. Akka may have to dial for it.</summary>
    public void Ask(Address other, Action send)
    {
        Redial[] begun;
        lock (_lock)
        {
            var endpoints = RemotingInternals.EndpointsWithoutConnection(this, other);
            begun = [.. endpoints.Select(endpoint => new Redial(this, endpoint, other))];
            _redials = [.. _redials, .. begun];
        }
        send();
        foreach (var redial in begun)
            redial.FollowQuestion();
    }

    /// <summary>Runs an action at once, or when the dial to a system has its result.</summary>
    public void AfterDial(Address other, Action action)
    {
        lock (_lock)
        {
            if (Array.Find(_redials, redial => redial.Other.Equals(other)) is { } open)
                open.Waiting.Add(action);
            else
                action();
        }
    }

    public override void SendSystemMessage(ISystemMessage message)
    {
        base.SendSystemMessage(message);

        // An endpoint ends if its dial fails.
        if (message is DeathWatchNotification ended)
            End(redial => redial.Endpoint.Equals(ended.Actor));
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is InboundAssociation inbound)
        {
            Admit(inbound);
            return;
        }
        base.TellInternal(message, sender);

        // An endpoint reports the UID that has answered, or that the new connection has already ended.
        if (_redials.Length > 0)
            OnMessageFrom(sender);
    }

    private void OnMessageFrom(IActorRef sender) => End(redial => redial.Endpoint.Equals(sender));

    private void Admit(InboundAssociation inbound) =>
        AfterDial(inbound.Association.RemoteAddress, () => base.TellInternal(inbound, ActorRefs.NoSender));

    private void End(Predicate<Redial> hasEnded)
    {
        lock (_lock)
        {
            var ended = Array.FindAll(_redials, hasEnded);
            _redials = Array.FindAll(_redials, redial => !hasEnded(redial));
            foreach (var redial in ended)
                redial.Waiting.ForEach(action => AfterDial(redial.Other, action));
        }
    }

    /// <summary>
    /// The dial that a question may cause. There is none while the address is gated. So an <see cref="Identify"/> follows the
    /// question through the mailboxes of the manager and the endpoint, and the endpoint is then examined.
    /// </summary>
    private sealed class Redial(EndpointManagerRef manager, IActorRef endpoint, Address other) : MinimalActorRef
    {
        private bool _hasPassedManager;

        public IActorRef Endpoint => endpoint;

        public Address Other => other;

        public List<Action> Waiting { get; } = [];

        public override ActorPath Path { get; } = manager.Path / "actor-udp-redial";

        public override IActorRefProvider Provider => manager.Provider;

        public void FollowQuestion() => manager.Tell(new Identify(null), this);

        // For an actor that has stopped, the dead letters answer.
        protected override void TellInternal(object message, IActorRef sender)
        {
            if (!_hasPassedManager)
            {
                _hasPassedManager = true;
                endpoint.Tell(new Identify(null), this);
            }
            else if (!RemotingInternals.HasDialed(endpoint))
            {
                manager.End(redial => ReferenceEquals(redial, this));
            }
        }
    }
}
