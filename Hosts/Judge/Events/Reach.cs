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
        new("late-name", "a worker joins long before its name resolves", stage => JoinMisnamed(stage, other: null)) { IsColumn = true },
        new("stale-name", "a worker joins while its name leads nowhere", stage => JoinMisnamed(stage, "nobody")),
        new("wrong-name", "a worker joins while its name leads to another node", stage => JoinMisnamed(stage, Stage.FrontName)),
        new("slow-names", "a worker joins while each lookup takes 3 s", JoinWithSlowNames),
        new("blocked-udp", "a firewall begins to drop the UDP of a worker", BlockUdp) { IsColumn = true },
        new("not-ready", "the Service of a worker refuses new flows for a while", stage => Close(stage, NewFlows.Refuse)),
        new("firewall", "a firewall drops new flows to a worker for a while", stage => Close(stage, NewFlows.Drop)),
        new("seed-without-names", "the first seed node restarts, and can't resolve the others", RestartSeedWithoutNames),
    ];

    private static async Task JoinHidden(Stage stage)
    {
        var name = stage.NewName();
        stage.Network.Treat(name, NewFlows.Drop);
        await stage.Start(name);
        await stage.Peak(stage.Oldest);
        await stage.Pass(Long);

        // Two such members couldn't reach each other.
        stage.Network.Treat(name, NewFlows.Pass);
    }

    private static async Task JoinMisnamed(Stage stage, string? other)
    {
        var name = stage.NewName();
        if (other is null)
            stage.Network.NameServer.Forget(name);
        else
            stage.Network.NameServer.Point(name, other);
        await stage.Start(name);
        await stage.Peak(stage.Oldest);
        await stage.Pass(Long);
        stage.Network.NameServer.Correct(name);
    }

    private static async Task JoinWithSlowNames(Stage stage)
    {
        stage.Network.NameServer.Delay = TimeSpan.FromSeconds(3);
        await stage.Join(stage.NewName());
        await stage.Pass(15);
        stage.Network.NameServer.Delay = TimeSpan.Zero;
    }

    private static async Task BlockUdp(Stage stage)
    {
        var worker = stage.Oldest;
        await stage.Peak(worker);
        stage.Network.BlockUdp(worker);
        await stage.Pass(12);
        stage.Network.BlockUdp(worker, isBlocked: false);
    }

    private static async Task Close(Stage stage, NewFlows dials)
    {
        var worker = stage.Oldest;
        await stage.Peak(worker);
        stage.Network.Treat(worker, dials);
        await stage.Pass(Long);
        stage.Network.Treat(worker, NewFlows.Pass);
    }

    private static async Task RestartSeedWithoutNames(Stage stage)
    {
        string[] others = [Stage.FrontName, .. stage.Workers.Where(worker => worker != "a")];
        await stage.Crash("a");
        Array.ForEach(others, stage.Network.NameServer.Forget);
        await stage.Join("a", atMost: Long);
        await stage.Pass(2);
        Array.ForEach(others, stage.Network.NameServer.Correct);
    }
}
