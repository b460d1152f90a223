using ActorUdp.Judge.Runs;

namespace ActorUdp.Judge.Events;

/// <summary>Processes, machines, links and the database fail. The trouble hits the worker with the singletons.</summary>
internal static class Failures
{
    public static Event[] All { get; } =
    [
        new("crash", "a worker is killed", Crash) { IsColumn = true },
        new("silent-machine", "the machine of a worker loses its power", LoseMachine) { IsColumn = true },
        new("partition", "a worker is cut off for 8 s", stage => Partition(stage, seconds: 8)) { IsColumn = true },
        new("long-partition", "a worker is cut off for 35 s", stage => Partition(stage, seconds: 35)),
        new("slow-journal", "the database is five times slower while a worker leaves", SlowJournal) { IsColumn = true },
        new("seed-restart", "the first seed node is killed, and starts again at once", RestartSeed) { IsColumn = true },
        new("pause", "a worker stands still for 8 s", Pause),
        new("flapping", "the link of a worker fails five times for 2 s", Flap),
        new("crash-while-leaving", "a worker is killed a second after SIGTERM", CrashWhileLeaving),
    ];

    private static async Task Crash(Stage stage)
    {
        await KeepMajority(stage);
        await stage.Peak(stage.Oldest);
        await stage.Crash(stage.Oldest);
    }

    private static async Task LoseMachine(Stage stage)
    {
        await KeepMajority(stage);
        await stage.Peak(stage.Oldest);
        stage.Network.Isolate(stage.Oldest);
        await stage.Crash(stage.Oldest);
    }

    private static async Task Partition(Stage stage, int seconds)
    {
        await KeepMajority(stage);
        await stage.Peak(stage.Oldest);
        stage.Network.Isolate(stage.Oldest);
        await stage.Pass(seconds);
        stage.Network.HealAll();
    }

    private static async Task Flap(Stage stage)
    {
        var worker = stage.Oldest;
        await stage.Peak(worker);
        for (var outage = 0; outage < 5; outage++)
        {
            stage.Network.Isolate(worker);
            await stage.Pass(2);
            stage.Network.HealAll();
            await stage.Pass(1);
        }
    }

    private static async Task SlowJournal(Stage stage)
    {
        await KeepMajority(stage);
        var database = stage.Network.Database!;
        var usual = database.Delay;
        database.Delay = 5 * usual;
        await stage.Peak(stage.Oldest);
        await stage.Stop(stage.Oldest);
        database.Delay = usual;
    }

    private static async Task RestartSeed(Stage stage)
    {
        await stage.Peak(stage.Oldest);
        await stage.Crash("a");
        await stage.Join("a");
    }

    private static async Task Pause(Stage stage)
    {
        var worker = stage.Oldest;
        await stage.Peak(worker);
        stage.Network.Pause(worker);
        await stage.Pass(8);
        stage.Network.Resume(worker);
    }

    private static async Task CrashWhileLeaving(Stage stage)
    {
        await KeepMajority(stage);
        var worker = stage.Network[stage.Oldest];
        await stage.Peak(worker.Name);
        stage.Watch.ExpectEnd(worker);
        stage.Network.Alone(() => stage.Network.BeginShutdown(worker));
        await stage.Pass(1);
        await stage.Crash(worker.Name);
    }

    // An earlier event may have taken a worker away.
    private static Task KeepMajority(Stage stage) => stage.Workers.Length < 2 ? stage.Join(stage.NewName()) : Task.CompletedTask;
}
