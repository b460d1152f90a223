using Akka.Cluster;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace ActorUdp.Specs.Hosting;

/// <summary>A program that uses Akka.Hosting, with an actor system on 127.0.0.1. Disposing stops it.</summary>
internal sealed class HostedNode : IAsyncDisposable
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    // Gossip is fast, so that a spec takes seconds. A busy machine must not make a member unreachable.
    private const string Settings = """
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.cluster {
          gossip-interval = 100 ms
          leader-actions-interval = 100 ms
          periodic-tasks-initial-delay = 100 ms
          failure-detector.acceptable-heartbeat-pause = 30 s
        }
        """;

    private readonly IHost _host;

    private HostedNode(IHost host) => _host = host;

    public ActorSystem System => _host.Services.GetRequiredService<ActorSystem>();

    public Address Address => ((ExtendedActorSystem)System).Provider.DefaultAddress;

    public static async Task<HostedNode> Start(
        Action<AkkaConfigurationBuilder> configure, string systemName = "shop", Dictionary<string, string?>? configuration = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddInMemoryCollection(configuration);
        builder.Logging.ClearProviders();
        builder.Services.AddHealthChecks();
        builder.Services.AddAkka(systemName, akka =>
        {
            configure(akka);
            akka.AddHocon(Settings, HoconAddMode.Append);
        });
        var host = builder.Build();
        await host.StartAsync().WaitAsync(_timeout);
        return new HostedNode(host);
    }

    /// <summary>Starts a node with remoting on any port, and nothing else.</summary>
    public static Task<HostedNode> StartRemoting(int? port = null) =>
        Start(akka => akka.WithRemoting("127.0.0.1", port ?? Ports.Reserve()).WithActorUdp());

    /// <summary>Sends a message to another node and waits for the answer.</summary>
    public async Task Reach(HostedNode other)
    {
        const int Attempts = 6;
        var actor = System.ActorSelection(new RootActorPath(other.Address) / "user");
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await actor.ResolveOne(_timeout / Attempts);
                return;
            }
            catch (ActorNotFoundException) when (attempt < Attempts)
            {
                // Akka's TCP transport loses messages if a connection can't be opened at once.
            }
        }
    }

    /// <summary>Waits until a number of members are up.</summary>
    public Task HasMembers(int count)
    {
        var cluster = Cluster.Get(System);
        return Eventually.Holds(
            () => cluster.State.Members.Count(member => member.Status == MemberStatus.Up) == count,
            () => $"{Address} sees {string.Join(", ", cluster.State.Members)}, not {count} members.");
    }

    /// <summary>Waits until messages to a node take a path.</summary>
    public Task HasPath(HostedNode other, RemotePath path) => HasPath(other.Address, path);

    /// <summary>Waits until messages to an address take a path. A node that is forgotten has none.</summary>
    public Task HasPath(Address other, RemotePath path) => Eventually.Holds(
        () => (RemotePeerStatus.Of(System).FirstOrDefault(peer => peer.Address.Equals(other))?.Path ?? RemotePath.None) == path,
        () => $"{Address} has {string.Join(", ", RemotePeerStatus.Of(System))}, not {path}.");

    /// <summary>Runs all health checks.</summary>
    public Task<HealthReport> Health() => _host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    public async ValueTask DisposeAsync()
    {
        // If Akka.Cluster on DotNetty is stopped before this actor has started, it waits for a timeout of 5 s.
        if (((ExtendedActorSystem)System).Provider.GetType() == typeof(ClusterActorRefProvider)
            && !Cluster.Get(System).IsTerminated)
        {
            var core = System.ActorSelection("/system/cluster/core/daemon");
            for (var attempt = 0; attempt < 100
                && (await core.Ask<ActorIdentity>(new Identify(0), _timeout)).Subject is null; attempt++)
            {
                await Task.Delay(10);
            }
        }
        await _host.StopAsync().WaitAsync(_timeout);
        _host.Dispose();
    }
}
