using ActorUdp.Endpoints;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>Follows the attempts to reach one address, over all links to it.</summary>
internal interface IPeerObserver
{
    /// <summary>Called in each turn of the link's sender, after its datagrams and events.</summary>
    void OnTurn(OutboundLink link, MonotonicNanos now);

    /// <summary>The link has ended. Called by its owner.</summary>
    void OnRemoved(OutboundLink link);

    /// <summary>An attempt over TCP begins. Any thread.</summary>
    void OnPortTried();

    /// <summary>The TCP port has accepted a connection. Any thread.</summary>
    void OnPortOpen();

    /// <summary>
    /// The TCP port has refused a connection that began at some time, or hasn't accepted it in time. Any thread.
    /// </summary>
    void OnPortClosed(MonotonicNanos began, bool isRefused);

    /// <summary>The TCP port has sent something that only a node sends. Any thread.</summary>
    void OnAnsweredOverTcp();

    /// <summary>The node at the TCP port and this one can't agree on TLS. Any thread.</summary>
    void OnRefusedOverTcp();
}
