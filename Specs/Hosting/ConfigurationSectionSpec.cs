using System.Text;
using ActorUdp.Configuration;
using ActorUdp.TestKit;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Hosting;

/// <summary>Settings from appsettings.json and environment variables.</summary>
public sealed class ConfigurationSectionSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("""{ "ActorUdp": { "MaximumMessageSize": "1 MiB" } }""", "maximum-message-size = 1 MiB")]
    [InlineData("""{ "ActorUdp": { "MaximumMessageSize": 1048576 } }""", "maximum-message-size = 1 MiB")]
    [InlineData("""{ "ActorUdp": { "maximum-message-size": "1 MiB" } }""", "maximum-message-size = 1 MiB")]
    [InlineData("""{ "actorudp": { "MAXIMUM_MESSAGE_SIZE": "1 MiB" } }""", "maximum-message-size = 1 MiB")]
    [InlineData("""{ "ActorUdp": { "SendQueue": { "Overflow": "2 MiB" } } }""", "send-queue.overflow = 2 MiB")]
    [InlineData("""{ "ActorUdp": { "send-queue.overflow": "2 MiB" } }""", "send-queue.overflow = 2 MiB")]
    [InlineData("""{ "ActorUdp": { "HeartbeatInterval": "500 ms" } }""", "heartbeat-interval = 500 ms")]
    [InlineData("""{ "ActorUdp": { "HeartbeatInterval": "00:00:00.5" } }""", "heartbeat-interval = 500 ms")]
    [InlineData("""{ "ActorUdp": { "BatchIo": false } }""", "batch-io = off")]
    [InlineData("""{ "ActorUdp": { "BatchIo": "off" } }""", "batch-io = off")]
    [InlineData("""{ "ActorUdp": { "BulkShare": 0.25 } }""", "bulk-share = 0.25")]
    [InlineData("""{ "ActorUdp": { "IdleStrategy": "Backoff" } }""", "idle-strategy = backoff")]
    [InlineData(
        """{ "ActorUdp": { "Tls": { "Certificate": { "StoreLocation": "LocalMachine" } } } }""",
        "tls.certificate.store-location = local-machine")]
    [InlineData(
        """{ "ActorUdp": { "ThreadSafeSerializers": ["json", "bytes"] } }""", "thread-safe-serializers = [\"json\", \"bytes\"]")]
    [InlineData("""{ "ActorUdp": { "FastMessages": [] } }""", "fast-messages = []")]
    [InlineData("""{ "ActorUdp": { "NodeName": "a \"b\" \\ # ${c}" } }""", "node-name = \"a \\\"b\\\" \\\\ # ${c}\"")]
    public async Task Values_may_be_written_as_in_NET_or_as_in_HOCON(string json, string line) =>
        Assert.Contains($"actor-udp.{line}", $"{await Settings(Json(json))}".Split(Environment.NewLine));

    [Fact]
    public async Task Environment_variables_override_the_file()
    {
        // The name is unique, because other specs run in this process.
        const string Variable = "ConfigurationSectionSpec_ActorUdp__NodeName";
        Environment.SetEnvironmentVariable(Variable, "till");
        try
        {
            IConfiguration configuration = new ConfigurationBuilder()
                .AddConfiguration(Json("""{ "ActorUdp": { "NodeName": "shop", "ClusterId": "paris" } }"""))
                .AddEnvironmentVariables("ConfigurationSectionSpec_")
                .Build();
            var settings = await Settings(configuration);
            Assert.Equal(("till", "paris"), (settings.NodeName, settings.ClusterId));
        }
        finally
        {
            Environment.SetEnvironmentVariable(Variable, null);
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("{}")]
    [InlineData("""{ "ActorUdp": {} }""")]
    [InlineData("""{ "ActorUdp": null }""")]
    [InlineData("""{ "ActorUdp": { "Tls": {} } }""")]
    public async Task Without_settings_all_have_their_defaults(string json)
    {
        UdpSettings expected, actual;
        await using (var node = await HostedNode.Start(akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp()))
            expected = UdpTransport.Get(node.System).Settings;
        actual = await Settings(Json(json));
        Assert.Equal(expected with { Port = 0, PublicPort = 0 }, actual with { Port = 0, PublicPort = 0 });
    }

    [Fact]
    public async Task The_section_overrides_HOCON_and_code_overrides_the_section()
    {
        IConfiguration configuration = Json("""{ "ActorUdp": { "NodeName": "section", "ClusterId": "default" } }""");
        await using var node = await HostedNode.Start(akka => akka
            .AddHocon("actor-udp { cluster-id = hocon, give-up-timeout = 1 m }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .WithActorUdp(configuration.GetSection("ActorUdp"))
            .WithActorUdp(settings => settings with { NodeName = "code" }));

        var settings = UdpTransport.Get(node.System).Settings;
        Assert.Equal(
            ("code", "default", TimeSpan.FromMinutes(1)), (settings.NodeName, settings.ClusterId, settings.GiveUpTimeout));
    }

    [Theory]
    [InlineData("""{ "MaximumMessageSize": "big" }""", "ActorUdp:MaximumMessageSize = big: must be a size from ")]
    [InlineData("""{ "maximum-message-size": "big" }""", "ActorUdp:maximum-message-size = big: must be a size from ")]
    [InlineData("""{ "HeartbeatInterval": "-00:00:01" }""", "ActorUdp:HeartbeatInterval = -00:00:01: must be a duration from ")]
    [InlineData(
        """{ "IdleTimeout": 90 }""",
        "ActorUdp:IdleTimeout = 90: must be a duration from 200 ms to 24 h. The unit is missing, so 90 means 90 ms. "
            + "Write for example 90 s")]
    [InlineData("""{ "GracePeriod": "1m30s" }""", "to 1 h. Write one number and one unit, for example 90 s")]
    [InlineData("""{ "BatchIo": 1 }""", "ActorUdp:BatchIo = 1: must be true or false")]
    [InlineData("""{ "OrdinaryLanes": null }""", "ActorUdp:OrdinaryLanes: is null, but must be ")]
    [InlineData("""{ "OrdinaryLanes": [4] }""", "ActorUdp:OrdinaryLanes: is an array, but must be ")]
    [InlineData("""{ "OrdinaryLanes": { "Count": 4 } }""", "ActorUdp:OrdinaryLanes: is a section, but must be ")]
    [InlineData("""{ "Tls": true }""", "ActorUdp:Tls = True: must be a section")]
    [InlineData("""{ "Tls": { "PeerNames": "a" } }""", "ActorUdp:Tls:PeerNames = a: must be a list of texts")]
    [InlineData("""{ "ResetSecret": "short" }""", "ActorUdp:ResetSecret = (secret): must be text of at least 16 characters")]
    [InlineData(
        """{ "Port": 9000 }""", "ActorUdp:Port = 9000: is not allowed, because ActorUdp uses the address of WithRemoting.")]
    [InlineData("""{ "NodeName": "a", "node-name": "b" }""", ": is also set as ActorUdp:")]
    [InlineData(
        """{ "HeartbeatInterval": "2 s", "UnreachableTimeout": "5 s" }""",
        "ActorUdp:UnreachableTimeout = 5 s: must be more than 3 × HeartbeatInterval; ")]
    [InlineData(
        """{ "SendQueue": { "low-watermark": 0.8, "HighWatermark": 0.75 } }""",
        "ActorUdp:SendQueue:low-watermark = 0.8: must be less than SendQueue:HighWatermark (SendQueue:HighWatermark = 0.75)")]
    [InlineData("""{ "Tls": { "PeerNames": [] } }""", "ActorUdp:Tls:PeerNames: is empty")]
    [InlineData(
        """{ "Tls": { "TrustedCas": "a" } }""",
        "ActorUdp:Tls:TrustedCas: unknown key, so this node wouldn't use TLS as intended")]
    [InlineData(
        """{ "Tls": { "Enabled": true } }""",
        "ActorUdp:Tls:Certificate:Path = \"\": must be a folder with tls.crt, tls.key and ca.crt")]
    public void Errors_name_the_key_as_it_is_written(string section, string error)
    {
        var e = Assert.Throws<ConfigurationException>(
            () => Configure(Json($$"""{ "ActorUdp": {{section}} }""").GetSection("ActorUdp")));

        Assert.Contains(error, e.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("actor-udp", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_text_in_place_of_the_section_is_an_error()
    {
        var e = Assert.Throws<ConfigurationException>(() => Configure(Json("""{ "ActorUdp": "on" }""").GetSection("ActorUdp")));
        Assert.Contains("ActorUdp = on: must be a section", e.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_whole_configuration_is_not_a_section() => Assert.Throws<ArgumentException>(() => Configure(Json("{}")));

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(
        """{ "MaximumMesageSize": 1 }""",
        "ActorUdp:MaximumMesageSize: unknown key, ignored. Did you mean ActorUdp:MaximumMessageSize?")]
    [InlineData(
        """{ "Tls": { "RefreshIntervall": "1 s" } }""",
        "ActorUdp:Tls:RefreshIntervall: unknown key, ignored. Did you mean ActorUdp:Tls:RefreshInterval?")]
    [InlineData("""{ "Cats": { "and \"dogs\"": 1 } }""", "ActorUdp:Cats: unknown key, ignored")]
    [InlineData("""{ "GracePeriod": "00:30" }""", "two parts are hours and minutes, so it means 30 minutes. Write 30 s or 30 m")]
    public async Task Unknown_keys_and_doubtful_values_are_logged(string section, string warning)
    {
        Warnings? log = null;
        await using var node = await HostedNode.Start(akka => akka
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .AddHocon(Warnings.Settings, HoconAddMode.Prepend)
            .AddStartup((system, _) => log = new Warnings(system))
            .WithActorUdp(Json($$"""{ "ActorUdp": {{section}} }""").GetSection("ActorUdp")));

        await log!.Contain(warning);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(null)]
    [InlineData("bundle")]
    public async Task TLS_applies_to_UDP_and_TCP(string? trustedCa)
    {
        using var folder = new TempFolder();
        using var authority = new CertificateAuthority("shop");
        using var certificate = authority.Issue("node", ["127.0.0.1"]);
        File.WriteAllText(folder["tls.crt"], CertificateAuthority.ExportPem(certificate));
        File.WriteAllText(folder["tls.key"], CertificateAuthority.ExportKeyPem(certificate));
        File.WriteAllText(folder[trustedCa ?? "ca.crt"], CertificateAuthority.ExportPem(authority.Certificate));
        IConfiguration configuration = new ConfigurationBuilder().AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["ActorUdp:Tls:Enabled"] = "True",
            ["ActorUdp:Tls:Certificate:Path"] = folder.Path,
            ["ActorUdp:Tls:PeerNames:0"] = "node",
        }).AddInMemoryCollection(trustedCa is null ? [] : [new("ActorUdp:Tls:TrustedCa", folder[trustedCa])]).Build();
        Task<HostedNode> Start() => HostedNode.Start(
            akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp(configuration.GetSection("ActorUdp")));

        await using HostedNode a = await Start(), b = await Start();

        await a.Reach(b);
        await a.HasPath(b, RemotePath.Udp);
        Assert.Equal("akka.ssl.tcp", a.Address.Protocol);
        Assert.Equal(["node"], UdpTransport.Get(a.System).Settings.TlsPeerNames);
    }

    private static IConfigurationRoot Json(string json) =>
        new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json))).Build();

    private static void Configure(IConfiguration section) =>
        new AkkaConfigurationBuilder(new ServiceCollection(), "shop").WithActorUdp(section);

    private static async Task<UdpSettings> Settings(IConfiguration configuration)
    {
        await using var node = await HostedNode.Start(
            akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp(configuration.GetSection("ActorUdp")));
        return UdpTransport.Get(node.System).Settings;
    }
}
