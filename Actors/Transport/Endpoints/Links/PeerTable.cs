using System.Collections;
using System.Collections.Concurrent;
using ActorUdp.Protocol;
using ActorUdp.Sockets;

namespace ActorUdp.Endpoints;

/// <summary>The links of a transport by the address of their peer. They outlive the actors. Thread-safe.</summary>
internal sealed class PeerTable(TransportCore core) : IReadOnlyCollection<PeerLink>
{
    private readonly ConcurrentDictionary<PeerAddress, PeerLink> _peers = new();

    // The newest first. Changed under its own lock.
    private readonly ConcurrentDictionary<PeerAddress, InboundLink[]> _dialers = new();

    public int Count => _peers.Count;

    public RefusedPeers Refused { get; } = new(core);

    /// <summary>Number of peers that messages of each host name, and that the application hasn't requested.</summary>
    public HostCounts Named { get; } = new();

    /// <summary>Number of lookups of host names that messages of each host have caused and that haven't ended.</summary>
    public HostCounts Lookups { get; } = new();

    /// <summary>
    /// Returns true to refuse connections with a peer incarnation, given its address and UID, for example because it is
    /// quarantined. Called by many threads for each dial and answer.
    /// </summary>
    public Func<PeerAddress, ulong, bool> Refuses { get; set; } = static (_, _) => false;

    public PeerLink? Find(PeerAddress peer) => _peers.GetValueOrDefault(peer);

    /// <summary>The connections whose dialers advertise an address, or have it as their alias. The newest first.</summary>
    public InboundLink[] DialersAt(PeerAddress peer) => _dialers.GetValueOrDefault(peer, []);

    /// <summary>The path to a peer without an advertised address: the one that its own datagrams take.</summary>
    public ArrivalPath? PathTo(PeerAddress unadvertised) => FlowOf(unadvertised)?.Path;

    /// <summary>The connection of <see cref="PathTo"/>. A process may have left earlier ones behind.</summary>
    public InboundLink? FlowOf(PeerAddress unadvertised) => DialersAt(unadvertised) switch
    {
        [var only] => only,
        var all => all.MaxBy(dialer => dialer.Connection.HeardAt.Value),
    };

    /// <summary>Returns the link to a peer. If there is none, the peer is dialed.</summary>
    /// <param name="peer">The peer's address.</param>
    /// <param name="introducer">The connection whose messages name the peer; null if the application requested it.</param>
    /// <param name="keeps">Whether to keep the connection if the application requested it (see <see cref="PeerLink.IsKept"/>).</param>
    /// <param name="input">Is called for certain by the owner of the link: in its next turn, or when it is removed.</param>
    public PeerLink Dial(
        PeerAddress peer, Introducer? introducer = null, bool keeps = true, Action<PeerLink, MonotonicNanos>? input = null)
    {
        PeerLink? created = null;
        var link = Find(peer) ?? _peers.GetOrAdd(peer, created = new PeerLink(core, peer));
        if (created is not null && created != link)
            core.Threads?.Release(EndpointKind.Sender, created.Thread!);
        if (link != created && link.IsRemoved)
        {
            // Another thread is about to take it out of the table.
            _peers.TryRemove(new(peer, link));
            return Dial(peer, introducer, keeps, input);
        }
        if (introducer is null)
            link.Request(keeps);
        var isAllowed = introducer is null || link.DialLimits.TryAdd(introducer);
        if (input is not null && !link.Post(now => input(link, now)))
            return Dial(peer, introducer, keeps, input);
        if (link != created)
            return link;

        // Channels and earlier releases answer by dialing this node.
        if (core.Listener.IsConfined && PeerLocation.MayBeOtherMachine(peer))
            core.Listener.NeedNetwork($"sends to {peer}");

        // The introducer's connection may have ended.
        foreach (var dialer in DialersAt(peer))
            link.DialLimits.TryAdd(dialer.Introducer);
        core.SendTotals.Add(link.Connection);
        var limit = core.Settings.MaximumInboundConnectionsPerHost;
        if (peer.IsUnadvertised && PathTo(peer) is null)
            Remove(link, $"{peer} advertises no address and is not connected");
        else if (!isAllowed)
            Remove(link, $"{peer} wasn't dialed: messages from one host already name {limit} peers (actor-udp.maximum-inbound-connections-per-host)");
        else if (core.IsShuttingDown)
            Remove(link);
        else
            core.Supervisor.Tell(new StartSender(link), ActorRefs.NoSender);
        return link;
    }

