using ActorUdp.Configuration;

namespace ActorUdp.Remote.Settings;

/// <summary>Finds the settings of section <c>actor-udp</c> that have no effect on an Akka node.</summary>
internal static class UnusedSettings
{
    /// <summary>Returns the settings in force at a node that starts.</summary>
    public static UdpSettings Apply(LocalNode local, UdpSettings settings)
    {
        if (local.OnlyTcpProtection is not null)
            return settings with { Path = PathKind.Tcp };
        if (settings.Path is PathKind.Auto or PathKind.PreferUdp)
            return settings;
        if (!local.HasTcp)
            return settings with { Path = PathKind.Udp };
        if (settings.Path == PathKind.Udp)
        {
            local.Log.Info("actor-udp.path = udp: Akka's TCP port stays open, but only for nodes without ActorUdp.");
            return settings;
        }
        local.Log.Info("actor-udp.path = tcp: all messages use TCP, and the UDP port stays closed.");

        // Members of each release take a closed UDP port for a part of their proof. Without an idle connection, they have none.
        return settings with { FastFailover = false };
    }

    /// <summary>A warning for each such setting, unless it has its default value.</summary>
    public static IEnumerable<ConfigurationProblem> Find(Config config, bool hasTcp, bool hasCluster, bool hasCertificate)
    {
        // The keys take long to load.
        if (SettingKeys.SectionOf(config) is not { IsEmpty: false } section)
            return [];
        var settings = SettingsReader.Read(section, [], RemoteDefaults.Settings);
        var isTcp = hasTcp && settings.Path == PathKind.Tcp;
        return from key in SettingKeys.All
               let why = WhyUnused(key.Name)
               where why is not null && section.HasPath(key.Name) && key.TextIn(settings) != key.TextIn(RemoteDefaults.Settings)
               select new ConfigurationProblem(
                   ProblemSeverity.Warning, key.FullName, key.TextIn(settings), $"has no effect {why}", ProblemKind.Unverified);

        string? WhyUnused(string key) => key switch
        {
            "path" when !hasTcp && settings.Path == PathKind.Tcp => "without Akka's TCP transport. Messages use UDP",
            "control-maximum-message-size" => "with Akka.Remote. actor-udp.maximum-message-size applies to all lanes",
            "shutdown-flush-timeout" => "on the shutdown of an Akka node. Set akka.remote.flush-wait-on-shutdown",
            "fast-failover" or "lossless-hand-off" or "hold-messages" or "cluster-features" when !hasCluster =>
                "without Akka.Cluster",
            "fast-failover" when isTcp => "with actor-udp.path = tcp, because the proof of a crash needs UDP. Akka's times apply",
            "fast-failover-port" when !settings.FastFailover || !hasCluster || isTcp => "without fast failover",
            "busy-node-patience" when isTcp => "on a blocked thread pool with actor-udp.path = tcp, because TCP needs that pool",
            "send-socket" or "batch-io" or "socket-receive-buffer" or "socket-send-buffer" when isTcp =>
                "with actor-udp.path = tcp, because this node has no UDP socket",
            "grace-period" or "hold-messages" when !settings.LosslessHandOff => "with actor-udp.lossless-hand-off = off",
            "grace-period" when !settings.ClusterFeatures => "with actor-udp.cluster-features = off",
            "trace-message-types" when !settings.Traces => "without actor-udp.traces = on",
            "fixed-window" when settings.CongestionControl != CongestionControl.Fixed =>
                "without actor-udp.congestion-control = fixed",
            _ when !hasCertificate && key.StartsWith("tls.", StringComparison.Ordinal) => "without a certificate",
            _ => null,
        };
    }
}
