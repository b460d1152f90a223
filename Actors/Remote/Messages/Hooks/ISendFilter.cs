using Akka.Dispatch.SysMsg;

namespace ActorUdp.Remote.Messages;

/// <summary>Sees messages to other nodes before they are sent. Thread-safe.</summary>
internal interface ISendFilter
{
    /// <summary>Called for each message. Returns true if a feature takes it, and may send it later.</summary>
    bool TryTake(object message, IActorRef? sender, UdpActorRef recipient);

    /// <summary>Called for each system message, also if Akka's remote watcher takes it.</summary>
    void OnSystemMessage(ISystemMessage message);
}
