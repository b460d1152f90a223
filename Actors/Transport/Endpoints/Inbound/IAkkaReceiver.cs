using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>Takes Akka's messages from one connection. Only its receiver actor calls it.</summary>
internal interface IAkkaReceiver
{
    /// <summary>
    /// Whether the messages are delivered, as far as they can be without later ones. When that changes while
    /// <see cref="InboundLink.DeliveryWaits"/> exist, the link is woken.
    /// </summary>
    bool IsIdle { get; }

    /// <summary>A message has arrived. Its bytes are valid only during the call. After an exception, it isn't taken.</summary>
    void OnMessage(in InboundMessage message);

    /// <summary>
    /// Takes the messages that are behind the last one in the receive buffer. After an exception, none is taken.
    /// </summary>
    void TakeFollowing(int lane);

    /// <summary>The turn has processed all received datagrams, so their messages can be passed on together.</summary>
    void OnBatchEnd();

    /// <summary>Called at the end of each turn.</summary>
    /// <returns>When it needs another one although nothing has happened, or <see cref="Deadline.Never"/>.</returns>
    long OnTurn(MonotonicNanos now);

    /// <summary>The connection has ended, or the peer has closed it. May be called again.</summary>
    void OnEnded();
}

/// <summary>The receiving side of Akka's remoting. Thread-safe.</summary>
internal interface IAkkaReceivers
{
    /// <summary>The first of Akka's messages has arrived on a connection.</summary>
    IAkkaReceiver Open(InboundLink link);

    /// <summary>A dialer says that it shuts down. Nothing proves its name.</summary>
    void OnDialerShutdown(PeerAddress peer);
}
