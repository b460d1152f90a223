using System.Collections.Concurrent;
using ActorUdp.Configuration;
using ActorUdp.Protocol;
using Akka.Cluster;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.Holding;

/// <summary>
/// The feature <c>hold-messages</c> in one actor system. It takes what a region or a singleton's proxy sends to a silent member,
/// and gives it to that actor's <see cref="HoldingQueue"/>. Thread-safe.
/// </summary>
internal sealed class MessageHolding
{
    // A fast failover takes less. A busy actor soon catches up with what has arrived in that time.
    private static readonly TimeSpan _shortWait = TimeSpan.FromSeconds(3);

    private readonly ConcurrentDictionary<IActorRef, HoldingQueue> _queues = new(ReferenceEqualityComparer.Instance);
    private readonly IMembers _members;
    private readonly IShards _shards;
    private readonly ITraces? _traces;
    private readonly BlockedIncarnations _removed;
    private readonly TurnEncoder _encoder;

    // The silent members, and the queues that hold messages.
    private int _reasons;

    public MessageHolding(
        LocalNode local, IMembers members, IShards shards, ITraces? traces, BlockedIncarnations removed, TurnEncoder encoder)
    {
        Local = local;
        _members = members;
        _shards = shards;
        _traces = traces;
        _removed = removed;
        _encoder = encoder;
        Silent = new(members, AddReasons);
        Memory = new(local.Limits.Held);
    }

    public LocalNode Local { get; }

    public SilentMembers Silent { get; }

    public HeldMemory Memory { get; }

    /// <summary>For how long messages may wait for one home.</summary>
    public TimeSpan Longest => Local.Settings.HoldsMessagesLong ? Local.Settings.GiveUpTimeout : _shortWait;

    /// <summary>Whether <see cref="TryTake"/> must be called.</summary>
    public bool IsActive => Volatile.Read(ref _reasons) != 0;

    public long HeldMessages => _queues.Values.Sum(queue => (long)queue.HeldMessages);

    /// <summary>Whether this node has begun to shut down, or will.</summary>
    public bool NodeLeaves => Cluster.SelfMember.Status is MemberStatus.Leaving or MemberStatus.Exiting
        || Shutdown.ShutdownReason is not null;

    private Cluster Cluster => field ??= Cluster.Get(Local.System);

    private CoordinatedShutdown Shutdown => field ??= CoordinatedShutdown.Get(Local.System);

    /// <summary>Whether a node holds messages. Without fast failover, no actor moves within the short wait.</summary>
    public static bool IsOn(UdpSettings settings) =>
        settings.HoldsMessagesLong || (settings.HoldMessages && settings.FastFailover);

    /// <summary>Adds a <see cref="HoldingQueue"/> to the mailbox of a region or proxy.</summary>
    public MailboxType Wrap(MailboxType mailbox, FilteredActor kind, Props props) =>
        kind is FilteredActor.Region or FilteredActor.Proxy
            ? new Wrapped(this, mailbox, kind == FilteredActor.Proxy, HandOffInternals.BufferSizeOf(props))
            : mailbox;

    /// <summary>Estimates the memory of a message from its serialized form, in bytes.</summary>
    /// <returns>A positive number; null if its serializer is busy with another message for the home's node.</returns>
    public long? SizeOf(object message, IActorRef home)
    {
        const int Overhead = 64;
        if (!AkkaAddresses.TryToPeer(home.Path.Address, out var node))
            return Overhead;
        try
        {
            // An object needs about twice as much as its payload.
            var payload = _encoder.TryMeasure(message, node);
            return Overhead + (message is byte[]? payload : 2L * payload);
        }
        catch (Exception)
        {
            // The failure is reported when the message is sent.
            return Overhead;
        }
    }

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

    private sealed class Wrapped(MessageHolding holding, MailboxType inner, bool isOfSingleton, int bufferSize)
        : MailboxType(null, null)
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) =>
            holding._queues[owner] = new(holding, owner, inner.Create(owner, system), isOfSingleton, bufferSize);
    }
}
