using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;
using Akka.Dispatch.MessageQueues;
using Akka.Pattern;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// How the features see the work of an application's actor. Any thread may call it. An actor that has run
/// meanwhile counts as running.
/// </summary>
internal static class ActorInternals
{
    private const string Persistent = $"{AkkaEntry.Persistence}.Eventsourced";
    private const string Handlers = "_pendingInvocations";
    private const string Timers = "Akka.Actor.Scheduler.TimerScheduler", Repeats = "<Repeat>k__BackingField";

    // The status of a mailbox that is neither scheduled nor suspended, that of an actor that has stopped, and the least of a
    // suspended one.
    private const int Open = 0, Closed = 1, Suspended = 4;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> _keeping = new(), _timerFields = new();

    public static AkkaEntry[] Entries() =>
    [
        AkkaEntry.Method(typeof(Mailbox), "CurrentStatus", typeof(int)),
        AkkaEntry.Method(typeof(ActorCell), "get_Actor", typeof(ActorBase)),
        AkkaEntry.Field(typeof(AbstractStash), "_theStash", typeof(LinkedList<Envelope>)),
        AkkaEntry.Field(typeof(UnboundedMessageQueue), "_queue", typeof(ConcurrentQueue<Envelope>)),
        AkkaEntry.Field(typeof(DequeWrapperMessageQueue), "MessageQueue", typeof(IMessageQueue)),
        HandOffInternals.Field(Timers, "_timers", typeof(IDictionary), AkkaEntry.Core),
        HandOffInternals.Field($"{Timers}+Timer", Repeats, typeof(bool), AkkaEntry.Core),
        .. FieldsOfPersistent(),

        // HandOffSpec fails without them.
        AkkaEntry.Later($"the values {Open}, {Closed} and {Suspended} for the status of a mailbox"),
    ];

    public static IEnumerable<IActorRef> ChildrenOf(IActorRef actor) => (actor as ActorRefWithCell)?.Children ?? [];

    public static IFilteredQueue? FilteredQueueOf(IActorRef actor) =>
        (actor as LocalActorRef)?.Cell.Mailbox?.MessageQueue is Messaging.IWrappedQueue outer
            ? outer as IFilteredQueue ?? outer.Inner as IFilteredQueue
            : null;

    /// <summary>The local parent of an actor, its parent, and so on.</summary>
    public static IEnumerable<IActorRef> AncestorsOf(IActorRef? actor) =>
        actor is ActorRefWithCell { Path.Depth: > 1, Parent: var parent } ? AncestorsOf(parent).Prepend(parent) : [];

    /// <summary>Whether an actor is persistent or has children. Otherwise, a stop message waits behind its work.</summary>
    public static bool CanBeOvertaken(IActorRef? actor) => actor is not null && (IsPersistent(actor) || ChildrenOf(actor).Any());

    /// <summary>
    /// Whether a passivation always waits for an actor: for the entity, for persistent actors, and for the parents that pass
    /// messages to them.
    /// </summary>
    public static bool DelaysPassivation(IActorRef actor)
    {
        return HasPersistent(actor) || (AncestorsOf(actor).FirstOrDefault() is { } parent && LoadOf(parent).IsWrapper);

        static bool HasPersistent(IActorRef actor) => IsPersistent(actor) || ChildrenOf(actor).Any(HasPersistent);
    }

    /// <summary>Whether an actor has work that a stop message would overtake.</summary>
    public static bool HasWorkOutsideMailbox(IActorRef? actor) => actor is not null
        && (LoadOf(actor).Kept > 0 || ChildrenOf(actor).Any(child => LoadOf(child).Work > 0 || HasWorkOutsideMailbox(child)));

    /// <summary>Whether <see cref="DropMessages"/> would find anything, or the actor was interrupted.</summary>
    public static bool MayHaveLeft(ActorCell stopped, ActorBase instance) =>
        stopped.HasMessages || WritesOf(instance) > 0 || IsInterrupted(stopped, treeEnds: true);

