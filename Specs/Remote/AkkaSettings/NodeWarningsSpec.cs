using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>A node starts with a doubtful setting, and logs what <c>actorudp check</c> says about it.</summary>
public sealed class NodeWarningsSpec : SettingsSpec
{
    private const string Resolver = "akka.cluster.split-brain-resolver";
    private const string Downing = "akka.cluster.downing-provider-class";
    private const string Legacy = $"{Downing} = \"Akka.Cluster.SplitBrainResolver, Akka.Cluster\"";
    private const string AutoDown = "akka.cluster.auto-down-unreachable-after";

    private static readonly (string Settings, string Message)[] _ofCluster =
    [
        ("actor-udp.give-up-timeout = 120", "give-up-timeout = 120: the unit is missing, so it means 120 ms"),
        ("akka.remote.retry-gate-closed-for = 30", "retry-gate-closed-for = 30: the unit is missing"),
        ($"{Helios}.connection-timeout = 30000", $"{Helios}.connection-timeout = 30000: the unit is missing"),
        ("akka.cluster.sharding { state-store-mode = ddata, handoff-timeout = 60 }", "handoff-timeout = 60: the unit is missing"),
        ($"{Tcp}.publichostname = shop", $"Did you mean {Tcp}.public-hostname?"),
        ("akka.cluster.roles = web", "akka.cluster.roles = web: must be a list"),
        ("actor-udp.trace-message-types = on", "has no effect without actor-udp.traces"),
        ($"{Resolver}.stable-after = 5 s", "Set akka.cluster.down-removal-margin = 20 s"),
        ("akka.cluster.failure-detector.acceptable-heartbeat-pause = 1 h", "Don't use it in production"),
        ($"{Tcp}.maximum-frame-size = 32 MiB, actor-udp.maximum-message-size = 16 MiB", "larger messages become dead letters"),
        ("phobos.monitoring.monitor-mailbox-depth = on", "an actor system can only have one"),
    ];

    [Fact]
    public void Each_doubtful_setting_has_one_message() => Assert.All(_ofCluster, one => Assert.Contains(
        one.Message, $"{Assert.Single(Check(one.Settings, isClustered: true))}", StringComparison.Ordinal));

    [Fact]
    public async Task A_member_logs_them_all()
    {
        var settings = string.Join('\n', _ofCluster.Select(one => one.Settings));
        var problems = Check(settings, isClustered: true);

        Assert.InRange(problems.Length, _ofCluster.Length, int.MaxValue);
        await AssertLogged(problems, settings, isClustered: true);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("akka.cluster.seed-nodes = [\"akka.tcp://shop@127.0.0.1:1\"]", false, "the provider has no Akka.Cluster")]
    [InlineData("actor-udp.tls.mode = use", false, "anyone can still send")]
    [InlineData($"{Tcp}.maximum-frame-size = 8 MiB, actor-udp.send-queue.overflow = 1 MiB", false, "if it has to wait")]
    [InlineData(
        "actor-udp.fast-failover = on, akka.cluster.downing-provider-class = \"\"", true, "Keep the split-brain resolver")]
    [InlineData(Legacy, true, "has no margin")]
    public async Task Other_nodes_log_theirs(string settings, bool isClustered, string message)
    {
        settings = Write("shop", Old) + settings;

        var problem = Assert.Single(Check(settings, isClustered));

        Assert.Contains(message, problem.Message, StringComparison.Ordinal);
        await AssertLogged([problem], settings, isClustered);
    }

    [Theory]
    [InlineData($"{Resolver}.stable-after = 5 s, akka.cluster.down-removal-margin = 20 s", null)]
    [InlineData($"{Resolver}.stable-after = 5 s, akka.cluster.downing-provider-class = \"\"", null)]
    [InlineData($"{Resolver}.stable-after = 5 s, akka.cluster.down-removal-margin = off", $"{Resolver}.stable-after")]
    [InlineData("akka.cluster.down-removal-margin = 2 s", "akka.cluster.down-removal-margin")]
    [InlineData($"{Downing} = \"Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster\"", null)]
    [InlineData($"{Legacy}, akka.cluster.down-removal-margin = 20 s", null)]
    [InlineData($"{Legacy}, akka.cluster.down-removal-margin = 2 s", "akka.cluster.down-removal-margin")]
    [InlineData($"{Legacy}, {Resolver}.stable-after = 30 s", Downing)]
    [InlineData($"{Legacy}, akka.cluster.down-removal-margin = 0 s", Downing)]
    [InlineData($"{Downing} = \"Akka.Cluster.AutoDowning, Akka.Cluster\", {AutoDown} = 10 s", Downing)]
    [InlineData($"{Downing} = \"\", {AutoDown} = 10 s", AutoDown)]
    [InlineData($"{Downing} = \"\", {AutoDown} = off", null)]
    public void The_margin_in_force_counts(string settings, string? key) =>
        Assert.Equal(key, Check(settings, isClustered: true).SingleOrDefault()?.Key);

    [Fact]
    public async Task Settings_that_Akka_reads_cause_no_warning()
    {
        var log = await LogOfStart(
            """
            akka.actor.serializers.proto2 = "Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote"
            akka.remote.default-remote-dispatcher { type = Dispatcher, throughput = 5, dedicated-thread-pool.thread-count = 2 }
            akka.remote.dot-netty.tcp.ssl.certificate { use-thumprint-over-file = off, flags = [exportable] }
            akka.cluster.sharding.distributed-data.gossip-interval = 1 s
            akka.persistence.journal.inmem.recovery-event-timeout = 5 s
            shop.loglevel = 1
            """,
            isClustered: true);

        Assert.DoesNotContain(log, line => line.Level >= LogLevel.WarningLevel);
    }

    /// <summary>Akka.Hosting writes the durations of its options in milliseconds, without a unit.</summary>
    [Theory]
    [InlineData("acceptable-heartbeat-pause = 5000", false)]
    [InlineData("heartbeat-interval = 500", false)]
    [InlineData("acceptable-heartbeat-pause = 120", true)]
    public void With_Akka_Hosting_only_an_unusual_duration_needs_a_unit(string setting, bool warns)
    {
        var config = ConfigurationFactory.ParseString($"akka.cluster.failure-detector.{setting}");

        Assert.Equal(warns, AkkaKeys.Find(config, isHosted: true).Count == 1);
        Assert.Single(AkkaKeys.Find(config));
    }

    [Theory]
    [InlineData("akka.udp://shop@a:1", "Write akka.tcp://shop@a:1")]
    [InlineData("akka.ssl.udp://shop@a:1", "Write akka.tcp://shop@a:1")]
    [InlineData("udp://shop@a:1", "Write akka.tcp://shop@a:1")]
    [InlineData("akka.udp://a:1", "must be an address such as akka.tcp://SYSTEM@HOST:PORT")]
    [InlineData("akka.ssl.tcp://shop@a:1", "Use TLS on all nodes or on none.")]
    public void A_seed_node_with_another_scheme_gets_the_right_one(string seed, string advice)
    {
        var settings = $"akka.cluster.seed-nodes = [\"{seed}\"]";

        var error = Assert.Throws<ConfigurationException>(() => RemoteNode.Start("shop", settings: settings, isClustered: true));

        Assert.EndsWith(advice, error.Message, StringComparison.Ordinal);
        var problem = Assert.Single(Check(settings, isClustered: true));
        Assert.Equal((ProblemSeverity.Error, error.Message), (problem.Severity, $"{problem}"));
    }
}
