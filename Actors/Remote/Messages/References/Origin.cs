using System.Runtime.CompilerServices;
using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>The connection on which messages arrive, and the process that has opened it. Thread-safe.</summary>
/// <param name="link">The connection.</param>
/// <param name="process">The process; null if messages never use its flow.</param>
internal abstract class Origin(InboundLink link, PeerProcess? process)
{
    // How many heartbeat intervals a connection that works may be silent. An idle one sends after two.
    private const int IdleIntervals = 3;

    private volatile bool _hasEnded;

    /// <summary>
    /// The origin of the messages that this thread reads. It can't be an argument, because serializers ask Akka's provider for
    /// the references in a message.
    /// </summary>
    public static Origin? Current
    {
        get => Unsafe.As<Origin>(DeepStack.Context);
        set => DeepStack.Context = value;
    }

    public InboundLink Link => link;

    public PeerProcess? Process => process;

    /// <summary>Whether no more messages arrive.</summary>
    public bool HasEnded
    {
        get => _hasEnded;
        protected set => _hasEnded = value;
    }

    /// <summary>A connection that works has been heard after this time.</summary>
    public static long Recently(LocalNode local, long now) =>
        now - (IdleIntervals * MonotonicNanos.ToNanos(local.Settings.HeartbeatInterval));

    /// <summary>The dialer's process, if it has an address. Null: the dialer only forwards questions from there.</summary>
    public Asker? AskerAt(Address address) =>
        AkkaAddresses.TryToPeer(address, out var name) && name == link.Peer
            ? new(link.Connection.Peer.Uid, link.AcceptedAt)
            : null;
}