    /// <summary>Whether the end of its parent has stopped an actor while it awaited in the handler of a request.</summary>
    /// <param name="stopped">The actor.</param>
    /// <param name="treeEnds">
    /// Whether its entity or singleton is being stopped. Then it is enough that the parent stops children. Akka does that before
    /// it marks the parent as terminating, and so does an actor that waits for its children before it ends.
    /// </param>
    public static bool IsInterrupted(ActorCell stopped, bool treeEnds) => StatusOf(stopped.Mailbox!) >= Suspended
        && stopped.Parent is ActorRefWithCell { Underlying.ChildrenContainer: TerminatingChildrenContainer siblings }
        && (treeEnds || siblings.IsTerminating)
        && stopped.TaskScheduler.CurrentMessage is not null
        && !stopped.Self.Equals(stopped.Sender);

    /// <summary>
    /// Makes dead letters of the mailbox of an actor that has stopped, as Akka would do next. It doesn't count Akka's messages,
    /// a stop message, those of timers, or the single one of a loop. Call it on the actor's thread.
    /// </summary>
    public static (int Messages, int Writes) DropMessages(ActorCell stopped, ActorBase instance)
    {
        var unread = new UnboundedMessageQueue();
        stopped.Mailbox!.MessageQueue.CleanUp(stopped.Self, unread);
        var left = QueueOf(unread).Where(envelope => Makers.IsOfAkka(envelope.Message.GetType())
            ? envelope.Message is IWrappedMessage && !IsTimer(envelope)
            : !IsStopMessage(envelope, stopped.Self)).ToArray();
        unread.CleanUp(stopped.Self, stopped.System.Mailboxes.DeadLetterMailbox.MessageQueue);
        return (left is [var one] && IsOwn(one, stopped.Self) ? 0 : left.Length, WritesOf(instance));
    }

    /// <summary>The messages in an actor's mailbox; none if that is of another kind than Akka's default.</summary>
    public static IEnumerable<Envelope> MailOf(ActorCell cell) => InnerQueueOf(cell.Mailbox?.MessageQueue) ?? [];

    /// <summary>The messages in each of an actor's stashes. Use them on its thread.</summary>
    public static IEnumerable<LinkedList<Envelope>> StashedBy(ActorCell cell) =>
        StashesOf(ActorOf(cell)).Distinct().Select(stash => MessagesOf(stash));

    /// <summary>Begins to watch entities or singletons that move.</summary>
    public static ActorTrees<IActorRef> Watch() => new(ChildrenOf, actor => LoadOf(actor));

    /// <param name="actor">The actor.</param>
    /// <param name="skipsIdle">Whether to ignore the stash and the timers of an actor that has no other work.</param>
    public static ActorLoad LoadOf(IActorRef actor, bool skipsIdle = false)
    {
        if (actor is not ActorRefWithCell { Underlying: var underlying })
            return default;
        if (underlying is not ActorCell { Mailbox: { } mailbox } cell)
            return new(0, IsRunning: true);
        var (turns, status) = (cell.CurrentEnvelopeId, StatusOf(mailbox));
        if (status == Closed || cell.IsTerminated)
            return new(turns);
        if (ActorOf(cell) is not { } instance)
            return new(turns, IsRunning: true);
        var (queued, stashed, writes, isOwn) = (cell.NumberOfMessages, 0, WritesOf(instance), actor.Equals(cell.Sender));
        var isIdle = queued + writes == 0;

        // A loop has one message to itself, which a persistent actor stashes during its one write.
        var loops = queued == 1 && TryPeek(mailbox.MessageQueue, out var next) && IsOwn(next, actor);
        queued -= loops ? 1 : 0;
        foreach (var stash in FieldsOf(instance.GetType()).Select(field => field.GetValue(instance)).OfType<IStash>())
        {
            if (!Makers.IsOfAkka(stash.GetType()) && stash is not AbstractStash)
                continue;
            var only = stash is AbstractStash { Count: 1 } one ? MessagesOf(one).First : null;
            if (only is not null && IsOwn(only.Value, actor))
                loops = true;
            else
                stashed += stash.Count;
        }
        if (writes == 1 && isOwn)
            (loops, writes) = (true, 0);
        var hasOwnWork = loops || (status == Open && HasSingleTimer(instance));
        Interlocked.MemoryBarrier();
        var runs = status != Open || StatusOf(mailbox) != Open || cell.CurrentEnvelopeId != turns;
        var isWrapper = instance is BackoffSupervisorBase || FilteredQueueOf(actor) is not null;
        var isRecovering = stashed > 0 && IsRecovering(instance);
        if (skipsIdle && isIdle && !runs && !isRecovering)
            return new(turns, IsWrapper: isWrapper);
        return new(turns, runs, queued, stashed + writes, hasOwnWork, isOwn, isWrapper, isRecovering)
        {
            StopsInOrder = !CanBeOvertaken(actor),
            MayBeTimer = MayBeTimer(cell, instance),
            FirstStashed = stashed > 0 ? FirstStashed(instance) : null,
        };
    }

