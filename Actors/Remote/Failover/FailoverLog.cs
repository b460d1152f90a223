using ActorUdp.Diagnostics;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.Failover;

/// <summary>The steps of a failover that can wait, in their order.</summary>
internal enum FailoverStep
{
    None,
    Proof,
    Removal,
    Singletons,
}

/// <summary>
/// Says what <c>fast-failover</c> does about a lost member, or why it can't act. Owned by <see cref="FastFailover"/>.
/// </summary>
internal sealed class FailoverLog(FailoverContext context, LocalHomes homes)
{
    // A step that takes less needs no explanation.
    private const long LogDelay = 3 * MonotonicNanos.PerSecond;

    private const string Effect = "Unless that changes, Akka's times apply.";

    public void OnEnded(KnownMember ended, Decision decision)
    {
        var proof = ProofOf(decision);
        context.Local.Log.Warning(
            "The process of {Node} (UID {Uid}) has ended: its connection was closed, and {Proof}. {Votes} of {Members} "
                + "members have seen that.",
            ended.Id.Address, ended.Id.Uid,
            proof == EndProof.Restarted ? "another process has its address" : "its ports refuse",
            decision.Votes, decision.Members);
        context.Local.System.EventStream.Publish(new MemberEnded(ended.Id, proof, decision.Votes, decision.Members));
    }

    public void OnCompleted(KnownMember ended, MonotonicNanos now)
    {
        var (address, proof, duration) = (ended.Id.Address, ProofOf(ended.End!), now - ended.Watch.Suspicion!.Began);
        context.Local.Log.Info(
            "{Node} is removed. {Milliseconds} ms after the first sign of its end, its shards and singletons no longer wait for "
                + "down-removal-margin.",
            address, (long)duration.TotalMilliseconds);
        if (string.Join(", ", homes.WithLease.Order(StringComparer.Ordinal)) is { Length: > 0 } leased)
        {
            context.Local.Log.Warning(
                "Fast failover can't release a lease. If {Node} held one for {Hosts}, the next host waits until it expires.",
                address, leased);
        }
        TransportMetrics.RecordFailover(context.Local.Metered, $"{address.Host}:{address.Port}", proof, duration);
        context.Local.System.EventStream.Publish(new FailoverCompleted(ended.Id, proof, duration));
    }

    /// <summary>Explains once why a member that seems lost isn't known to have ended.</summary>
    /// <param name="member">Any member that hasn't ended.</param>
    /// <param name="count">Returns how many members count for a majority.</param>
    /// <param name="now">The current time.</param>
    public void ExplainProof(KnownMember member, Func<int> count, MonotonicNanos now)
    {
        var watch = member.Watch;
        var own = watch.Suspicion is { HasProof: true } suspicion ? suspicion : null;

        // Akka expects that an exiting member becomes unreachable, and removes it then. A new suspicion may still lead to a
        // proof.
        var isExpected = member.Member.Status == MemberStatus.Exiting && !(member.MayRun && watch.HasFeature == true);
        var isLost = (own is not null || (member.IsUnreachable && !isExpected))
            && !(now.Value - watch.Suspicion?.Began.Value < LogDelay);
        if (!isLost)
        {
            member.Explained = member.IsUnreachable ? member.Explained : FailoverStep.None;
            return;
        }

        // After a stall, gossip may be read before the signs of the end.
        if (context.Liveness.HasStalled(now) || !IsDue(member, FailoverStep.Proof))
            return;
        var members = count();
        var why = true switch
        {
            _ when watch.SaysStopped => "its actors have stopped without an orderly leave, and its process may still run",
            _ when members <= 2 => $"the cluster has too few members: {members} with it, and fast failover needs 3",
            _ when own is { Proofs: var proofs } && 2 * proofs <= members =>
                $"too few members have a proof of its end: {proofs} of {members}, and more than half are needed",
            _ when own is not null => "not all members have answered whether they still hear it",
            _ when watch.HasFeature == false => "there is no proof of its end, because it doesn't have actor-udp.fast-failover",
            _ when watch.Suspicion is { NeedsConfirmation: true } =>
                "there is no proof of its end: its idle connection was closed, but its ports don't refuse",
            _ when watch.WasOpen => "there is no proof of its end: it may hang, or its machine or the network may have failed",
            _ => "there is no proof of its end, because this node had no idle connection to it yet",
        };
        context.Local.Log.Warning("Fast failover can't remove {Node}: {Reason}. {Effect}", member.Id.Address, why, Effect);
    }

    /// <summary>Explains once why a member that has ended isn't removed.</summary>
    public void ExplainRemoval(KnownMember ended, string why, MonotonicNanos now)
    {
        if (now.Value - ended.End!.At.Value >= LogDelay && IsDue(ended, FailoverStep.Removal))
            context.Local.Log.Warning("Fast failover can't remove {Node}: {Reason}. {Effect}", ended.Id.Address, why, Effect);
    }

    /// <summary>Explains once why the singletons of a member that has ended and is removed don't start.</summary>
    public void ExplainSingletons(KnownMember ended, string why, MonotonicNanos now)
    {
        if (now.Value - ended.RemovedAt!.Value.Value >= LogDelay && IsDue(ended, FailoverStep.Singletons))
        {
            context.Local.Log.Warning(
                "Fast failover can't start the singletons and shard coordinators of {Node}, if it had any: {Reason}. {Effect}",
                ended.Id.Address, why, Effect);
        }
    }

    private static EndProof ProofOf(Decision decision) =>
        decision.Proof == Vote.Replaced ? EndProof.Restarted : EndProof.PortsClosed;

    private static bool IsDue(KnownMember member, FailoverStep step)
    {
        if (member.Explained >= step)
            return false;
        member.Explained = step;
        return true;
    }
}
