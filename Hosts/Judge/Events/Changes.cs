using ActorUdp.Judge.Runs;
using Akka.Cluster.Sharding;

namespace ActorUdp.Judge.Events;

/// <summary>What a healthy cluster does every day.</summary>
internal static class Changes
{
    public static Event[] All { get; } =
    [
        new("nothing", "only a peak of work", stage => stage.Peak(stage.Oldest)) { IsColumn = true, IsOrderly = true, IsCalm = true },
        new("passivation", "all entities passivate", Passivate) { IsColumn = true, IsOrderly = true },
        new("rebalance", "a worker joins, and gets a shard", Rebalance)
        {
            IsColumn = true,
            IsOrderly = true,
            Settings = "akka.cluster.sharding.rebalance-interval = 100 ms",
            Prepare = stage => stage.Moves = new(),
        },
        new("deployment", "each worker stops after its successor has joined", Deploy) { IsColumn = true, IsOrderly = true },
        new("restarts", "each worker stops, and then starts at the same address", RestartAll) { IsOrderly = true },
        new("scale-down", "all workers but the youngest stop together", ScaleDown) { IsOrderly = true },
        new("shutdown", "all workers stop together, and a new one starts", ShutDown),
        new("switch", "a deployment replaces workers that run Akka alone", Deploy)
        {
            HasAkkaAlone = true,
            Prepare = stage => Array.ForEach(["a", "b"], name => stage.Network.UseAkkaAlone(name)),
        },
    ];

    private static async Task Passivate(Stage stage)
    {
        await stage.Peak(stage.Oldest);
        var entities = stage.Network.Lives.Living
            .Where(life => life.Node.IsRunning && life.Path.Name.StartsWith("key", StringComparison.Ordinal))
            .OrderBy(life => $"{life.Path}", StringComparer.Ordinal);
        foreach (var (path, node) in entities)
        {
            var provider = ((ExtendedActorSystem)node.System).Provider;
            var passivate = new Passivate(PoisonPill.Instance);
            stage.Network.Alone(() => provider.ResolveActorRef(path.Parent).Tell(passivate, provider.ResolveActorRef(path)));
        }
        await stage.Pass(2);
    }

    private static async Task Rebalance(Stage stage)
    {
        // Until its regions have registered.
        await stage.Join(stage.NewName());
        await stage.Pass(2);
        var key = await stage.Peak(stage.Oldest);
        stage.Moves!.Move(key[^1..]);
        await stage.Pass(1);
        stage.Moves.Move(null);
    }

    private static async Task Deploy(Stage stage)
    {
        foreach (var old in stage.Workers)
        {
            await stage.Join(stage.NewName());
            await stage.Peak(old);
            await stage.Stop(old);
        }
    }

    private static async Task RestartAll(Stage stage)
    {
        foreach (var worker in stage.Workers)
        {
            await stage.Peak(worker);
            await stage.Stop(worker);
            await stage.Join(worker);
        }
    }

    private static async Task ScaleDown(Stage stage)
    {
        await stage.Join(stage.NewName());
        await stage.Peak(stage.Oldest);
        await stage.Stop(stage.Workers[..^1]);
    }

    private static async Task ShutDown(Stage stage)
    {
        await stage.Peak(stage.Oldest);
        await stage.Stop(stage.Workers);
        await stage.Join(stage.NewName());
    }
}