    /// <summary>What <see cref="KeepingFieldsOf"/> must find in a persistent actor.</summary>
    public static AkkaEntry[] FieldsOfPersistent() =>
    [
        FieldOfPersistent($"the collection {Persistent}.{Handlers}", typeof(ICollection)),
        FieldOfPersistent($"a stash in a field of {Persistent}", typeof(IStash)),
    ];

    public static bool IsPersistent(Type actor) =>
        Array.Exists(FieldsOf(actor), field => field.FieldType.IsAssignableTo(typeof(ICollection)));

    /// <summary>Whether a type of message is neither Akka's nor ActorUdp's.</summary>
    public static bool IsOfApplication(Type type) => !Makers.IsOfAkka(type)
        && type.Assembly != typeof(ActorInternals).Assembly && type.Assembly != typeof(UdpTransport).Assembly;

    /// <summary>The fields of a type with stashes, or with the handlers that wait until their events are stored.</summary>
    public static IEnumerable<FieldInfo> KeepingFieldsOf(Type? type) => AllFieldsOf(type)
        .Where(field =>
            field.FieldType.IsAssignableTo(typeof(IStash)) || (field.Name == Handlers && Makers.IsOfAkka(field.DeclaringType!)));

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Actor")]
    public static extern ActorBase? ActorOf(ActorCell cell);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_theStash")]
    public static extern ref LinkedList<Envelope> MessagesOf(AbstractStash stash);

    private static AkkaEntry FieldOfPersistent(string what, Type type) => AkkaEntry.That(
        what,
        () => KeepingFieldsOf(AkkaEntry.FindType(Persistent, AkkaEntry.Persistence))
            .Any(field => field.FieldType.IsAssignableTo(type)),
        AkkaEntry.Persistence);

    private static bool IsPersistent(IActorRef actor) =>
        actor is ActorRefWithCell { Underlying.Props.Type: var type } && IsPersistent(type);

    /// <summary>The oldest message in an actor's stash. That of the application comes before that of Akka.Persistence.</summary>
    /// <param name="owner">An actor, or the stash of a persistent actor, which wraps those two.</param>
    private static StashedMessage? FirstStashed(object owner)
    {
        var stashes = FieldsOf(owner.GetType()).Select(field => field.GetValue(owner)).OfType<IStash>().ToArray();
        if (Array.Find(stashes, stash => stash is not AbstractStash && Makers.IsOfAkka(stash.GetType())) is { } wrapper)
            return FirstStashed(wrapper);
        return stashes.OfType<AbstractStash>().Select(FirstIn).FirstOrDefault(first => first is not null);
    }

    /// <param name="owner">An actor, or the stash of a persistent actor, which wraps two others.</param>
    private static IEnumerable<AbstractStash> StashesOf(object? owner) => owner is null ? [] : FieldsOf(owner.GetType())
        .Select(field => field.GetValue(owner)).OfType<IStash>()
        .Where(stash => stash is AbstractStash || Makers.IsOfAkka(stash.GetType()))
        .SelectMany(stash => stash is AbstractStash plain ? [plain] : StashesOf(stash));

