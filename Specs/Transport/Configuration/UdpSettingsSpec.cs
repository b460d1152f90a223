using ActorUdp.Configuration;

namespace ActorUdp.Specs.Transport.Configuration;

/// <summary>Settings are read strictly. Errors contain the key, the value and what is allowed.</summary>
public sealed class UdpSettingsSpec
{
    [Fact]
    public void An_empty_section_gives_the_defaults()
    {
        Assert.Equal(new UdpSettings(), UdpSettings.Create(ConfigurationFactory.Empty));
        Assert.Equal(new UdpSettings(), UdpSettings.CreateFromRoot(ConfigurationFactory.Empty, out _));
        Assert.Equal(new UdpSettings(), UdpSettings.CreateFromRoot("akka { loglevel = OFF }", out _));
    }

    [Fact]
    public void Values_are_read_into_their_properties()
    {
        var settings = UdpSettings.CreateFromRoot(
            """
            actor-udp {
              hostname = "::1", port = 9000, node-name = "n1", advertise = no
              send-socket = shared, batch-io = off, idle-strategy = backoff, congestion-control = fixed, fixed-window = 1.5 MiB
              datagram-size = 1400
              send-queue.control = 128 k
              send-queue { high-watermark = 0.9 }
              acknowledgement { maximum-delay = 250 us, every-packets = 2 }
              restart.within = 2 minutes
            }
            """,
            out var warnings);

        UdpSettings expected = new()
        {
            Hostname = "::1",
            Port = 9000,
            NodeName = "n1",
            Advertise = false,
            SendSocket = SendSocketKind.Shared,
            BatchIo = false,
            IdleStrategy = IdleStrategyKind.Backoff,
            CongestionControl = CongestionControl.Fixed,
            FixedWindow = 1_572_864,
            DatagramSize = 1_400,
            ControlSendQueue = 131_072,
            HighWatermark = 0.9,
            MaximumAckDelay = TimeSpan.FromMicroseconds(250),
            AckEveryPackets = 2,
            RestartWithin = TimeSpan.FromMinutes(2),
        };
        Assert.Equal(expected, settings);
        Assert.Empty(warnings);
    }

    [Theory]
    [InlineData("port = 70000", "actor-udp.port = 70000: must be an integer from 0 to 65535")]
    [InlineData("port = -1", "actor-udp.port = -1: must be an integer from 0 to 65535")]
    [InlineData("port = 9.5", "actor-udp.port = 9.5: must be an integer from 0 to 65535")]
    [InlineData("port = http", "actor-udp.port = http: must be an integer from 0 to 65535")]
    [InlineData("port = \"\"", "actor-udp.port = : must be an integer from 0 to 65535")]
    [InlineData("port = null", "actor-udp.port: is null, but must be an integer from 0 to 65535")]
    [InlineData("port { x = 1 }", "actor-udp.port: is a section, but must be an integer from 0 to 65535")]
    [InlineData("port = [1]", "actor-udp.port: is an array, but must be an integer from 0 to 65535")]
    [InlineData(
        "idle-timeout = 5 parsecs",
        "actor-udp.idle-timeout = 5 parsecs: must be a duration from 200 ms to 24 h. There is no unit parsecs. "
            + "Write one of ms, s, m, h, d")]
    [InlineData("idle-timeout = infinite", "actor-udp.idle-timeout = infinite: must be a duration from 200 ms to 24 h")]
    [InlineData("idle-timeout = -90 s", "actor-udp.idle-timeout = -90 s: must be a duration from 200 ms to 24 h")]
    [InlineData(
        "idle-timeout = 90",
        "actor-udp.idle-timeout = 90: must be a duration from 200 ms to 24 h. The unit is missing, so 90 means 90 ms. "
            + "Write for example 90 s")]
    [InlineData(
        "receive-queue = 4",
        "actor-udp.receive-queue = 4: must be a size from 64 KiB to 1 GiB. The unit is missing, so 4 means 4 B. "
            + "Write for example 4 MiB")]
    [InlineData(
        "receive-queue = 4 MIB",
        "actor-udp.receive-queue = 4 MIB: must be a size from 64 KiB to 1 GiB. There is no unit MIB. "
            + "Write one of B, MiB, MB, KiB, kB")]
    [InlineData("receive-queue = 1 KiB", "actor-udp.receive-queue = 1 KiB: must be a size from 64 KiB to 1 GiB")]
    [InlineData("receive-queue = 100000.5 B", "actor-udp.receive-queue = 100000.5 B: must be a size from 64 KiB to 1 GiB")]
    [InlineData("datagram-size = 1199", "actor-udp.datagram-size = 1199: must be a size from 1200 B to 65507 B")]
    [InlineData("datagram-size = 64 KiB", "actor-udp.datagram-size = 64 KiB: must be a size from 1200 B to 65507 B")]
    [InlineData("ordinary-lanes = 6", "actor-udp.ordinary-lanes = 6: must be a power of two from 1 to 64")]
    [InlineData("ordinary-lanes = 128", "actor-udp.ordinary-lanes = 128: must be a power of two from 1 to 64")]
    [InlineData("bulk-share = 0.6", "actor-udp.bulk-share = 0.6: must be a number from 0.01 to 0.5")]
    [InlineData("bulk-share = NaN", "actor-udp.bulk-share = NaN: must be a number from 0.01 to 0.5")]
    [InlineData("send-socket = both", "actor-udp.send-socket = both: must be connected or shared")]
    [InlineData("send-socket = Connected", "actor-udp.send-socket = Connected: must be connected or shared")]
    [InlineData("send-socket = 1", "actor-udp.send-socket = 1: must be connected or shared")]
    [InlineData("advertise = maybe", "actor-udp.advertise = maybe: must be on or off")]
    [InlineData(
        "hostname = \"\"", "actor-udp.hostname = : must be a host name, an IP address or unix:/path, without a port, not empty")]
    [InlineData(
        "hostname = \"a:9000\"",
        "actor-udp.hostname = a:9000: must be a host name, an IP address or unix:/path, without a port, not empty")]
    [InlineData(
        "hostname = \"[::1]\"",
        "actor-udp.hostname = [::1]: must be a host name, an IP address or unix:/path, without a port, not empty")]
    [InlineData(
        "hostname = \"unix:a\"",
        "actor-udp.hostname = unix:a: must be a host name, an IP address or unix:/path, without a port, not empty")]
    [InlineData(
        "public-hostname = \"unix:/node.sock\"",
        "actor-udp.public-hostname = unix:/node.sock: must be a host name or an IP address, without a port, "
            + "or empty for the bound address")]
    [InlineData(
        "hostname = \"a b\"",
        "actor-udp.hostname = a b: must be a host name, an IP address or unix:/path, without a port, not empty")]
    [InlineData("send-queue = 5", "actor-udp.send-queue = 5: must be a section: { … }")]
    [InlineData("send-queue.control = 5 B", "actor-udp.send-queue.control = 5 B: must be a size from 64 KiB to 1 GiB")]
    public void A_wrong_value_is_refused_with_its_key_and_the_allowed_values(string text, string message) =>
        Assert.Equal(message, Assert.Throws<ConfigurationException>(() => UdpSettings.Create(text)).Message);

