using ActorUdp.Protocol;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Runs the <see cref="Leave{TActor}"/> within Akka's coordinated shutdown. Its waits for actors have phases of their own, so
/// they take nothing from the time that Akka gives actors to stop. Thread-safe.
/// </summary>
internal sealed class Departure(LocalNode local, Leave<IActorRef> leave)
{
    private const string Shards = "actor-udp-shards", Singletons = "actor-udp-singletons", Relays = "actor-udp-relays";
    private const string TaskName = "actor-udp-hand-off";

    private readonly Lock _lock = new();
    private int _isPrepared;

    private CoordinatedShutdown Shutdown => CoordinatedShutdown.Get(local.System);

    private long Now => local.Clock.Now.Value;

    /// <summary>This node uses sharding or singletons.</summary>
    public void Prepare()
    {
        if (Interlocked.Exchange(ref _isPrepared, 1) == 1)
            return;
        var total = leave.Budget.Total;
        ShutdownInternals.AddPhase(Shutdown, Shards, CoordinatedShutdown.PhaseClusterShardingShutdownRegion, total);
        ShutdownInternals.AddPhase(Shutdown, Singletons, CoordinatedShutdown.PhaseClusterLeave, total);
        ShutdownInternals.AddPhase(Shutdown, Relays, CoordinatedShutdown.PhaseActorSystemTerminate, total);
        Shutdown.AddTask(CoordinatedShutdown.PhaseBeforeServiceUnbind, TaskName, () =>
        {
            leave.Budget.Begin(Now);
            return Task.FromResult(Done.Instance);
        });
        AddSteps(Shards, LeaveStep.AskWhoStays, total);
        AddSteps(Singletons, LeaveStep.AwaitOlder, total);
        AddSteps(CoordinatedShutdown.PhaseClusterExiting, LeaveStep.BecomeExiting);
        AddSteps(Relays, LeaveStep.KeepReplicator, total);
    }

    /// <summary>Waits for a task during a shutdown, as long as the grace period allows.</summary>
    public Task WithinBudget(Task work)
    {
        leave.Budget.Begin(Now);
        return UntilAsync(() => work.IsCompleted || !leave.Budget.AllowsAnyWait(Now));
    }

    // Without a limit of their own, the steps end shortly before their phase would time out.
    private void AddSteps(string phase, LeaveStep first, long? limit = null) => Shutdown.AddTask(phase, TaskName, () =>
    {
        lock (_lock)
            leave.Begin(first, limit ?? MonotonicNanos.ToNanos(Shutdown.Timeout(phase)) / 5 * 4, Now);
        return UntilAsync(Poll);
    });

    private bool Poll()
    {
        lock (_lock)
            return leave.Poll(Now);
    }

    private async Task<Done> UntilAsync(Func<bool> isOver)
    {
        while (!isOver())
            await Task.Delay(MailboxFilter.Interval, local.Clock.Provider).ConfigureAwait(false);
        return Done.Instance;
    }
}
