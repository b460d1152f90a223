using ActorUdp.Configuration;
using ActorUdp.Diagnostics;
using Akka.Cluster;
using static ActorUdp.Configuration.ConfigurationProblem;

namespace ActorUdp.Remote.Settings;

/// <summary>Finds the settings that the guide warns about.</summary>
internal static class RiskySettings
{
    private const string StableAfter = "akka.cluster.split-brain-resolver.stable-after";
    private const string Margin = "akka.cluster.down-removal-margin";
    private const string Downing = "akka.cluster.downing-provider-class";
    private const string AutoDown = "akka.cluster.auto-down-unreachable-after";

    // Akka's default.
    private static readonly TimeSpan _margin = TimeSpan.FromSeconds(20);

    // A longer pause is meant for a debugger.
    private static readonly TimeSpan _longestPause = TimeSpan.FromMinutes(5);

    private static string SetMargin => $"Set {Margin} = 20 s ({Manual.At("docs/guide/crashes.md#why-akka-waits")})";

    public static IEnumerable<ConfigurationProblem> Find(Config config, UdpSettings settings, bool hasCluster) =>
    [
        .. hasCluster ? OfCluster(config, settings) : CheckSeedsWithoutCluster(config),
        .. OfPause(config, "akka.remote.watch-failure-detector"),
        .. OfTls(settings),
        .. config.HasPath("phobos")
            ? [Warning("phobos", null, "Phobos and ActorUdp are both providers, and an actor system can only have one")]
            : (ConfigurationProblem[])[],
    ];

    /// <summary>Finds TLS that still accepts plain connections.</summary>
    public static IEnumerable<ConfigurationProblem> OfTls(UdpSettings settings)
    {
        const string Open = "anyone can still send to this node's actors without TLS";
        if (settings.TlsMode is TlsMode.Accept or TlsMode.Use)
        {
            yield return Warning(
                "actor-udp.tls.mode", settings.TlsMode == TlsMode.Use ? "use" : "accept",
                $"{Open}. Continue with the rounds until the mode is require "
                    + $"({Manual.At("docs/guide/security.md#secure-a-running-cluster")})");
        }
        else if (settings is { TlsAcceptPlain: true, TlsEnabled: true, TlsMode: TlsMode.Auto })
        {
            yield return Warning("actor-udp.tls.accept-plain", "on", $"{Open}. Turn it off when all nodes have TLS");
        }
    }

    private static IEnumerable<ConfigurationProblem> CheckSeedsWithoutCluster(Config config)
    {
        if (config.GetStringList(RemoteSettingsValidator.SeedNodes, []).Count > 0)
        {
            yield return Warning(
                RemoteSettingsValidator.SeedNodes, null,
                "has no effect, because the provider has no Akka.Cluster. To join the cluster, set akka.actor.provider = "
                    + "\"ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote\"");
        }
    }

    private static IEnumerable<ConfigurationProblem> OfCluster(Config config, UdpSettings settings)
    {
        var downing = config.HasPath(Downing) ? config.GetString(Downing, "") ?? "" : null;
        if (CheckMargin(config, downing) is { } margin)
            yield return margin;
        if (settings.FastFailover && downing is not null && string.IsNullOrWhiteSpace(downing))
        {
            yield return Warning(
                Downing, "\"\"",
                "fast failover only removes a member whose process has ended. "
                    + "Keep the split-brain resolver for all other failures");
        }
        foreach (var problem in OfPause(config, "akka.cluster.failure-detector"))
            yield return problem;
    }

    /// <param name="config">The configuration.</param>
    /// <param name="downing">The class of the downing provider; null: Akka's default.</param>
    private static ConfigurationProblem? CheckMargin(Config config, string? downing)
    {
        if (AkkaReference.DurationOf(config.GetValue(Margin)) > TimeSpan.Zero)
            return CheckLength(config, Margin);
        if (KeyOfLegacyDowning(config, downing) is { } key)
        {
            return Warning(
                key, config.GetString(key),
                $"this legacy way to down nodes has no margin, so an entity can run on two nodes at once. {SetMargin}");
        }

        // The present resolver takes stable-after if the margin is off or zero.
        var hasResolver = downing is null || downing.Contains("SplitBrainResolver", StringComparison.Ordinal);
        return hasResolver ? CheckLength(config, StableAfter) : null;
    }

    private static ConfigurationProblem? CheckLength(Config config, string key) =>
        AkkaReference.DurationOf(config.GetValue(key)) < _margin
            ? Warning(
                key, config.GetString(key),
                $"a removed node only gets this time to stop its actors, so an entity can run on two nodes at once. {SetMargin}")
            : null;

    /// <summary>The setting that selects Akka's legacy resolver, or its downing after a fixed time; null: none does.</summary>
    private static string? KeyOfLegacyDowning(Config config, string? downing)
    {
        var name = downing?.Split(',')[0].Trim();
        if (name == typeof(SplitBrainResolver).FullName || name == typeof(AutoDowning).FullName)
            return Downing;
        var downsAfterTime = AkkaReference.DurationOf(config.GetValue(AutoDown)) is not null;
        return name == "" && downsAfterTime ? AutoDown : null;
    }

    private static IEnumerable<ConfigurationProblem> OfPause(Config config, string detector)
    {
        var key = $"{detector}.acceptable-heartbeat-pause";
        if (AkkaReference.DurationOf(config.GetValue(key)) > _longestPause)
        {
            yield return Warning(
                key, config.GetString(key), "Akka needs this long to notice a failed machine. Don't use it in production");
        }
    }
}
