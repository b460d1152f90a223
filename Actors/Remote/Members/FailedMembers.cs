using System.Collections.Immutable;
using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Akka.Cluster;
using Akka.Cluster.SBR;

namespace ActorUdp.Remote.Members;

/// <summary>
/// Follows a member from the moment when it becomes unreachable until its shards and singletons run elsewhere. Akka forgets it
/// earlier, when it removes it. One actor reports the events; any thread may read.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="cluster">Its cluster.</param>
/// <param name="hasEnded">Whether the process at an address is known to have ended.</param>
internal sealed class FailedMembers(LocalNode local, Cluster cluster, Func<Address, bool> hasEnded)
{
    // Requests that have waited for a member can time out long after its actors have started elsewhere.
    private const long Kept = 60 * MonotonicNanos.PerSecond;

    private readonly long _margin = MonotonicNanos.ToNanos(cluster.DowningProvider.DownRemovalMargin);
    private volatile ImmutableList<Failure> _failures = [];

    // When fast failover has ended a member's margin. That can be reported before or after its removal.
    private volatile ImmutableList<(UniqueAddress Member, long At)> _failovers = [];

    /// <summary>Whether this node has a region or a singleton, or a proxy for one.</summary>
    public required Func<bool> UsesShardsOrSingletons { private get; init; }

    /// <inheritdoc cref="IMembers.Awaited"/>
    public Address? Awaited
    {
        get
        {
            if (_failures.IsEmpty)
                return null;
            return _failures.FindAll(IsAwaited) is [var only] ? only.Member.Address : null;
        }
    }

    private long Now => local.Clock.Now.Value;

    /// <summary>The name of a member in tables and statistics.</summary>
    public static string NameOf(Member member) => $"{member.Address.Host}:{member.Address.Port}";

    public void OnEvent(object change)
    {
        switch (change)
        {
            case ClusterEvent.UnreachableMember { Member: { Status: not MemberStatus.Exiting } member }:
                Replace(member, new(member, Now, IsRemoved: false, hasEnded(member.Address)));
                break;
            case ClusterEvent.MemberRemoved { PreviousStatus: MemberStatus.Down, Member: var member }:
                var hadEnded = _failures.Exists(failure => failure.Member.Equals(member) && failure.HasEnded);
                Replace(member, new(member, Now, IsRemoved: true, hadEnded || hasEnded(member.Address)));
                break;
            case ClusterEvent.MemberRemoved removed:
                Replace(removed.Member, next: null);
                break;
            case ClusterEvent.ReachableMember reachable:
                Replace(reachable.Member, next: null);
                break;
            case FailoverCompleted completed:
                _failovers = _failovers.Add((completed.Member, Now));
                break;
        }
    }

    /// <summary>Call it now and then.</summary>
    public void ForgetOld()
    {
        _failures = _failures.RemoveAll(failure => failure.IsRemoved && IsOld(failure.Since));
        _failovers = _failovers.RemoveAll(failover => IsOld(failover.At));
    }

    /// <summary>The removed members that operators still have to see.</summary>
    /// <param name="statistics">Reads the requests of this node.</param>
    public IEnumerable<MemberView> Describe(Func<MessageReport?> statistics) =>
        from removed in FindRemoved(statistics)
        let member = removed.Failure.Member
        let roles = string.Join(", ", member.Roles.Order(StringComparer.Ordinal))
        select new MemberView(
            NameOf(member), IsSelf: false, $"{MemberStatus.Removed}", IsUnreachable: false, roles, $"{member.AppVersion}",
            removed.Failure.HasEnded ? "Ended" : "Silent", Failover: local.Settings.FastFailover ? "" : "off");

    /// <summary>Says when the actors of the failed members will start again, and afterwards what has happened.</summary>
    /// <inheritdoc cref="Describe" path="/param"/>
    public IEnumerable<Problem> Problems(Func<MessageReport?> statistics)
    {
        if (Forecast(_failures.FindAll(failure => !failure.IsRemoved)) is { } forecast)
            yield return Problem.Note(NodeProblemKind.NodeMissing, forecast) with { Section = Sections.ShardsWait };
        var unhandled = FindRemoved(statistics).ToList();
        foreach (var (failure, failsRequests) in unhandled)
        {
            var text = $"The cluster has removed {failure.Member.Address}.";
            if (failsRequests)
                text += " Requests still fail because of it.";
            if (IsAwaited(failure) && !HasFailedOver(failure) && UsesShardsOrSingletons())
                text += $" Its shards and singletons {Restart(failure.Since + _margin - Now, failure.HasEnded)}";
            var problem = Problem.BadOrNote(failsRequests, NodeProblemKind.NodeMissing, text);
            yield return problem with { Section = Sections.ShardsWait };
        }
        foreach (var failure in _failures.Where(IsRecentLoss).Except(unhandled.Select(removed => removed.Failure)))
            yield return OfHandled(failure);
    }

