using ActorUdp.Cli.Checks;
using ActorUdp.Configuration;

namespace ActorUdp.Specs.Remote;

/// <summary>What <c>actorudp check</c> finds in the configuration of a node with Akka.Remote.</summary>
public sealed class SettingsValidatorSpec : IDisposable
{
    private const string Cluster = """
        akka.actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
        akka.remote.dot-netty.tcp { hostname = "10.0.0.7", port = 9000 }
        akka.cluster.seed-nodes = ["akka.tcp://shop@10.0.0.7:9000"]

        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData("actor-udp.maximum-message-size = 16 MiB")]

    // It conflicts with the default of idle-timeout, but not with that of a node with Akka.Remote.
    [InlineData("actor-udp.give-up-timeout = 4 m")]
    [InlineData("akka.actor.deployment { /a.router = My.Own.Router }")]
    [InlineData("actor-udp.tls.enabled = no")]
    public void A_configuration_that_works_has_no_problems(string settings) => Assert.Empty(Check(Cluster + settings));

    [Theory]
    [InlineData("akka.remote.quarantine-after-silence = 2 d", "after-silence = 2 d: doesn't work with ActorUdp")]
    [InlineData("actor-udp.port = 9000", "actor-udp.port = 9000: is not allowed with Akka.Remote")]
    [InlineData("actor-udp.tls.enabled = on", "Set only akka.remote.dot-netty.tcp.enable-ssl")]
    [InlineData("akka.cluster.seed-nodes = [\"akka.ssl.tcp://shop@b:1\"]", "the address of this node begins with akka.tcp://")]
    [InlineData("akka.remote.dot-netty.tcp.enable-ssl = on", "the address of this node begins with akka.ssl.tcp://")]
    [InlineData("akka.remote.enabled-transports = []", "must name a transport")]
    [InlineData("""akka.remote.enabled-transports = ["akka.remote.dotnetty"]""", "akka.remote: ")]
    [InlineData("akka.remote.startup-timeout = soon", "akka.remote: ")]
    [InlineData("akka.actor.provider = \"ActorUdp.Remote.Cluster, ActorUdp.Remote\"", "ActorUdp.Remote: there is no such type")]
    [InlineData("actor-udp.ordinary-lanes = many", "actor-udp.ordinary-lanes = many")]
    [InlineData(
        "akka.actor.provider = \"ActorUdp.Remote.UdpClusterActorRefProvider\"",
        "there is no such type. Set \"ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote\"")]
    [InlineData("akka.actor.provider = UdpRemoteActorRefProvider", "there is no such type")]
    [InlineData(
        "akka.remote.dot-netty.tcp.hostname = \"10.0.0.7:9000\"",
        "akka.remote.dot-netty.tcp.hostname = \"10.0.0.7:9000\": must be a host name")]
    [InlineData("akka.remote.dot-netty.tcp.hostname = “10.0.0.7”", "line 4: “ (U+201C) is no quotation mark")]
    [InlineData("akka.actor-udp.node-name = a", "akka.actor-udp: is ignored")]
    public void What_prevents_the_start_is_an_error(string settings, string message)
    {
        var problem = Assert.Single(Check(Cluster + settings));

        Assert.Equal(ProblemSeverity.Error, problem.Severity);
        Assert.Contains(message, problem.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Certificates_are_checked() => Assert.Contains("\"none.pfx\": there is no such file", Assert.Single(Check("""
        akka.remote.dot-netty.tcp { enable-ssl = on, ssl.certificate.path = "none.pfx" }
        """)).ToString(), StringComparison.Ordinal);

    [Theory]
    [InlineData("akka.actor.provider = cluster")]
    [InlineData("akka.actor.provider = remote\nactor-udp.node-name = a")]
    [InlineData("akka.actor.provider = \"Akka.Cluster.ClusterActorRefProvider, Akka.Cluster\"")]
    public void WithActorUdp_may_replace_Akkas_providers(string provider)
    {
        var problem = Assert.Single(Check(provider));
        Assert.Equal((ProblemSeverity.Warning, ProblemKind.Unverified), (problem.Severity, problem.Kind));
        Assert.Contains("unless the program calls WithActorUdp()", problem.Message, StringComparison.Ordinal);

        Assert.Equal(
            "akka.remote.quarantine-after-silence", Check($"{provider}\nakka.remote.quarantine-after-silence = 2 d")[0].Key);
    }

    [Theory]
    [InlineData("ActorUdp.Specs.Remote", null)]
    [InlineData("ActorUdp.Specs.Remote.*, ActorUdp.Specs.Remote", null)]
    [InlineData("Shopp", "actor-udp.fast-messages: Shopp: there is no assembly Shopp")]
    [InlineData("Shop.Order, ActorUdp.Specs.Remote", "the assembly ActorUdp.Specs.Remote has no such type")]
    public void Fast_messages_must_exist_in_the_program_beside_the_file(string messages, string? message)
    {
        var file = Path.Combine(AppContext.BaseDirectory, $"{Guid.NewGuid():N}.hocon");
        File.WriteAllText(file, $"{Cluster}actor-udp.fast-messages = [\"{messages}\"]");
        try
        {
            var problems = NodeFile.CheckFile(file).Where(problem => problem.Kind != ProblemKind.MachineLimit);
            Assert.Equal(message is null ? 0 : 1, problems.Count());
            Assert.All(problems, problem => Assert.Contains(message!, $"{problem}", StringComparison.Ordinal));
        }
        finally
        {
            File.Delete(file);
        }
    }

    [Fact]
    public void Without_a_program_fast_messages_are_not_checked() =>
        Assert.Equal(ProblemKind.Unverified, Assert.Single(Check(Cluster + "actor-udp.fast-messages = [Shop]")).Kind);

    [Fact]
    public void Without_a_provider_Akka_Hosting_is_assumed() =>
        Assert.Equal(
            "akka.remote.quarantine-after-silence", Assert.Single(Check("akka.remote.quarantine-after-silence = 2 d")).Key);

    [Theory]
    [InlineData("akka.cluster.seed-nodes = [\"akka.ssl.tcp://shop@b:1\"]")]
    [InlineData("akka.remote.dot-netty.tcp.enable-ssl = on")]
    public void Code_may_turn_on_TLS_and_set_the_certificate(string settings) => Assert.Empty(Check(settings));

    [Theory]
    [InlineData("akka.actor.provider = cluster\nakka.remote.quarantine-after-silence = 2 d\nactor-udp.port = 9000")]
    [InlineData("akka.loglevel = OFF\nactor-udp.port = 9000")]
    [InlineData("akka.remote.dot-netty.tcp.port = 9000\nactor-udp.port = 9001")] // channels beside Akka.Remote
    public void Without_Akka_Remote_over_ActorUdp_the_port_is_allowed(string settings) => Assert.Empty(Check(settings));

    [Fact]
    public void A_misspelt_section_is_a_warning() =>
        Assert.Equal("actor-upd", Assert.Single(Check(Cluster + "actor-upd.node-name = a")).Key);

    private ConfigurationProblem[] Check(string text)
    {
        var file = _folder["node.hocon"];
        File.WriteAllText(file, text);
        return [.. NodeFile.CheckFile(file).Where(problem => problem.Kind != ProblemKind.MachineLimit)];
    }
}
