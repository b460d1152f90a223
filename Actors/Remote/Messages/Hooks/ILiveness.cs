using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>What late heartbeats have shown. Thread-safe.</summary>
internal interface ILiveness
{
    /// <summary>What is known about a node, if its heartbeats are late.</summary>
    LifeSign SignOf(Address address);

    /// <summary>Whether this node has a stall, or is still catching up after one.</summary>
    bool HasStalled(MonotonicNanos now);

    int CountBusy();
}
