using ActorUdp.Configuration;
using Akka.Configuration.Hocon;

namespace ActorUdp.Remote.Settings;

/// <summary>
/// Finds the settings of <c>akka.remote</c> that the application has changed, and that messages over UDP don't obey. It is a
/// warning if the application can miss the effect, and a note if the setting only tunes TCP. AkkaSettingsSpec lists all settings.
/// </summary>
internal static class TcpOnlySettings
{
    private const string Remote = "akka.remote";
    private const string NotOnUdp = "has no effect on messages over UDP";
    private const string OnlyDotNetty = $"{NotOnUdp}, or on a node with a secret or a mode";
    private const string Queues = "actor-udp.send-queue limits the waiting messages";

    private static readonly string[] _builtIn =
        [TransportSections.Default, TransportSections.Legacy, "akka.remote.dot-netty.udp", "akka.remote.helios.udp"];

    // ActorUdp's own TCP transport ignores them.
    private static readonly string[] _onlyDotNetty =
    [
        "batching", "client-socket-worker-pool", "enable-backwards-compatibility", "enable-pooling", "log-transport",
        "server-socket-worker-pool", "tcp-reuse-addr", "transport-protocol",
        "use-dispatcher-for-io", "write-buffer-high-water-mark",
        "write-buffer-low-water-mark",
    ];

    /// <summary>Whether a section changes a setting that only DotNetty has.</summary>
    public static bool TunesDotNetty(Config config, string section) => ItemsOf(config, section)
        .Any(item => _onlyDotNetty.Contains(item.Key) && IsChanged($"{TransportSections.Default}.{item.Key}", item.Value));

    /// <param name="config">The configuration as it is written, with the defaults of Akka.Remote.</param>
    /// <param name="path">The value of <c>actor-udp.path</c>.</param>
    public static IEnumerable<ConfigurationProblem> Find(Config config, PathKind path)
    {
        var enabled = TransportSections.Names(config);
        var hasDotNetty = enabled.Any(section => TransportSections.IsDotNetty(config, section));
        var general = from item in ItemsOf(config, Remote)
                      where IsChanged($"{Remote}.{item.Key}", item.Value)
                      select OfRemote(item.Key, item.Value);
        var transports = from section in enabled.Union(_builtIn)
                         from item in ItemsOf(config, section)
                         let usual = section.EndsWith(".udp", StringComparison.Ordinal) && item.Key == "transport-protocol"
                             ? "akka.remote.dot-netty.udp"
                             : TransportSections.Default
                         where IsChanged($"{usual}.{item.Key}", item.Value)
                         select enabled.Contains(section) || (section == TransportSections.Legacy && hasDotNetty)
                             ? OfTransport(config, section, item.Key, item.Value, path)
                             : OfDisabled(config, section, item.Key, item.Value);
        return general.Concat(transports).OfType<ConfigurationProblem>();
    }

    private static ConfigurationProblem? OfRemote(string name, HoconValue value)
    {
        var (key, text) = ($"{Remote}.{name}", AkkaReference.TextOf(value));
        return name switch
        {
            "log-frame-size-exceeding" => ConfigurationProblem.Warning(key, text, $"{NotOnUdp}, so their sizes aren't logged"),
            "log-buffer-size-exceeding" when text is not ("off" or "false") =>
                ConfigurationProblem.Warning(key, text, $"{NotOnUdp}. {Queues}"),
            "prune-quarantine-marker-after" => ConfigurationProblem.Warning(
                key, text, $"{NotOnUdp}. A node remembers the last 10,000 processes that it has quarantined"),
            "transport-failure-detector"
                when value.GetObject()?.Items.Any(item => !IsKept($"{key}.{item.Key}", item.Value)) == true =>
                ConfigurationProblem.Note(
                    key, null, $"{NotOnUdp}, except that longer times raise the default of actor-udp.give-up-timeout"),
            "log-buffer-size-exceeding" or "backoff-interval" or "backoff-remote-dispatcher" or "gremlin" or "resend-interval"
                or "resend-limit" or "system-message-ack-piggyback-timeout" => ConfigurationProblem.Note(key, text, NotOnUdp),
            _ => null,
        };

        static bool IsKept(string key, HoconValue value) => !IsChanged(key, value)
            || (AkkaReference.Core.Defaults.TryGetValue(key, out var usual)
                && AkkaReference.DurationOf(value) > AkkaReference.DurationOf(usual));
    }

