using ActorUdp.Security;
using ActorUdp.TestKit;
using Akka.Cluster;
using Akka.Remote.Transport.DotNetty;

namespace ActorUdp.Specs.Hosting;

/// <summary>A seed node answers, but the connection is refused. In real time, like Akka's deadline for seed nodes.</summary>
public sealed class RefusedSeedSpec : IDisposable
{
    private const string OnlyTcp = "actor-udp.path = tcp";
    private const string Waits = "This node doesn't start a new cluster";

    private readonly TempFolder _folder = new();
    private readonly CertificateAuthority _old = new("old authority");
    private readonly CertificateAuthority _new = new("new authority");

    public void Dispose()
    {
        _old.Dispose();
        _new.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("here", "issued by CN=old authority")]
    [InlineData("there", "no trusted authority has issued")]
    [InlineData("only when the seed dials", "no trusted authority has issued")]
    public async Task The_first_seed_node_joins_the_others_once_the_certificates_fit(string refused, string cause)
    {
        var mutual = $"actor-udp.tls.require-mutual-authentication = {(refused is "here" or "there" ? "on" : "off")}";
        await using var seed = await Found(Start(mutual, Write("seed", _old, _old)));
        await using var first = await Start(
            mutual, refused == "here" ? Write("first", _old, _new) : Write("first", _new, _old));

        await IsHeldBack(first, seed, cause);
        Write("first", _old, _old);

        await first.HasMembers(2);
        await Eventually.Holds(() => Health(first).Status == HealthStatus.Healthy, () => Health(first).Description!);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("actor-udp.application-version = 2", false, false, "ApplicationMismatch")]
    [InlineData("actor-udp.cluster-id = other", true, true, "ClusterMismatch")]
    [InlineData("", true, false, "doesn't use TLS")]
    [InlineData("", false, true, "requires TLS")]
    public async Task The_application_can_override_each_refusal(string settings, bool hasTls, bool seedHasTls, string cause)
    {
        await using var seed = await Found(Start(tls: seedHasTls ? Write("seed", _old, _old) : null));
        await using var first = await Start(settings, hasTls ? Write("first", _old, _old) : null);

        await IsHeldBack(first, seed, cause);
        Cluster.Get(first.System).Join(first.Address);

        await first.HasMembers(1);
        Assert.NotEqual(HealthStatus.Unhealthy, Health(first).Status);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_certificate_of_a_seed_node_with_DotNetty_counts_too()
    {
        await using var seed = await Found(
            HostedNode.Start(akka => akka.WithRemoting("127.0.0.1", Ports.Reserve()).WithClustering()
                .AddHocon("akka.remote.dot-netty.tcp.enable-ssl = on", HoconAddMode.Prepend)
                .AddSetup(new DotNettySslSetup(_old.Issue("seed", ["127.0.0.1"]), true))));
        await using var first = await Start(tls: Write("first", _new, _new));

        await IsHeldBack(first, seed, "issued by CN=old authority");
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("")]
    [InlineData("actor-udp.tls.mode = require")]
    public async Task A_seed_node_that_refuses_a_certificate_over_TCP_counts_too(string mode)
    {
        await using var seed = await Found(Start(OnlyTcp, Write("seed", _old, _old)));
        await using var first = await Start($"{OnlyTcp}\n{mode}", Write("first", _new, _old));

        // Akka ends the node if the connection closes before it has seen the end of the handshake.
        var isHeldBack = IsHeldBack(first, seed, "whether it refuses this node's certificate");
        await await Task.WhenAny(isHeldBack, first.System.WhenTerminated);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_health_check_does_not_blame_the_network_if_a_TCP_port_accepts_connections()
    {
        await using HostedNode other = await Start(OnlyTcp, Write("other", _old, _old)), node = await Start();

        Cluster.Get(node.System).JoinSeedNodes([other.Address.WithProtocol("akka.tcp")]);

        await HasHealth(node, HealthStatus.Degraded, "has accepted a connection over TCP");
    }

    [Fact]
    public async Task The_health_check_waits_for_TCP_if_the_UDP_port_has_refused_before_the_first_message()
    {
        await using HostedNode other = await Start(OnlyTcp, Write("other", _old, _old)), node = await Start();
        await Assert.ThrowsAsync<PeerUnavailableException>(
            () => UdpTransport.Get(node.System).ConnectAsync($"127.0.0.1:{other.Address.Port}"));
        Assert.Equal(HealthStatus.Healthy, Health(node).Status);

        node.System.ActorSelection(new RootActorPath(other.Address.WithProtocol("akka.tcp")) / "user").Tell("hello");

        // Without pauses, to see the first report.
        HealthReportEntry health = default;
        Assert.True(SpinWait.SpinUntil(() => (health = Health(node)).Status != HealthStatus.Healthy, TimeSpan.FromMinutes(1)));
        Assert.Contains("has accepted a connection over TCP", health.Description, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task The_first_seed_node_starts_a_cluster_once_the_other_one_has_stopped()
    {
        await using var first = await Start("actor-udp.cluster-id = other");
        await using (var seed = await Found(Start()))
            await IsHeldBack(first, seed, "ClusterMismatch");

        await first.HasMembers(1);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task Akkas_time_limit_for_joining_still_applies()
    {
        await using var seed = await Found(Start());

        // Longer than one refusal counts, and than messages wait for the seed node.
        await using var first =
            await Start("actor-udp.cluster-id = other\nakka.cluster.shutdown-after-unsuccessful-join-seed-nodes = 25 s");
        await IsHeldBack(first, seed, "ClusterMismatch");

        await Eventually.Holds(() => first.System.WhenTerminated.IsCompleted, () => "The node still runs.");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_that_is_no_seed_node_is_not_ready_and_says_why()
    {
        await using HostedNode seed = await Found(Start()), node = await Start("actor-udp.cluster-id = other");

        // As Akka's cluster bootstrap does.
        Cluster.Get(node.System).JoinSeedNodes([seed.Address]);

        await HasHealth(node, HealthStatus.Unhealthy, "ClusterMismatch");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_health_check_of_a_member_names_a_refusal_and_not_the_network()
    {
        await using var other = await Start(tls: Write("other", _old, _old));
        await using var member = await Found(Start(tls: Write("member", _new, _new)));

        member.System.ActorSelection(new RootActorPath(other.Address) / "user").Tell("hello");

        await HasHealth(member, HealthStatus.Degraded, "TLS handshake");
    }

    private static HealthReportEntry Health(HostedNode node) => node.Health().Result.Entries["actor-udp"];

    private static async Task HasHealth(HostedNode node, HealthStatus status, string cause)
    {
        HealthReportEntry health = default;
        await Eventually.Holds(() => (health = Health(node)).Status == status, () => health.Description!);
        Assert.Contains(cause, health.Description, StringComparison.Ordinal);
        Assert.DoesNotContain("the network", health.Description, StringComparison.Ordinal);
    }

    /// <summary>Lets the first seed node join, and waits until Akka would have started a new cluster.</summary>
    private static async Task IsHeldBack(HostedNode first, HostedNode seed, string cause)
    {
        var (cluster, warnings) = (Cluster.Get(first.System), new Warnings(first.System));
        var joined = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        cluster.RegisterOnMemberUp(joined.SetResult);
        cluster.JoinSeedNodes([first.Address, seed.Address.WithProtocol(first.Address.Protocol)]);

        await await Task.WhenAny(joined.Task, warnings.Contain(Waits, cause, "akka.cluster.seed-nodes"));

        Assert.False(joined.Task.IsCompleted, "The node has started a second cluster.");
        await HasHealth(first, HealthStatus.Unhealthy, cause);
    }

    private static async Task<HostedNode> Found(Task<HostedNode> start)
    {
        var node = await start;
        Cluster.Get(node.System).Join(node.Address);
        await node.HasMembers(1);
        return node;
    }

    private static Task<HostedNode> Start(string settings = "", TlsOptions? tls = null) => HostedNode.Start(akka => akka
        .WithRemoting("127.0.0.1", Ports.Reserve())
        .WithClustering()
        .WithActorUdp(options => options.Tls = tls)
        .AddHocon($"{Warnings.Settings}\nactor-udp.tls.refresh-interval = 100 ms\n{settings}", HoconAddMode.Prepend));

    private TlsOptions Write(string name, CertificateAuthority issuer, CertificateAuthority trusted)
    {
        var (folder, certificate) = (Directory.CreateDirectory(_folder[name]).FullName, issuer.Issue(name, ["127.0.0.1"]));
        File.WriteAllText(Path.Combine(folder, "ca.crt"), CertificateAuthority.ExportPem(trusted.Certificate));
        File.WriteAllText(Path.Combine(folder, "tls.crt"), CertificateAuthority.ExportPem(certificate));
        File.WriteAllText(Path.Combine(folder, "tls.key"), CertificateAuthority.ExportKeyPem(certificate));
        return TlsOptions.FromFolder(folder);
    }
}
