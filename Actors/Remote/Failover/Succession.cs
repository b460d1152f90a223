using ActorUdp.Protocol;
using Akka.Cluster;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Failover;

/// <summary>
/// Answers in the name of a member whose process has ended, and which is removed. Without these answers, Akka waits for
/// <c>down-removal-margin</c>. The rule: work starts early only if every earlier home has provably stopped it, or has had its own
/// margin. Owned by <see cref="FastFailover"/>.
/// </summary>
internal sealed class Succession(
    FailoverContext context, Cluster cluster, IReadOnlyCollection<KnownMember> known, LocalHomes homes, FailoverLog log)
{
    // How long the answer of a member shows that it can be reached, and isn't shutting down.
    private const long AnswerLifetime = MonotonicNanos.PerSecond;

    // Akka tells its actors about a removal one after the other.
    private const long SettleTime = 10 * MonotonicNanos.PerMillisecond;

    private const long PostponeInterval = MonotonicNanos.PerSecond;

    // How long Akka needs by itself to remove a member, without the seconds of its failure detector.
    private readonly long _stableAfter =
        MonotonicNanos.ToNanos(
            context.Local.System.Settings.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after"));

    // The singleton managers that were answered, and when.
    private readonly Dictionary<ActorPath, MonotonicNanos> _startedEarly = [];

    private long Margin => homes.Margin;

    /// <summary>For how many nanoseconds this node, or a member that it has seen removed, may still be stopping actors.</summary>
    /// <param name="except">A member that doesn't count, because its proof is being examined.</param>
    /// <param name="now">The current time.</param>
    public long DoubtLeft(KnownMember? except, MonotonicNanos now) =>
        CoordinatedShutdown.Get(context.Local.System).ShutdownReason is not null
            ? Margin
            : known.Where(other => other != except).Select(other => other.DoubtLeft(now, Margin)).DefaultIfEmpty().Max();

    /// <summary>Does what is due for a removed member whose process has ended.</summary>
    public void Continue(KnownMember ended, MonotonicNanos now)
    {
        var round = ended.Round!;
        var isSettled = IsSettled(ended, now);
        if (isSettled && !round.AreShardsFree)
        {
            round.AreShardsFree = true;
            homes.RetrySoon(now);
        }
        if (!isSettled && now.Value - ended.RemovedAt!.Value.Value < PostponeInterval)
            return;
        if (ObstacleOf(ended, now) is { } obstacle)
        {
            if (now.Value - (round.PostponedAt ?? ended.RemovedAt!.Value).Value < Margin)
            {
                log.ExplainSingletons(ended, obstacle, now);
                Postpone(ended, now);
                return;
            }

            // The margin is over, so the managers decide by themselves. They may still wait for another member.
            ended.Successors.Clear();
            round.IsCompleted = true;
            return;
        }
        foreach (var manager in ended.Successors)
        {
            _startedEarly[manager.Path] = now;
            manager.Tell(FailoverInternals.HandOverDone(), SenderFor(ended, manager));
        }
        ended.Successors.Clear();
        homes.RetrySoon(now);
        if (!round.IsCompleted)
            log.OnCompleted(ended, now);
        round.IsCompleted = true;
    }

    /// <summary>Tells those who watch the shard regions of a removed member that these have stopped.</summary>
    public void AnswerWatchers(KnownMember ended)
    {
        foreach (var (region, watcher) in ended.Regions)
        {
            if (!FailoverInternals.IsCoordinator(watcher))
            {
                // A coordinator that hasn't seen the removal yet may have named it again. Akka would notice after 15 s.
                region.SendSystemMessage(new Unwatch(region, watcher));
                watcher.SendSystemMessage(new DeathWatchNotification(region, existenceConfirmed: true, addressTerminated: true));
            }
            else if (ended.Round!.AreShardsFree)
            {
                watcher.Tell(FailoverInternals.RegionStopped(region), region);
            }
            else
            {
                continue;
            }
            ended.Regions.Remove((region, watcher));
        }
    }

    /// <summary>
    /// A coordinator only waits for the margin of regions that have registered with it. So one that has started early is told
    /// about the regions that it finds in its state, before any of them can be cut off.
    /// </summary>
    public void OnWatched(KnownMember home, IActorRef region, IActorRef watcher, MonotonicNanos now)
    {
        if (home is { RemovedAt: null, MayRun: true } && FailoverInternals.IsCoordinator(watcher)
            && _startedEarly.TryGetValue(FailoverInternals.ManagerOf(watcher), out var at) && now.Value - at.Value < Margin
            && FailoverInternals.HostsShards(region, watcher))
        {
            watcher.Tell(FailoverInternals.Register(region), region);
        }
    }

    /// <summary>The next home of a singleton asks the previous one to stop it. It stops asking when that has begun.</summary>
    /// <param name="previous">The address of the previous home.</param>
    /// <param name="manager">The manager of the singleton on this node.</param>
    /// <returns>Whether the question must not be sent. A new process at the address might answer too early.</returns>
    public bool TakesHandOver(Address previous, IActorRef manager)
    {
        // Only older members are asked. A new process at the same address is younger than this node.
        var meant = known.Where(other => other.Id.Address.Equals(previous) && other.Member.IsOlderThan(cluster.SelfMember))
            .MaxBy(other => other.RemovedAt?.Value ?? long.MaxValue);
        meant?.Successors.Add(manager);
        return meant is { End: not null, RemovedAt: not null };
    }

    private static bool CanHost(KnownMember other) =>
        other is { RemovedAt: null, MayRun: true, Member.Status: not (MemberStatus.Joining or MemberStatus.WeaklyUp) };

    // Coordinators and shards store their state at most members. A node that still counts the removed one would wait 5 s for it.
    private bool IsSettled(KnownMember ended, MonotonicNanos now)
    {
        var since = now.Value - ended.RemovedAt!.Value.Value;
        return since >= Removal.LongestSpread
            || (since >= SettleTime && known.All(other => !CanHost(other) || other.IsLeaving || HasSeenRemoval(ended, other)));
    }

    private bool HasSeenRemoval(KnownMember ended, KnownMember other) => other.Watch.HasFeature == true
        ? ended.Round!.Answers.GetValueOrDefault(other).HasSeenRemoval
        : cluster.State.SeenBy.Contains(other.Id.Address);

    /// <summary>
    /// Another member may have been the home of a singleton before the one that has ended. And a new coordinator moves the shards
    /// of removed and leaving members without their margin.
    /// </summary>
    /// <returns>Why singletons must not start now; null: they may.</returns>
    private string? ObstacleOf(KnownMember ended, MonotonicNanos now)
    {
        foreach (var other in known)
        {
            var isAsked = ended.Round!.Answers.TryGetValue(other, out var answer);
            var why = true switch
            {
                _ when ended.Round.DoubtAbout(other, Margin, now) is { } doubt => doubt,
                _ when !CanHost(other) => null,
                _ when other.IsUnreachable => "is unreachable, and may still run its actors",
                _ when other.IsLeaving => $"is {other.Member.Status}, and may still run its actors",
                _ when !HasSeenRemoval(ended, other) || (isAsked && now.Value - answer.At.Value > AnswerLifetime) =>
                    "hasn't confirmed the removal",
                _ => null,
            };
            if (why is not null)
                return $"{other.Id.Address} {why}";
        }
        return null;
    }

    /// <summary>
    /// The early removal has also begun the margin early. So it begins again, for as long as Akka wouldn't have removed the
    /// member: during <c>stable-after</c>, and then while another member is unreachable.
    /// </summary>
    private void Postpone(KnownMember ended, MonotonicNanos now)
    {
        var (round, began) = (ended.Round!, ended.Watch.Suspicion!.Began.Value);
        var since = now.Value - (round.PostponedAt ?? ended.RemovedAt!.Value).Value;
        var isBlocked = round.PostponedAt is not null && since < 3 * PostponeInterval && known.Any(other =>
            other is { IsUnreachable: true, MayRun: true } && now.Value - (other.RemovedAt ?? now).Value < 2 * PostponeInterval);
        if (since < PostponeInterval || !(isBlocked || now.Value - began < _stableAfter + Removal.LongestSpread))
            return;
        round.PostponedAt = now;
        foreach (var manager in ended.Successors)
        {
            if (round.Postponed.Add(manager))
                manager.Tell(FailoverInternals.HandOverInProgress(), SenderFor(ended, manager));
            manager.Tell(ended.Removal, ActorRefs.NoSender);
        }
    }

    private UdpActorRef SenderFor(KnownMember ended, IActorRef manager) =>
        context.Refs.ActorAt(ended.Id.Address, [.. manager.Path.Elements]);
}
