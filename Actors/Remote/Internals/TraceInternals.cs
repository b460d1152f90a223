using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Internals;

/// <summary>What an actor does with the trace of a message.</summary>
internal enum ActorRole : byte
{
    /// <summary>It belongs to the application, and has a span for each message.</summary>
    Application,

    /// <summary>It belongs to Akka. What it sends continues the trace.</summary>
    Relay,

    /// <summary>It forwards the application's messages, perhaps later. Each keeps its <see cref="TracedSender"/>.</summary>
    Forwarder,

    /// <summary>It mixes the data of many requests, so the trace ends here.</summary>
    End,

    /// <summary>It belongs to ActorUdp, and keeps its mailbox.</summary>
    Transport,
}

/// <summary>What traces use of Akka's internals. Types are known by name, because packages may be missing.</summary>
internal static class TraceInternals
{
    private const string Key = "actor-udp.traces = on";
    private const string TaskMessage = "Akka.Dispatch.SysMsg.ActorTaskSchedulerMessage";
    private const string Scheduled = "Akka.Actor.Scheduler.ScheduledTellMsg";
    private const string ScheduledQuietly = $"{Scheduled}NoInfluenceReceiveTimeout";
    private const string Timer = "Timer";
    private const string PubSub = $"{AkkaEntry.Tools}.PublishSubscribe";

    // It puts the answers of a journal in order. KeptTraces gives them their traces back.
    private const string Resequencer = $"{AkkaEntry.Persistence}.Journal.AsyncWriteJournal+Resequencer";

    private static readonly Type? _scheduled = AkkaEntry.FindType(Scheduled);
    private static readonly Type? _scheduledQuietly = AkkaEntry.FindType(ScheduledQuietly);
    private static readonly PropertyInfo? _taskException =
        AkkaEntry.FindType(TaskMessage)?.GetProperty("Exception", AkkaEntry.Any);

    private static readonly string[] _answers =
        ["WriteMessageSuccess", "WriteMessageRejected", "WriteMessageFailure", "LoopMessageSuccess"];

    private static readonly (string Name, string Package)[] _forwarders =
    [
        ($"{AkkaEntry.Sharding}.ShardRegion", AkkaEntry.Sharding),
        ($"{AkkaEntry.Sharding}.Shard", AkkaEntry.Sharding),
        ($"{AkkaEntry.Tools}.Singleton.ClusterSingletonProxy", AkkaEntry.Tools),
        ($"{PubSub}.DistributedPubSubMediator", AkkaEntry.Tools),
        ($"{PubSub}.Internal.Topic", AkkaEntry.Tools),
        ($"{PubSub}.Internal.Group", AkkaEntry.Tools),
    ];

    /// <summary>The namespaces whose actors end traces, with those inside them.</summary>
    public static IReadOnlyList<(string Prefix, string Package)> Ends { get; } =
    [
        ("Akka.Remote.", AkkaEntry.Remote),
        ("Akka.IO.", AkkaEntry.Core),
        ("Akka.Streams.", AkkaEntry.Streams),
        ("Akka.Delivery.", AkkaEntry.Core),
        ("Akka.Cluster.Sharding.Delivery.", AkkaEntry.Sharding),
    ];

    /// <summary>What traces can't do without. It includes all public accessors of the two classes.</summary>
    public static AkkaFeature Essentials() => new(
        Key,
        [
            .. typeof(TraceInternals).GetMethods().Concat(typeof(ActorInternals).GetMethods())
                .Select(EntryOf).OfType<AkkaEntry>(),
            AkkaEntry.That(
                $"the company {Makers.CompanyOfAkka} in its assemblies", () => Makers.IsOfAkka(typeof(ActorSystem))),
            AkkaEntry.That($"the property {TaskMessage}.Exception", () => _taskException is not null),
            AkkaEntry.That($"the constructor of {Scheduled}", () => Wraps(_scheduled, typeof(object))),
            AkkaEntry.That(
                $"the constructor of {ScheduledQuietly}", () => Wraps(_scheduledQuietly, typeof(INotInfluenceReceiveTimeout))),

            // SpanSpec. Otherwise, a span may name another exception of its turn.
            AkkaEntry.Later($"a method of {nameof(ActorCell)} that catches the exceptions of actors"),
        ]);

