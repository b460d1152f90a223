using ActorUdp.Endpoints;
using ActorUdp.Protocol;
using Deadline = ActorUdp.Protocol.Deadline;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Makes a link a <see cref="Tie"/> from the first answer over UDP, until the process has ended or is given up. While the link
/// uses TCP, that connection is the tie. Owned by the link's sender.
/// </summary>
internal sealed class LinkTies(OutboundLink link, LocalNode local, Associations associations)
{
    private Tie[] _ties = [];

    // The process that has last answered, its names, and whether it has used TCP. The UID is 0 after its end.
    private (ulong Uid, RemotePeer[] Peers, bool UsesTcp) _last = (0, [], false);

    // From when the link only stays for its ties.
    private long _restsAt = Deadline.Never;

    /// <summary>Whether the link has ties. It then stays, because it must notice the end of the process.</summary>
    public bool Exist => _ties is not [];

    /// <summary>Called in each turn in which the peer responds.</summary>
    public void OnAnswer(RemotePeer[] peers, MonotonicNanos now)
    {
        // A peer that only messages have named would have been forgotten by now, so it makes room for another one.
        if (now.Value >= _restsAt)
        {
            _restsAt = Deadline.Never;
            link.DialLimits.OnResting();
        }
        var current = (Uid: link.Connection.RemoteUid, peers, link.UsesTcp);
        if (current == _last)
            return;

        // The new ties first, so that the association of the same process has no gap.
        Tie[] next = link.UsesTcp ? [] : [.. peers.Where(IsAtAddress).Select(TieOf)];
        Array.ForEach(next, associations.Add);
        if (current.Uid != _last.Uid)
            OnEnded(hasSaidGoodbye: false);
        Release();
        _ties = next;
        _last = current;
        _restsAt = now.Value + MonotonicNanos.ToNanos(local.Settings.IdleTimeout);
    }

    /// <summary>The process that has last answered has ended.</summary>
    public void OnEnded(bool hasSaidGoodbye)
    {
        var (uid, peers, _) = _last;
        Release();
        foreach (var peer in peers)
            associations.OnEnded(peer.Address, uid, hasSaidGoodbye);
    }

    /// <summary>The connection is given up. The process may still be heard on another one.</summary>
    public void Release()
    {
        Array.ForEach(_ties, associations.Remove);
        _ties = [];
        _last = (0, [], false);
    }

    // The connection of a flow is already a tie. A peer may also have the name of an earlier system.
    private bool IsAtAddress(RemotePeer peer) => peer.Process is null && !link.Connection.Answerer.Lacks(peer.Address.System);

    private Tie TieOf(RemotePeer peer) => new(local.DefaultAddress, peer.Address, link.Connection.RemoteUid, isInbound: false);
}
