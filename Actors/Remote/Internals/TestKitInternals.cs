using System.Reflection;

namespace ActorUdp.Remote.Internals;

/// <summary>
/// What the virtual time of ActorUdp.TestKit uses of Akka's internals. That package doesn't reference this one, so it compiles
/// this file and <see cref="AkkaFeature"/>, too.
/// </summary>
internal static class TestKitInternals
{
    /// <summary>Akka's random number generator of each thread. Null: this Akka has none.</summary>
    public static ThreadLocal<Random>? Randoms { get; } = typeof(Akka.Util.ThreadLocalRandom)
        .GetField("_rng", BindingFlags.Static | BindingFlags.NonPublic)?.GetValue(null) as ThreadLocal<Random>;

    /// <summary>Whether the continuations of an assembly's tasks can run in turn with the actors.</summary>
    public static bool HasShortTasks(string? assembly) => assembly is AkkaEntry.Core or AkkaEntry.Remote or AkkaEntry.Cluster
        or AkkaEntry.Sharding or AkkaEntry.Tools or AkkaEntry.Persistence or "Akka.DistributedData";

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

            // The_split_brain_resolver_waits_for_virtual_time in Specs/TestKit.
            AkkaEntry.Later("stable-after as the only TimeSpan in the Props of the split-brain resolver", AkkaEntry.Cluster));

        // The TestKit's own keys always exist, so this looks for another key of the section.
        AkkaEntry Section(string path, string key, bool isUsed = true) =>
            AkkaEntry.That($"the section {path}", () => !isUsed || system.Settings.Config.HasPath($"{path}.{key}"));
    }
}
