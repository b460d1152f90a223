using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>What any thread may know about another actor system. Only its sender's turn changes it.</summary>
/// <param name="address">The address of the actor system.</param>
/// <param name="process">The process whose flow the link uses; null: the link dials the address.</param>
internal abstract class KnownPeer(Address address, PeerProcess? process)
{
    private volatile PeerSnapshot _snapshot = new();

    public Address Address => address;

    /// <summary>The transport's name for its host and port.</summary>
    public PeerAddress Name { get; } = AkkaAddresses.TryToPeer(address, out var name) ? name : new PeerAddress("invalid", 0);

    /// <summary>The process whose flow the link uses; null if the link dials the address.</summary>
    public PeerProcess? Process => process;

    public NoProcessTimes NoProcessTimes { get; } = new();

    public PeerSnapshot Snapshot
    {
        get => _snapshot;
        set => _snapshot = Owner.Checked(value);
    }

    /// <summary>The sender that may change it now.</summary>
    protected Owner Owner { get; set; } = new();

    /// <summary>Waiting messages may be able to leave now.</summary>
    public void Wake() => _snapshot.Link?.Wake();
}
