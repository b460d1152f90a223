using System.Collections.Concurrent;
using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using Akka.IO;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// What the virtual time of ActorUdp.TestKit uses of Akka's internals. That package doesn't reference this one, so it compiles
/// this file, <see cref="AkkaFeature"/> and <see cref="Fields"/>, too.
/// </summary>
internal static class TestKitInternals
{
    public const string Guardian = "system";

    private const string Data = "Akka.DistributedData";
    private const string Shard = $"{AkkaEntry.Sharding}.Shard";
    private const string SingletonManager = $"{AkkaEntry.Tools}.Singleton.ClusterSingletonManager";
    private const string Callers = "_children", Answer = "_result", AskTimer = "timeoutCancellation", AskTimeout = "timeout";
    private const string References = "_actorRefResolveThreadLocalCache", OfThreads = "_current";
    private const string QuerySystem = "_system";
    private const string TcpManager = "<Manager>k__BackingField";
    private const string Plugins = "_plugins", Pipelines = "_pipelines";
    private const string Promise = "Akka.Actor.PromiseActorRef";

    /// <summary>What the virtual timeouts of all nodes need.</summary>
    public static AkkaFeature Asks { get; } = new(
        "The virtual timeout of Ask",
        AkkaEntry.Member("Akka.Actor.VirtualPathContainer", Callers),
        AkkaEntry.Field(typeof(FutureActorRef<object>), Answer, typeof(TaskCompletionSource<object>)),
        AkkaEntry.That($"the variables {AskTimer} and {AskTimeout} of Ask", () => typeof(Futures).GetNestedTypes(AkkaEntry.Any)
            .Any(closure => closure.GetField(AskTimer) is not null && closure.GetField(AskTimeout) is not null)));

    /// <summary>What hosts, programs and nodes with a start function need in addition to <see cref="Feature"/>.</summary>
    public static AkkaFeature Hosts => new(
        "A simulated process",
        AkkaEntry.Field(typeof(TcpExt), TcpManager, typeof(IActorRef)),
        AkkaEntry.Type(Shard, AkkaEntry.Sharding),
        AkkaEntry.Type(SingletonManager, AkkaEntry.Tools));

    /// <summary>Akka's random number generator of each thread. Null: this Akka has none.</summary>
    public static ThreadLocal<Random>? Randoms { get; } = typeof(Akka.Util.ThreadLocalRandom)
        .GetField("_rng", BindingFlags.Static | BindingFlags.NonPublic)?.GetValue(null) as ThreadLocal<Random>;

    /// <summary>The counter from which Distributed Data takes its versions. Null: the application lacks that package.</summary>
    public static Lazy<object?> VersionCounter { get; } = new(() => AkkaEntry.FindType($"{Data}.VersionVector", Data)
        ?.GetField("Counter", BindingFlags.Static | BindingFlags.NonPublic)?.GetValue(null));

    /// <summary>
    /// The actor of a probe. Its first argument writes to the probe's channel. Null: the test lacks Akka's TestKit.
    /// </summary>
    public static Type? Probe { get; } = Type.GetType("Akka.TestKit.Internal.InternalTestActor, Akka.TestKit");

    /// <summary>Whether the continuations of an assembly's tasks can run in turn with the actors.</summary>
    public static bool HasShortTasks(string? assembly) => assembly is AkkaEntry.Core or AkkaEntry.Remote or AkkaEntry.Cluster
        or AkkaEntry.Sharding or AkkaEntry.Tools or AkkaEntry.Persistence or Data;

    /// <summary>The temporary actors of a system, by name. They include those that wait for the answer to an Ask.</summary>
    public static ConcurrentDictionary<string, IInternalActorRef> CallersOf(ActorSystem system) =>
        (ConcurrentDictionary<string, IInternalActorRef>)Fields.Read(
            ((ExtendedActorSystem)system).Provider.TempContainer, Callers)!;

    /// <summary>The task of an Ask. Null for other temporary actors.</summary>
    public static Task? AnswerOf(IActorRef caller) =>
        Fields.Read(caller, Answer) is { } source ? source.GetType().GetProperty(nameof(Task))?.GetValue(source) as Task : null;

    /// <summary>The timer of an Ask, from the first continuation of its task. Null: it has none.</summary>
    public static (CancellationTokenSource? Timer, TimeSpan? Timeout) TimeoutOf(Delegate? continuation) =>
        (Fields.Read(continuation?.Target, AskTimer) as CancellationTokenSource,
            Fields.Read(continuation?.Target, AskTimeout) as TimeSpan?);

    /// <summary>
    /// The provider of a variable's value, if that is the actor with which <c>GracefulStop</c> waits, or a closure with it.
    /// </summary>
    public static IActorRefProvider? ProviderOfPromise(object? variable) =>
        variable?.GetType().DeclaringType?.FullName == Promise
            ? Fields.All(variable).OfType<IInternalActorRef>().FirstOrDefault()?.Provider
            : null;

