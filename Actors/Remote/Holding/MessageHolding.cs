using System.Collections.Concurrent;
using Akka.Cluster;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.Holding;

/// <summary>
/// The feature <c>hold-messages</c> in one actor system. It takes what a region or a singleton's proxy sends to a silent member,
/// and gives it to that actor's <see cref="HoldingQueue"/>. Thread-safe.
/// </summary>
internal sealed class MessageHolding
{
    private readonly ConcurrentDictionary<IActorRef, HoldingQueue> _queues = new(ReferenceEqualityComparer.Instance);
    private readonly IMembers _members;
    private readonly IShards _shards;
    private readonly ITraces? _traces;
    private readonly BlockedIncarnations _removed;

    // The silent members, and the queues that hold messages.
    private int _reasons;

    public MessageHolding(LocalNode local, IMembers members, IShards shards, ITraces? traces, BlockedIncarnations removed)
    {
        (Local, _members, _shards, _traces, _removed) = (local, members, shards, traces, removed);
        Silent = new(members, AddReasons);
    }

    public LocalNode Local { get; }

    public SilentMembers Silent { get; }

    /// <summary>Whether <see cref="TryTake"/> must be called.</summary>
    public bool IsActive => Volatile.Read(ref _reasons) != 0;

    public long HeldMessages => _queues.Values.Sum(queue => (long)queue.HeldMessages);

    /// <summary>Whether this node has begun to shut down, or will.</summary>
    public bool NodeLeaves => Cluster.SelfMember.Status is MemberStatus.Leaving or MemberStatus.Exiting
        || Shutdown.ShutdownReason is not null;

    private Cluster Cluster => field ??= Cluster.Get(Local.System);

    private CoordinatedShutdown Shutdown => field ??= CoordinatedShutdown.Get(Local.System);

    /// <summary>Adds a <see cref="HoldingQueue"/> to the mailbox of a region or proxy.</summary>
    public MailboxType Wrap(MailboxType mailbox, FilteredActor kind) =>
        kind is FilteredActor.Region or FilteredActor.Proxy ? new Wrapped(this, mailbox, kind == FilteredActor.Proxy) : mailbox;

    /// <summary>An actor sends a message to another node. Returns whether it waits instead.</summary>
    public bool TryTake(object message, IActorRef? sender, UdpActorRef recipient)
    {
        Silent.ForgetRemoved();
        if (InternalCurrentActorCellKeeper.Current is not { } cell || !_queues.TryGetValue(cell.Self, out var queue))
            return false;
        if (HandOffInternals.OfApplication(message) is null)
            return false;
        var shard = queue.IsOfSingleton ? HoldingQueue.Singleton : _shards.ForwardedShard(message, recipient.Path);
        return shard is not null && queue.TryHold(shard, recipient, new(message, _traces?.AddTo(sender, message) ?? sender));
    }

    /// <summary>Whether the cluster has removed the node at an address, and has no new member there.</summary>
    public bool IsRemoved(Address address) => address.HasGlobalScope
        && !_members.Members.Any(member => member.Address == address)
        && AkkaAddresses.TryToPeer(address, out var name) && _removed.Contains(name);

    public void AddReasons(int count) => Interlocked.Add(ref _reasons, count);

    public void OnEnded(IActorRef actor) => _queues.TryRemove(actor, out _);

    private sealed class Wrapped(MessageHolding holding, MailboxType inner, bool isOfSingleton) : MailboxType(null, null)
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) =>
            holding._queues[owner] = new(holding, owner, inner.Create(owner, system), isOfSingleton);
    }
}
