using System.Globalization;
using ActorUdp.Cli.Checks;
using ActorUdp.Configuration;
using ActorUdp.Remote;
using ActorUdp.Remote.Settings;
using Akka.Actor.Setup;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>Reading settings and writing them back changes nothing, whatever defaults the node has.</summary>
public sealed class WrittenBackSettingsSpec
{
    private const string RaisedLimits = """
        akka.remote.dot-netty.tcp { maximum-frame-size = 100 MiB, send-buffer-size = 8 MiB, receive-buffer-size = 8 MiB }
        akka.remote.system-message-buffer-size = 20000
        """;

    public static TheoryData<string> Keys => [.. SettingKeys.All.Select(key => key.Name)];

    // Akka's address, its limits and its TLS settings change defaults.
    private static UdpSettings[] Defaults { get; } =
    [
        new(),
        new RaisedLimits(RaisedLimits).Apply(RemoteDefaults.Settings) with
        {
            Hostname = "10.0.0.7",
            Port = 9000,
            PublicHostname = "shop",
            PublicPort = 9001,
            TlsEnabled = true,
            TlsSuppressValidation = true,
            TlsRequireMutualAuthentication = false,
            TlsValidateCertificateHostname = true,
        },
    ];

    [Fact]
    public void A_copy_of_the_reference_changes_no_default()
    {
        var copy = UdpSettings.DefaultConfig();

        AssertSameMeaning(Config.Empty, ReferenceFile.Parse());
        AssertSameMeaning(Config.Empty, copy);
        AssertSameMeaning(Config.Empty, UdpSettings.CreateFromRoot(copy, out _).ToConfig());
    }

    [Fact]
    public async Task A_node_starts_with_a_copy_of_the_reference_and_keeps_its_timeouts()
    {
        var config = ConfigurationFactory.ParseString($"""
            akka.actor.provider = "{typeof(UdpRemoteActorRefProvider).AssemblyQualifiedName}"
            akka.loglevel = OFF
            akka.remote.dot-netty.tcp.hostname = 127.0.0.1
            akka.remote.dot-netty.tcp.port = {Ports.Reserve()}
            """).WithFallback(UdpSettings.DefaultConfig());
        var system = ActorSystem.Create("copy", config);
        var settings = UdpTransport.Get(system).Settings;
        var remoting = ((UdpRemoteActorRefProvider)((ExtendedActorSystem)system).Provider).RemoteSettings;
        await system.Terminate();

        Assert.Equal((TimeSpan.FromMinutes(2), 16), (settings.GiveUpTimeout, settings.OrdinaryLanes));
        Assert.Equal(
            15 * MonotonicNanos.PerSecond, RemoteDefaults.TimeoutsOf(config, remoting, new(system.Settings.Config)).Answer);
    }

    [Fact]
    public void A_value_above_the_reference_stays_a_choice()
    {
        Config written = "actor-udp { give-up-timeout = 30 s, send-queue.ordinary = 16 MiB, tls.enabled = off }";

        AssertSameMeaning(written, written.WithFallback(UdpSettings.DefaultConfig()));
    }

    [Fact]
    public void A_copy_of_the_reference_lets_the_timeouts_rise_with_those_of_Akka()
    {
        Config longTimeouts = "akka.remote.initial-system-message-delivery-timeout = 10 m";

        var settings = new RaisedLimits(longTimeouts.WithFallback(UdpSettings.DefaultConfig())).Apply(RemoteDefaults.Settings);

        Assert.Equal(TimeSpan.FromMinutes(10), settings.GiveUpTimeout);
    }

    [Theory]
    [InlineData("hostname = 127.0.0.1")]
    [InlineData("port = 0")]
    [InlineData("public-hostname = \"\", public-port = 0")]
    public async Task A_node_starts_with_settings_that_have_read_a_default_of_the_address(string section)
    {
        var config = UdpSettings.Create(section).ToConfig().WithFallback($"""
            akka.actor.provider = "{typeof(UdpRemoteActorRefProvider).AssemblyQualifiedName}"
            akka.loglevel = OFF
            akka.remote.dot-netty.tcp.hostname = 127.0.0.1
            akka.remote.dot-netty.tcp.port = {Ports.Reserve()}
            """);

        Assert.Null(await Record.ExceptionAsync(() => ActorSystem.Create("read", config).Terminate()));
    }

