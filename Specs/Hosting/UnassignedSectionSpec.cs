using ActorUdp.Configuration;
using ActorUdp.Security;
using Akka.Configuration;

namespace ActorUdp.Specs.Hosting;

/// <summary>Programs that have the section <c>ActorUdp</c>, and don't pass it to <c>WithActorUdp</c>.</summary>
public sealed class UnassignedSectionSpec
{
    private readonly string _secret = Secret.Create();

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("none", "section")]
    [InlineData("options", "code")]
    [InlineData("settings", "code")]
    public async Task It_is_read_if_it_has_the_only_secret_and_code_still_wins(string call, string name)
    {
        await using var node = await Start(
            akka => _ = call switch
            {
                "options" => akka.WithActorUdp(options => (options.NodeName, options.TlsMode) = ("code", TlsMode.Require)),
                "settings" => akka.WithActorUdp(settings => settings with { NodeName = "code" }),
                _ => akka.WithActorUdp().AddHocon("actor-udp.node-name = hocon", HoconAddMode.Prepend),
            },
            _secret);

        var transport = UdpTransport.Get(node.System);
        Assert.Equal((TlsMode.Require, name), (transport.Core.Services.Tls?.Node.Mode, transport.Settings.NodeName));
    }

    [Fact]
    public async Task An_invalid_secret_in_it_prevents_the_start()
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(() => Start(akka => akka.WithActorUdp(), "password"));

        Assert.Contains("ActorUdp:Tls:Secret: entry 1 isn't a secret", $"{error}", StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("no secret")]
    [InlineData("code")]
    [InlineData("later HOCON")]
    public async Task It_stays_ignored_with_a_warning_if_the_node_starts_without_it(string keys)
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["secret"], Secret.Create());
        Warnings? warnings = null;

        await using var node = await Start(
            akka => akka
                .AddHocon(Warnings.Settings, HoconAddMode.Prepend)
                .AddStartup((system, _) => { warnings = new(system); })
                .WithActorUdp(options => options.TlsSecretFile = keys == "code" ? folder["secret"] : null)
                .AddHocon(
                    keys == "later HOCON"
                        ? ConfigurationFactory.ParseString($"actor-udp.tls.secret-file = {SettingKind.Quote(folder["secret"])}")
                        : Config.Empty,
                    HoconAddMode.Append),
            keys == "no secret" ? null : _secret);

        Assert.NotEqual("section", UdpTransport.Get(node.System).Settings.NodeName);
        await warnings!.Contain("ignores the section ActorUdp", "options.Configuration = configuration.GetSection");
    }

    private static Task<HostedNode> Start(Action<AkkaConfigurationBuilder> configure, string? secret) => HostedNode.Start(
        akka => configure(akka.WithRemoting("127.0.0.1", Ports.Reserve())),
        configuration: new() { ["ActorUdp:NodeName"] = "section", ["ActorUdp:Tls:Secret"] = secret });
}
