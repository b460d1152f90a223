namespace ActorUdp.Workbench.Parity.Scenarios;

/// <summary>Settings of Akka's reference configuration that programs change. Most nodes have few of them.</summary>
internal static class SettingsDraw
{
    private const string Tcp = "akka.remote.dot-netty.tcp.";

    // The first one is the most common.
    private static readonly string[][] _addresses =
    [
        [$"{Tcp}hostname = \"127.0.0.1\""],
        [$"{Tcp}hostname = localhost"],
        [$"{Tcp}hostname = \"\""],
        [$"{Tcp}hostname = \"0.0.0.0\"", $"{Tcp}public-hostname = localhost"],
        [$"{Tcp}hostname = \"127.0.0.1\"", $"{Tcp}public-hostname = localhost"],
        [$"{Tcp}hostname = localhost", $"{Tcp}dns-use-ipv6 = off", $"{Tcp}enforce-ip-family = on"],
    ];

    // All nodes must have the same.
    private static readonly string[] _common =
    [
        """
        akka.actor.serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
        akka.actor.serialization-bindings."System.Object" = hyperion
        """,
        $"{Tcp}byte-order = big-endian",
        "akka.actor.serialization-settings.json.preserve-object-references = off",
    ];

    private static readonly string[] _own =
    [
        "akka.loglevel = DEBUG",
        "akka.loglevel = ERROR",
        "akka.log-dead-letters = off",
        "akka.actor.serialize-messages = on",
        "akka.actor.debug.unhandled = on",
        "akka.actor.default-dispatcher.executor = thread-pool-executor",
        "akka.actor.default-dispatcher.throughput = 1",
        "akka.actor.ask-timeout = 5s",
        "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off",
        "akka.coordinated-shutdown.run-by-actor-system-terminate = off",
        "akka.remote.log-remote-lifecycle-events = off",
        "akka.remote.log-received-messages = on",
        "akka.remote.log-sent-messages = on",
        "akka.remote.retry-gate-closed-for = 1s",
        "akka.remote.retry-gate-closed-for = 0s",
        "akka.remote.use-dispatcher = akka.actor.default-dispatcher",
        "akka.remote.use-passive-connections = off",
        "akka.remote.flush-wait-on-shutdown = 10s",
        "akka.remote.initial-system-message-delivery-timeout = 30s",
        "akka.remote.resend-interval = 500ms",
        "akka.remote.watch-failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 3s }",
        "akka.remote.watch-failure-detector.acceptable-heartbeat-pause = 5s",
        "akka.remote.transport-failure-detector { heartbeat-interval = 1s, acceptable-heartbeat-pause = 6s }",
        $"{Tcp}batching.enabled = off",
        $"{Tcp}connection-timeout = 5s",
        $"{Tcp}maximum-frame-size = 32000b",
        "akka.remote.dot-netty.tcp { maximum-frame-size = 4m, send-buffer-size = 4m, receive-buffer-size = 4m }",
        $"{Tcp}tcp-reuse-addr = on",
        $"{Tcp}tcp-nodelay = off",
        $"{Tcp}backlog = 10",
        $"{Tcp}server-socket-worker-pool.pool-size-max = 1",
    ];

    // A cluster needs nodes that trust each other.
    private static readonly string[] _untrusted =
    [
        "akka.remote.untrusted-mode = on",
        "akka.remote { untrusted-mode = on, trusted-selection-paths = [\"/user/echo\"] }",
    ];

    private static readonly string[] _cluster =
    [
        "akka.cluster.failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 3s }",
        "akka.cluster.failure-detector.acceptable-heartbeat-pause = 10s",
        "akka.cluster.gossip-interval = 200ms",
        "akka.cluster.use-dispatcher = akka.actor.default-dispatcher",
        "akka.cluster.roles = [shop]",
        "akka.cluster.log-info-verbose = on",
        "akka.cluster.publish-stats-interval = 1s",
        "akka.cluster.run-coordinated-shutdown-when-down = off",
        "akka.cluster.downing-provider-class = \"Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster\"",
    ];

    /// <summary>Draws the settings of each node.</summary>
    public static string[][] Draw(ScenarioRandom random, int nodes, bool isCluster)
    {
        var address = DrawAddress(random);
        string[] common = random.OneIn(5) ? [random.Pick(_common)] : [];
        return [.. Enumerable.Range(0, nodes).Select(_ => (string[])
        [
            .. random.OneIn(6) ? DrawAddress(random) : address,
            .. common,
            .. DrawSome(random, _own),
            .. isCluster ? DrawSome(random, _cluster) : random.OneIn(12) ? [random.Pick(_untrusted)] : [],
        ])];
    }

    private static string[] DrawAddress(ScenarioRandom random) => random.OneIn(2) ? _addresses[0] : random.Pick(_addresses);

    private static string[] DrawSome(ScenarioRandom random, string[] settings) =>
        [.. Enumerable.Range(0, random.Below(3)).Select(_ => random.Pick(settings)).Distinct()];
}
