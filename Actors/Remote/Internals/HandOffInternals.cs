using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace ActorUdp.Remote;

/// <summary>The actors of Akka.Cluster.Sharding whose mailboxes <c>lossless-hand-off</c> uses.</summary>
internal enum ShardingActor { None, Region, Shard, Coordinator, Replicator }

/// <summary>The messages that <c>lossless-hand-off</c> looks at.</summary>
internal enum ShardingMessage { Other, BeginHandOff, HandOff, HostShard, ShardHome, GracefulShutdown, CurrentRegions, Timer }

/// <summary>
/// What <c>lossless-hand-off</c> uses of Akka's internals. It changes none of Akka's settings and fields. Types are known by
/// name, because the application may lack the package.
/// </summary>
internal static class HandOffInternals
{
    private const string Sharding = AkkaEntry.Sharding;
    private const string Region = $"{Sharding}.ShardRegion";
    private const string Shard = $"{Sharding}.Shard";
    private const string Coordinator = $"{Sharding}.ShardCoordinator";
    private const string RebalanceTick = $"{Coordinator}+RebalanceTick";
    private const string Data = "Akka.DistributedData";
    private const string Replicator = $"{Data}.Replicator";
    private const string Remembering = $"{Sharding}.Internal.DDataRememberEntitiesProvider";
    private const string Timers = "Akka.Actor.Scheduler";
    private const string Buffers = "Akka.Util.MessageBufferMap`1";

    // The status of a mailbox that is neither scheduled nor suspended, and that of an actor that has stopped.
    private const int Open = 0, Closed = 1;

    private static readonly Dictionary<string, ShardingActor> _actors = new()
    {
        [Region] = ShardingActor.Region,
        [Shard] = ShardingActor.Shard,
        [$"{Sharding}.DDataShardCoordinator"] = ShardingActor.Coordinator,
        [$"{Sharding}.PersistentShardCoordinator"] = ShardingActor.Coordinator,
    };

    private static readonly Dictionary<string, ShardingMessage> _messages = new()
    {
        [$"{Coordinator}+BeginHandOff"] = ShardingMessage.BeginHandOff,
        [$"{Coordinator}+HandOff"] = ShardingMessage.HandOff,
        [$"{Coordinator}+HostShard"] = ShardingMessage.HostShard,
        [$"{Coordinator}+ShardHome"] = ShardingMessage.ShardHome,
        [$"{Sharding}.GracefulShutdown"] = ShardingMessage.GracefulShutdown,
        [$"{Sharding}.CurrentRegions"] = ShardingMessage.CurrentRegions,
        [$"{Region}+Retry"] = ShardingMessage.Timer,
    };

    private static readonly ConcurrentDictionary<Type, ShardingMessage> _kinds = new();
    private static readonly ConcurrentDictionary<(Type, string), FieldInfo> _fields = new();
    private static readonly ConcurrentDictionary<Type, FieldInfo[]> _keeping = new();

    public static AkkaFeature Feature(ActorSystem system) => new(
        "actor-udp.lossless-hand-off = on",
        [
            .. _actors.Keys.Concat(_messages.Keys).Select(name => AkkaEntry.Type(name, Sharding)),
            AkkaEntry.Type(RebalanceTick, Sharding),
            AkkaEntry.Type(Remembering, Sharding),
            AkkaEntry.Type(Replicator, Data),
            Field(Region, "_regionByShard", typeof(IImmutableDictionary<string, IActorRef>)),
            Field(Region, "_shards", typeof(IImmutableDictionary<string, IActorRef>)),
            Field(Region, "_handingOff", typeof(IImmutableSet<IActorRef>)),
            Field(Region, "_coordinator", typeof(IActorRef)),
            Field(Region, "_gracefulShutdownInProgress", typeof(bool)),
            Field(Region, "_entityProps", typeof(Func<string, Props>)),
            Field(Region, "_shardBuffers", typeof(IEnumerable)),
            Field(Shard, "_messageBuffers", typeof(IEnumerable)),
            AkkaEntry.Member(Buffers, "Contains"),
            Field($"{Coordinator}+BeginHandOff", "Shard", typeof(string)),
            Field($"{Coordinator}+HandOff", "Shard", typeof(string)),
            Field($"{Coordinator}+HostShard", "Shard", typeof(string)),
            Field($"{Coordinator}+ShardHome", "Shard", typeof(string)),
            Field($"{Coordinator}+ShardHome", "Ref", typeof(IActorRef)),
            Message("BeginHandOff", () => BeginHandOff("")),
            Message("BeginHandOffAck", () => BeginHandOffAck("")),
            Message("ShardHome", () => ShardHome("", system.DeadLetters)),
            Message("GracefulShutdownRequest", () => GracefulShutdownRequest(system.DeadLetters)),
            Message("GetCurrentRegions", GetCurrentRegions),
            AkkaEntry.Method(typeof(Mailbox), "CurrentStatus", typeof(int)),
            AkkaEntry.Method(typeof(ActorCell), "get_Actor", typeof(ActorBase)),
            .. TraceInternals.FieldsOfPersistent(),

            // HandOffSpec fails without them.
            AkkaEntry.Later($"timers that send messages in {Timers}"),
            AkkaEntry.Later($"the values {Open} and {Closed} for the status of a mailbox"),
            AkkaEntry.Later("a replicator beside the regions", Sharding),
            AkkaEntry.Later("a coordinator that answers GetCurrentRegions after earlier requests", Sharding),
        ]);