    /// <summary>Akka's own way to add a plugin isn't thread-safe, and doesn't apply to a type that has had an actor.</summary>
    public static void AddPluginForProbes(ActorSystem system, IActorProducerPlugin plugin)
    {
        var resolver = ((ExtendedActorSystem)system).ActorPipelineResolver;
        List<IActorProducerPlugin> plugins = [.. (List<IActorProducerPlugin>)Fields.Read(resolver, Plugins)!, plugin];
        Fields.Find(resolver.GetType(), Plugins)!.SetValue(resolver, plugins);
        ((System.Collections.IDictionary)Fields.Read(resolver, Pipelines)!).Remove(Probe!);
    }

    /// <summary>Which methods of Akka's TestKit have begun a wait for a message.</summary>
    public static (bool ExpectsNone, bool Peeks) KindOfProbesWait(StackTrace callers)
    {
        var types = callers.GetFrames().Select(frame => frame.GetMethod()?.DeclaringType);
        string[] methods =
            [.. types.Where(type => type?.IsNested == true && type.Assembly == Probe!.Assembly).Select(type => type!.Name)];

        // A wait may begin in the continuation of another one, which is then further down in the stack.
        return (methods.Take(2).Any(name => name.Contains("ExpectNoMsg", StringComparison.Ordinal)),
            methods.FirstOrDefault()?.Contains("Peek", StringComparison.Ordinal) == true);
    }

    /// <summary>
    /// Empties the caches of actor references that each thread has for a system. They refer to their own provider, so they would
    /// keep an ended system in memory as long as the thread pool lives.
    /// </summary>
    public static void ReleaseCaches(ActorSystem system)
    {
        var provider = ((ExtendedActorSystem)system).Provider;
        if (Fields.Read(provider, References) is not { } cache || Fields.Read(cache, OfThreads) is not IDisposable used)
            return;

        // A test may still deserialize a reference.
        var empty = Fields.Read(Activator.CreateInstance(cache.GetType(), provider), OfThreads);
        Fields.Find(cache.GetType(), OfThreads)!.SetValue(cache, empty);
        used.Dispose();
    }

    /// <summary>Akka.IO's extension for TCP, with another manager. Its constructor would start the real one.</summary>
    public static TcpExt TcpWith(IActorRef manager)
    {
        var tcp = (TcpExt)RuntimeHelpers.GetUninitializedObject(typeof(TcpExt));
        Fields.Find(typeof(TcpExt), TcpManager)!.SetValue(tcp, manager);
        return tcp;
    }

    /// <summary>The class of a provider.</summary>
    public static string ClassOf(ProviderSelection provider) =>
        typeof(ProviderSelection).GetProperty("Fqn", AkkaEntry.Any)?.GetValue(provider) as string
        ?? throw new NotSupportedException("The TestKit can't read a ProviderSelection of this Akka. Upgrade ActorUdp.");

    /// <summary>The system name and the extensions of an <c>AkkaConfigurationBuilder</c>.</summary>
    public static (string System, List<Type> Extensions) OfBuilder(object builder) =>
        (Fields.Read(builder, "ActorSystemName"), Fields.Read(builder, "Extensions")) is (string system, List<Type> extensions)
            ? (system, extensions)
            : throw new NotSupportedException("CreateHost doesn't work with this version of Akka.Hosting. Upgrade ActorUdp.");

    /// <summary>The system of a <c>PersistenceQuery</c>.</summary>
    public static ActorSystem SystemOfQuery(object query) => Fields.Read(query, QuerySystem) as ActorSystem
        ?? throw new NotSupportedException("The TestKit can't simulate the queries of this Akka. Upgrade ActorUdp.");

    /// <summary>Whether an actor may exist only once in its cluster. Its parent also has helpers.</summary>
    public static bool IsEntityOrSingleton(ActorCell actor) =>
        (actor.Parent as ActorRefWithCell)?.Underlying.Props.Type.FullName is Shard or SingletonManager
        && actor.Self.Path.Name is not ("HandOffStopper" or "RememberEntitiesStore" or ['$', ..]);

    /// <summary>Whether a dispatcher runs the application's actors, and not those of the cluster or the transport.</summary>
    public static bool IsOfApplication(string dispatcher) => dispatcher != "akka.actor.internal-dispatcher"
        && !IsIn(dispatcher, "akka.remote")
        && !dispatcher.StartsWith("actor-udp", StringComparison.Ordinal);

    /// <summary>Whether a class belongs to Akka.Management or to a method of discovery.</summary>
    public static bool IsOfDiscovery(string type) => IsIn(type, "Akka.Management") || IsIn(type, "Akka.Discovery");

    /// <summary>Whether a class is one of Akka's leases, which all need a server.</summary>
    public static bool IsExternalLease(string type) => IsIn(type, "Akka.Coordination") && !IsIn(type, "Akka.Coordination.Tests");

