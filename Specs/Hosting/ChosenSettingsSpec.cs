using ActorUdp.Configuration;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Hosting;

/// <summary>A value from the reference file is never a choice, and a value in code always is.</summary>
public sealed class ChosenSettingsSpec
{
    private const string SecretFile = "/etc/shop/shop.secret";

    [Fact]
    public void Settings_that_were_read_above_the_reference_only_have_their_own_values()
    {
        var tuning = ConfigurationFactory.ParseString("actor-udp.compression = lz4").WithFallback(UdpSettings.DefaultConfig());
        Config deployed = $"actor-udp.tls.secret-file = \"{SecretFile}\"";

        var inForce = Read(UdpSettings.Create(tuning.GetConfig("actor-udp")).ToConfig().WithFallback(deployed));

        Assert.Equal((SecretFile, Compression.Lz4), (inForce.TlsSecretFile, inForce.Compression));
    }

    [Fact]
    public void A_prepended_copy_of_the_reference_only_overrides_what_was_edited()
    {
        var copy = ReferenceText.Value.Replace("  compression = off", "  compression = lz4", StringComparison.Ordinal);

        var inForce = Read(Build(akka => akka
            .WithActorUdp(options => (options.ClusterId, options.Traces, options.Compression) = ("shop", true, Compression.Off))
            .AddHocon(copy, HoconAddMode.Prepend)));

        Assert.Equal(("shop", true, Compression.Lz4), (inForce.ClusterId, inForce.Traces, inForce.Compression));
    }

    [Fact]
    public void A_copy_of_the_reference_later_in_the_same_text_overwrites_no_protection()
    {
        const string Own = """
            actor-udp.tls { secret-file = s, mode = use, enabled = on, trusted-ca = ca, peer-names = [shop] }
            actor-udp.tls { certificate.path = p, certificate.thumbprint = a1, validate-certificate-hostname = on }

            """;

        var inForce = ConfigurationFactory.ParseString(Own + ReferenceText.Value).GetConfig("actor-udp.tls");

        var chosen = ConfigurationFactory.ParseString(Own).GetConfig("actor-udp.tls");
        foreach (var key in ProtectionKeys.All.Select(name => name["tls.".Length..]).Append("validate-certificate-hostname"))
            Assert.Equal(chosen.GetValue(key).ToString(), inForce.GetValue(key).ToString());
    }

    [Theory]
    [InlineData("actor-udp.tls { secret-file = \"\", mode = auto }")]
    [InlineData(null)]
    public async Task A_node_whose_secret_is_hidden_does_not_start(string? hocon)
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["secret"], Secrets.Create());

        var error = await Assert.ThrowsAsync<ConfigurationException>(() => HostedNode.Start(akka => akka
            .WithRemoting("127.0.0.1", Ports.Reserve())
            .WithActorUdp(options => options.TlsSecretFile = folder["secret"])
            .AddHocon(hocon ?? ReferenceText.WithAllKeys, HoconAddMode.Prepend)));

        Assert.StartsWith("actor-udp.tls.secret-file: is set, but a source with a higher priority hides it", error.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Code_overrides_HOCON_with_a_value_that_equals_the_default()
    {
        var inForce = Read(Build(akka => akka
            .AddHocon("actor-udp { traces = on, tls.accept-plain = on, port = 9000 }", HoconAddMode.Prepend)
            .WithActorUdp(settings => settings with { Traces = false, TlsAcceptPlain = false, Port = 0 })));

        Assert.Equal((false, false, 0), (inForce.Traces, inForce.TlsAcceptPlain, inForce.Port));
    }

    [Fact]
    public void The_binder_of_NET_is_refused()
    {
        var error = Assert.ThrowsAny<Exception>(() => Section("Tls:SecretFile", SecretFile).Get<UdpSettings>());

        Assert.Contains("Use UdpSettings.Bind", Assert.IsType<NotSupportedException>(error.GetBaseException()).Message,
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Tls:SecretFile")]
    [InlineData("Tls:Certificate:Path")]
    [InlineData("Tls:PeerNames")]
    [InlineData("Tls:TrustedCa")]
    public async Task An_empty_protection_is_an_error(string key)
    {
        var section = Section(key, "");
        var unassigned = HostedNode.Start(
            akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp(),
            configuration: new() { [$"ActorUdp:{key}"] = "" });

        ConfigurationException[] errors =
        [
            Assert.Throws<ConfigurationException>(() => UdpSettings.Bind(section.AsEnumerable(makePathsRelative: true))),
            Assert.Throws<ConfigurationException>(() => Build(akka => akka.WithActorUdp(section))),
            await Assert.ThrowsAsync<ConfigurationException>(() => unassigned),
        ];

        Assert.All(
            errors,
            error => Assert.Contains("is empty, as an unset variable leaves it", error.Message, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_protection_in_a_section_below_Akka_is_not_ignored()
    {
        var error = await Assert.ThrowsAsync<ConfigurationException>(() => HostedNode.Start(
            akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithActorUdp(),
            configuration: new() { ["Akka:ActorUdp:Tls:SecretFile"] = SecretFile }));

        Assert.StartsWith("Akka:ActorUdp:Tls:SecretFile is set, but", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_optional_substitution_is_refused()
    {
        var config = ConfigurationFactory.ParseString("actor-udp.tls.secret-file = ${?SECRET}\n");

        var error = Assert.Throws<ConfigurationException>(() => UdpSettings.CreateFromRoot(config, out _));

        Assert.Contains("a substitution without a value", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(" spaces ")]
    [InlineData("null")]
    [InlineData("auto")]
    [InlineData("a\"b\\c ${x} #\n")]
    public void A_text_stays_as_it_is(string password)
    {
        Config[] configs =
        [
            new UdpSettings { TlsCertificatePassword = password }.ToConfig(),
            Build(akka => akka.WithActorUdp(Section("Tls:Certificate:Password", password))),
            Build(akka => akka.WithActorUdp(options => options.TlsCertificatePassword = password)),
        ];

        Assert.All(configs, config => Assert.Equal(password, Read(Read(config).ToConfig()).TlsCertificatePassword));
    }

    private static UdpSettings Read(Config config) => UdpSettings.CreateFromRoot(config, out _);

    private static IConfigurationSection Section(string key, string value) =>
        new ConfigurationBuilder().AddInMemoryCollection([new($"ActorUdp:{key}", value)]).Build().GetSection("ActorUdp");

    private static Config Build(Action<AkkaConfigurationBuilder> configure)
    {
        var builder = new AkkaConfigurationBuilder(new ServiceCollection(), "shop");
        configure(builder);
        return builder.Configuration.Value;
    }
}
