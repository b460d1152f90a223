using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>The processes that this node no longer talks to, and those that have given it a reason. Thread-safe.</summary>
internal sealed class Quarantines(DirectRemoting remoting)
{
    private readonly BlockedIncarnations _blocked = new();
    private readonly BlockedIncarnations _incomplete = new();

    /// <summary>The processes that the cluster has removed. They are told so when they are refused.</summary>
    public BlockedIncarnations Removed { get; } = new();

    public bool IsBlocked(PeerAddress peer, AkkaUid uid) => _blocked.Contains(peer, uid);

    /// <summary>Whether a process has lost system messages, or may have. It is quarantined when it answers again.</summary>
    public bool IsIncomplete(PeerAddress peer, AkkaUid uid) => _incomplete.Contains(peer, uid);

    /// <param name="peer">The node.</param>
    /// <param name="uid">Its last process, if one has answered.</param>
    public void OnSystemMessageLost(PeerAddress peer, AkkaUid uid)
    {
        if (uid.IsKnown)
            _incomplete.Add(peer, uid);
    }

    /// <summary>Quarantines a process, if it is known, under each name that messages use for it.</summary>
    public void Begin(RemotePeer[] peers, AkkaUid uid, string reason)
    {
        foreach (var peer in uid.IsKnown ? peers : [])
        {
            remoting.Log.Error("{Node} is quarantined: {Reason}.", peer.Address, reason);

            // The address and the UID of a claimant may be those of another process.
            if (peer.Claimant is { Alias: var alias })
                Block(alias, uid);
            else
                remoting.Quarantine(peer.Address, uid.Value);
        }
    }

    /// <summary>Ends the connections with a process, and accepts no others.</summary>
    public void Block(Address address, AkkaUid uid)
    {
        if (AkkaAddresses.TryToPeer(address, out var peer))
            Block(peer, uid);
    }

    private void Block(PeerAddress peer, AkkaUid uid)
    {
        if (_blocked.Add(peer, uid))
            remoting.Core.Peers.DropRefused(peer);
    }
}
