using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Text.RegularExpressions;
using ActorUdp.Configuration;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>
/// Every setting of <c>akka.remote</c> is obeyed or reported. Each entry has a value that differs from the default. A limit is
/// obeyed if ActorUdp allows at least as much.
/// </summary>
public sealed class AkkaSettingsSpec : SettingsSpec
{
    private const string Remote = "akka.remote";

    private static readonly string[] _obeyed =
    [
        // Akka's own code applies these.
        "startup-timeout = 11 s", "command-ack-timeout = 31 s", "enabled-transports = [akka.remote.helios.tcp]",
        "adapters.gremlin = Other", "adapters.trttl = Other",
        "watch-failure-detector.implementation-class = Other", "watch-failure-detector.heartbeat-interval = 2 s",
        "watch-failure-detector.threshold = 11", "watch-failure-detector.max-sample-size = 201",
        "watch-failure-detector.min-std-deviation = 1 s", "watch-failure-detector.acceptable-heartbeat-pause = 11 s",
        "watch-failure-detector.unreachable-nodes-reaper-interval = 2 s", "watch-failure-detector.expected-response-after = 2 s",

        // ActorUdp reads these.
        "shutdown-timeout = 11 s", "flush-wait-on-shutdown = 3 s", "use-passive-connections = off", "untrusted-mode = on",
        "trusted-selection-paths = [\"/user/a\"]", "log-received-messages = on", "log-sent-messages = on",
        "log-remote-lifecycle-events = off", "retry-gate-closed-for = 6 s", "initial-system-message-delivery-timeout = 4 m",
        "use-dispatcher = akka.actor.default-dispatcher", "default-remote-dispatcher.executor = fork-join-executor",
        "default-remote-dispatcher.fork-join-executor.parallelism-min = 1",
        "default-remote-dispatcher.fork-join-executor.parallelism-factor = 1",
        "default-remote-dispatcher.fork-join-executor.parallelism-max = 4",
        "default-remote-dispatcher.channel-executor.priority = low",

        // RaisedLimitsSpec checks these.
        "handshake-timeout = 16 s", "system-message-buffer-size = 30000", "transport-failure-detector.heartbeat-interval = 5 s",
        "transport-failure-detector.acceptable-heartbeat-pause = 5 m",
    ];

    private static readonly string[] _obeyedOfTransport =
    [
        "hostname = 127.0.0.1", "port = 0", "public-hostname = shop", "public-port = 9000", "dns-use-ipv6 = on",
        "connection-timeout = 16 s", "maximum-frame-size = 100 MiB", "send-buffer-size = 8 MiB", "receive-buffer-size = 8 MiB",

        // AkkaTlsSpec checks these.
        "enable-ssl = on", "ssl.suppress-validation = on", "ssl.require-mutual-authentication = off",
        "ssl.validate-certificate-hostname = on", "ssl.certificate.path = a", "ssl.certificate.password = a",
        "ssl.certificate.flags = [exportable]", "ssl.certificate.common-name = a", "ssl.certificate.store-name = a",
        "ssl.certificate.store-location = local-machine", "ssl.certificate.thumbprint = a", "ssl.certificate.thumpbrint = a",
        "ssl.certificate.use-thumbprint-over-file = on", "ssl.certificate.use-thumprint-over-file = on",
    ];

    private static readonly string[] _reported =
    [
        "log-frame-size-exceeding = 1000b", "log-buffer-size-exceeding = 100", "prune-quarantine-marker-after = 1 d",
        "backoff-interval = 1 s", "resend-interval = 1 s", "resend-limit = 100", "system-message-ack-piggyback-timeout = 1 s",
        "gremlin.debug = on", "transport-failure-detector.implementation-class = \"Akka.Remote.DeadlineFailureDetector\"",
        "transport-failure-detector.heartbeat-interval = 1 s", "transport-failure-detector.acceptable-heartbeat-pause = 10 s",
        "backoff-remote-dispatcher.executor = fork-join-executor",
        "backoff-remote-dispatcher.fork-join-executor.parallelism-min = 1",
        "backoff-remote-dispatcher.fork-join-executor.parallelism-max = 1",
        "backoff-remote-dispatcher.channel-executor.priority = high",
        "dot-netty.udp.transport-protocol = tcp", "dot-netty.udp.port = 9000", "helios.udp.port = 9000",
    ];

