using System.Collections.Concurrent;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Asks the <see cref="NodeFilter"/> of other members. A member stays Up while it moves its shards, so only its answer shows that
/// it leaves, too. Thread-safe.
/// </summary>
internal sealed class Neighbours(HandOffContext context)
{
    public const long Interval = 250 * MonotonicNanos.PerMillisecond;

    private readonly ConcurrentDictionary<Member, Task<object>> _answers = [];
    private long _askAt = long.MinValue;

    public bool HaveAnswered => _answers.Values.All(answer => answer.IsCompleted);

    /// <summary>Whether a member hasn't said that it leaves.</summary>
    public bool Stays(Member member) => _answers.GetValueOrDefault(member) is not
    { IsCompletedSuccessfully: true, Result: ActorIdentity { MessageId: NodeFilter.Leaves } };

    /// <param name="role">Null or empty: any.</param>
    public bool AnyStays(string? role = null) => context.Membership.Others(role).Any(Stays);

    /// <summary>Repeats the question from time to time. One thread at a time.</summary>
    public void Refresh()
    {
        if (context.Now.Value < _askAt)
            return;
        _askAt = context.Now.Value + Interval;
        foreach (var member in context.Membership.Others())
        {
            if (_answers.GetValueOrDefault(member) is null or { IsCompleted: true } && Stays(member))
                _answers[member] = Ask(member.Address, NodeFilter.Stays);
        }
    }

    // Callers have their own limits, which also apply in virtual time.
    public Task<object> Ask(Address member, string question) => context.Membership
        .Select(member, (context.Local.Provider.SystemGuardian.Path / NodeFilter.Name).Elements)
        .Ask<object>(new Identify(question), Timeout.InfiniteTimeSpan);
}
