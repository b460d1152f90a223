using ActorUdp.Endpoints;
using Akka.Dispatch.MessageQueues;

namespace ActorUdp.Remote;

/// <summary>
/// Knows the seed nodes that this node tries to join, and which of them answer although the connection is refused. For Akka, such
/// a node is down, so the first seed node would start a second cluster. Thread-safe.
/// </summary>
internal sealed class SeedCheck(UdpRemoting remoting)
{
    private volatile Address[] _others = [];

    /// <summary>The seed nodes of the last attempt, without this node. Akka can't send to those with another protocol.</summary>
    public Address[] Others => _others;

    /// <summary>Two reasons don't count, because they show that another node has answered than the seed node.</summary>
    public RefusedConnection[] Refusals => [.. Names.Select(remoting.Core.Peers.Refused.Find).OfType<RefusedConnection>()
        .Where(refused => refused.Reject is not (RejectReason.SelfConnect or RejectReason.WrongAddress))];

    /// <summary>Whether a seed node has answered, and the handshake has no result yet.</summary>
    public bool IsUndecided => Names.Any(name => remoting.Core.Peers.Find(name)?.Connection.State == OutboundState.Proving);

    /// <summary>Whether the TCP port of a seed node has accepted a connection, and TLS may still refuse it.</summary>
    public bool IsUndecidedOverTcp => remoting.Tls is { DialsTls: true } or { Keys: not null }
        && Names.Any(name => remoting.Core.Peers.Find(name)?.Waits.OnSecondPath is not null);

    /// <summary>The causes of all refusals; null if there is none.</summary>
    public string? Problem => Refusals is [_, ..] all ? string.Join("; ", all.Select(refused => refused.Text)) : null;

    private IEnumerable<PeerAddress> Names =>
        _others.SelectMany(seed => AkkaAddresses.TryToPeer(seed, out var name) ? [name] : Array.Empty<PeerAddress>());

    /// <summary>Called for each new actor. Creates the one that may start a cluster, and returns null for all others.</summary>
    public IInternalActorRef? TryCreate(ActorSystemImpl system, Props props, IInternalActorRef supervisor, ActorPath path)
    {
        if (JoinInternals.SeedsOf(props) is not { } seeds)
            return null;
        var self = remoting.DefaultAddress;
        _others = [.. seeds.Where(seed => !seed.Equals(self) && seed.Protocol == self.Protocol)];
        return JoinInternals.MayJoinItself(props)
            ? new LocalActorRef(
                system, props, system.Dispatchers.Lookup(props.Dispatcher), new Gated(remoting, this), supervisor, path)
            : null;
    }

    private sealed class Gated(UdpRemoting remoting, SeedCheck seeds) : MailboxType(null, null)
    {
        public override IMessageQueue Create(IActorRef owner, ActorSystem system) => new FirstSeedQueue(remoting, seeds, owner);
    }
}
