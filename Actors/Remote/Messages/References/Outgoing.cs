using Akka.Serialization;

namespace ActorUdp.Remote.Messages;

/// <summary>A message that isn't serialized yet.</summary>
internal readonly record struct Outgoing(object Message, IActorRef? Sender, UdpActorRef Recipient, Sequence Sequence)
{
    public int Lane { get; init; }

    /// <summary>Akka's serializer for it; null if there is none.</summary>
    public Serializer? Serializer { get; init; }

    /// <summary>Whether it may reach a serializer that only one thread at a time may call.</summary>
    public bool NeedsTurn { get; init; }

    /// <summary>Whether it has waited in the overflow queue, so that it may go on waiting there.</summary>
    public bool HasWaited { get; init; }

    /// <summary>Whether the later messages in its mailbox must follow it, whatever their recipient is.</summary>
    public bool HoldsOthers { get; init; }

    /// <summary>Its place among all messages in its mailbox.</summary>
    public long Order { get; init; }
}
