using ActorUdp.Configuration;

namespace ActorUdp.Endpoints;

/// <summary>The parent of the listener, and of all sender and receiver actors.</summary>
/// <remarks>
/// <para><b>What wakes it:</b> a new link that needs its actor, a child that has stopped, or the shutdown of the node.</para>
/// <para>
/// <b>What it owns:</b> only its children. It restarts each one that throws, and no other. The child itself decides whether it
/// has failed too often (<see cref="EndpointActor"/>).
/// </para>
/// <para>
/// <b>What a restart keeps:</b> no connection. All children stop, and their unacknowledged messages are reported. The listener
/// binds the same port again, and the next message to a peer dials it again.
/// </para>
/// </remarks>
internal sealed class EndpointSupervisor(
    NodeServices services, EndpointThreads threads, OutboundLinks outbound,
    InboundLinks inbound, Props listener, EndpointProps endpoints)
    : UntypedActor, IWithTimers
{
    // What senders get for closing their connections, in addition to the time for the flush.
    private static readonly TimeSpan _closeTime = TimeSpan.FromMilliseconds(250);

    private readonly HashSet<IActorRef> _senders = [];
    private readonly HashSet<IActorRef> _receivers = [];
    private IActorRef _listener = ActorRefs.Nobody;
    private IActorRef? _shutdownRequester;
    private bool _isRestarting;
    private TimeSpan _flush;
    private long _names;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override SupervisorStrategy SupervisorStrategy() =>
        new OneForOneStrategy(maxNrOfRetries: -1, Timeout.InfiniteTimeSpan, _ => Directive.Restart);

    protected override void PreStart() => _listener = Context.Watch(Context.ActorOf(listener, "listener"));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case StartSender { Link: var link }:
                if (!link.IsRemoved && link.Actor is null)
                    Start(link, endpoints.SenderOf(link), "sender-" + NameOf(link.Peer), _senders);
                break;
            case StartReceiver { Link: var link }:
                if (inbound.Contains(link))
                    Start(link, endpoints.ReceiverOf(link), $"receiver-{link.Connection.LocalConnectionId:x16}", _receivers);
                else
                    Remove(link);
                break;
            case ShutDown shutDown:
                _shutdownRequester = Sender;
                _flush = shutDown.Flush;
                CloseNext();
                break;
            case PhaseTimeout late:
                foreach (var actor in late.Actors)
                    actor.Tell(EndLink.Instance);
                break;
            case Terminated terminated:
                OnTerminated(terminated.ActorRef);
                break;
            default:
                // Other nodes send it datagrams through Akka's own remoting.
                if (services.Remoting?.OnSupervisorMessage(message, Sender) != true)
                    Unhandled(message);
                break;
        }
    }

    protected override void PreRestart(Exception reason, object message)
    {
        services.Events.Wrap(TransportLog.Of(Context)).Error(
            reason,
            "The supervisor of {Section} failed and restarts. All connections close; unacknowledged messages are reported as "
            + "MessagesUndelivered. The next message to a peer reconnects.",
            SettingKeys.Section);
        _isRestarting = true;
        if (message is StartSender { Link: { Actor: null } link })
            outbound.Remove(link);
        base.PreRestart(reason, message);
    }

    /// <summary>Removes the links that would never get an actor, and reports their unacknowledged messages.</summary>
    protected override void PostStop()
    {
        // During a restart, the senders still run, and remove their own links. New links wait for the next instance.
        if (!_isRestarting)
        {
            services.BeginShutdown();
            foreach (var link in outbound.ToArray())
                outbound.Remove(link);
        }
        foreach (var link in inbound)
            Remove(link);
    }

    private void Remove(InboundLink link)
    {
        inbound.Remove(link);
        outbound.OnFlowEnded(link);
        link.Inbox.Close();
    }

    private void Start(EndpointLink link, Props props, string name, HashSet<IActorRef> set)
    {
        // The previous actor of the same peer may still be stopping.
        var free = Context.Child(name).Equals(ActorRefs.Nobody) ? name : $"{name}-{++_names}";
        var dispatcher = threads.DispatcherOf(link.Thread);
        IActorRef actor = ActorRefs.Nobody;
        Inline(link, context => actor = context.ActorOf(props.WithDispatcher(dispatcher), free));
        Inline(link, context => context.Watch(actor));
        set.Add(actor);
        link.Attach(actor);
        if (_shutdownRequester is not null)
            actor.Tell(new CloseLink(CloseReason.Shutdown));
    }

    // Akka publishes events about these changes, and the first turns of an actor would otherwise run on the transport's thread.
    private static void Inline(EndpointLink link, Action<IActorContext> change)
    {
        if (link.Thread is { } thread)
            thread.Inline(Context, change);
        else
            change(Context);
    }

    /// <summary>Begins the next step of the shutdown. Each step ends when its actors have stopped.</summary>
    private void CloseNext()
    {
        Timers.CancelAll();

        // 1. Senders flush and close their connections.
        // 2. Receivers close theirs.
        // 3. The listener closes the socket, which the others have needed until then.
        if (_senders.Count > 0)
            Close(_senders, _flush + _closeTime);
        else if (_receivers.Count > 0)
            Close(_receivers, _flush);
        else
            Context.Stop(_listener);
    }

    private void Close(HashSet<IActorRef> actors, TimeSpan timeout)
    {
        Timers.StartSingleTimer(nameof(PhaseTimeout), new PhaseTimeout(actors), timeout);
        foreach (var actor in actors)
            actor.Tell(new CloseLink(CloseReason.Shutdown));
    }

    private void OnTerminated(IActorRef actor)
    {
        var wasSender = _senders.Remove(actor);
        _receivers.Remove(actor);
        if (_shutdownRequester is null)
            return;
        if (actor.Equals(_listener))
        {
            // Behind the last events.
            var requester = _shutdownRequester;
            var self = Self;
            services.Events.RunAlways(() => requester.Tell(Done.Instance, self));
            Context.Stop(self);
        }
        else if (_senders.Count == 0 && (wasSender || _receivers.Count == 0))
        {
            CloseNext();
        }
    }

    /// <summary>Replaces characters of the address that actor names must not contain.</summary>
    private static string NameOf(PeerAddress peer) =>
        string.Concat(peer.HostAndPort.Select(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or ':' ? c : '_'));

    /// <summary>The timeout of a shutdown phase. Its remaining actors are stopped.</summary>
    private sealed record PhaseTimeout(HashSet<IActorRef> Actors) : INoSerializationVerificationNeeded;
}

/// <summary>To the supervisor: shut down all endpoints in order. It replies with <see cref="Done"/>.</summary>
internal sealed record ShutDown(TimeSpan Flush) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