    private static bool FailsRequests(Member member, MessageReport? report)
    {
        var rows = report?.Requests.Where(row => row.Node == NameOf(member)) ?? [];
        return rows.Any(row => row.Now.TimedOut + row.Now.Cancelled + row.Overdue > 0);
    }

    private void Replace(Member member, Failure? next)
    {
        var others = _failures.RemoveAll(failure => failure.Member.Equals(member));
        _failures = next is null ? others : others.Add(next);
    }

    // The cluster works again, so the node stays healthy. But somebody should find the cause.
    private Problem OfHandled(Failure failure)
    {
        var address = failure.Member.Address;
        var ago = $"{(Now - failure.Since) / MonotonicNanos.PerSecond} s ago";
        if (!HasEnded(failure))
            return Problem.Note(NodeProblemKind.MemberLost, $"The cluster downed {address}, and removed it {ago}.");
        var text = $"The process of {address} has crashed, or has ended without leaving. The cluster removed it {ago}.";
        return Problem.Note(NodeProblemKind.MemberLost, text) with { Section = Sections.NodeEnded };
    }

    private bool IsRecentLoss(Failure failure)
    {
        if (!failure.IsRemoved || failure.Member.UniqueAddress.Equals(cluster.SelfUniqueAddress))
            return false;
        var hadMargin = UsesShardsOrSingletons() && !HasFailedOver(failure);
        return Now < failure.Since + (hadMargin ? _margin : 0) + Kept;
    }

    // Another process may already answer at the address. Fast failover has its own proof.
    private bool HasEnded(Failure failure) => failure.HasEnded || HasFailedOver(failure);

    private bool IsAwaited(Failure failure) => !failure.IsRemoved || Now < failure.Since + _margin;

    private bool HasFailedOver(Failure failure) =>
        _failovers.Exists(failover => failover.Member.Equals(failure.Member.UniqueAddress));

    private bool IsOld(long time) => Now > time + _margin + Kept;

    private IEnumerable<(Failure Failure, bool FailsRequests)> FindRemoved(Func<MessageReport?> statistics)
    {
        var removed = _failures.FindAll(failure => failure.IsRemoved);
        var report = removed.IsEmpty ? null : statistics();

        // With fast failover, the actors may run again although the margin isn't over.
        var waitsForMargin = UsesShardsOrSingletons() && !local.Settings.FastFailover;
        return
            from failure in removed
            let failsRequests = FailsRequests(failure.Member, report)
            where failsRequests || (waitsForMargin && IsAwaited(failure))
            select (failure, failsRequests);
    }

    /// <returns>Null if it isn't known what will happen.</returns>
    private string? Forecast(ImmutableList<Failure> unreachable)
    {
        if (unreachable.IsEmpty || !UsesShardsOrSingletons() || cluster.DowningProvider is not SplitBrainResolverProvider)
            return null;

        // Without a majority, the resolver may down this node instead.
        if (2 * unreachable.Count >= cluster.State.Members.Count)
            return null;
        var stableAfter = local.Config.GetTimeSpan("akka.cluster.split-brain-resolver.stable-after");
        var untilRemoval = Math.Max(0, unreachable.Max(failure => failure.Since) + MonotonicNanos.ToNanos(stableAfter) - Now);
        var names = NodeNames.Of(unreachable.Select(failure => failure.Member.Address));
        var restart = Restart(untilRemoval + _margin, unreachable.TrueForAll(failure => failure.HasEnded));
        return $"If nothing changes, the shards and singletons of {names} {restart}";
    }

    // Fast failover only acts on a process that has ended.
    private string Restart(long nanos, bool hasEnded)
    {
        var advice = hasEnded && !local.Settings.FastFailover ? " Fast failover would shorten that." : "";
        return $"start elsewhere within about {(nanos / MonotonicNanos.PerSecond) + 1} s.{advice}";
    }

    /// <param name="Member">The member.</param>
    /// <param name="Since">When it became unreachable, or was removed.</param>
    /// <param name="IsRemoved">Whether the cluster has downed and removed it.</param>
    /// <param name="HasEnded">Whether its process is known to have ended.</param>
    private sealed record Failure(Member Member, long Since, bool IsRemoved, bool HasEnded);
}
