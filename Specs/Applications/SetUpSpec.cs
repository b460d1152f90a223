using System.Collections.Concurrent;
using System.Security.Cryptography;
using ActorUdp.Security;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.DependencyInjection;
using Akka.Hosting;
using Akka.Management.Cluster.Bootstrap;
using Akka.Management.Dsl;
using Akka.Remote.Hosting;
using Akka.Serialization;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Specs.Applications;

/// <summary>What a simulated node keeps of an application's set-up, what it replaces, and what it refuses.</summary>
[Trait("Category", "Slow")]
public sealed class SetUpSpec : NetworkSpec
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Hosts_form_a_cluster_with_their_services_and_serializers(bool withActorUdp)
    {
        var settings = new ConfigurationManager { ["ActorUdp:Tls:Secret"] = Secrets.Create() };
        foreach (var name in new[] { "a", "b" })
        {
            Network.CreateHost(name, services => services.AddSingleton(TimeProvider.System).AddAkka("app", akka =>
            {
                akka.WithRemoting("127.0.0.1", 4053)
                    .WithClustering(new() { SeedNodes = ["akka.tcp://app@127.0.0.1:4053"] })
                    .WithAkkaClusterReadinessCheck()
                    .WithCustomSerializer("orders", [typeof(Order)], system => new OrderSerializer(system));
                if (withActorUdp)
                    akka.WithActorUdp(options => options.Configuration = settings.GetSection("ActorUdp"));
            }).AddHealthChecks());
        }
        await MembersUp(2);

        var node = Network["b"];
        Assert.Equal("akka.tcp://app@b:9000", $"{Cluster.Get(node.System).SelfAddress}");
        Assert.IsType<OrderSerializer>(node.System.Serialization.FindSerializerFor(new Order()));
        Assert.Same(Network.Clock, DependencyResolver.For(node.System).Resolver.GetService<TimeProvider>());
        var health = await Until(node.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync());
        Assert.Equal((HealthStatus.Healthy, withActorUdp ? 2 : 1), (health.Status, health.Entries.Count));
        await Network.Shutdown();
    }

    [Fact]
    public async Task The_first_host_joins_the_others_after_a_restart_without_its_discovery()
    {
        foreach (var name in new[] { "a", "b", "c" })
            Start(name, akka => akka.WithRemoting("127.0.0.1", 0).WithClustering().WithClusterBootstrap(serviceName: "app"));
        await MembersUp(3);

        await Network.Stop("a");
        await MembersUp(2);
        await Network.Restart("a");
        await MembersUp(3);

        Assert.False(Network["a"].System.HasExtension<ClusterBootstrap>());
        AssertRefuses("would open a real port", () => AkkaManagement.Get(Network["a"].System));
    }

    [Fact]
    public async Task A_host_without_clustering_joins_no_cluster()
    {
        var node = Start("a", akka => akka.WithRemoting("127.0.0.1", 0).WithActorUdp());
        await Network.Advance(S(10));

        Assert.Empty(Cluster.Get(node.System).State.Members);
    }

    [Fact]
    public async Task CreateNode_keeps_a_setup_also_after_a_restart()
    {
        using var services = new ServiceCollection().AddSingleton(new Order()).BuildServiceProvider();
        Network.CreateNode("a", BootstrapSetup.Create()
            .WithConfig("akka.cluster.seed-nodes = [\"akka.tcp://app@a:9000\"]")
            .WithActorRefProvider(ProviderSelection.Cluster.Instance)
            .And(DependencyResolverSetup.Create(services))
            .And(SerializationSetup.Create(own =>
                [SerializerDetails.Create("orders", new OrderSerializer(own), [typeof(Order)])])));

        var system = (await Network.Restart("a")).System;
        await MembersUp(1);

        var order = DependencyResolver.For(system).Resolver.GetService<Order>();
        Assert.IsType<OrderSerializer>(system.Serialization.FindSerializerFor(order));
        AssertRefuses("CreateHost", () => Network["a"].Services);
        AssertRefuses("CreateHost", () => Network.CauseRandomFaults().Status);
    }

    [Theory]
    [InlineData("sql.class = \"Akka.Persistence.Sql.Journal.SqlWriteJournal, Akka.Persistence.Sql\"", "CreateDatabase")]
    [InlineData("akka.cluster.distributed-data.durable.keys = [a]", "no disk")]
    public void Settings_that_need_the_outside_are_refused(string hocon, string advice) =>
        AssertRefuses(advice, () => Start("a", akka => akka.AddHocon(hocon, HoconAddMode.Prepend)));

    [Fact]
    public async Task Virtual_time_waits_for_a_TLS_handshake()
    {
        using var authority = new CertificateAuthority("root", DateTimeOffset.UnixEpoch);
        using var certificate = authority.Issue("node", notBefore: DateTimeOffset.UnixEpoch);
        ConcurrentBag<TimeSpan> passed = [];
        var tls = new TlsOptions
        {
            Certificate = () => certificate,
            TrustedAuthorities = [authority.Certificate],
            Validator = (_, _, _, _) =>
            {
                var start = Network.Clock.GetTimestamp();
                Rfc2898DeriveBytes.Pbkdf2("slow work"u8, [], iterations: 100_000, HashAlgorithmName.SHA256, outputLength: 32);
                passed.Add(Network.Clock.GetElapsedTime(start));
                return true;
            },
        };
        foreach (var name in new[] { "a", "b" })
            Start(name, akka => akka.WithRemoting("127.0.0.1", 0).WithClustering().WithActorUdp(options => options.Tls = tls));

        await MembersUp(2);

        Assert.Equal([TimeSpan.Zero], passed.Distinct());
    }

    [Fact]
    public void Other_misuse_is_refused()
    {
        using var real = new SimulatedNetwork();

        AssertRefuses("needs virtual time", () => real.CreateHost("a", services => services.AddAkka("app", _ => { })));
        AssertRefuses("AddAkka", () => Network.CreateHost("a", services => services.AddOptions()));
        AssertRefuses("real socket", () => Akka.IO.Udp.Manager(Start("a", _ => { }).System));
        AssertRefuses("before you create the first node", Network.CreateDatabase);
        AssertRefuses("needs CreateDatabase", () => Network.CauseRandomFaults(kinds: FaultKinds.Database).Status);
    }

    private static void AssertRefuses(string advice, Func<object> call) =>
        Assert.Contains(advice, Assert.ThrowsAny<Exception>(call).GetBaseException().Message, StringComparison.Ordinal);

    private sealed record Order;

    private sealed class OrderSerializer(ExtendedActorSystem owner) : Serializer(owner)
    {
        public override int Identifier => 4711;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => [];

        public override object FromBinary(byte[] bytes, Type type) => new Order();
    }
}