    [Fact]
    public void Wrong_values_over_the_reference_configuration_are_refused_too()
    {
        var config = ConfigurationFactory.ParseString("actor-udp { port = 70000 }").WithFallback(UdpSettings.DefaultConfig());

        Assert.Contains(
            "port = 70000",
            Assert.Throws<ConfigurationException>(() => UdpSettings.CreateFromRoot(config, out _)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void All_wrong_values_are_reported_together()
    {
        var message = Assert.Throws<ConfigurationException>(
            () => UdpSettings.Create("port = 70000\nordinary-lanes = 3\nheartbeat-interval = 2 s\nunreachable-timeout = 5 s"))
            .Message;

        Assert.Equal(
            ["actor-udp.ordinary-lanes", "actor-udp.port", "actor-udp.unreachable-timeout"],
            message.Split(Environment.NewLine).Select(line => line[..line.IndexOf(' ', StringComparison.Ordinal)]));
    }

    [Theory]
    [InlineData("")]
    [InlineData("actor-udp.port = 9000")]
    public void A_section_that_is_a_value_is_refused(string fallback)
    {
        var config = ConfigurationFactory.ParseString("actor-udp = 5").WithFallback(ConfigurationFactory.ParseString(fallback));

        Assert.Equal(
            "actor-udp = 5: must be a section: { … }",
            Assert.Throws<ConfigurationException>(() => UdpSettings.CreateFromRoot(config, out _)).Message);
    }

    [Fact]
    public void Unknown_keys_are_warned_about()
    {
        var settings = UdpSettings.Create("prot = 9000", out var warnings);

        Assert.Equal(new UdpSettings(), settings);
        Assert.Equal("actor-udp.prot: unknown key, ignored. Did you mean actor-udp.port?", Assert.Single(warnings).ToString());
    }

    [Fact]
    public void Secrets_are_masked()
    {
        const string secret = "correct-horse-battery-staple";
        var settings = UdpSettings.Create($"reset-secret = {secret}");

        var refusal = Assert.Throws<ConfigurationException>(() => UdpSettings.Create("reset-secret = tooshort")).Message;

        Assert.Equal(secret, settings.ResetSecret);
        Assert.DoesNotContain(secret, settings.ToString(), StringComparison.Ordinal);
        Assert.Contains("reset-secret = (secret)", settings.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("tooshort", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_made_in_code_are_checked_too()
    {
        UdpSettings good = new() { Port = 9000 };
        var bad = good with { Port = 70_000, ClusterId = new string('x', 256), SendSocket = (SendSocketKind)9 };

        good.EnsureValid();
        var message = Assert.Throws<ConfigurationException>(bad.EnsureValid).Message;

        Assert.Throws<ConfigurationException>((good with { NodeName = null! }).EnsureValid);
        Assert.Throws<ConfigurationException>((good with { MaximumCongestionWindow = 1 }).EnsureValid);
        Assert.Equal(3, message.Split(Environment.NewLine).Length);
        Assert.Contains("actor-udp.port = 70000: must be an integer from 0 to 65535", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_configuration_made_from_settings_contains_the_differences_from_the_defaults()
    {
        UdpSettings settings = new()
        {
            Port = 9000,
            ResetSecret = "a\"b\\c ${x} # { } = [ ] \u00e9",
            BulkSendQueue = 1 << 20,
            GiveUpTimeout = TimeSpan.FromSeconds(45),
        };
        var config = settings.ToConfig();

        Assert.Equal(settings, UdpSettings.CreateFromRoot(config, out _));
        Assert.Equal(
            "10.0.0.7",
            UdpSettings.CreateFromRoot(config.WithFallback("actor-udp { hostname = \"10.0.0.7\", port = 1 }"), out _).Hostname);
        Assert.True(new UdpSettings().ToConfig().IsEmpty);
        Assert.Throws<ConfigurationException>(() => new UdpSettings { Port = 70_000 }.ToConfig());
    }
}
