using System.Collections.Concurrent;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>
/// A <see cref="DeployedCluster"/> with a persistent singleton. That and all shards begin on a, and p keeps sending to them.
/// </summary>
internal sealed class SingletonCluster : IAsyncDisposable
{
    private readonly ConcurrentDictionary<string, IActorRef> _proxies = [];

    public SingletonCluster(int seed, string settings = "") =>
        Cluster = new(seed, settings) { Placement = new("a"), OnNode = StartSingleton };

    public DeployedCluster Cluster { get; }

    public IActorRef Proxy => _proxies["p"];

    public async Task StartLoad()
    {
        await Cluster.Start("p");
        Cluster.Database.Delay = TimeSpan.FromMilliseconds(2);
        Cluster.OnStep = () =>
        {
            Cluster.Send("p", shard: -1, EntityKind.Persistent, to: Proxy);
            Cluster.Send("p", shard: 0, EntityKind.Persistent);
        };
        await Cluster.Pass(TimeSpan.FromSeconds(0.5));
    }

    public ValueTask DisposeAsync() => Cluster.DisposeAsync();

    private void StartSingleton(SimulatedNode node) =>
        _proxies[node.Name] = Start(node, "one", Entities.PropsOf("one-Persistent", Cluster.Surroundings));

    /// <summary>Starts a manager unless the node is p, and returns a proxy.</summary>
    public static IActorRef Start(SimulatedNode node, string name, Props props)
    {
        var system = node.System;
        var settings = ClusterSingletonManagerSettings.Create(system).WithRole("worker");
        if (node.Name != "p")
            system.ActorOf(ClusterSingletonManager.Props(props, settings), name);
        var proxy = ClusterSingletonProxy.Props($"/user/{name}", ClusterSingletonProxySettings.Create(system).WithRole("worker"));
        return system.ActorOf(proxy, $"{name}-proxy");
    }
}
