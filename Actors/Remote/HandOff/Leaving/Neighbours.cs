using System.Collections.Concurrent;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>
/// Asks other members the <see cref="LeaveQuestions"/>. A member stays Up while it moves its shards, so only its answer shows
/// that it leaves, too. Thread-safe.
/// </summary>
internal sealed class Neighbours(LocalNode local, Membership members)
{
    private readonly ConcurrentDictionary<Member, Task<object>> _answers = [];
    private long _askAt = long.MinValue;

    public bool HaveAnswered => _answers.Values.All(answer => answer.IsCompleted);

    /// <summary>
    /// The other members that are leaving or exiting, and those that have said that they leave, also if they have ended.
    /// </summary>
    public IEnumerable<Member> Leavers => _answers.Keys.Where(member => !Stays(member)).Union(members.OtherLeavers());

    /// <summary>Whether a member hasn't said that it leaves.</summary>
    public bool Stays(Member member) => !Says(_answers.GetValueOrDefault(member), LeaveQuestions.Leaves);

    /// <summary>Whether an answer has arrived, and has an ID.</summary>
    public static bool Says(Task<object>? answer, string id) =>
        answer is { IsCompletedSuccessfully: true, Result: ActorIdentity identity } && id.Equals(identity.MessageId);

    /// <param name="role">Null or empty: any.</param>
    public bool AnyStays(string? role = null) => members.Others(role).Any(Stays);

    /// <summary>Repeats the question from time to time. One thread at a time.</summary>
    public void Refresh()
    {
        if (local.Clock.Now.Value < _askAt)
            return;
        _askAt = local.Clock.Now.Value + HandOffLimits.QuestionInterval;
        foreach (var member in members.Others())
        {
            if (_answers.GetValueOrDefault(member) is null or { IsCompleted: true } && Stays(member))
                _answers[member] = Ask(member.Address, LeaveQuestions.Stays);
        }
    }

    /// <summary>Asks all members, this one included.</summary>
    /// <returns>Those that owe their answer at the time of each enumeration. Others that are exiting may have ended.</returns>
    public IEnumerable<Address> AskAll(Func<Address, Task> ask)
    {
        var questions = members.Cluster.State.Members.Where(member => member.Status != MemberStatus.Down)
            .Select(member => (member.Address, Answer: ask(member.Address))).ToArray();
        return from question in questions
               where !question.Answer.IsCompleted
               where question.Address == members.Cluster.SelfAddress || members.Find(question.Address) is not null
               select question.Address;
    }

    // Callers have their own limits, which also apply in virtual time.
    public Task<object> Ask(Address member, string question) => members
        .Select(member, (local.Provider.SystemGuardian.Path / LeaveQuestions.Recipient).Elements)
        .Ask<object>(new Identify(question), Timeout.InfiniteTimeSpan);
}
