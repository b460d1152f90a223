namespace ActorUdp.Remote.Internals;

/// <summary>
/// What <c>fast-failover</c> uses of Akka's internals. It changes none of Akka's settings. After a proof, it sends these messages
/// to actors of its own node.
/// </summary>
internal static class FailoverInternals
{
    /// <summary>The actor that gossips, and acts as the leader.</summary>
    public const string ClusterDaemon = "/system/cluster/core/daemon";

    private const string Manager = "Akka.Cluster.Tools.Singleton.ClusterSingletonManager";
    private const string HandOverToMe = "Akka.Cluster.Tools.Singleton.HandOverToMe";
    private const string Region = "Akka.Cluster.Sharding.ShardRegion";
    private const string ShardingSettings = "Akka.Cluster.Sharding.ClusterShardingSettings";
    private const string Lease = "LeaseSettings";
    private const string Margin = "RemovalMargin";

    private static readonly Message _gossipTo = new("Akka.Cluster.InternalClusterAction+SendGossipTo", AkkaEntry.Cluster);
    private static readonly Message _leaderTick = new("Akka.Cluster.InternalClusterAction+LeaderActionsTick", AkkaEntry.Cluster);
    private static readonly Message _inProgress = new("Akka.Cluster.Tools.Singleton.HandOverInProgress", AkkaEntry.Tools);
    private static readonly Message _done = new("Akka.Cluster.Tools.Singleton.HandOverDone", AkkaEntry.Tools);
    private static readonly Message _register = new("Akka.Cluster.Sharding.ShardCoordinator+Register", AkkaEntry.Sharding);
    private static readonly Message _stopped = new("Akka.Cluster.Sharding.ShardCoordinator+RegionStopped", AkkaEntry.Sharding);
    private static readonly Message _retry = new($"{Region}+Retry", AkkaEntry.Sharding);

    public static AkkaFeature Feature(ActorSystem system) => new(
        "actor-udp.fast-failover = on",
        _gossipTo.Entry(Address.AllSystems),
        _leaderTick.Entry(),
        _inProgress.Entry(),
        _done.Entry(),
        _register.Entry(system.DeadLetters),
        _stopped.Entry(system.DeadLetters),
        _retry.Entry(),
        AkkaEntry.Type(HandOverToMe, AkkaEntry.Tools),

        // Otherwise, a node that leaves would say too early that its actors have stopped.
        AkkaEntry.Type(Manager, AkkaEntry.Tools),
        AkkaEntry.Type(Region, AkkaEntry.Sharding),
        AkkaEntry.Member($"{Manager}Settings", Margin, AkkaEntry.Tools),
        AkkaEntry.Member($"{Manager}Settings", Lease, AkkaEntry.Tools),
        AkkaEntry.Member(ShardingSettings, Lease, AkkaEntry.Sharding),

        // The specs of fast failover check these. Without one of the actors, the log says so, or Akka's times apply.
        AkkaEntry.Later($"the actor {ClusterDaemon}"),
        AkkaEntry.Later("the actors /system/sharding/NAME and …/NAMECoordinator/singleton/coordinator", AkkaEntry.Sharding),
        AkkaEntry.Later("a singleton manager that begins the margin again for another MemberRemoved", AkkaEntry.Tools));

    /// <summary>Makes the cluster's daemon send its state to a member now.</summary>
    public static object GossipTo(Address member) => _gossipTo.Create(member);

    /// <summary>Makes the leader do its duties now.</summary>
    public static object LeaderTick() => _leaderTick.Create();

    /// <summary>
    /// Makes the next host of a singleton stop repeating its request. Otherwise, it starts after the last repetition.
    /// </summary>
    public static object HandOverInProgress() => _inProgress.Create();

    /// <summary>Says that a singleton has stopped.</summary>
    public static object HandOverDone() => _done.Create();

    /// <summary>Says to a coordinator that a region runs.</summary>
    public static object Register(IActorRef region) => _register.Create(region);

    /// <summary>Says to a coordinator that a region has stopped.</summary>
    public static object RegionStopped(IActorRef region) => _stopped.Create(region);

    /// <summary>Makes a region repeat its open questions to the coordinator now.</summary>
    public static object Retry() => _retry.Create();

    /// <summary>Whether the next host of a singleton asks the previous one to stop it.</summary>
    public static bool IsHandOverToMe(object message) =>
        message is ActorSelectionMessage { Message: { } inner } && IsHandOverRequest(inner);

    /// <summary>The same, as the previous host gets it.</summary>
    public static bool IsHandOverRequest(object message) => message.GetType().FullName == HandOverToMe;

    /// <summary>Whether such an actor is a shard region, or its proxy.</summary>
    public static bool IsRegion(Props props) => props.Type.FullName == Region;

    /// <summary>Whether such an actor is the parent of shards or of a singleton. Shard coordinators are singletons.</summary>
    public static bool IsHost(Props props) => props.Type.FullName is Region or Manager;

    /// <summary>Whether the children of a host need a lease.</summary>
    public static bool UsesLease(Props host) => SettingOf(host, Lease) is not null;

    /// <summary>How long a singleton manager waits for a removed host; zero: as long as the cluster.</summary>
    public static TimeSpan MarginOf(Props host) => SettingOf(host, Margin) as TimeSpan? ?? TimeSpan.Zero;

    /// <summary>Whether an actor has the path of a shard region or of its proxy: /system/sharding/NAME.</summary>
    public static bool IsRegion(IActorRef actor) => actor.Path is { Depth: 3, Elements: ["system", _, _] };

    /// <summary>
    /// Whether a local actor is the coordinator of a sharded type: /system/sharding/NAMECoordinator/singleton/coordinator.
    /// </summary>
    public static bool IsCoordinator(IActorRef actor) =>
        actor.Path is { Name: "coordinator", Elements: ["system", _, _, "singleton", _] } && actor.Path.Address.HasLocalScope;

    /// <summary>The path of the singleton manager that has started a coordinator.</summary>
    public static ActorPath ManagerOf(IActorRef coordinator) => coordinator.Path.Parent.Parent;

    /// <summary>Whether a region can have shards of a coordinator. A proxy has another name.</summary>
    public static bool HostsShards(IActorRef region, IActorRef coordinator) =>
        ManagerOf(coordinator).Name == $"{region.Path.Name}Coordinator";

    // The settings of a host are one of its arguments. Another one may be the application's message to stop.
    private static object? SettingOf(Props host, string name) =>
        Array.Find(host.Arguments, argument => argument?.GetType().FullName is $"{Manager}Settings" or ShardingSettings)
            is { } settings
            ? settings.GetType().GetProperty(name)?.GetValue(settings) ?? settings.GetType().GetField(name)?.GetValue(settings)
            : null;

    /// <summary>A message whose type is internal, and whose package may be missing.</summary>
    private sealed class Message(string name, string package)
    {
        private Type? Type => field ??= AkkaEntry.FindType(name, package);

        public object Create(params object[] arguments) => Activator.CreateInstance(Type!, AkkaEntry.Any, null, arguments, null)!;

        public AkkaEntry Entry(params object[] arguments) =>
            AkkaEntry.That($"the message {name}", () => Type is not null && Create(arguments) is not null, package);
    }
}
