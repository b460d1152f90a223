using ActorUdp.TestKit.Network;

namespace ActorUdp.TestKit;

/// <summary>
/// A router that gives its nodes one public address. They can dial other nodes, and get the answers. Nodes outside can't dial
/// them. Thread-safe.
/// </summary>
public sealed class SimulatedNat
{
    private readonly Fabric _fabric;
    private readonly FlowTable _flows;

    internal SimulatedNat(Fabric fabric, FlowTable flows) => (_fabric, _flows) = (fabric, flows);

    /// <summary>
    /// Forgets all flows, like a router that restarts. Datagrams from outside are dropped until the node inside sends again. Its
    /// datagrams then come from another port.
    /// </summary>
    public void Flush() => _fabric.Change(_flows, static flows => flows.Flush());

    /// <summary>Like <see cref="Flush"/>, but a node may get the old port of another one.</summary>
    internal void FlushAndReusePorts() => _fabric.Change(_flows, static flows => flows.FlushAndReusePorts());

    /// <summary>From now on, only the known flows pass.</summary>
    internal void AdmitNoNewFlows() => _fabric.Change(_flows, static flows => flows.IsFull = true);
}
