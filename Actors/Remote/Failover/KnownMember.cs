using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.Failover;

/// <summary>Another member, or one that was removed a short time ago. Owned by <see cref="FastFailover"/>.</summary>
internal sealed class KnownMember(Member member, MemberWatch watch)
{
    /// <summary>With the last status before any removal.</summary>
    public Member Member { get; set; } = member;

    public UniqueAddress Id => Member.UniqueAddress;

    public MemberWatch Watch => watch;

    public bool IsUnreachable { get; set; }

    /// <summary>When the cluster removed it; null: it is a member.</summary>
    public MonotonicNanos? RemovedAt { get; private set; }

    /// <summary>Akka's event about its removal.</summary>
    public ClusterEvent.MemberRemoved? Removal { get; private set; }

    /// <summary>Its shard regions that coordinators and regions on this node watch.</summary>
    public HashSet<(IInternalActorRef Region, IInternalActorRef Watcher)> Regions { get; } = [];

    /// <summary>The singleton managers on this node that have asked it for a hand-over, and have no answer in its name.</summary>
    public HashSet<IActorRef> Successors { get; } = [];

    /// <summary>Not null if its process has ended.</summary>
    public Decision? End => watch.Suspicion?.Result;

    /// <summary>
    /// Whether it is leaving or gone, and has said that its shards and singletons have stopped. Akka's confirmation of an exit
    /// doesn't mean that: it also follows phases of the shutdown that have only timed out.
    /// </summary>
    public bool HasStopped => watch.SaysStopped && (RemovedAt is not null || IsLeaving);

    /// <summary>Whether nothing proves that its shards and singletons have stopped.</summary>
    public bool MayRun => End is null && !HasStopped;

    public bool IsLeaving => Member.Status is MemberStatus.Leaving or MemberStatus.Exiting or MemberStatus.Down;

    /// <summary>The step of a failover for which the log has said why it waits.</summary>
    public FailoverStep Explained { get; set; }

    /// <summary>The questions about the current suspicion; null if there is none.</summary>
    public VoteRound? Round => watch.Round;

    public void OnRemoved(ClusterEvent.MemberRemoved removed, MonotonicNanos now) => (Removal, RemovedAt) = (removed, now);

    /// <summary>For how long a member that was removed without a proof may still be stopping its actors.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="margin">Akka's <c>down-removal-margin</c>.</param>
    /// <returns>Nanoseconds; 0: it isn't in doubt.</returns>
    public long DoubtLeft(MonotonicNanos now, long margin) => RemovedAt switch
    {
        _ when !MayRun => 0,
        null => 0,

        // Its process is known to run, and would have said if its actors had stopped.
        _ when Removal!.PreviousStatus == MemberStatus.Exiting && !IsUnreachable && watch.IsOpen => margin,
        { } removedAt => Math.Max(0, removedAt.Value + margin - now.Value),
    };
}

/// <summary>What this node has asked and done because of one suspicion.</summary>
internal sealed class VoteRound
{
    private static int _count;

    /// <summary>Answers repeat it, so that those to an earlier suspicion don't count.</summary>
    public int Number { get; } = Interlocked.Increment(ref _count);

    /// <summary>The members that were asked, and haven't answered yet.</summary>
    public HashSet<UniqueAddress> Open { get; } = [];

    /// <summary>The last answer of each member.</summary>
    public Dictionary<KnownMember, Answer> Answers { get; } = [];

    /// <summary>Whether another member has said that it has a proof.</summary>
    public bool IsReported { get; set; }

    /// <summary>Whether the first questions about a proof were sent.</summary>
    public bool HasAsked { get; set; }

    public bool IsAnnounced { get; set; }

    public bool IsDowned { get; set; }

    /// <summary>Whether the coordinators on this node were told that its regions have stopped.</summary>
    public bool AreShardsFree { get; set; }

    /// <summary>When the margin of its successors began again; null: it runs since the removal.</summary>
    public MonotonicNanos? PostponedAt { get; set; }

    /// <summary>Its successors that no longer repeat their request.</summary>
    public HashSet<IActorRef> Postponed { get; } = [];

    public bool IsCompleted { get; set; }

    /// <summary>When this node last gossiped about the suspect.</summary>
    public MonotonicNanos? GossipedAt { get; set; }

    /// <summary>When this node first saw it as Down.</summary>
    public MonotonicNanos? DownAt { get; set; }

    /// <summary>Why another member makes it uncertain whether actors of removed members have stopped.</summary>
    /// <returns>The rest of a sentence about that member; null: it doesn't.</returns>
    public string? DoubtAbout(KnownMember other, long margin, MonotonicNanos now) =>
        other.DoubtLeft(now, margin) > 0 ? "was removed, and may still run its actors"
        : other.MayRun && Answers.TryGetValue(other, out var answer) && answer.DoubtEnds > now.Value
            ? "says that it, or a removed member, may still be stopping actors"
        : null;

    /// <summary>What a member knows besides its vote.</summary>
    /// <param name="At">When it arrived.</param>
    /// <param name="HasSeenRemoval">Whether the suspect isn't a member for it any more.</param>
    /// <param name="DoubtEnds">Until when it, or a member that it has seen removed, may still be stopping actors.</param>
    public readonly record struct Answer(MonotonicNanos At, bool HasSeenRemoval, long DoubtEnds);
}
