using System.Net.Sockets;
using ActorUdp.Hosting;
using ActorUdp.Remote;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Compatibility;

/// <summary>A member of an Akka cluster with Akka.Hosting, as README.md and docs/guide/switch.md describe it.</summary>
internal sealed class ClusterNode : INode
{
    // Busy machines delay heartbeats.
    private const string Settings = """
        akka {
          loglevel = WARNING
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          actor {
            serializers.hyperion = "ActorUdp.Hyperion.AllowListHyperionSerializer, ActorUdp.Hyperion"
            serialization-bindings { "ActorUdp.Compatibility.Parcel, ActorUdp.Compatibility.Program" = hyperion }
            serialization-settings.hyperion.allowed-types = ["ActorUdp.Compatibility.Parcel, ActorUdp.Compatibility.Program"]
          }
          cluster {
            min-nr-of-members = 2
            role.customers.min-nr-of-members = 2
            failure-detector.acceptable-heartbeat-pause = 60 s
          }
        }
        """;

    // Members come and go in each run, so the cluster is quicker than the default.
    private const string Intervals = """
        akka.cluster {
          gossip-interval = 200 ms
          leader-actions-interval = 200 ms
          singleton.hand-over-retry-interval = 200 ms
          sharding {
            retry-interval = 200 ms
            rebalance-interval = 1 s
            distributed-data.gossip-interval = 200 ms
            distributed-data.notify-subscribers-interval = 100 ms
          }
        }
        """;

    private readonly IHost _host;
    private readonly Socket? _occupied;
    private readonly RemotePath _path;
    private readonly ActorSystem _system;

    private ClusterNode(IHost host, Socket? occupied, RemotePath path)
    {
        _path = path;
        _host = host;
        _occupied = occupied;
        _system = host.Services.GetRequiredService<ActorSystem>();
        var customers = host.Services.GetRequiredService<IRequiredActor<Customer>>().ActorRef;
        Orders = new Orders(_system, customers);
        Load = new Load(_system, customers);
        Transfers = new LongTransfers(_system);
        Failovers = new Failovers(_system);
    }

    public string Address => Cluster.Get(_system).SelfAddress.ToString();

    public Orders Orders { get; }

    /// <summary>What this node sends while others are replaced.</summary>
    public Load Load { get; }

    public LongTransfers Transfers { get; }

    public Failovers Failovers { get; }

    public static async Task<ClusterNode> StartAsync(NodeOptions options)
    {
        var port = options.Port == 0 ? Ports.Reserve() : options.Port;

        // A node without the UDP port uses TCP.
        var occupied = options.UsesTcp ? Ports.Bind(SocketType.Dgram, port) : null;
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon(options.HasFastFailover ? Settings : $"{Settings}\n{Intervals}", HoconAddMode.Prepend)
            .AddHocon($"akka.loglevel = WARNING\n{options.Hocon}", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", port)
            .WithClustering(new ClusterOptions { Roles = [options.IsClient ? "web" : CustomersExtensions.Role] })
            .WithActorUdp(udp =>
            {
                udp.Tls = options.Tls;
                udp.FastFailover = options.HasFastFailover;
                udp.Traces = options.Traces;
                udp.Settings = settings => settings with
                {
                    Compression = options.Compresses ? Compression.Lz4 : Compression.Off,
                    TlsAllowCompression = options.Compresses,
                    ResetSecret = options.Secret,
                    FastFailoverPort = options.FastFailoverPort,
                    TlsSecretFile = options.SecretFile,
                };
            })
            .WithFastMessages(options.IsFast ? new[] { typeof(Order).Assembly } : [])
            .WithActors((system, _) => system.ActorOf(Props.Create(() => new Clerk()), "clerk"))
            .WithCustomers(options.IsClient));
        var host = builder.Build();
        await host.StartAsync();
        var node = new ClusterNode(host, occupied, options.UsesTcp ? RemotePath.Tcp : RemotePath.Udp);
        await node.JoinAsync(options.Seed);
        return node;
    }

    public async Task UseAsync(string topic, string peer)
    {
        var address = Akka.Actor.Address.Parse(peer);

        // If a new process on a busy machine answers late over UDP, its peer uses TCP until its next attempt.
        await Expect.Becomes(
            () => _path != RemotePath.Udp
                || !RemotePeerStatus.Of(_system).Any(known => known.Address == address && known.Path == RemotePath.Tcp),
            "messages use UDP instead of TCP");
        await (topic switch
        {
            "asks" => Orders.AskAsync(address),
            "sharding" => Orders.UseShardsAsync(),
            "large messages" => Orders.SendLargeAsync(address),
            "short-lived actors" => Orders.UseCrowdAsync(address),
            "actors" => Orders.UseActorsAsync(address),
            _ => throw new ArgumentException($"unknown topic '{topic}'"),
        });
        var path = RemotePeerStatus.Of(_system).Single(known => known.Address == address).Path;
        Expect.That(path == _path, $"messages used {path} instead of {_path}");
        if (_path == RemotePath.Udp)
            await CheckHealthAsync();
    }

    /// <summary>Waits until messages to a peer take a path.</summary>
    public Task WaitForPathAsync(string peer, RemotePath path) => Expect.Becomes(
        () => RemotePeerStatus.Of(_system).Any(known => known.Address == Akka.Actor.Address.Parse(peer) && known.Path == path),
        $"messages to {peer} use {path}");

    public async Task StopAsync()
    {
        // Leaves the cluster, and hands its shards over.
        await _host.StopAsync();
        _host.Dispose();
        _occupied?.Dispose();
        Failovers.Dispose();
    }

    private async Task CheckHealthAsync()
    {
        var report = await _host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Expect.That(
            report.Entries.ContainsKey(ActorUdpHostingExtensions.HealthCheck),
            "there is no health check with the name actor-udp");
        Expect.That(
            report.Status == HealthStatus.Healthy,
            string.Join("; ", report.Entries.Select(entry => $"{entry.Key}: {entry.Value.Status}, {entry.Value.Description}")));
    }

    private async Task JoinAsync(string? seed)
    {
        var cluster = Cluster.Get(_system);
        if (seed is null)
        {
            // Becomes a full member when the second one joins.
            cluster.Join(cluster.SelfAddress);
        }
        else
        {
            await cluster.JoinAsync(Akka.Actor.Address.Parse(seed)).Happens("the node joins the cluster");
        }
    }
}
