using Akka.Cluster;

namespace ActorUdp.Remote.Internals;

/// <summary>What every node with Akka.Remote uses of Akka's internals.</summary>
internal static class RemotingInternals
{
    /// <summary>The name of the system guardian.</summary>
    public const string Guardian = "system";

    /// <summary>The actor that creates remotely deployed actors.</summary>
    public const string Daemon = "/remote";

    /// <summary>The actor that has the connections of Akka's own remoting.</summary>
    public const string EndpointManager = $"/system/{EndpointManagerName}";

    /// <summary>The name of the parent of all actors that wait for the answer to an <c>Ask</c>.</summary>
    public const string Temporary = "temp";

    /// <summary>Turns TLS on for Akka's TCP transport. ActorUdp.Hosting sets it.</summary>
    public const string EnableSsl = $"{Tcp}.enable-ssl";

    /// <summary>Runs Akka's heartbeats. By default, it shares .NET's thread pool with the application.</summary>
    public const string InternalDispatcher = "akka.actor.internal-dispatcher";

    public const string QuarantineAfterSilence = "akka.remote.quarantine-after-silence";

    /// <summary>Longer than a process lives.</summary>
    public static readonly TimeSpan Never = TimeSpan.FromDays(3650);

    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string EndpointManagerName = "endpointManager";
    private const string TerminatorName = "remoting-terminator", Terminator = $"/system/{TerminatorName}";
    private const string TransportsName = "transports";
    private const string Watcher = "/system/remote-watcher";
    private const string ClusterName = "cluster";
    private const string HasClusterField = $"<{nameof(Akka.Actor.Settings.HasCluster)}>k__BackingField";

    /// <summary>The part of a path between the address and the name of a temporary actor.</summary>
    public static ReadOnlySpan<byte> TemporaryInPath => "/temp/"u8;

    /// <summary>Whether an actor receives remote deployments, or decides whether a node is alive.</summary>
    /// <param name="path">The path without address and UID.</param>
    public static bool IsControl(string path) =>
        path is Daemon or Watcher || path.StartsWith($"/system/{ClusterName}/", StringComparison.Ordinal);

    public static bool IsEndpointManager(ActorPath path) =>
        path.Name == EndpointManagerName && path.ToStringWithoutAddress() == EndpointManager;

    public static bool IsTerminator(ActorPath path) => path.Name == TerminatorName && path.ToStringWithoutAddress() == Terminator;

    /// <summary>The actors that own the connections of Akka's own remoting. Their parents are the transports' managers.</summary>
    public static IActorRef[] ConnectionsOf(IActorRefProvider provider)
    {
        var managers = ActorInternals.ChildrenOf(provider.SystemGuardian.GetSingleChild(TransportsName));
        return [.. managers.SelectMany(ActorInternals.ChildrenOf)];
    }

    public static IActorRef? EndpointManagerOf(IActorRefProvider provider) =>
        provider.SystemGuardian.GetSingleChild(EndpointManagerName);

    /// <summary>The endpoints for a system that have no connection, and don't dial. A child would own the connection.</summary>
    public static IEnumerable<IActorRef> EndpointsWithoutConnection(IActorRef manager, Address system) =>
        from endpoint in ActorInternals.ChildrenOf(manager)
        where ArgumentsOf(endpoint) is [_, _, Address remote, ..] && remote.Equals(system)
        where !ActorInternals.ChildrenOf(endpoint).Any()
        select endpoint;

    /// <summary>Whether the child of an endpoint has begun without a connection, and therefore opens its own.</summary>
    public static bool HasDialed(IActorRef endpoint) =>
        ActorInternals.ChildrenOf(endpoint).Any(writer => ArgumentsOf(writer) is [null, ..]);

    /// <summary>Overrides settings for the endpoint manager, which gets the configuration as its first argument.</summary>
    public static Props WithSettings(Props manager, Config settings) => manager.Arguments is [Config config, .. var others]
        ? new(manager.Deploy, manager.Type, [settings.WithFallback(config), .. others])
        : manager;

    /// <summary>Sets <see cref="Akka.Actor.Settings.HasCluster"/>. Akka derives it from the name of its own provider.</summary>
    public static Akka.Actor.Settings WithCluster(Akka.Actor.Settings settings)
    {
        if (typeof(Akka.Actor.Settings).GetField(HasClusterField, AkkaEntry.Any) is { } field && field.FieldType == typeof(bool))
            field.SetValue(settings, true);
        return settings;
    }

    /// <summary>Checks what a node can do without. Called when the provider has started.</summary>
    public static void Warn(ExtendedActorSystem system, FeatureChecks checks)
    {
        checks.Works(Heartbeats(system), "Heartbeats may wait behind other messages.");
        checks.Works(Quarantines(system), "QuarantinedEvent may be published twice.");
        checks.Works(EndOverTcp(system), "The last messages of this node may be lost if they use TCP.");
        checks.Works(Asks(system), "Ask works, but is slower.");
        if (system.Provider is ClusterActorRefProvider)
            checks.Works(ClusterFlag(system), "Settings.HasCluster is false, although this node has Akka.Cluster.");
    }