    private static StashedMessage? FirstIn(AbstractStash stash)
    {
        var messages = MessagesOf(stash);
        if (messages.First is not { } node)
            return null;

        // UnstashAll gives a message a new place. But if one object is sent again and again, only its place tells it from the
        // next.
        var first = new StashedMessage(node.Value.Message, node.Value.Sender);
        var last = messages.Last?.Value;
        return first == new StashedMessage(last?.Message, last?.Sender) ? new(node, Sender: null) : first;
    }

    private static bool MayBeTimer(ActorCell cell, ActorBase instance) =>
        instance is IWithTimers && (cell.Sender is null || cell.Sender.Equals(cell.System.DeadLetters));

    // A public property of Akka.Persistence, which ActorUdp doesn't reference.
    private static bool IsRecovering(ActorBase instance) =>
        Array.Find(FieldsOf(instance.GetType()), field => Makers.IsOfAkka(field.DeclaringType!))
            ?.DeclaringType!.GetProperty("IsRecovering")?.GetValue(instance) is true;

    private static bool IsTimer(Envelope envelope) =>
        HandOffInternals.KindOf(envelope.Message.GetType()) == ShardingMessage.Timer;

    // Akka's parents and their helpers forward all other messages of the application, with the original sender.
    private static bool IsStopMessage(Envelope envelope, IActorRef actor) =>
        envelope.Sender is ActorRefWithCell { Path: var path, Underlying.Props.Type: { } type } && Makers.IsOfAkka(type)
        && (path.Equals(actor.Path.Parent) || actor.Path.Parent.Equals(path.Parent));

    private static bool IsOwn(Envelope envelope, IActorRef actor) => actor.Equals(envelope.Sender);

    private static int WritesOf(ActorBase instance) => FieldsOf(instance.GetType())
        .Sum(field => field.GetValue(instance) is ICollection handlers and not IStash ? handlers.Count : 0);

    private static bool TryPeek(IMessageQueue queue, out Envelope next)
    {
        next = default;
        return InnerQueueOf(queue)?.TryPeek(out next) == true;
    }

    private static ConcurrentQueue<Envelope>? InnerQueueOf(IMessageQueue? queue) => queue switch
    {
        Messaging.IWrappedQueue wrapped => InnerQueueOf(wrapped.Inner),
        DequeWrapperMessageQueue deque => InnerQueueOf(InnerOf(deque)),
        UnboundedMessageQueue plain => QueueOf(plain),
        _ => null,
    };

    private static FieldInfo[] FieldsOf(Type actor) =>
        _keeping.GetOrAdd(actor, static type => [.. KeepingFieldsOf(type)]);

    // From a field, because the property Timers is code of the application.
    private static object? TimersOf(ActorBase actor) => _timerFields
        .GetOrAdd(
            actor.GetType(), static type => [.. AllFieldsOf(type).Where(field => field.FieldType == typeof(ITimerScheduler))])
        .Select(field => field.GetValue(actor))
        .FirstOrDefault(timers => timers?.GetType().FullName == Timers);

    private static IEnumerable<FieldInfo> AllFieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(AkkaEntry.Any | BindingFlags.DeclaredOnly).Concat(AllFieldsOf(type.BaseType));

    private static bool HasSingleTimer(ActorBase actor)
    {
        try
        {
            return TimersOf(actor) is { } timers
                && HandOffInternals.Read<IDictionary>(timers, "_timers").Values.OfType<object>()
                    .Any(timer => !HandOffInternals.Read<bool>(timer, Repeats));
        }
        catch (Exception e) when (e is InvalidOperationException or IndexOutOfRangeException)
        {
            // The actor has just changed its timers.
            return true;
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "CurrentStatus")]
    private static extern int StatusOf(Mailbox mailbox);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_queue")]
    private static extern ref ConcurrentQueue<Envelope> QueueOf(UnboundedMessageQueue queue);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "MessageQueue")]
    private static extern ref IMessageQueue InnerOf(DequeWrapperMessageQueue queue);
}