    private static readonly string[] _reportedOfTransport =
    [
        "log-transport = on", "enforce-ip-family = on",
        "write-buffer-high-water-mark = 1 MiB", "write-buffer-low-water-mark = 1 KiB",
        "batching.enabled = off", "batching.max-pending-writes = 10",
        "enable-backwards-compatibility = on", "enable-pooling = off",
        "tcp-reuse-addr = on", "tcp-keepalive = off", "tcp-nodelay = off", "backlog = 100", "byte-order = big-endian",
        "use-dispatcher-for-io = akka.actor.default-dispatcher",
        "server-socket-worker-pool.pool-size-min = 1", "server-socket-worker-pool.pool-size-factor = 2",
        "server-socket-worker-pool.pool-size-max = 1", "client-socket-worker-pool.pool-size-min = 1",
        "client-socket-worker-pool.pool-size-factor = 2", "client-socket-worker-pool.pool-size-max = 1",
    ];

    // Also reported. A node doesn't start with these values.
    private static readonly string[] _unusable =
    [
        $"{Remote}.quarantine-after-silence = 1 d",
        .. In([Tcp, Helios], ["transport-class = Other", "applied-adapters = [other]", "transport-protocol = udp"]),
    ];

    private static IEnumerable<string> Obeyed => [.. In([Remote], _obeyed), .. In([Tcp, Helios], _obeyedOfTransport)];

    private static IEnumerable<string> Reported => [.. In([Remote], _reported), .. In([Tcp, Helios], _reportedOfTransport)];

    private static HashSet<string> Known => [.. Obeyed.Concat(Reported).Concat(_unusable).Select(KeyOf)];

    [Fact]
    public void Each_setting_of_Remote_conf_is_listed()
    {
        var reference = ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf");
        var keys = Oversights.Settings(reference.GetValue(Remote), $"{Remote}.").Where(found => !found.Value.IsObject());

        Assert.Empty(keys.Select(found => found.Path).Except(Known));
    }

    /// <summary>Remote.conf lacks some keys. So this looks at each text in Akka's code that has the form of a key.</summary>
    [Fact]
    public void Each_setting_that_Akkas_code_reads_is_listed()
    {
        string[] others =
        [
            // Names and values.
            "remoting-terminator", "remote-watcher", "remote-deployment-watcher", "heartbeat-timer", "handshake-timer",
            "associate-retry", "handler.write", "handler.notify", "off-for-windows",
            "little-endian", "big-endian", "local-machine",
            "current-user", "default-key-set", "machine-key-set", "persist-key-set", "user-key-set", "user-protected",

            // Keys outside akka.remote.
            "target.nodes", "use-legacy-behavior", "akka.actor.internal-dispatcher", "akka.actor.default-dispatcher",

            // Keys of Akka's TestTransport, whose transport-class is reported.
            "local-address", "registry-key", "maximum-payload-bytes", "scheme-identifier",
        ];
        using var file = new PEReader(File.OpenRead(typeof(RemoteSettings).Assembly.Location));
        var metadata = file.GetMetadataReader();
        List<string> texts = [];
        for (var text = MetadataTokens.UserStringHandle(1); !text.IsNil; text = metadata.GetNextHandle(text))
            texts.Add(metadata.GetUserString(text));
        var known = Known.Select(key => $".{key}.").ToArray();

        var unknown = texts.Where(text => Regex.IsMatch(text, "^[a-z]+([.-][a-z0-9]+)+$"))
            .Where(text => !known.Any(key => key.Contains($".{text}.", StringComparison.Ordinal))).Except(others);

        Assert.True(!unknown.Any(), $"Unknown keys: {string.Join(' ', unknown)}");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void The_check_names_each_reported_setting() => Assert.All(
        Reported.Concat(_unusable),
        setting => Assert.Contains(
            Check($"actor-udp.path = prefer-udp\n{setting}"), problem => $"{KeyOf(setting)}.".StartsWith(
                $"{problem.Key}.", StringComparison.Ordinal)));

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Tcp)]
    [InlineData(Helios)]
    public async Task A_node_logs_each_reported_setting(string section)
    {
        string[] settings = [.. In([Remote], _reported), .. In([section], _reportedOfTransport)];
        var text = string.Join('\n', settings);

        await AssertLogged(Check(text), text);

        Assert.All(settings, setting => Assert.Contains(
            Check(text), problem => $"{KeyOf(setting)}.".StartsWith($"{problem.Key}.", StringComparison.Ordinal)));
    }

    [Fact]
    public void No_obeyed_setting_is_reported() => Assert.All(
        Obeyed, setting => Assert.DoesNotContain(Check(setting), problem => problem.Severity != ProblemSeverity.Error));

    [Fact]
    public void A_default_in_another_spelling_is_not_reported() => Assert.Empty(Check($$"""
        akka.remote { resend-interval = 2000 ms, log-frame-size-exceeding = false }
        {{Tcp}} { tcp-nodelay = true, write-buffer-high-water-mark = 0, transport-class = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote" }
        """));

    private static IEnumerable<string> In(string[] sections, string[] settings) =>
        sections.SelectMany(section => settings.Select(setting => $"{section}.{setting}"));

    private static string KeyOf(string setting) => setting.Split(' ')[0];
}
