using ActorUdp.Configuration;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>A program that reads values from <see cref="UdpSettings.DefaultConfig"/> gets those of 0.8.0.</summary>
public sealed class ReleasedDefaultsSpec
{
    // All keys in akka.hocon of 0.8.0.
    private const string Released = """
        tls.secret-file = ""
        tls.mode = auto
        cluster-id = "default"
        fast-failover = off
        fast-failover-port = 0
        busy-node-patience = off
        grace-period = auto
        give-up-timeout = 30 s
        maximum-message-size = 64 MiB
        send-queue.overflow = 256 MiB
        path = auto
        compression = off
        fast-messages = []
        traces = off
        lossless-hand-off = on
        hold-messages = auto
        trace-message-types = off
        statistics = on
        application-version = 0
        node-name = ""
        reset-secret = ""
        tls.enabled = off
        tls.accept-plain = off
        tls.certificate.path = ""
        tls.certificate.password = ""
        tls.certificate.use-thumbprint-over-file = off
        tls.certificate.thumbprint = ""
        tls.certificate.store-name = ""
        tls.certificate.store-location = current-user
        tls.suppress-validation = off
        tls.require-mutual-authentication = on
        tls.validate-certificate-hostname = off
        tls.trusted-ca = ""
        tls.peer-names = []
        tls.allow-compression = off
        tls.refresh-interval = 10 s
        send-socket = connected
        batch-io = on
        threads = 1
        idle-strategy = blocking
        datagram-size = 1200 B
        maximum-datagram-size = 65507 B
        socket-receive-buffer = 4 MiB
        socket-send-buffer = 4 MiB
        ordinary-lanes = 4
        send-queue.control = 1 MiB
        send-queue.ordinary = 16 MiB
        send-queue.bulk = 16 MiB
        send-queue.replicas = 64 MiB
        send-queue.high-watermark = 0.75
        send-queue.low-watermark = 0.25
        flow-control.initial-window = 256 KiB
        flow-control.maximum-window = 16 MiB
        handshake-timeout = 5 s
        heartbeat-interval = 1 s
        unreachable-timeout = 5 s
        idle-timeout = 90 s
        maximum-inbound-connections = 4096
        maximum-inbound-connections-per-host = 1024
        receive-queue = 4 MiB
        hostname = "127.0.0.1"
        port = 0
        public-hostname = ""
        public-port = 0
        advertise = on
        control-maximum-message-size = 256 KiB
        bulk-share = 0.1
        stream-rate-limit = 1 TiB
        shutdown-flush-timeout = 5 s
        congestion-control = bounded
        fixed-window = 4 MiB
        initial-rtt = 50 ms
        acknowledgement.maximum-delay = 1 ms
        acknowledgement.every-packets = 8
        handshake-retry-interval = 200 ms
        cookie-lifetime = 10 s
        reconnect-backoff.initial = 500 ms
        reconnect-backoff.multiplier = 1.5
        reconnect-backoff.jitter = 0.5
        reconnect-backoff.maximum = 1 s
        restart.maximum = 10
        restart.within = 1 m
        restart.minimum-backoff = 10 ms
        restart.maximum-backoff = 1 s
        """;

    [Fact]
    public void The_reference_has_each_value_of_the_release() => AssertReleasedValues(UdpSettings.DefaultConfig());

    [Fact]
    public async Task An_actor_system_with_the_reference_has_each_value_of_the_release()
    {
        var config = ConfigurationFactory.ParseString("akka.loglevel = OFF, actor-udp.port = 0");
        var system = ActorSystem.Create("reader", config.WithFallback(UdpSettings.DefaultConfig()));
        await system.Terminate();

        AssertReleasedValues(system.Settings.Config);
        Assert.Equal(TimeSpan.FromSeconds(30), system.Settings.Config.GetTimeSpan("actor-udp.give-up-timeout"));
        Assert.Equal(4, system.Settings.Config.GetInt("actor-udp.ordinary-lanes"));
    }

    private static void AssertReleasedValues(Config root)
    {
        var released = ConfigurationFactory.ParseString(Released);
        var section = root.GetConfig("actor-udp");
        var keys = Released.Split('\n').Select(line => line.Split(" = ")[0]);

        Assert.All(keys, key => Assert.Equal(LineOf(released, key), LineOf(section, key)));
    }

    // Akka's methods for numbers, durations and sizes all parse this text.
    private static string LineOf(Config section, string key)
    {
        var value = section.GetValue(key);
        return $"{key} = {(value.IsString() ? value.GetString() : value.ToString())}";
    }
}