    /// <summary>Whether a class is one of Akka's persistence plugins that need no database.</summary>
    public static bool IsLocalPersistence(string type) => type.Split(',', StringSplitOptions.TrimEntries)
        is [_, AkkaEntry.Persistence or "Akka.Persistence.TestKit", ..];

    /// <summary>Whether a class is one of Akka's persistence plugins that only keep their data in memory.</summary>
    public static bool IsInMemory(string type) => IsLocalPersistence(type) && type.Contains("Memory", StringComparison.Ordinal);

    /// <summary>Whether a class is Akka's default journal.</summary>
    public static bool IsMemoryJournal(string type) =>
        type.Split(',', StringSplitOptions.TrimEntries)
            is [$"{AkkaEntry.Persistence}.Journal.MemoryJournal", AkkaEntry.Persistence, ..];

    public static bool HasStopped(IActorRef actor) => actor is ActorRefWithCell { Underlying.IsTerminated: true };

    /// <summary>The role on whose nodes a region, a singleton's proxy or a router looks for actors. Null: it has none.</summary>
    public static string? RoleOf(Props props)
    {
        var ofRouter = props.RouterConfig.GetType().GetProperty("Settings")?.GetValue(props.RouterConfig);
        var settings =
            props.Arguments.Append(ofRouter).OfType<object>().Where(one => IsIn(one.GetType().FullName!, AkkaEntry.Cluster));
        return settings.Select(one => ValueOf(one, "Role") ?? ValueOf(one, "UseRole")).FirstOrDefault(role => role is [_, ..]);

        static string? ValueOf(object owner, string name) =>
            (Fields.Read(owner, name) ?? Fields.Read(owner, $"<{name}>k__BackingField")) as string;
    }

    /// <summary>Whether a class is one of Akka's persistence plugins for a database.</summary>
    public static bool IsExternalPersistence(string type) =>
        IsIn(type, AkkaEntry.Persistence) && !IsLocalPersistence(type) && !IsIn(type, "Akka.Persistence.Query");

    /// <summary>The sections in which the TestKit replaces an executor or a class that would use real time.</summary>
    public static AkkaFeature Feature(ActorSystem system)
    {
        // By name, because nodes without a cluster needn't have its assembly.
        var provider = system.Settings.ProviderClass;
        var hasCluster = provider.Contains("UdpClusterActorRefProvider", StringComparison.Ordinal);
        var hasRemoting = hasCluster || provider.Contains("UdpRemoteActorRefProvider", StringComparison.Ordinal);
        return new(
            "The virtual time of SimulatedNetwork",
            AkkaEntry.That("the field Akka.Util.ThreadLocalRandom._rng", () => Randoms is not null),
            Section("akka.actor.internal-dispatcher", "type"),
            Section("akka.actor.default-blocking-io-dispatcher", "type"),
            Section("akka.remote.default-remote-dispatcher", "fork-join-executor", hasRemoting),
            Section("akka.remote.backoff-remote-dispatcher", "fork-join-executor", hasRemoting),
            Section("akka.remote.watch-failure-detector", "heartbeat-interval", hasRemoting),
            Section("akka.cluster.failure-detector", "heartbeat-interval", hasCluster),

            AkkaEntry.Member(typeof(ActorProducerPipelineResolver).FullName!, Plugins),
            AkkaEntry.Member(typeof(ActorProducerPipelineResolver).FullName!, Pipelines),

            // LimitSpec in Specs/Applications.
            AkkaEntry.Later($"{Promise} in the closures of its method Apply", AkkaEntry.Core),
            AkkaEntry.Later("the channel of InternalTestActor, the waits for it, and the AsyncLocal of Within", "Akka.TestKit"),

            // RewrittenLimitSpec in Specs/VirtualClock.
            AkkaEntry.Later("the variables stop and max of AwaitAssert and AwaitCondition", "Akka.TestKit"),

            // The_versions_of_Distributed_Data_repeat in Specs/VirtualClock.
            AkkaEntry.Later($"the field {Data}.VersionVector.Counter", Data),

            // A_finished_seed_leaves_no_network_in_memory in Specs/VirtualClock.
            AkkaEntry.Later($"the field {References} of the provider, and its field {OfThreads}", AkkaEntry.Remote),

            // QuerySpec in Specs/VirtualClock.
            AkkaEntry.Later($"the field {QuerySystem} of PersistenceQuery", $"{AkkaEntry.Persistence}.Query"),

            // The_split_brain_resolver_waits_for_virtual_time in Specs/TestKit.
            AkkaEntry.Later("stable-after as the only TimeSpan in the Props of the split-brain resolver", AkkaEntry.Cluster));

        // The TestKit's own keys always exist, so this looks for another key of the section.
        AkkaEntry Section(string path, string key, bool isUsed = true) =>
            AkkaEntry.That($"the section {path}", () => !isUsed || system.Settings.Config.HasPath($"{path}.{key}"));
    }

    private static bool IsIn(string type, string space) => type.TrimStart().StartsWith($"{space}.", StringComparison.Ordinal);
}
