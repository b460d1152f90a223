using ActorUdp.Protocol;

namespace ActorUdp.Remote;

/// <summary>Describes peers for operators. Thread-safe.</summary>
internal sealed class PeerStatuses(
    LocalNode local, RemotePeers peers, FlowTable flows, DepartedNodes departed, ILiveness liveness, IMembers? members)
{
    /// <summary>Whether a peer is a process that is reached over its own flow, and isn't a member of the cluster.</summary>
    public bool IsClient(RemotePeer peer) => peer.Process is { } process && members?.Contains(process.Name, process.Uid) != true;

    /// <summary>Whether an address is only dialed in case that somebody answers there. The flows carry its messages.</summary>
    public bool IsBypassed(RemotePeer peer) =>
        peer is { Process: null, Snapshot: { IsConnected: false, UsesAkkaRemote: false, WaitedAt: PeerSnapshot.Never } }
        && flows.HasFlowAt(peer.Name);

    /// <summary>Whether a node's heartbeats are late, and its process doesn't answer either.</summary>
    public bool IsSilent(Address address) => liveness.SignOf(address) == LifeSign.Silent;

    /// <summary>Whether a node's UDP port is closed, and the first attempt over TCP has no result yet.</summary>
    public bool AwaitsTcp(RemotePeer peer)
    {
        if (!local.HasTcp || departed.LeftAt(peer.Name) is not null)
            return false;
        return peer.Snapshot is
        { IsConnected: false, Link.Waits: { HasTriedSecondPath: false, Unavailable.Reason: UnavailableReason.Refused } };
    }

    /// <summary>
    /// Clients may share an address, and a restarted one has that of its last process. One that answers stands for all.
    /// </summary>
    public RemotePeerStatus[] Of(IEnumerable<RemotePeer> some) =>
    [
        .. some.Where(peer => !IsBypassed(peer))
            .GroupBy(peer => peer.Address, StatusOf)
            .Select(same => same.MinBy(status => status.Path == RemotePath.None)!),
    ];

    /// <summary>What late heartbeats have shown. Without any, what the connection shows.</summary>
    public RemotePeerState StateOf(Address address, bool isUnreachable) =>
        liveness.SignOf(address) switch
        {
            LifeSign.Busy => RemotePeerState.Busy,
            LifeSign.Silent => RemotePeerState.Silent,
            LifeSign.Ended => RemotePeerState.Ended,
            _ => peers.Find(address) switch
            {
                null or { Snapshot.UsesAkkaRemote: true } => isUnreachable ? RemotePeerState.Silent : RemotePeerState.Responsive,
                { Snapshot.Answers: true } => RemotePeerState.Responsive,
                { } peer when departed.LeftAt(peer.Name) is not null => RemotePeerState.Ended,
                { Snapshot.Link.HasEnded: true } => RemotePeerState.Ended,
                { Snapshot: { IsSilent: false, Link: null or { Waits.Unavailable: null } } } => RemotePeerState.Responsive,
                _ => RemotePeerState.Silent,
            },
        };

    public RemotePeerStatus StatusOf(RemotePeer peer)
    {
        var path = peer.Snapshot switch
        {
            { UsesAkkaRemote: true } => RemotePath.AkkaRemote,
            { Answers: false } => RemotePath.None,
            { Link.UsesTcp: true } => RemotePath.Tcp,
            _ => RemotePath.Udp,
        };
        if (peer.Process is null)
            return new(peer.Address, path) { State = StateOf(peer.Address, isUnreachable: false) };
        return new(peer.Address, path) { State = peer.IsMissing ? RemotePeerState.Silent : RemotePeerState.Responsive };
    }
}
