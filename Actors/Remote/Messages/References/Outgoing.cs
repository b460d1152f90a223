namespace ActorUdp.Remote.Messages;

/// <summary>A message that isn't serialized yet.</summary>
internal readonly record struct Outgoing(object Message, IActorRef? Sender, UdpActorRef Recipient, Sequence Sequence);