    public static AkkaFeature Essentials(ActorSystem system) => new(
        $"akka.actor.provider = \"{system.Settings.ProviderClass}\"",
        ActorAt($"/{Guardian}", () => ProviderOf(system).SystemGuardian),

        // Otherwise, messages could overtake the creation of their actor.
        ActorAt(Daemon, () => ProviderOf(system).RemoteDaemon),

        // Otherwise, Akka would quarantine nodes whose messages use UDP.
        AkkaEntry.That(
            $"the setting {QuarantineAfterSilence}",
            () => new RemoteSettings(system.Settings.Config).QuarantineSilentSystemTimeout >= Never),

        // Otherwise, TCP could be encrypted while UDP isn't.
        Setting(system.Settings.Config, EnableSsl),
        Setting(system.Settings.Config, InternalDispatcher),

        AkkaEntry.Later($"the settings hostname, port, connection-timeout and dns-use-ipv6 in {Tcp}"),

        // LegacySectionSpec checks it.
        AkkaEntry.Later("the section akka.remote.helios.tcp, which overrides that of DotNetty"),
        AkkaEntry.Later("the protocol akka.tcp, which UdpAddressTransport uses, too"),

        // SimultaneousDialSpec checks them.
        AkkaEntry.Later($"the connection and the remote address as arguments of the actors below {EndpointManager}"),
        AkkaEntry.Later($"a message to {EndpointManager} from each child whose dial has succeeded"),

        // LifecycleEventsSpec checks it.
        AkkaEntry.Later("an event stream that calls its subscribers in the order of subscription"),

        // For OrdinaryDispatcher in the package ActorUdp. It is safe to treat an unknown executor like one of the application.
        AkkaEntry.Later("the mailbox unbounded, and the names of executors"));

    /// <summary>The rules of Akka's transport that also apply to UDP. A missing one would be replaced by a default.</summary>
    public static AkkaFeature Tls(ActorSystem system) => new(
        $"{EnableSsl} = on",
        Setting(system.Settings.Config, $"{Tcp}.ssl.suppress-validation"),
        Setting(system.Settings.Config, $"{Tcp}.ssl.require-mutual-authentication"),
        Setting(system.Settings.Config, $"{Tcp}.ssl.validate-certificate-hostname"),

        // AkkaTlsSpec compares them with Akka's transport. Without a certificate, a node doesn't start.
        AkkaEntry.Later($"the settings in {Tcp}.ssl.certificate"),
        AkkaEntry.Later("the protocol ssl.tcp in the names that a validator gets"));

    public static AkkaFeature OwnTcp(bool isReplaced = true) => new(
        "A secret, or actor-udp.tls.mode",
        AkkaEntry.That($"the configuration as the first argument of {EndpointManager}", () => isReplaced),

        // ModeSpec checks them.
        AkkaEntry.Later("the frames of DotNetty's transport, and the payloads in PduInternals"));

    public static AkkaFeature Heartbeats(ActorSystem system) => new(
        "The priority of heartbeats",
        ActorAt(Watcher, () => ProviderOf(system).RemoteWatcher),
        AkkaEntry.That(
            $"the actor /system/{ClusterName}",
            () => ProviderOf(system) is not ClusterActorRefProvider || HasSystemActor(system, ClusterName)),
        AkkaEntry.Later($"the receivers of heartbeats and gossip below /system/{ClusterName}"));

    public static AkkaFeature Quarantines(ActorSystem system) => new(
        "The report of quarantines",
        AkkaEntry.That($"the actor {EndpointManager}", () => HasSystemActor(system, EndpointManagerName)));

    public static AkkaFeature EndOverTcp(ActorSystem system) => new(
        "The orderly end of connections over TCP",
        AkkaEntry.That($"the actor {Terminator}", () => HasSystemActor(system, TerminatorName)),
        AkkaEntry.That($"the actor /system/{TransportsName}", () => HasSystemActor(system, TransportsName)),

        // GoodbyeSpec checks it.
        AkkaEntry.Later($"GracefulStop for the children of {EndpointManager}, and one actor for each connection"),

        // ShutdownSpec checks it.
        AkkaEntry.Later($"the message TerminationHookDone to {Terminator}, before Akka's remoting shuts down"));

    public static AkkaFeature Asks(ActorSystem system) => new(
        "The optimization of Ask",
        ActorAt($"/{Temporary}", () => ProviderOf(system).TempContainer));

    public static AkkaFeature ClusterFlag(ActorSystem system) => new(
        "A part of UdpClusterActorRefProvider",
        AkkaEntry.That($"the field {HasClusterField}", () => system.Settings.HasCluster));

    private static RemoteActorRefProvider ProviderOf(ActorSystem system) =>
        (RemoteActorRefProvider)((ExtendedActorSystem)system).Provider;

    private static object?[] ArgumentsOf(IActorRef actor) => (actor as ActorRefWithCell)?.Underlying.Props.Arguments ?? [];

    private static bool HasSystemActor(ActorSystem system, string name) =>
        ProviderOf(system).SystemGuardian.GetSingleChild(name) is not (null or Nobody);

    private static AkkaEntry ActorAt(string path, Func<IActorRef> actor) =>
        AkkaEntry.That($"the actor {path}", () => actor().Path.ToStringWithoutAddress() == path);

    private static AkkaEntry Setting(Config config, string key) =>
        AkkaEntry.That($"the setting {key}", () => config.HasPath(key));
}
