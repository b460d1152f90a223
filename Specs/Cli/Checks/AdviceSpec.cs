using ActorUdp.Cli.Checks;
using ActorUdp.Cli.Commands;
using ActorUdp.Configuration;

namespace ActorUdp.Specs.Cli.Checks;

/// <summary>The advice for the files that applications have before they switch is true.</summary>
public sealed class AdviceSpec : IDisposable
{
    private const string Phobos =
        "akka.actor.provider = \"Phobos.Actor.Cluster.PhobosClusterActorRefProvider, Phobos.Actor.Cluster\"";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("akka.actor.provider = remote", "UdpRemoteActorRefProvider", "UdpClusterActorRefProvider")]
    [InlineData(
        "akka.actor.provider = \"Akka.Remote.RemoteActorRefProvider, Akka.Remote\"", "UdpRemoteActorRefProvider", "UdpCluster")]
    [InlineData("akka.actor.provider = cluster", "UdpClusterActorRefProvider", "UdpRemoteActorRefProvider")]
    [InlineData("akka.actor.provider = Remote", "there is no such type", "only have one")]
    [InlineData(Phobos, "messages don't use ActorUdp", "WithActorUdp")]
    [InlineData(
        "akka.remote.helios.tcp { transport-class = \"Akka.Remote.Transport.Helios.HeliosTcpTransport, Akka.Remote\", port = 1 }",
        "no mistakes found", "ignored")]
    [InlineData(
        "akka.remote { enabled-transports = [akka.remote.own], own { transport-class = \"Shop.Own, Shop\", "
            + "hostname = 127.0.0.1 } }",
        "UDP would bypass the transport akka.remote.own", "fails")]
    [InlineData(
        "akka.remote { adapters.zip = \"Shop.Zip, Shop\", dot-netty.tcp.applied-adapters = [zip] }",
        "UDP would bypass the adapter zip",
        "fails")]
    [InlineData("akka.remote { enabled-transports = [akka.remote.own], own.port = 1 }", "has no transport-class", "null")]
    [InlineData("akka.actor.provider = remote\nakka.cluster.seed-nodes = [\"akka.tcp://a@b:1\"]", "has no Akka.Cluster", "error")]
    [InlineData("akka.actor.provider = remote\nakka.cluster.seed-nodes = [\"akka.tcp://a@b:1\"]", "UdpCluster", "UdpRemote")]
    [InlineData("akka.cluster.seed-nodes = [\"akka.udp://a@b:1\"]", "Write akka.tcp://a@b:1", "TLS")]
    [InlineData("akka.cluster.sharding.role = shop", "in-memory journal", "error")]
    [InlineData("akka.cluster.sharding.state-store-mode = ddata", "no mistakes found", "journal")]
    public void A_file_gets_its_advice(string text, string expected, string wrong)
    {
        var output = string.Join('\n', CheckCommand.Describe("node.conf", Check("node.conf", text), isOneOfSeveral: false));

        Assert.Contains(expected, output, StringComparison.Ordinal);
        Assert.DoesNotContain(wrong, output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("akka.actor.provider = cluster", ProblemSeverity.Error)]
    [InlineData("akka.actor.provider = remote", ProblemSeverity.Error)]
    [InlineData(Phobos, ProblemSeverity.Error)]
    [InlineData("akka.actor.provider = cluster\nactor-udp.port = 9000", ProblemSeverity.Error)] // only for channels
    public void A_secret_needs_the_provider(string text, ProblemSeverity severity)
    {
        var problems = Check("node.conf", $"{text}\nactor-udp.tls.secret-file = shop.secret");

        var problem = Assert.Single(
            problems, problem => problem.Message.Contains("aren't encrypted at all", StringComparison.Ordinal));
        Assert.Equal(severity, problem.Severity);
    }

    [Fact]
    public void A_mode_in_appsettings_is_checked()
    {
        var problem = Assert.Single(Check("appsettings.json", """{ "ActorUdp": { "Tls": { "Mode": "Accept" } } }"""));

        Assert.StartsWith("ActorUdp:Tls:Mode = accept: anyone can still send", $"{problem}", StringComparison.Ordinal);
    }

    private ConfigurationProblem[] Check(string name, string text)
    {
        File.WriteAllText(_folder[name], text);
        return [.. FileCheck.Run(_folder[name]).Where(problem => problem.Kind != ProblemKind.MachineLimit)];
    }
}
