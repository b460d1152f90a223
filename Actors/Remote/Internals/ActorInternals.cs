using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using ActorUdp.Protocol;

namespace ActorUdp.Remote;

/// <summary>
/// How <c>lossless-hand-off</c> sees the work of an application's actor. Any thread may call it. It only reads, and an actor that
/// has run meanwhile counts as running.
/// </summary>
internal static class ActorInternals
{
    private const string Timers = "Akka.Actor.Scheduler.TimerScheduler", Repeats = "<Repeat>k__BackingField";

    // The status of a mailbox that is neither scheduled nor suspended, and that of an actor that has stopped.
    private const int Open = 0, Closed = 1;

    private static readonly ConcurrentDictionary<Type, FieldInfo[]> _keeping = new();

    public static AkkaEntry[] Entries() =>
    [
        AkkaEntry.Method(typeof(Mailbox), "CurrentStatus", typeof(int)),
        AkkaEntry.Method(typeof(ActorCell), "get_Actor", typeof(ActorBase)),
        AkkaEntry.Field(typeof(AbstractStash), "_theStash", typeof(LinkedList<Envelope>)),
        HandOffInternals.Field(Timers, "_timers", typeof(IDictionary), AkkaEntry.Core),
        HandOffInternals.Field($"{Timers}+Timer", Repeats, typeof(bool), AkkaEntry.Core),
        .. TraceInternals.FieldsOfPersistent(),

        // HandOffSpec fails without them.
        AkkaEntry.Later($"the values {Open} and {Closed} for the status of a mailbox"),
    ];

    public static IEnumerable<IActorRef> ChildrenOf(IActorRef actor) => (actor as ActorRefWithCell)?.Children ?? [];

    public static bool IsPersistent(IActorRef? actor) => actor is ActorRefWithCell { Underlying.Props.Type: var type }
        && Array.Exists(FieldsOf(type), field => field.FieldType.IsAssignableTo(typeof(ICollection)));

    /// <summary>Whether an actor has work that a stop message would overtake.</summary>
    public static bool HasWorkOutsideMailbox(IActorRef actor) => LoadOf(actor) is { Stashed: > 0 } or { Writes: > 0 }
        || ChildrenOf(actor).Any(child => LoadOf(child) is { Work: > 0 } or { IsRunning: true } || HasWorkOutsideMailbox(child));

    public static ActorLoad LoadOf(IActorRef actor)
    {
        if (actor is not ActorRefWithCell { Underlying: var underlying })
            return default;
        if (underlying is not ActorCell { Mailbox: { } mailbox } cell)
            return new(0, IsRunning: true);
        var (turns, status) = (cell.CurrentEnvelopeId, StatusOf(mailbox));
        if (status == Closed || cell.IsTerminated)
            return new(turns);
        if (TraceInternals.ActorOf(cell) is not { } instance)
            return new(turns, IsRunning: true);
        var (queued, stashed, writes) = (cell.NumberOfMessages, 0, 0);
        foreach (var value in FieldsOf(instance.GetType()).Select(field => field.GetValue(instance)))
        {
            // A persistent actor that works in a loop stashes its own next message during each write.
            if (value is AbstractStash { Count: 1 } one && actor.Equals(TraceInternals.MessagesOf(one).First?.Value.Sender))
                queued++;
            else if (value is IStash stash)
                stashed += stash.Count;
            else if (value is ICollection handlers)
                writes += handlers.Count;
        }
        var hasTimer = status == Open && HasSingleTimer(instance);
        Interlocked.MemoryBarrier();
        var runs = status != Open || StatusOf(mailbox) != Open || cell.CurrentEnvelopeId != turns;
        return new(turns, runs, queued, stashed, writes, hasTimer, IsOwn: actor.Equals(cell.Sender));
    }

    private static FieldInfo[] FieldsOf(Type actor) =>
        _keeping.GetOrAdd(actor, static type => [.. TraceInternals.KeepingFieldsOf(type)]);

    private static bool HasSingleTimer(ActorBase actor)
    {
        try
        {
            return actor is IWithTimers { Timers: { } timers } && timers.GetType().FullName == Timers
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
}