    /// <summary>What traces need to pass through Akka's own actors and timers.</summary>
    public static AkkaFeature Names() => new(
        $"A part of {Key}",
        [
            .. _forwarders.Select(actor => AkkaEntry.Type(actor.Name, actor.Package)),
            .. _answers.Select(name => AkkaEntry.Type($"{AkkaEntry.Persistence}.{name}", AkkaEntry.Persistence)),
            AkkaEntry.Type(Resequencer, AkkaEntry.Persistence),
            AkkaEntry.Type($"{typeof(FSMBase).FullName}+{Timer}"),
            .. ActorInternals.FieldsOfPersistent(),

            // A search for a namespace would load all types of its assembly.
            .. Ends.Select(end => AkkaEntry.Later($"actors in {end.Prefix}*", end.Package)),
            AkkaEntry.Later($"actors in {AkkaEntry.Cluster}", AkkaEntry.Cluster),
        ]);

    public static void Warn(FeatureChecks checks, ILoggingAdapter log, bool hasSpanId)
    {
        checks.Works(Names(), "Messages that pass through this part of Akka may lose their trace, or continue another one.");
        if (!hasSpanId)
        {
            log.Warning(
                "A part of {Setting} doesn't work with .NET {Version}, which lacks the field Activity._spanId. Spans that "
                    + "begin in Akka's actors or in timers have a parent that isn't exported. Upgrade ActorUdp.",
                Key, Environment.Version);
        }
    }

    /// <summary>The role of one of Akka's actors.</summary>
    public static ActorRole RoleOf(Type actor) => actor switch
    {
        _ when _forwarders.Any(known => known.Name == actor.FullName) => ActorRole.Forwarder,
        { Namespace: AkkaEntry.Cluster } or { FullName: Resequencer } => ActorRole.End,
        _ when Ends.Any(end => actor.FullName!.StartsWith(end.Prefix, StringComparison.Ordinal)) => ActorRole.End,
        _ => ActorRole.Relay,
    };

    /// <summary>Whether a message of Akka is the timer of a state machine, with the application's message inside.</summary>
    public static bool IsTimer(object message) => message.GetType().Name == Timer;

    /// <summary>Whether a message of a journal ends the first handler of a persistent actor.</summary>
    public static bool IsAnswerOfJournal(object message) =>
        message.GetType() is { Namespace: AkkaEntry.Persistence } type && _answers.Contains(type.Name);

    /// <summary>Whether such an answer ends a write. Otherwise, the handler only had to wait for earlier ones.</summary>
    public static bool EndsWrite(object answer) => answer.GetType().Name != _answers[^1];

    /// <summary>
    /// The exception of an asynchronous handler that has just ended; null: none. Call it on the actor's thread.
    /// </summary>
    public static Exception? FailureOfTask(Mailbox mailbox)
    {
        for (var message = SystemMessagesOf(mailbox); message is not null; message = NextOf(message))
        {
            if (message.GetType() == _taskException!.DeclaringType && _taskException.GetValue(message) is Exception failure)
                return failure;
        }
        return null;
    }

    /// <summary>Wraps the message of a timer as Akka's scheduler does.</summary>
    public static object AsScheduled(object message) =>
        Activator.CreateInstance((message is INotInfluenceReceiveTimeout ? _scheduledQuietly : _scheduled)!, [message])!;

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_mailboxTypeConfigurators")]
    public static extern ref ConcurrentDictionary<string, MailboxType> TypesOf(Mailboxes mailboxes);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_scheduler")]
    public static extern ref IScheduler SchedulerOf(ActorSystemImpl system);

    /// <summary>Whether the mailbox is neither suspended nor closed.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "ShouldProcessMessage")]
    public static extern bool IsOpen(Mailbox mailbox);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_systemQueueDoNotCallMeDirectly")]
    public static extern ref SystemMessage? SystemMessagesOf(Mailbox mailbox);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "Next")]
    public static extern ref SystemMessage? NextOf(SystemMessage message);

    /// <summary>The <see cref="ActorCell.CurrentEnvelopeId"/> of the message that was stashed last.</summary>
    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_currentEnvelopeId")]
    public static extern ref int LastIdOf(AbstractStash stash);

    private static AkkaEntry? EntryOf(MethodInfo accessor) => accessor.GetCustomAttribute<UnsafeAccessorAttribute>() switch
    {
        null => null,
        { Kind: UnsafeAccessorKind.Field } used =>
            AkkaEntry.Field(accessor.GetParameters()[0].ParameterType, used.Name!, accessor.ReturnType.GetElementType()!),
        var used => AkkaEntry.Method(accessor.GetParameters()[0].ParameterType, used.Name!, accessor.ReturnType),
    };

    private static bool Wraps(Type? wrapper, Type message) => wrapper?.GetConstructor([message]) is not null;
}