    private static ConfigurationProblem? OfTransport(Config config, string section, string name, HoconValue value, PathKind path)
    {
        // With auto, such a node only uses TCP.
        var isBypassed = path is PathKind.Udp or PathKind.PreferUdp;
        var (key, text) = ($"{section}.{name}", AkkaReference.TextOf(value));
        var isLegacy = section == TransportSections.Legacy;
        if (isLegacy && !TransportSections.IsOverridden(name) && !TransportSections.Names(config).Contains(section))
        {
            return ConfigurationProblem.Note(
                key, text, $"has no effect, because Akka only reads it in {TransportSections.Default}");
        }
        if (name == "applied-adapters")
        {
            return !isBypassed || config.GetStringList(key, []).All(adapter => TcpProtection.IsTestAdapter(config, adapter))
                ? null
                : ConfigurationProblem.Warning(key, text, $"{NotOnUdp}, except for Akka's adapters trttl and gremlin");
        }
        if (!isLegacy && !TransportSections.IsDotNetty(config, section))
        {
            return isBypassed && name == "transport-class" && RemoteDefaults.IsTcp(config.GetConfig(section))
                ? ConfigurationProblem.Warning(
                    key, text, "messages between nodes with ActorUdp use UDP instead of this transport")
                : null;
        }
        if (!isLegacy && TransportSections.IsOverridden(name)
            && config.GetValue($"{TransportSections.Legacy}.{name}") is { } legacy
            && text is not null && text != AkkaReference.TextOf(legacy))
        {
            return ConfigurationProblem.Warning(
                key, text, $"has no effect, because {TransportSections.Legacy}.{name} overrides it");
        }
        return name switch
        {
            "log-transport" => ConfigurationProblem.Warning(key, text, OnlyDotNetty),
            "enforce-ip-family" => ConfigurationProblem.Note(
                key, text, $"{NotOnUdp}. If a host name lacks the preferred kind of address, they use the other kind"),
            "write-buffer-high-water-mark" or "write-buffer-low-water-mark" =>
                ConfigurationProblem.Note(key, text, $"{OnlyDotNetty}. {Queues}"),
            _ when _onlyDotNetty.Contains(name) => ConfigurationProblem.Note(key, text, OnlyDotNetty),
            "backlog" or "byte-order" or "tcp-keepalive" or "tcp-nodelay" => ConfigurationProblem.Note(key, text, NotOnUdp),
            _ => null,
        };
    }

    /// <summary>A node without TCP keeps the limits of DotNetty's section, and may have the same address.</summary>
    private static ConfigurationProblem? OfDisabled(Config config, string section, string name, HoconValue value)
    {
        var text = AkkaReference.TextOf(value);
        var isKept = section is TransportSections.Default or TransportSections.Legacy && (OwnSection.IsAddress(name)
            ? text == (AkkaReference.TextOf(config.GetValue($"{TransportSections.Names(config)[0]}.{name}")) ?? "0")
            : name is "maximum-frame-size" or "send-buffer-size"
                or "receive-buffer-size" or "connection-timeout" or "dns-use-ipv6");
        return isKept
            ? null
            : ConfigurationProblem.Note(
                $"{section}.{name}", text, $"has no effect, because {TransportSections.Enabled} lacks this transport");
    }

    private static Dictionary<string, HoconValue> ItemsOf(Config config, string section) =>
        config.GetValue(section)?.GetObject()?.Items ?? [];

    private static bool IsChanged(string key, HoconValue value) => value.GetObject() is { } section
        ? section.Items.Any(item => IsChanged($"{key}.{item.Key}", item.Value))
        : !AkkaReference.Core.IsDefault(key, value);
}
