using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Events;

/// <summary>Processes, machines, links and the database fail. The trouble hits the worker with the singletons.</summary>
internal static class Failures
{
    public static Event[] All { get; } =
    [
        new("crash", "a worker is killed", Crash) { IsColumn = true },
        new("silent-machine", "the machine of a worker loses its power", LoseMachine) { IsColumn = true },
        new("partition", "a worker is cut off for 8 s", cluster => Partition(cluster, seconds: 8)) { IsColumn = true },
        new("long-partition", "a worker is cut off for 35 s", cluster => Partition(cluster, seconds: 35)),
        new("slow-journal", "the database is five times slower while a worker leaves", SlowJournal) { IsColumn = true },
        new("seed-restart", "the first seed node is killed, and starts again at once", RestartSeed) { IsColumn = true },
        new("pause", "a worker stands still for 8 s", Pause),
        new("flapping", "the link of a worker fails five times for 2 s", Flap),
        new("crash-while-leaving", "a worker is killed a second after SIGTERM", CrashWhileLeaving),
    ];

    private static async Task Crash(RunningCluster cluster)
    {
        await KeepMajority(cluster);
        await cluster.Peak(cluster.Oldest);
        await cluster.Crash(cluster.Oldest);
    }

    private static async Task LoseMachine(RunningCluster cluster)
    {
        await KeepMajority(cluster);
        await cluster.Peak(cluster.Oldest);
        cluster.Network.Isolate(cluster.Oldest);
        await cluster.Crash(cluster.Oldest);
    }

    private static async Task Partition(RunningCluster cluster, int seconds)
    {
        await KeepMajority(cluster);
        await cluster.Peak(cluster.Oldest);
        cluster.Network.Isolate(cluster.Oldest);
        await cluster.Pass(seconds);
        cluster.Network.HealAll();
    }

    private static async Task Flap(RunningCluster cluster)
    {
        var worker = cluster.Oldest;
        await cluster.Peak(worker);
        for (var outage = 0; outage < 5; outage++)
        {
            cluster.Network.Isolate(worker);
            await cluster.Pass(2);
            cluster.Network.HealAll();
            await cluster.Pass(1);
        }
    }

    private static async Task SlowJournal(RunningCluster cluster)
    {
        await KeepMajority(cluster);
        var database = cluster.Network.Database!;
        var usual = database.Delay;
        database.Delay = 5 * usual;
        await cluster.Peak(cluster.Oldest);
        await cluster.Stop(cluster.Oldest);
        database.Delay = usual;
    }

    private static async Task RestartSeed(RunningCluster cluster)
    {
        await cluster.Peak(cluster.Oldest);
        await cluster.Crash("a");
        await cluster.Join("a");
    }

    private static async Task Pause(RunningCluster cluster)
    {
        var worker = cluster.Oldest;
        await cluster.Peak(worker);
        cluster.Network.Pause(worker);
        await cluster.Pass(8);
        cluster.Network.Resume(worker);
    }

    private static async Task CrashWhileLeaving(RunningCluster cluster)
    {
        await KeepMajority(cluster);
        var worker = cluster.Network[cluster.Oldest];
        await cluster.Peak(worker.Name);
        cluster.Observer.ExpectEnd(worker);
        cluster.Network.Alone(() => cluster.Network.BeginShutdown(worker));
        await cluster.Pass(1);
        await cluster.Crash(worker.Name);
    }

    // An earlier event may have taken a worker away.
    private static Task KeepMajority(RunningCluster cluster) =>
        cluster.Workers.Length < 2 ? cluster.Join(cluster.NewName()) : Task.CompletedTask;
}
