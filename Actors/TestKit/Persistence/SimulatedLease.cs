using ActorUdp.Remote.Internals;
using Akka.Coordination;

namespace ActorUdp.TestKit.Persistence;

/// <summary>Replaces the classes of the leases that need a server. Their times stay.</summary>
internal static class LeaseConfig
{
    public static Config Apply(Config config) => ConfigSections.With(config, "lease-class")
        .Where(lease => TestKitInternals.IsExternalLease(lease.Value))
        .Select(lease =>
            ConfigurationFactory.ParseString($"{lease.Path}.lease-class = \"{ConfigSections.NameOf<SimulatedLease>()}\""))
        .Aggregate(config, (rest, replaced) => replaced.WithFallback(rest));
}

/// <summary>A lease in <see cref="SimulatedLeases"/>. It is lost if a renewal fails. Akka creates it.</summary>
internal sealed class SimulatedLease(LeaseSettings settings, ExtendedActorSystem system) : Lease(settings)
{
    private static readonly TimeSpan _delay = TimeSpan.FromMilliseconds(10);

    private readonly SimulatedNetwork _network = system.Settings.Setup.Get<DatabaseSetup>().Value.Network;
    private Action<Exception?>? _onLost;

    // Null: the lease isn't held.
    private volatile ICancelable? _renewals;

    private int _releases;

    private TimeoutSettings Times => Settings.TimeoutSettings;

    private bool ReachesStore => _network.Leases.IsAvailable
        && _network.Nodes.FirstOrDefault(node => node.System == system) is { IsAlive: true, Network.Host.IsIsolated: false };

    public override bool CheckLease() => _renewals is not null;

    public override Task<bool> Acquire() => Acquire(null);

    public override Task<bool> Acquire(Action<Exception?>? leaseLostCallback)
    {
        var releasesBefore = Volatile.Read(ref _releases);

        // A release that has overtaken this call must not leave the lease held.
        return Call(() => Volatile.Read(ref _releases) == releasesBefore && TryTake(leaseLostCallback));
    }

    /// <summary>It takes no virtual time, also if it fails, because a shard that stops blocks until it has ended.</summary>
    public override Task<bool> Release()
    {
        Interlocked.Increment(ref _releases);
        StopRenewals();
        return ReachesStore ? Task.FromResult(TryHold(TimeSpan.Zero)) : Task.FromException<bool>(NoAnswer());
    }

    private bool TryTake(Action<Exception?>? onLost)
    {
        if (!TryHold(Times.HeartbeatTimeout))
            return false;
        _onLost = onLost;
        _renewals ??=
            system.Scheduler.Advanced.ScheduleRepeatedlyCancelable(Times.HeartbeatInterval, Times.HeartbeatInterval, Renew);
        return true;
    }

    private bool TryHold(TimeSpan duration) => _network.Leases.TryHold(Settings.LeaseName, Settings.OwnerName, duration);

    private void StopRenewals() => Interlocked.Exchange(ref _renewals, null)?.Cancel();

    private void Renew()
    {
        if (!ReachesStore)
            system.Scheduler.Advanced.ScheduleOnce(Times.OperationTimeout, () => Lose(NoAnswer()), _renewals);
        else if (!TryHold(Times.HeartbeatTimeout))
            Lose(cause: null);
    }

    private void Lose(Exception? cause)
    {
        StopRenewals();
        _onLost?.Invoke(cause);
    }

    private Task<bool> Call(Func<bool> command)
    {
        var answer = new TaskCompletionSource<bool>();
        system.Scheduler.Advanced.ScheduleOnce(_delay, () =>
        {
            if (ReachesStore)
                answer.SetResult(command());
            else
                system.Scheduler.Advanced.ScheduleOnce(Times.OperationTimeout, () => answer.SetException(NoAnswer()));
        });
        return answer.Task;
    }

    private LeaseTimeoutException NoAnswer() => new($"The simulated store of the lease '{Settings.LeaseName}' doesn't answer.");
}
