using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>The processes that this node no longer talks to, and those that have given it a reason. Thread-safe.</summary>
internal sealed class Quarantines(LocalNode local, RemotePeers peers, AkkaCalls akka, LifecycleEvents events)
{
    private readonly BlockedIncarnations _blocked = new();
    private readonly BlockedIncarnations _incomplete = new();

    /// <summary>The processes that the cluster has removed. They are told so when they are refused.</summary>
    public BlockedIncarnations Removed { get; } = new();

    /// <summary>The actor that gets <see cref="Quarantining"/>; null until the transport has started.</summary>
    public IActorRef? Announcer { get; set; }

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
    public void Begin(RemotePeer[] names, AkkaUid uid, string reason)
    {
        foreach (var peer in uid.IsKnown ? names : [])
        {
            local.Log.Error("{Node} is quarantined: {Reason}.", peer.Address, reason);

            // The address and the UID of a process may be those of another process.
            if (peer.Process is { Alias: var alias })
                Block(alias, uid);
            else
                Begin(peer.Address, uid.Value);
        }
    }

    /// <summary>Quarantines a process here, and in Akka's own remoting. Without a UID, Akka only gates the address.</summary>
    public void Begin(Address address, int? uid)
    {
        var announcer = uid is null || peers.Find(address) is { Snapshot.UsesAkkaRemote: true } ? null : Announcer;
        if (announcer is not null)
            events.BeginQuarantine();

        // At once, so that the next message isn't sent.
        if (uid is { } known)
            Block(address, known);
        akka.Call(() =>
        {
            akka.Quarantine(address, uid);
            announcer?.Tell(new Quarantining(address, uid!.Value));
        });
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
            local.Outbound.DropRefused(peer);
    }
}

/// <summary>Akka's own remoting was told to quarantine an incarnation.</summary>
internal sealed record Quarantining(Address Address, AkkaUid Uid, bool IsProcessed = false)
    : INoSerializationVerificationNeeded, IDeadLetterSuppression;
