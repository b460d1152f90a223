using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Messages;

/// <summary>Observes the messages that this node sends and receives. No method throws. Thread-safe.</summary>
internal interface IStatistics
{
    /// <summary>A message to another node is about to be sent.</summary>
    void OnSending(object message, IActorRef? sender, UdpActorRef recipient);

    /// <summary>A message waits here for a silent node. If its request times out, that node should have answered.</summary>
    void OnHeld(IActorRef? sender, UdpActorRef recipient);

    /// <summary>A region is about to forward a message to an entity.</summary>
    void OnForwarding(Sequence shard, IActorRef? sender);

    /// <summary>This thread has serialized a message. The size is 0 if Akka's own remoting does that.</summary>
    void OnSerialized(in Outgoing message, int size);

    /// <summary>A message from another node is about to be delivered.</summary>
    void OnReceived(object message, IActorRef sender, IActorRef recipient, int size);

    /// <summary>Returns what a new region or proxy calls with each message, its shard and its entity.</summary>
    /// <param name="type">The type of its entities.</param>
    Action<object, string, string> ObserveRegion(string type);

    MessageReport Read(Audience audience = Audience.Page);

    IEnumerable<Problem> Problems();
}
