using ActorUdp.Endpoints;

namespace ActorUdp.Remote.Messages;

/// <summary>The connection on which messages arrive, and the process that has opened it. Thread-safe.</summary>
/// <param name="link">The connection.</param>
/// <param name="claimant">The process; null if messages never use its flow.</param>
internal abstract class Origin(InboundLink link, Claimant? claimant)
{
    private volatile bool _hasEnded;

    /// <summary>
    /// The origin of the messages that this thread reads. It can't be an argument, because serializers ask Akka's provider for
    /// the references in a message.
    /// </summary>
    [field: ThreadStatic]
    public static Origin? Current { get; set; }

    public InboundLink Link => link;

    public Claimant? Claimant => claimant;

    /// <summary>Whether no more messages arrive.</summary>
    public bool HasEnded
    {
        get => _hasEnded;
        protected set => _hasEnded = value;
    }

    /// <summary>The dialer's process, if it has an address. Null: the dialer only forwards questions from there.</summary>
    public Asker? AskerAt(Address address) =>
        AkkaAddresses.TryToPeer(address, out var name) && name == link.Peer ? new(link.Connection.Peer.Uid, link.AcceptedAt) : null;
}
