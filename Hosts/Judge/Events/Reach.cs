using ActorUdp.Judge.Runs;
using ActorUdp.TestKit.Network;

namespace ActorUdp.Judge.Events;

/// <summary>Members run, but can't be dialed in the usual way.</summary>
internal static class Reach
{
    // In seconds. By then, Akka would have downed a member that is unreachable.
    private const int Long = 32;

    public static Event[] All { get; } =
    [
        new("hidden-member", "a worker joins behind a firewall", JoinHidden) { IsColumn = true },
        new("late-name", "a worker joins long before its name resolves", cluster => JoinMisnamed(cluster, other: null))
        {
            IsColumn = true,
        },
        new("stale-name", "a worker joins while its name leads nowhere", cluster => JoinMisnamed(cluster, "nobody")),
        new("wrong-name", "a worker joins while its name leads to another node",
            cluster => JoinMisnamed(cluster, RunningCluster.FrontName)),
        new("slow-names", "a worker joins while each lookup takes 3 s", JoinWithSlowNames),
        new("blocked-udp", "a firewall begins to drop the UDP of a worker", BlockUdp) { IsColumn = true },
        new("not-ready", "the Service of a worker refuses new flows for a while", cluster => Close(cluster, NewFlows.Refuse)),
        new("firewall", "a firewall drops new flows to a worker for a while", cluster => Close(cluster, NewFlows.Drop)),
        new("seed-without-names", "the first seed node restarts, and can't resolve the others", RestartSeedWithoutNames),
    ];

    private static async Task JoinHidden(RunningCluster cluster)
    {
        var name = cluster.NewName();
        cluster.Network.Treat(name, NewFlows.Drop);
        await cluster.Start(name);
        await cluster.Peak(cluster.Oldest);
        await cluster.Pass(Long);

        // Two such members couldn't reach each other.
        cluster.Network.Treat(name, NewFlows.Pass);
    }

    private static async Task JoinMisnamed(RunningCluster cluster, string? other)
    {
        var name = cluster.NewName();
        if (other is null)
            cluster.Network.NameServer.Forget(name);
        else
            cluster.Network.NameServer.Point(name, other);
        await cluster.Start(name);
        await cluster.Peak(cluster.Oldest);
        await cluster.Pass(Long);
        cluster.Network.NameServer.Correct(name);
    }

    private static async Task JoinWithSlowNames(RunningCluster cluster)
    {
        cluster.Network.NameServer.Delay = TimeSpan.FromSeconds(3);
        await cluster.Join(cluster.NewName());
        await cluster.Pass(15);
        cluster.Network.NameServer.Delay = TimeSpan.Zero;
    }

    private static async Task BlockUdp(RunningCluster cluster)
    {
        var worker = cluster.Oldest;
        await cluster.Peak(worker);
        cluster.Network.BlockUdp(worker);
        await cluster.Pass(12);
        cluster.Network.BlockUdp(worker, isBlocked: false);
    }

    private static async Task Close(RunningCluster cluster, NewFlows dials)
    {
        var worker = cluster.Oldest;
        await cluster.Peak(worker);
        cluster.Network.Treat(worker, dials);
        await cluster.Pass(Long);
        cluster.Network.Treat(worker, NewFlows.Pass);
    }

    private static async Task RestartSeedWithoutNames(RunningCluster cluster)
    {
        string[] others = [RunningCluster.FrontName, .. cluster.Workers.Where(worker => worker != "a")];
        await cluster.Crash("a");
        Array.ForEach(others, cluster.Network.NameServer.Forget);
        await cluster.Join("a", atMost: Long);
        await cluster.Pass(2);
        Array.ForEach(others, cluster.Network.NameServer.Correct);
    }
}
