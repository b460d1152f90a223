using ActorUdp.Configuration;

namespace ActorUdp.Endpoints;

/// <summary>
/// Parent of all endpoint actors. Starts them and restarts each one that fails. Shuts them down in order: senders flush and close
/// first, then receivers, and the listener last.
/// </summary>
internal sealed class EndpointSupervisor(TransportCore core) : UntypedActor, IWithTimers
{
    private readonly HashSet<IActorRef> _senders = [];
    private readonly HashSet<IActorRef> _receivers = [];
    private IActorRef _listener = ActorRefs.Nobody;
    private IActorRef? _shutdownRequester;
    private bool _isRestarting;
    private TimeSpan _flush;
    private long _names;

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(TransportCore core) => OrdinaryDispatcher.For(AkkaProps.Create(() => new EndpointSupervisor(core)));

    // Always restart. Each endpoint limits its own restarts (RestartBudget).
    protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(-1, System.Threading.Timeout.InfiniteTimeSpan, _ => Directive.Restart);

    protected override void PreStart()
    {
        _listener = Context.Watch(Context.ActorOf(Listener.Props(core), "listener"));
        core.ListenerActor = _listener;
    }

    protected override void PreRestart(Exception reason, object message)
    {
        core.Events.Wrap(TransportLog.Of(Context)).Error(
            reason,
            "The supervisor of {Section} failed and restarts. All connections close; unacknowledged messages are reported as "
            + "MessagesUndelivered. The next message to a peer reconnects.",
            SettingKeys.Section);
        _isRestarting = true;
        if (message is StartSender { Link: { Actor: null } link })
            core.Peers.Remove(link);
        base.PreRestart(reason, message);
    }

    // Links without a supervisor would never be served. Remove them and report their unacknowledged messages.
    protected override void PostStop()
    {
        // During a restart, the senders still run, and remove their own links. New links wait for the next instance.
        core.IsShuttingDown |= !_isRestarting;
        foreach (var link in _isRestarting ? [] : core.Peers.ToArray())
            core.Peers.Remove(link);
        foreach (var link in core.Inbound)
            core.Peers.Remove(link);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case StartSender { Link: var link }:
                if (!link.IsRemoved && link.Actor is null)
                    Start(link, PeerSender.Props(link), "sender-" + NameOf(link.Peer), _senders);
                break;
            case StartReceiver { Link: var link }:
                if (core.Connections.FindInbound(link.Connection.Peer) == link)
                    Start(link, PeerReceiver.Props(link), $"receiver-{link.Connection.LocalConnectionId:x16}", _receivers);
                else
                    core.Peers.Remove(link);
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
                if (core.Remoting?.OnSupervisorMessage(message, Sender) != true)
                    Unhandled(message);
                break;
        }
    }

    private void Start(EndpointLink link, Props props, string name, HashSet<IActorRef> set)
    {
        // The previous actor of the same peer may still be stopping.
        var free = Context.Child(name).Equals(ActorRefs.Nobody) ? name : $"{name}-{++_names}";
        var dispatcher = core.Threads?.DispatcherOf(link.Thread) ?? UdpTransport.Dispatcher;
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

    /// <summary>Closes the senders; if there are none, the receivers; and if there are none either, the listener.</summary>
    private void CloseNext()
    {
        Timers.CancelAll();
        var (actors, timeout) = _senders.Count > 0 ? (_senders, _flush + TimeSpan.FromMilliseconds(250)) : (_receivers, _flush);
        if (actors.Count == 0)
        {
            Context.Stop(_listener);
            return;
        }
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
            (var requester, var self) = (_shutdownRequester, Self);
            core.Events.RunAlways(() => requester.Tell(Done.Instance, self));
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

/// <summary>Adds the transport to the actor system's coordinated shutdown: it flushes and closes all connections.</summary>
internal static class ShutdownTask
{
    // Time in the phase for closing connections and the listener after the flush.
    private static readonly TimeSpan _margin = TimeSpan.FromMilliseconds(500);

    public static void Register(ExtendedActorSystem system, TransportCore core, IActorRef supervisor)
    {
        var shutdown = CoordinatedShutdown.Get(system);
        shutdown.AddTask(CoordinatedShutdown.PhaseBeforeActorSystemTerminate, "actor-udp-flush", async () =>
        {
            core.IsShuttingDown = true;
            var phase = shutdown.Timeout(CoordinatedShutdown.PhaseBeforeActorSystemTerminate) - _margin;
            var flush = core.Settings.ShutdownFlushTimeout < phase ? core.Settings.ShutdownFlushTimeout : phase;
            await supervisor.Ask<Done>(new ShutDown(flush), phase + _margin).ConfigureAwait(false);
            return Done.Instance;
        });

        // Releases sockets and threads even if the system ends without coordinated shutdown.
        system.RegisterOnTermination(core.Dispose);
    }
}

/// <summary>To an endpoint actor: there are received datagrams, messages to send, or a timeout.</summary>
internal sealed class Wake : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly Wake Instance = new();
}

/// <summary>To the supervisor: start the sender actor of a new link.</summary>
internal sealed record StartSender(PeerLink Link) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To the supervisor: start the receiver actor of an accepted connection.</summary>
internal sealed record StartReceiver(InboundLink Link) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To an endpoint actor: close the connection and stop. Senders flush first.</summary>
internal sealed record CloseLink(CloseReason Reason) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To an endpoint actor: stop without closing the connection.</summary>
internal sealed class EndLink : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly EndLink Instance = new();
}

/// <summary>To the supervisor: shut down all endpoints in order. It replies with <see cref="Done"/>.</summary>
internal sealed record ShutDown(TimeSpan Flush) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
