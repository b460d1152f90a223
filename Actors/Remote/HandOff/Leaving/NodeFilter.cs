using System.Collections.Immutable;
using ActorUdp.Protocol;
using Akka.Cluster;

namespace ActorUdp.Remote.HandOff;

/// <summary>Answers the <see cref="LeaveQuestions"/>.</summary>
internal sealed class NodeFilter(
    Filters filters, IActorRef self, Leave<IActorRef> leave, Membership members, LocalSingletons singletons)
    : MailboxFilter(filters, self)
{
    // The singleton is null for the announcement of an exit.
    private readonly Dictionary<(Address Home, string? Singleton), (IActorRef Sender, Task Held)> _open = [];

    // The members that wait until this node has seen their removal.
    private readonly Dictionary<Address, IActorRef> _exited = [];
    private long _gossipAt = long.MinValue;
    private volatile ImmutableList<Member> _homes = [];
    private volatile ImmutableList<Member> _lateHomes = [];

    /// <summary>The members that have announced their exit, and aren't exiting yet. Any thread.</summary>
    public IEnumerable<Member> Homes => _homes.Where(home => home.Equals(members.Find(home.Address)));

    protected override bool IsWaiting => _open.Count + _exited.Count > 0;

    // If both became Exiting together, the next manager might ask this node for the singleton, and wait for the margin.
    private bool ExitsFirst =>
        leave.IsReadyToExit && singletons.Managers.Any() && members.Find(members.Cluster.SelfAddress) is not null;

    /// <summary>Whether a member will say when each of its singletons stops. Any thread.</summary>
    public bool AsksLate(Member home) => _lateHomes.Contains(home);

    protected override bool Passes(in Envelope envelope)
    {
        if (envelope is not { Message: Identify { MessageId: string question }, Sender: { } sender })
            return true;
        if (question == LeaveQuestions.Stays)
        {
            sender.Tell(new ActorIdentity(members.Leaves ? LeaveQuestions.Leaves : question, Self), Self);
            return false;
        }
        if (question == LeaveQuestions.Removed)
            return !_exited.TryAdd(members.AddressOf(sender), sender);
        var isTaken = question is LeaveQuestions.Exits or LeaveQuestions.Hold
            ? TryNoteExit(question, sender)
            : TryHoldNow(question, sender);
        return !isTaken;
    }

    protected override void Poll()
    {
        foreach (var (question, (sender, held)) in _open.ToArray())
        {
            var isAnnouncement = question.Singleton is null;
            var isOutdated = isAnnouncement ? members.Find(question.Home) is null : !members.IsMember(question.Home);
            var waits = !held.IsCompleted || (isAnnouncement && ExitsFirst);
            if (waits && !isOutdated)
                continue;
            _open.Remove(question);
            Answer(sender);
        }
        if (_exited.Count > 0)
            AnswerRemoved();
    }

    protected override void GiveUp()
    {
        foreach (var sender in _open.Values.Select(open => open.Sender).Concat(_exited.Values))
            Answer(sender);
    }

    private void AnswerRemoved()
    {
        // A node that has left has no shards that store anything.
        var hasLeft = members.HasLeft || members.Cluster.IsTerminated;
        foreach (var (address, sender) in _exited.Where(one => hasLeft || !members.IsMember(one.Key)).ToArray())
        {
            _exited.Remove(address);
            Answer(sender);
        }

        // Until then, the node can't end. Akka would send most of its gossip to it.
        if (hasLeft || Now.Value < _gossipAt || members.Cluster.State.Leader != members.Cluster.SelfAddress)
            return;
        _gossipAt = Now.Value + HandOffLimits.QuestionInterval;
        members.Gossip(withNews: []);
    }

    private void Answer(IActorRef sender) => sender.Tell(new ActorIdentity(LeaveQuestions.Hold, Self), Self);

    private bool TryNoteExit(string question, IActorRef sender)
    {
        if (members.Find(members.AddressOf(sender)) is not { } home || _homes.Contains(home))
            return false;
        var asksLate = question == LeaveQuestions.Exits;
        _homes = [.. Homes, home];
        if (asksLate)
            _lateHomes = [.. _lateHomes.Intersect(_homes), home];
        _open[(home.Address, null)] = (sender, asksLate ? Task.CompletedTask : HoldProxies(home.Address, singleton: null));
        return true;
    }

    private bool TryHoldNow(string question, IActorRef sender)
    {
        var home = members.AddressOf(sender);
        if (!question.StartsWith(LeaveQuestions.HoldNow, StringComparison.Ordinal) || !members.IsMember(home))
            return false;
        var singleton = question[LeaveQuestions.HoldNow.Length..];
        if (_open.ContainsKey((home, singleton)))
            return false;
        _open[(home, singleton)] = (sender, HoldProxies(home, singleton));
        return true;
    }

    private Task HoldProxies(Address home, string? singleton) => Task.WhenAll(Filters.All<ProxyFilter>().Select(proxy =>
    {
        var request = new ProxyFilter.HomeLeaves(home, singleton, new());
        proxy.Self.Tell(request, ActorRefs.NoSender);
        return request.Done.Task;
    }));

    /// <summary>The owner of the mailbox.</summary>
    public sealed class Actor : UntypedActor
    {
        protected override void OnReceive(object message) => Unhandled(message);
    }
}