    [Fact]
    public void A_copy_of_the_reference_keeps_a_node_without_an_address_on_loopback()
    {
        Assert.True(LocalMode.Applies(ActorSystemSetup.Empty, UdpSettings.DefaultConfig()));
    }

    [Fact]
    public void The_check_takes_a_cluster_with_a_copy_of_the_reference_for_a_cluster()
    {
        Config cluster = "akka.actor.provider = cluster";

        Assert.True(NodeFile.UsesActorUdp(cluster.WithFallback(UdpSettings.DefaultConfig())));
    }

    [Theory]
    [MemberData(nameof(Keys))]
    public void A_setting_keeps_its_meaning_also_with_the_value_of_a_default(string name)
    {
        var key = SettingKeys.All.Single(one => one.Name == name);

        // An Akka node refuses an address, so only the defaults of channels count for it.
        var nodes = OwnSection.IsAddress(name) ? Defaults[..1] : Defaults;
        foreach (var node in Defaults)
        {
            var value = key.ValueIn(node);
            Config written = $"{key.FullName} = {key.Kind.Format(value)}";
            var read = UdpSettings.CreateFromRoot(written, out _);

            AssertSameMeaning(written, (read with { }).ToConfig(), nodes);

            // .NET's configuration must not leave a protection empty.
            if (ProtectionKeys.All.Contains(name) && AsInDotNet(value) == "")
                continue;
            foreach (var spelling in (string[])[key.Property.Name, name.Replace('.', ':')])
                AssertSameMeaning(written, UdpSettings.Bind([new(spelling, AsInDotNet(value))]).ToConfig(), nodes);
        }
    }

    [Fact]
    public void A_default_that_has_followed_a_setting_stays_a_default()
    {
        Config written = "actor-udp.unreachable-timeout = 40 s";

        AssertSameMeaning(written, UdpSettings.CreateFromRoot(written, out _).ToConfig());
    }

    [Fact]
    public void Only_a_long_wait_that_is_chosen_is_on()
    {
        var bound = UdpSettings.Bind(
            [new("Port", "9000"), new("SendQueue", null), new("FastMessages:1", "b"), new("FastMessages:0", "a")]);
        var chosen = UdpSettings.Bind([new("HoldMessages", "True"), new("GracePeriod", "00:00:30")]) with
        {
            Platform = Platform.Container,
        };

        Assert.Equal(new UdpSettings { Port = 9000, FastMessages = ["a", "b"] }, bound);
        Assert.Equal((false, false), (bound.HoldsMessagesLong, bound.WaitsForBacklogs));
        Assert.Equal((true, true), (chosen.HoldsMessagesLong, chosen.WaitsForBacklogs));
    }

    [Theory]
    [InlineData("ActorUdp:Port", "9000", "ActorUdp: is no setting")]
    [InlineData("Port", "70000", "Port = 70000")]
    [InlineData("Threads:0", "1", "Threads")]
    [InlineData("cluster-id", "other", "is also set as")]
    public void Bind_refuses_what_it_cant_use(string name, string value, string expected)
    {
        var thrown = Assert.Throws<ConfigurationException>(() => UdpSettings.Bind([new("ClusterId", "shop"), new(name, value)]));

        Assert.Contains(expected, thrown.Message, StringComparison.Ordinal);
    }

    private static string AsInDotNet(object value) =>
        value is TextList ? "" : Convert.ToString(value, CultureInfo.InvariantCulture)!;

    private static void AssertSameMeaning(Config expected, Config actual, UdpSettings[]? nodes = null)
    {
        foreach (var defaults in nodes ?? Defaults)
            Assert.Equal(MeaningOf(expected, defaults), MeaningOf(actual, defaults));
    }

    // A value that suits one node may conflict with the defaults of another.
    private static string MeaningOf(Config config, UdpSettings defaults)
    {
        List<ConfigurationProblem> problems = [];
        var settings = SettingsReader.ReadRoot(config, problems, defaults, out _);
        return $"{settings}\n{string.Join('\n', problems)}";
    }
}