    /// <remarks>The replicators of sharding are beside its regions. Those of the application are left alone.</remarks>
    public static ShardingActor ActorOf(Props props, ActorPath path) =>
        props.Type.FullName == Replicator && path is { Depth: 3, Elements: ["system", _, _] }
            ? ShardingActor.Replicator
            : _actors.GetValueOrDefault(props.Type.FullName ?? "");

    /// <summary>Whether a region or shard has <c>remember-entities-store = ddata</c>.</summary>
    public static bool RemembersWithReplicators(Props props) =>
        Array.Exists(props.Arguments, argument => argument?.GetType().FullName == Remembering);

    public static ShardingMessage KindOf(Type message) => _kinds.GetOrAdd(
        message, static type =>
            type.Namespace == Timers ? ShardingMessage.Timer : _messages.GetValueOrDefault(type.FullName ?? ""));

    public static bool IsRebalanceTick(object message) => WrappedMessage.Unwrap(message)?.GetType().FullName == RebalanceTick;

    /// <summary>The shard that a message of the coordinator is about.</summary>
    public static string ShardOf(object message) => Read<string>(message, "Shard");

    public static IActorRef HomeOf(object shardHome) => Read<IActorRef>(shardHome, "Ref");

    public static object BeginHandOff(string shard) => Create($"{Coordinator}+BeginHandOff", shard);

    public static object BeginHandOffAck(string shard) => Create($"{Coordinator}+BeginHandOffAck", shard);

    public static object ShardHome(string shard, IActorRef region) => Create($"{Coordinator}+ShardHome", shard, region);

    public static object GracefulShutdownRequest(IActorRef region) => Create($"{Coordinator}+GracefulShutdownRequest", region);

    public static object GetCurrentRegions() => Create($"{Sharding}.GetCurrentRegions");

    /// <summary>Whether a shard keeps messages in its stash or its buffers. Call it on the shard's thread.</summary>
    public static bool KeepsMessages(ActorCell shard) =>
        TraceInternals.ActorOf(shard) is { } actor && (HasAny(Read<IEnumerable>(actor, "_messageBuffers")) || KeepsWork(actor));

    /// <summary>
    /// Whether an actor has processed all that it has got: it doesn't run or await, and has no message, stash or open write. Any
    /// thread may call it. It only reads counters, and they only count if the actor hasn't run meanwhile.
    /// </summary>
    public static bool IsIdle(IActorRef actor)
    {
        if (actor is not ActorRefWithCell { Underlying: var underlying })
            return true;
        if (underlying is not ActorCell { Mailbox: { } mailbox } cell)
            return false;
        var (last, status) = (cell.CurrentEnvelopeId, StatusOf(mailbox));
        if (status != Open || TraceInternals.ActorOf(cell) is not { } instance)
            return status == Closed || cell.IsTerminated;
        var isIdle = !cell.HasMessages && !KeepsWork(instance);
        Interlocked.MemoryBarrier();
        return isIdle && StatusOf(mailbox) == Open && cell.CurrentEnvelopeId == last;
    }

    private static bool KeepsWork(ActorBase actor) => _keeping
        .GetOrAdd(actor.GetType(), static type => [.. TraceInternals.KeepingFieldsOf(type)])
        .Any(field => field.GetValue(actor) is IStash { Count: > 0 } or ICollection { Count: > 0 });

    private static bool HasAny(IEnumerable buffers) => buffers.Cast<object>().Any();

    private static T Read<T>(object owner, string field) =>
        (T)_fields.GetOrAdd((owner.GetType(), field), static key => key.Item1.GetField(key.Item2, AkkaEntry.Any)!)
            .GetValue(owner)!;

    private static object Create(string type, params object[] arguments) =>
        Activator.CreateInstance(AkkaEntry.FindType(type, Sharding)!, AkkaEntry.Any, null, arguments, null)!;

    private static AkkaEntry Field(string owner, string name, Type type) => AkkaEntry.That(
        $"the field {owner}.{name}",
        () => AkkaEntry.FindType(owner, Sharding)?.GetField(name, AkkaEntry.Any)?.FieldType.IsAssignableTo(type) == true,
        Sharding);

    private static AkkaEntry Message(string name, Func<object> create) =>
        AkkaEntry.That($"the message {name}", () => create() is not null, Sharding);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "CurrentStatus")]
    private static extern int StatusOf(Mailbox mailbox);

    /// <summary>What a shard region knows. Read it only on the region's thread.</summary>
    public readonly struct RegionState(ActorBase region)
    {
        public IImmutableDictionary<string, IActorRef> Homes =>
            Read<IImmutableDictionary<string, IActorRef>>(region, "_regionByShard");

        public IImmutableDictionary<string, IActorRef> Shards => Read<IImmutableDictionary<string, IActorRef>>(region, "_shards");

        /// <summary>The shards that have got <c>HandOff</c>.</summary>
        public IImmutableSet<IActorRef> Stopping => Read<IImmutableSet<IActorRef>>(region, "_handingOff");

        /// <summary>Null while the region isn't registered.</summary>
        public IActorRef? Coordinator => Read<IActorRef?>(region, "_coordinator");

        public bool IsLeaving => Read<bool>(region, "_gracefulShutdownInProgress");

        public bool IsProxy => Read<object?>(region, "_entityProps") is null;

        public bool HasBuffers => HasAny(ShardBuffers);

        private IEnumerable ShardBuffers => Read<IEnumerable>(region, "_shardBuffers");

        public bool HasBuffer(string shard) =>
            ShardBuffers.GetType().GetMethod("Contains")!.Invoke(ShardBuffers, [shard]) is true;
    }
}