    /// <summary>Removes a link that no actor uses.</summary>
    /// <param name="link">The link.</param>
    /// <param name="problem">Why it has never had an actor.</param>
    public void Remove(PeerLink link, string? problem = null)
    {
        // First, because channels keep their link. It would accept messages although the peer is no longer listed.
        if (!link.TryMarkRemoved())
            return;
        _peers.TryRemove(new(link.Peer, link));
        core.Threads?.Release(EndpointKind.Sender, link.Thread!);
        link.RoutedIds = core.Connections.Route(link, null, link.RoutedIds);
        link.OnRemoved(core.IsShuttingDown
            ? new(link.Peer, UnavailableReason.ShuttingDown, ReasonText.Of(UnavailableReason.ShuttingDown, ""))
            : new(link.Peer, UnavailableReason.Closed, problem ?? $"the connection to {link.Peer} is closed"),
                isRefused: problem is not null);
    }

    /// <summary>Routes datagrams with the connection's IDs to its link. The sender calls it whenever they may have changed.</summary>
    public void Route(PeerLink link) => link.RoutedIds = core.Connections.Route(link, link.Connection, link.RoutedIds);

    /// <summary>
    /// Adds a connection that a peer has dialed. If it advertises the address of a known peer with another UID, that peer may have
    /// restarted, or the address may be false. Existing connections therefore stay; the peer is only asked sooner whether it is
    /// still the same. If it was unreachable, it is dialed immediately, and replies are accepted.
    /// </summary>
    public void Add(InboundLink link)
    {
        lock (_dialers)
            Array.ForEach(NamesOf(link), name => _dialers[name] = [link, .. DialersAt(name)]);
        core.Connections.Add(link);
        Refused.OnConnected(link.Peer, isInbound: true);
        if (link.Connection.Peer.IsOverFlow)
            Find(link.Peer)?.CarriesAnswers = true;
        if (Find(link.Peer) is { } peer && peer.Connection.IsInDoubt(link.Connection.Peer.Uid))
        {
            peer.DialLimits.TryAdd(link.Introducer);
            peer.Turn.OnPeerDialed(peer.Connection, link.Connection.Peer.Uid);
            peer.Wake();
        }
    }

    /// <summary>Removes the link after its actor has stopped.</summary>
    public void Remove(InboundLink link)
    {
        Unlist(link);
        link.Inbox.Close();
        core.Remoting?.OnEnded(link);
    }

    /// <summary>Removes a connection from the table, so that its dialer gets Resets. The caller stops its actor.</summary>
    public void Unlist(InboundLink link)
    {
        if (!core.Connections.Remove(link))
            return;
        core.Threads?.Release(EndpointKind.Receiver, link.Thread!);
        lock (_dialers)
        {
            foreach (var name in NamesOf(link))
            {
                if (Array.FindAll(DialersAt(name), other => other != link) is [_, ..] others)
                    _dialers[name] = others;
                else
                    _dialers.TryRemove(name, out _);
            }
        }

        // The last path to such a peer has ended.
        if ((link.Alias ?? link.Peer) is { IsUnadvertised: true } unadvertised && DialersAt(unadvertised) is [])
            Find(unadvertised)?.Drop(link.Alias is null ? UndeliveredReason.ClosedByPeer : UndeliveredReason.Closed);
    }

    /// <summary>Ends the connections with the incarnations at an address that <see cref="Refuses"/> now rejects.</summary>
    public void DropRefused(PeerAddress peer)
    {
        if (Find(peer) is { } link && Refuses(peer, link.Connection.RemoteUid))
            link.Drop(UndeliveredReason.Rejected);
        foreach (var dialer in DialersAt(peer).Where(dialer => Refuses(peer, dialer.Connection.Peer.Uid)))
            dialer.Actor?.Tell(new CloseLink(CloseReason.Requested), ActorRefs.NoSender);
    }

    public IEnumerator<PeerLink> GetEnumerator() => _peers.Values.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static PeerAddress[] NamesOf(InboundLink link) => link.Alias is { } alias ? [link.Peer, alias] : [link.Peer];
}
