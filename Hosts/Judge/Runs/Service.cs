namespace ActorUdp.Judge.Runs;

/// <summary>
/// Entities and a singleton that need some time for each request. They run beside the application, so that each application can
/// have the callers of production (<see cref="ServiceCallers"/>).
/// </summary>
internal static class Service
{
    public const string Entities = "service-items";
    public const string Singleton = "service-store";

    /// <summary>Call before the application's set-up, so that the trouble aims at the application's region.</summary>
    public static void SetUp(Node node)
    {
        node.StartEntities(Entities, Props.Create<Worker>());
        node.StartSingleton(Singleton, Props.Create<Worker>());
    }

    /// <summary>In milliseconds. Faster entities would only make the runs longer.</summary>
    public static int JobTimeOf(string key) => key == Singleton ? 40 : 120;

    /// <summary>The region or the proxy that gets the jobs with a key.</summary>
    public static IActorRef EntranceOf(Node node, string key) => node[key == Singleton ? Singleton : Entities];

    public static bool Includes(string recipient) => recipient.StartsWith("service", StringComparison.Ordinal);

    private sealed class Worker : ReceiveActor
    {
        public Worker() => ReceiveAsync<Job>(async job =>
        {
            Jobs.Begin(job);
            await Task.Delay(JobTimeOf(job.Key));
            Jobs.Finish(job);
            Sender.Tell(new Job(job.Key, job.Number));
        });
    }
}
