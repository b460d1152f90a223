using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Messages;

/// <summary>Observes the messages that this node sends. No method throws. Thread-safe.</summary>
internal interface IStatistics
{
    /// <summary>A message to another node is about to be sent.</summary>
    void OnSending(object message, IActorRef? sender, UdpActorRef recipient);

    /// <summary>This thread has serialized a message. The size is 0 if Akka's own remoting does that.</summary>
    void OnSerialized(in Outgoing message, int size);

    MessageReport Read();
}
