using System.Runtime.CompilerServices;
using Akka.Cluster;
using Akka.Dispatch;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>
/// Makes the actors of one node stop late. From the beginning of its shutdown, their dispatcher runs nothing for some time, as if
/// each were in a long handler. Thread-safe.
/// </summary>
internal sealed class LongJob(SimulatedNode node)
{
    public const string Dispatcher = "long-job";

    private static readonly ConditionalWeakTable<ActorSystem, LongJob> _jobs = [];

    private readonly Lock _lock = new();
    private List<IRunnable>? _held = [];
    private bool _hasBegun;

    public static string Settings { get; } =
        $"{Dispatcher}.executor = \"{typeof(Configurator).FullName}, {typeof(LongJob).Assembly.GetName().Name}\"\n";

    /// <summary>Zero: the actors stop at once.</summary>
    public TimeSpan Duration { get; set; }

    /// <summary>Whether the actors are in their long handlers now.</summary>
    public bool IsRunning
    {
        get
        {
            lock (_lock)
                return _hasBegun && _held is not null;
        }
    }

    public static LongJob Of(SimulatedNode node) => _jobs.GetValue(node.System, _ => new LongJob(node));

    public void End()
    {
        lock (_lock)
        {
            _held?.ForEach(node.System.Dispatchers.DefaultGlobalDispatcher.Schedule);
            _held = null;
        }
    }

    private void Execute(IRunnable run)
    {
        var (system, cluster) = (node.System, Cluster.Get(node.System));
        lock (_lock)
        {
            if (!_hasBegun && Duration > TimeSpan.Zero && (CoordinatedShutdown.Get(system).ShutdownReason is not null
                || cluster.IsTerminated || cluster.SelfMember.Status == MemberStatus.Down))
            {
                _hasBegun = true;
                system.Scheduler.Advanced.ScheduleOnce(Duration, End);
            }
            if (_hasBegun && _held is not null)
                _held.Add(run);
            else
                system.Dispatchers.DefaultGlobalDispatcher.Schedule(run);
        }
    }

    private sealed class Configurator(Config config, IDispatcherPrerequisites prerequisites)
        : ExecutorServiceConfigurator(config, prerequisites)
    {
        public override ExecutorService Produce(string id) =>
            new Executor(id, _jobs.GetValue(Prerequisites.Settings.System, _ => throw new InvalidOperationException("No job")));
    }

    private sealed class Executor(string id, LongJob job) : ExecutorService(id)
    {
        public override void Execute(IRunnable run) => job.Execute(run);

        public override void Shutdown()
        {
            // It has no threads.
        }
    }
}
