using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>What tests do to messages with Akka's test adapters. Thread-safe.</summary>
internal interface ITestLinks
{
    /// <summary>
    /// The link for a message to an actor. Questions about formats are a part of the connection, and have none.
    /// </summary>
    /// <returns>Null if no command has named the node.</returns>
    ITestLink? Find(PeerAddress name, IActorRef? recipient = null);
}

internal interface ITestLink
{
    /// <summary>Whether nothing arrives from the other node.</summary>
    bool IsCut { get; }

    /// <summary>Whether a message in either direction would be dropped, or wait.</summary>
    bool IsBlocked { get; }

    void Send(object message, IActorRef? sender, UdpActorRef to);

    void Receive(object message, AkkaUid from, Action deliver);

    /// <summary>Passes on what the other node's transport has said, as soon as a message could arrive.</summary>
    void Hear(Action action);
}
