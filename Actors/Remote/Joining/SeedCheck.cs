using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote.Joining;

/// <summary>
/// Knows the seed nodes that this node tries to join, and watches them if it is the first one. For Akka, a node that doesn't
/// answer is down, so the first seed node would start a second cluster. Thread-safe.
/// </summary>
internal sealed class SeedCheck(LocalNode local, IPortChecker ports, Func<Address, bool> isConnectedOverAkkaRemote)
{
    private volatile Address[] _others = [];
    private volatile WatchedSeed[] _watched = [];

    /// <summary>The seed nodes of the last attempt, without this node. Akka can't send to those with another protocol.</summary>
    public Address[] Others => _others;

    /// <summary>Whether Akka alone would have started a cluster by now.</summary>
    public bool IsOverdue { get; set; }

    /// <summary>Why seed nodes that run haven't answered; null if that isn't known of any.</summary>
    public string? Problem =>
        (IsOverdue ? _watched.Select(seed => seed.Problem) : _others.Select(RefusalOf)).OfType<string>().ToArray() is [_, ..] all
            ? string.Join("; ", all)
            : null;

    /// <summary>Called in each turn of each sender.</summary>
    public WatchedSeed? Find(PeerAddress name)
    {
        foreach (var seed in _watched)
        {
            if (seed.Name == name)
                return seed;
        }
        return null;
    }

    /// <summary>Called for each new actor. Creates the one that may start a cluster, and returns null for all others.</summary>
    public IInternalActorRef? TryCreate(ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path)
    {
        if (JoinInternals.SeedsOf(props) is not { } seeds)
            return null;
        var self = local.DefaultAddress;
        _others = [.. seeds.Where(seed => !seed.Equals(self) && seed.Protocol == self.Protocol)];
        (_watched, IsOverdue) = ([], false);
        if (!JoinInternals.MayJoinItself(props))
            return null;

        // Akka joins no system with another name.
        WatchedSeed[] watched = [.. _others.Distinct().Where(seed => seed.System == self.System).SelectMany(
            seed => AkkaAddresses.TryToPeer(seed, out var name)
                ? [new(local, ports, isConnectedOverAkkaRemote, seed, name)]
                : Array.Empty<WatchedSeed>())
            .DistinctBy(seed => seed.Name)];
        _watched = watched;
        local.Core.RefusedDialers.Added += dialer => Array.ForEach(_watched, seed => seed.OnRefused(dialer));
        var mailbox = new Filtered(owner => new FirstSeedQueue(local, this, watched, owner));
        return new LocalActorRef(system, props, system.Dispatchers.Lookup(props.Dispatcher), mailbox, supervisor, path);
    }

    /// <summary>The first seed node's actor has stopped. Returns false if another attempt has replaced it.</summary>
    public bool TryEnd(WatchedSeed[] watched) => Interlocked.CompareExchange(ref _watched, [], watched) == watched;

    /// <summary>Two reasons don't count, because they show that another node has answered than the seed node.</summary>
    private string? RefusalOf(Address seed) => AkkaAddresses.TryToPeer(seed, out var name)
        && local.Refused.Find(name) is { Reject: not (RejectReason.SelfConnect or RejectReason.WrongAddress) } refused
            ? refused.Text
            : null;

    private sealed class Filtered(Func<IActorRef, IMessageQueue> create) : MailboxType(null, null)
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => create(owner);
    }
}
