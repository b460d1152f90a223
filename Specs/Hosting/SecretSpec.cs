using System.Diagnostics.Metrics;
using ActorUdp.Configuration;
using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Specs.Hosting;

/// <summary>Secrets and modes with Akka.Hosting.</summary>
public sealed class SecretSpec
{
    private readonly string _secret = Secret.Create();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_secret_from_the_configuration_keeps_the_address_stays_out_of_HOCON_and_is_read_again()
    {
        var section = Section("Tls:Secret", _secret);
        await using var a = await Start(options => options.Configuration = section);
        await using var b = await Start(options => options.Tls = TlsOptions.FromSecret(() => _secret));
        var tls = UdpTransport.Get(a.System).Core.Services.Tls!;

        await a.Reach(b);
        section["Tls:Secret"] = $"{_secret} {Secret.Create()}";
        tls.Refresh();
        tls.Refresh();

        Assert.Equal(("akka.tcp", TlsMode.Require), (a.Address.Protocol, tls.Node.Mode));
        Assert.False(SecretText.IsIn($"{a.System.Settings} {UdpTransport.Get(a.System).Settings}"));
        await Eventually.Holds(() => tls.Authorities.Keys.Count == 2, () => $"{tls.Keys}");
    }

    [Theory]
    [InlineData("Tls:Secret", "", "ActorUdp:Tls:Secret: it is empty")]
    [InlineData("Tls:SecretFile", null, "Its key is ActorUdp:Tls:Secret")]
    [InlineData("Tls:SecretFil", "shop.secret", "Did you mean ActorUdp:Tls:SecretFile?")]
    [InlineData("SecretFile", "shop.secret", "Did you mean ActorUdp:Tls:SecretFile?")]
    [InlineData("Tsl:SecretFile", "shop.secret", "Did you mean ActorUdp:Tls:SecretFile?")]
    [InlineData("TslMode", "Require", "Did you mean ActorUdp:Tls:Mode?")]
    [InlineData("Secret", null, "Its key is ActorUdp:Tls:Secret")]
    public async Task A_mistake_does_not_start_a_node_without_TLS(string key, string? value, string cause)
    {
        var error = await Assert.ThrowsAsync<ConfigurationException>(
            () => Start(options => options.Configuration = Section(key, value ?? _secret)));

        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        Assert.False(SecretText.IsIn($"{error}"));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("Actor-Udp:Tls:Secret")]
    [InlineData("Actor-Udp:Tls:Secrets:0")]
    public async Task A_secret_in_a_misspelt_section_does_not_start_a_node_without_TLS(string key)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection([new(key, _secret)]);
        builder.Services.AddAkka("shop", akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp());
        using var host = builder.Build();

        var error = await Assert.ThrowsAsync<ConfigurationException>(() => host.StartAsync());

        Assert.StartsWith($"{key} is set, but", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_cluster_with_TLS_adds_the_mode_require_node_by_node()
    {
        using var authority = new CertificateAuthority("root");
        using var certificate = authority.Issue("node", ["127.0.0.1"]);
        var tls = new TlsOptions { Certificate = () => certificate, TrustedAuthorities = [authority.Certificate] };
        await using HostedNode node = await With(TlsMode.Require), dialer = await With(null), dialed = await With(null);

        await Task.WhenAll(dialer.Reach(node), node.Reach(dialed));

        Assert.Equal("akka.ssl.tcp", node.Address.Protocol);

        Task<HostedNode> With(TlsMode? mode) =>
            Start(options => (options.Tls, options.TlsMode, options.Path) = (tls, mode, PathKind.Tcp));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1, HealthStatus.Healthy, "expires on")]
    [InlineData(-1, HealthStatus.Degraded, "has expired on")]
    public async Task The_health_check_knows_when_a_certificate_expires(int days, HealthStatus status, string text)
    {
        using var authority = new CertificateAuthority("root");
        using var certificate = authority.Issue("node", [], DateTimeOffset.Now.AddDays(-9), DateTimeOffset.Now.AddDays(days));

        // With validation or with DotNetty, a node doesn't start with an expired certificate.
        const string Settings = """
            actor-udp.tls.suppress-validation = on
            akka.remote.enabled-transports = [akka.remote.actor-udp]
            akka.remote.actor-udp.transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote"
            akka.remote.actor-udp.hostname = 127.0.0.1
            """;
        await using var node = await HostedNode.Start(akka => akka.AddHocon(Settings, HoconAddMode.Prepend)
            .WithActorUdp(options => options.Tls = new() { Certificate = () => certificate }));

        var health = (await node.Health()).Entries["actor-udp"];
        Assert.Equal(status, health.Status);
        Assert.Contains(text, health.Description, StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("damaged", "isn't a secret")]
    [InlineData(null, "Step 1 is missing")]
    public async Task A_file_that_is_not_used_shows_in_the_health_check_and_a_metric_until_it_is_good(string? text, string cause)
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["secret"], _secret);
        await using var node = await Start(
            options => (options.TlsSecretFile, options.TlsRefreshInterval) = (folder["secret"], TimeSpan.FromHours(1)));
        var core = UdpTransport.Get(node.System).Core;

        // One read isn't enough for a change, and doesn't end a problem.
        Assert.Contains(cause, await Read(text ?? Secret.Create(), times: 2, HealthStatus.Degraded), StringComparison.Ordinal);
        await Read(Secret.Create(), times: 1, HealthStatus.Degraded);
        await Read(_secret, times: 2, HealthStatus.Healthy);

        async Task<string?> Read(string content, int times, HealthStatus status)
        {
            File.WriteAllText(folder["secret"], content);
            for (var i = 0; i < times; i++)
                core.Services.Tls!.Refresh();
            var health = (await node.Health()).Entries["actor-udp"];
            Assert.Equal((status, status == HealthStatus.Degraded ? 1 : 0), (health.Status, KeyProblems(core.Metered.Address)));
            return health.Description;
        }
    }

    private static long KeyProblems(string address)
    {
        long sum = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "actorudp.tls.key.problems")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>(
            (_, value, tags, _) => sum += tags.ToArray().Any(tag => address.Equals(tag.Value)) ? value : 0);
        listener.Start();
        listener.RecordObservableInstruments();
        return sum;
    }

    private static IConfigurationSection Section(string key, string value) =>
        new ConfigurationBuilder().AddInMemoryCollection([new($"ActorUdp:{key}", value)]).Build().GetSection("ActorUdp");

    private static Task<HostedNode> Start(Action<ActorUdpOptions> configure) =>
        HostedNode.Start(akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp(configure));
}
