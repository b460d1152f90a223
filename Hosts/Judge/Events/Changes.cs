using ActorUdp.Judge.Runs;
using Akka.Cluster.Sharding;

namespace ActorUdp.Judge.Events;

/// <summary>What a healthy cluster does every day.</summary>
internal static class Changes
{
    public static Event[] All { get; } =
    [
        new("nothing", "only a peak of work", cluster => cluster.Peak(cluster.Oldest))
        {
            IsColumn = true,
            IsOrderly = true,
            IsCalm = true,
        },
        new("passivation", "all entities passivate", Passivate) { IsColumn = true, IsOrderly = true },
        new("rebalance", "a worker joins, and gets a shard", Rebalance)
        {
            IsColumn = true,
            IsOrderly = true,
            Settings = "akka.cluster.sharding.rebalance-interval = 100 ms",
            Prepare = cluster => cluster.Moves = new(),
        },
        new("deployment", "each worker stops after its successor has joined", Deploy) { IsColumn = true, IsOrderly = true },
        new("restarts", "each worker stops, and then starts at the same address", RestartAll) { IsOrderly = true },
        new("scale-down", "all workers but the youngest stop together", ScaleDown) { IsOrderly = true },
        new("shutdown", "all workers stop together, and a new one starts", ShutDown),
        new("switch", "a deployment replaces workers that run Akka alone", Deploy)
        {
            HasAkkaAlone = true,
            Prepare = cluster => Array.ForEach(["a", "b"], name => cluster.Network.UseAkkaAlone(name)),
        },
    ];

    private static async Task Passivate(RunningCluster cluster)
    {
        await cluster.Peak(cluster.Oldest);
        var entities = cluster.Network.Lives.Living
            .Where(life => life.Node.IsRunning && life.Path.Name.StartsWith("key", StringComparison.Ordinal))
            .OrderBy(life => $"{life.Path}", StringComparer.Ordinal);
        foreach (var (path, node) in entities)
        {
            var provider = ((ExtendedActorSystem)node.System).Provider;
            var passivate = new Passivate(PoisonPill.Instance);
            cluster.Network.Alone(() => provider.ResolveActorRef(path.Parent).Tell(passivate, provider.ResolveActorRef(path)));
        }
        await cluster.Pass(2);
    }

    private static async Task Rebalance(RunningCluster cluster)
    {
        // Until its regions have registered.
        await cluster.Join(cluster.NewName());
        await cluster.Pass(2);
        var key = await cluster.Peak(cluster.Oldest);
        cluster.Moves!.Move(key[^1..]);
        await cluster.Pass(1);
        cluster.Moves.Move(null);
    }

    private static async Task Deploy(RunningCluster cluster)
    {
        foreach (var old in cluster.Workers)
        {
            await cluster.Join(cluster.NewName());
            await cluster.Peak(old);
            await cluster.Stop(old);
        }
    }

    private static async Task RestartAll(RunningCluster cluster)
    {
        foreach (var worker in cluster.Workers)
        {
            await cluster.Peak(worker);
            await cluster.Stop(worker);
            await cluster.Join(worker);
        }
    }

    private static async Task ScaleDown(RunningCluster cluster)
    {
        await cluster.Join(cluster.NewName());
        await cluster.Peak(cluster.Oldest);
        await cluster.Stop(cluster.Workers[..^1]);
    }

    private static async Task ShutDown(RunningCluster cluster)
    {
        await cluster.Peak(cluster.Oldest);
        await cluster.Stop(cluster.Workers);
        await cluster.Join(cluster.NewName());
    }
}
