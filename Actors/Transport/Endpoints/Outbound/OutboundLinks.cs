using System.Collections;
using System.Collections.Concurrent;
using ActorUdp.Messaging;
using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>The links that this node dials, by the address of their peer. Thread-safe.</summary>
/// <remarks>
/// <c>akkaParts</c> is null without Akka's remoting. A gateway never has it, so its link always gets <c>channelParts</c>.
/// </remarks>
internal sealed class OutboundLinks(
    NodeServices services, EndpointThreads threads, InboundLinks inbound, LinkConnections connections, ListenerSocket listener,
    RoutedSockets sockets, RefusedPeers refused, ILinkParts channelParts, ILinkParts? akkaParts)
    : IReadOnlyCollection<OutboundLink>
{
    private readonly ConcurrentDictionary<PeerAddress, OutboundLink> _links = new();
    private IActorRef _supervisor = ActorRefs.Nobody;

    public int Count => _links.Count;

    /// <summary>New links get their sender actors from now on.</summary>
    public void Start(IActorRef supervisor) => _supervisor = supervisor;

    public OutboundLink? Find(PeerAddress peer) => _links.GetValueOrDefault(peer);

    /// <summary>Returns the link to a peer. If there is none, the peer is dialed.</summary>
    /// <param name="peer">The peer's address.</param>
    /// <param name="introducer">The connection whose messages name the peer; null if the application requested it.</param>
    /// <param name="keeps">
    /// Whether to keep the connection if the application requested it (see <see cref="OutboundLink.IsKept"/>).
    /// </param>
    /// <param name="input">Is called for certain by the owner of the link: in its next turn, or when it is removed.</param>
    /// <param name="hold">
    /// Keeps a link that the application has requested. It begins before the dial, which may fail before this call returns.
    /// </param>
    public OutboundLink Dial(
        PeerAddress peer, Introducer? introducer = null, bool keeps = true, Action<OutboundLink, MonotonicNanos>? input = null,
        LinkHold? hold = null)
    {
        var link = FindOrAdd(peer, out var isNew);
        if (introducer is null)
        {
            link.Request(keeps);
            hold?.MoveTo(link);
        }
        var isAllowed = introducer is null || link.DialLimits.TryAdd(introducer);
        if (input is not null && !link.Post(now => input(link, now)))
            return Dial(peer, introducer, keeps, input, hold);
        if (isNew)
            Open(link, isAllowed);
        return link;
    }

    /// <summary>Removes a link that no actor uses.</summary>
    /// <param name="link">The link.</param>
    /// <param name="problem">Why it has never had an actor.</param>
    public void Remove(OutboundLink link, string? problem = null)
    {
        // First, because channels keep their link. It would accept messages although the peer is no longer listed.
        if (!link.TryMarkRemoved())
            return;
        _links.TryRemove(new(link.Peer, link));
        threads.Release(EndpointKind.Sender, link.Thread);
        PeerUnavailableException why = services.IsShuttingDown
            ? new(link.Peer, UnavailableReason.ShuttingDown, ReasonText.Of(UnavailableReason.ShuttingDown, ""))
            : new(link.Peer, UnavailableReason.Closed, problem ?? $"the connection to {link.Label} is closed");
        link.OnRemoved(why, isRefused: problem is not null);
    }

    /// <summary>The listener has accepted a connection.</summary>
    public void OnAccepted(InboundLink dialer)
    {
        refused.OnConnected(dialer.Peer, isInbound: true);
        Find(dialer.Peer)?.OnPeerDialed(dialer);
        foreach (var earlier in inbound.DialersAt(dialer.Peer).Where(link => link != dialer))
            earlier.OnSuccessor(dialer);
    }

    /// <summary>A dialer's datagrams take another path. Links that use its flow follow it in their next turn.</summary>
    public void OnFlowMoved(InboundLink dialer)
    {
        Find(dialer.Peer)?.Wake();
        if (dialer.Alias is { } alias)
            Find(alias)?.Wake();
    }

    /// <summary>
    /// A dialer shuts down. Its flow ends with its connection, so it can't close a connection that uses that flow.
    /// </summary>
    public void OnDialerShutdown(InboundLink dialer)
    {
        if (dialer.Alias is not { } alias || Find(dialer.Peer) is not { } link)
            return;
        link.Post(now =>
        {
            if (link.SecondPath.Flow == alias)
                link.Connection.OnPeerShutDown(now);
        });
    }

    /// <summary>A dialer's connection was removed. A link ends with the last flow that leads to its peer.</summary>
    public void OnFlowEnded(InboundLink dialer)
    {
        var name = dialer.Alias ?? dialer.Peer;
        if (name.IsUnadvertised && inbound.DialersAt(name) is [])
            Find(name)?.Drop(dialer.Alias is null ? UndeliveredReason.ClosedByPeer : UndeliveredReason.Closed);
    }

    /// <summary>
    /// Ends the connections with the processes at an address that are <see cref="RefusedPeers.IsBlocked"/> now.
    /// </summary>
    public void DropRefused(PeerAddress peer)
    {
        if (Find(peer) is { } link && refused.IsBlocked(peer, link.Connection.RemoteUid))
            link.Drop(UndeliveredReason.Rejected);
        foreach (var dialer in inbound.DialersAt(peer).Where(dialer => refused.IsBlocked(peer, dialer.Connection.Peer.Uid)))
            dialer.Actor?.Tell(new CloseLink(CloseReason.Requested), ActorRefs.NoSender);
    }

    public IEnumerator<OutboundLink> GetEnumerator() => _links.Values.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private OutboundLink FindOrAdd(PeerAddress peer, out bool isNew)
    {
        while (true)
        {
            var link = Find(peer);
            isNew = link is null;
            if (link is null)
            {
                var parts = peer.NeedsConnection ? channelParts : akkaParts ?? channelParts;
                link = new OutboundLink(services, threads, inbound, connections, listener, sockets, refused, parts, peer);
                if (_links.TryAdd(peer, link))
                    return link;
                threads.Release(EndpointKind.Sender, link.Thread);
            }
            else if (link.IsRemoved)
            {
                // Another thread is about to take it out of the table.
                _links.TryRemove(new(peer, link));
            }
            else
            {
                return link;
            }
        }
    }

    /// <summary>Requests the sender actor of a new link, or removes the link if its peer may not be dialed.</summary>
    private void Open(OutboundLink link, bool isAllowed)
    {
        var peer = link.Peer;

        // The introducer's connection may have ended.
        foreach (var dialer in inbound.DialersAt(peer))
            link.DialLimits.TryAdd(dialer.Introducer);
        services.Counters.Sends.Add(link.Connection);
        var limit = services.Settings.MaximumInboundConnectionsPerHost;
        if (peer.IsUnadvertised && inbound.PathTo(peer) is null)
        {
            Remove(link, $"{peer} advertises no address and is not connected");
        }
        else if (!isAllowed)
        {
            Remove(
                link,
                $"{peer} wasn't dialed: messages from one host already name {limit} peers "
                    + "(actor-udp.maximum-inbound-connections-per-host)");
        }
        else if (services.IsShuttingDown)
        {
            Remove(link);
        }
        else
        {
            _supervisor.Tell(new StartSender(link), ActorRefs.NoSender);
        }
    }
}

/// <summary>To the supervisor: start the sender actor of a new link.</summary>
internal sealed record StartSender(OutboundLink Link) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
