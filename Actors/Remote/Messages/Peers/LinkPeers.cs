using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The peers whose messages a link carries. Usually, there is one: others have a wrong system name, or that of an earlier
/// process. Owned by the link's sender, except for <see cref="Peers"/>.
/// </summary>
internal abstract class LinkPeers(OutboundLink link)
{
    private volatile RemotePeer[] _peers = [];

    /// <summary>Any thread may read it.</summary>
    public RemotePeer[] Peers
    {
        get => _peers;
        protected set => _peers = value;
    }

    protected OutboundLink Link => link;

    /// <summary>
    /// Whether a peer was added while the link was connected. That peer has missed the checks of a new connection.
    /// </summary>
    protected bool HasLatePeer { get; set; }

    /// <summary>Only the turn of the link's sender may call this.</summary>
    public static LinkPeers Of(OutboundLink link) => (LinkPeers)link.Owner.Checked(link.AkkaLink!);

    /// <summary>Takes a new peer, or one whose last link has ended.</summary>
    /// <param name="peer">The peer.</param>
    /// <param name="since">When it has asked for this link.</param>
    /// <param name="now">The current time.</param>
    public void Adopt(RemotePeer peer, MonotonicNanos since, MonotonicNanos now)
    {
        HasLatePeer |= link.Route.IsConnected;
        link.Dialing.OnNamed(link.Connection, isFirst: _peers is [], since, now);
        _peers = [.. _peers, peer];
        peer.MoveTo(link);

        // Until now, new messages have woken the last link, or none.
        link.Wake();
    }
}
