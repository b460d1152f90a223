using Akka.Cluster;

namespace ActorUdp.Specs.TestKit.Support;

/// <summary>What the fixtures for clusters in virtual time have in common. Each of them adds an application.</summary>
internal abstract class SimulatedCluster(SimulatedNetwork network) : IAsyncDisposable
{
    public SimulatedNetwork Network => network;

    public IEnumerable<SimulatedNode> Running => network.Nodes.Where(node => node.IsRunning);

    public Cluster this[string name] => Cluster.Get(network[name].System);

    /// <summary>The entities on a node, and the singleton if it is there.</summary>
    public string[] ActorsOn(string name) => network.ActorsOn(name);

    public virtual ValueTask DisposeAsync() => network.DisposeAsync();

    protected static SimulatedNetwork NewNetwork(int seed, bool isThorough = false) =>
        new(seed, SimulatedTime.Virtual, TimeSpan.FromMinutes(2)) { IsThorough = isThorough };

    /// <summary>Starts a node without a log, whose sharding uses no files. It doesn't join a cluster.</summary>
    protected SimulatedNode CreateMember(string name, string settings) => network.CreateNode(name, $$"""
        akka { actor.provider = cluster, loggers = [], log-dead-letters = off }
        akka.cluster.sharding { state-store-mode = ddata, distributed-data.durable.keys = [] }
        {{settings}}
        """);

    /// <summary>Begins the orderly shutdown of a node, as SIGTERM does.</summary>
    protected void BeginShutdown(string name) =>
        network.Alone(() => CoordinatedShutdown.Get(network[name].System).Run(CoordinatedShutdown.ClrExitReason.Instance));
}
