using System.Diagnostics;
using ActorUdp.Configuration;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.Traces;

/// <summary>
/// Makes the mailboxes and timers of an actor system keep traces. It exists only with <c>traces = on</c>. Thread-safe.
/// </summary>
internal sealed class ActorTraces : ITraces
{
    private readonly ActorSystemImpl _system;
    private volatile bool _hasStarted;

    private ActorTraces(ActorSystemImpl system, UdpSettings settings)
    {
        _system = system;
        system.Mailboxes.Lookup(Mailboxes.DefaultMailboxId);
        system.Mailboxes.LookupByQueueType(typeof(IUnboundedDequeBasedMessageQueueSemantics));
        NamesMessages = settings.TraceMessageTypes;
        WrapMailboxTypes();
    }

    /// <summary>Whether the name of a span ends with the type of its message.</summary>
    public bool NamesMessages { get; }

    /// <summary>Called before the first actor is created. The transport rejects an invalid value later.</summary>
    /// <returns>Null if traces are off.</returns>
    public static ActorTraces? Create(ActorSystemImpl system)
    {
        var settings = SettingsReader.Read(OwnSection.In(system.Settings.Config), []);
        if (!settings.Traces)
            return null;
        TraceInternals.Essentials().Require();
        TracedTurn.WatchExceptions();
        return new ActorTraces(system, settings);
    }

    /// <summary>Called when the provider has started.</summary>
    public void Start(FeatureChecks checks, ILoggingAdapter log)
    {
        TraceInternals.Warn(checks, log, RelayActivity.HasIdOfParent);
        _hasStarted = true;
        _system.EventStream.Subscribe(new DeadLetterSpans(_system.Provider), typeof(AllDeadLetters));

        // Applications cast other schedulers to their type, such as Akka's TestScheduler.
        var scheduler = _system.Scheduler;
        if (scheduler is HashedWheelTimerScheduler || ActorRoles.Of(scheduler.GetType()) == ActorRole.Transport)
            TraceInternals.SchedulerOf(_system) = new TracedScheduler(scheduler, _system);

        // Its loop still has the activity in which it began.
        if (scheduler is HashedWheelTimerScheduler)
            scheduler.Advanced.ScheduleOnce(TimeSpan.Zero, static () => Activity.Current = null);
    }

    /// <summary>Called before an actor is created, with the arguments of <see cref="IActorRefProvider.ActorOf"/>.</summary>
    /// <returns>
    /// Whether the supervisor may create the mailbox later. Until then, Akka would keep messages in a list, which knows no
    /// traces.
    /// </returns>
    public bool Prepare(Props props, ActorPath path, Deploy? deploy, bool lookupDeploy)
    {
        try
        {
            // Akka creates a type of mailbox when it is first used.
            deploy = lookupDeploy ? _system.Provider.Deployer.Lookup(path) : deploy;
            props = deploy is { Mailbox.Length: > 0 } ? props.WithMailbox(deploy.Mailbox) : props;
            var dispatcher = deploy is { Dispatcher.Length: > 0 } ? deploy.Dispatcher : props.Dispatcher;
            props = dispatcher == props.Dispatcher ? props : props.WithDispatcher(dispatcher);
            var config = _system.Dispatchers.Lookup(dispatcher).Configurator.Config;
            if (_system.Mailboxes.GetMailboxType(props, config) is not Wrapper)
                WrapMailboxTypes();
        }
        catch (Exception)
        {
            // Akka reports it next, unless the actor is deployed at a node that has this mailbox and dispatcher.
        }
        return !_hasStarted;
    }

    public IActorRef? AddTo(IActorRef? sender, object message) =>
        sender is not TracedSender && ThreadTrace.For(message) is { } trace ? new TracedSender(sender, trace) : sender;

    public bool AreKeptBy(IActorRef actor) => actor is LocalActorRef { Cell.Mailbox.MessageQueue: TracedQueue };

    public MailboxType Inside(MailboxType type, Func<MailboxType, MailboxType> change) =>
        type is Wrapper wrapper ? new Wrapper(change(wrapper.Inner), this) : change(type);

    private void WrapMailboxTypes()
    {
        var types = TraceInternals.TypesOf(_system.Mailboxes);
        foreach ((var id, var type) in types.Where(entry => entry.Value is not Wrapper))
        {
            // Akka compares the declared queue with the one that an actor requires.
            var declared = type.GetType().GetInterface(typeof(IProducesMessageQueue<>).Name)?.GenericTypeArguments;
            var wrapper = declared is null ? typeof(Wrapper) : typeof(Wrapper<>).MakeGenericType(declared);
            types.TryUpdate(id, (MailboxType)Activator.CreateInstance(wrapper, type, this)!, type);
        }
    }

    private class Wrapper(MailboxType type, ActorTraces traces) : MailboxType(null, null)
    {
        public MailboxType Inner => type;

        public override IMessageQueue Create(IActorRef owner, ActorSystem system)
        {
            // An application may rely on the type of its own queues. Log events have their own trace context.
            var queue = type.Create(owner, system);
            var innermost = (queue as Messaging.IWrappedQueue)?.Inner ?? queue;
            if (!Makers.IsOfAkka(innermost.GetType()) || queue is ILoggerMessageQueueSemantics
                || (owner as ActorRefWithCell)?.Underlying?.Props.Type is not { } actor
                || ActorRoles.Of(actor) is var role && role == ActorRole.Transport)
            {
                return queue;
            }
            var traced = queue is IDequeBasedMessageQueueSemantics
                ? new TracedDeque(queue, role, traces)
                : new TracedQueue(queue, role, traces);
            return system.Mailboxes.GetRequiredType(actor)?.IsInstanceOfType(traced) == false ? queue : traced;
        }
    }

    private sealed class Wrapper<TQueue>(MailboxType type, ActorTraces traces)
        : Wrapper(type, traces), IProducesMessageQueue<TQueue>
        where TQueue : IMessageQueue;
}
