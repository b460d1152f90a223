using System.Text.RegularExpressions;
using Akka.Cluster;

namespace ActorUdp.Specs.Remote.Security;

/// <summary>The members of a cluster stay connected if a rotation skips a step, and say when a round has ended.</summary>
[Trait("Category", "Slow")]
public sealed class ClusterRotationSpec : SecretsSpec
{
    // A node that ends stays a member. One that tried to leave would wait for members that it has cut off.
    private const string Settings = """
        akka.cluster.downing-provider-class = ""
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        """;

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("udp")]
    [InlineData("tcp")]
    public async Task Without_step_2_the_old_secret_stays_until_no_member_uses_it(string path)
    {
        await using var cluster = new ClusterOfNodes();
        RemoteNode a = await Add(cluster, "a", path), b = await Add(cluster, "b", path);
        TestProbe warnings = a.Subscribe(typeof(Warning)), infos = b.Subscribe(typeof(Info));
        Change("a", a, Old, New);
        Change("b", b, Old, New);

        Change("a", a, New);

        await Logs(warnings, "skipped step 2");
        await HasIssuers(b, TlsOf(a).Keys!.Issuer.Name);
        await Logs(infos, $"but this node uses {TlsOf(b).Keys!.Issuer.Name}");
        await b.Reaches(a);
        Change("b", b, New);
        await Logs(infos, $"All connections now have TLS ({TlsOf(a).Keys!.Issuer.Name})");
        await TrustOnlyOne(a, b);
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public async Task Without_step_1_a_member_keeps_its_certificate_until_all_accept_the_new_one()
    {
        await using var cluster = new ClusterOfNodes();
        RemoteNode a = await Add(cluster, "a"), b = await Add(cluster, "b");
        var (old, warnings) = (TlsOf(a).Keys!.Issuer, b.Subscribe(typeof(Warning)));
        await HasIssuers(b, old.Name);

        Change("b", b, New, Old);
        Change("b", b, New);

        await Logs(warnings, "skipped step 1");
        var c = await Add(cluster, "c");
        await c.Reaches(b);
        Assert.Equal(old, TlsOf(b).Keys!.Issuer);
        foreach (var secrets in (string[][])[[New, Old], [New]])
        {
            Change("a", a, secrets);
            Change("c", c, secrets);
        }
        await TrustOnlyOne(a, b, c);
        await HasIssuers(a, TlsOf(b).Keys!.Issuer.Name);
    }

    [Fact]
    public async Task Three_steps_remove_a_secret_that_a_member_uses()
    {
        await using var cluster = new ClusterOfNodes();
        var a = await Add(cluster, "a");
        await Add(cluster, "thief");
        var log = a.Subscribe(typeof(Warning));

        foreach (var secrets in (string[][])[[Old, New], [New, Old], [New]])
            Change("a", a, secrets);

        Assert.Single(TlsOf(a).Authorities.Keys);
        await Logs(log, "no longer trusts");
    }

    [Fact]
    public async Task A_round_ends_only_when_all_members_are_connected()
    {
        await using var cluster = new ClusterOfNodes();
        RemoteNode a = await Add(cluster, "a"), b = await Add(cluster, "b"), absent = await Add(cluster, "c");
        Change("a", a, Old, New);
        Change("b", b, Old, New);
        var (address, log) = (absent.Address, a.Subscribe(typeof(Info)));
        await absent.System.Terminate();

        Change("a", a, New, Old);
        Change("b", b, New, Old);

        var protection = $"have TLS ({TlsOf(a).Keys!.Issuer.Name})";
        var line = await log.FishForMessageAsync(
            info => Regex.IsMatch($"{info}", $"(now|far) {Regex.Escape(protection)}"), TimeLimit);
        Assert.Matches($"both directions: .*:{address.Port}", $"{line}");
        Cluster.Get(a.System).Down(address);
        await Logs(log, $"All connections now {protection}");
    }

    private static Task TrustOnlyOne(params RemoteNode[] nodes) => Eventually.Holds(
        () =>
        {
            Array.ForEach(nodes, node => TlsOf(node).Refresh());
            return nodes.All(node => TlsOf(node) is { Authorities.Keys.Count: 1, Problem: null });
        },
        () => string.Join('\n', nodes.Select(node => $"{TlsOf(node).Keys}: {TlsOf(node).Warning}")));

    private Task<RemoteNode> Add(ClusterOfNodes cluster, string file, string path = "udp") =>
        cluster.Add(Remoting.Udp, settings: $"{Write(file, Old)}actor-udp.path = {path}\n{Settings}");
}
