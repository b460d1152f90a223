namespace ActorUdp.Protocol.Wire;

/// <summary>
/// What a node understands. A Welcome has a byte for the lowest eight bits, and <see cref="HandshakeField.Features"/> has the
/// others (docs/internals/wire.md). Only bits that depend on settings are tested here.
/// Nodes of 0.9.0 test all, so all are announced.
/// </summary>
[Flags]
internal enum Features
{
    None = 0,

    /// <summary>Messages of channels may have a trace context.</summary>
    Traces = 1,

    /// <summary>A record may name an actor by one beside it.</summary>
    Siblings = 2,

    /// <summary>The listener answers which formats it accepts for an application's messages.</summary>
    Formats = 4,

    /// <summary>The listener continues the traces of Akka's messages.</summary>
    ActorTraces = 8,

    /// <summary>The shard regions of the listener deliver messages until they get <c>HandOff</c>.</summary>
    HandOff = 16,

    /// <summary>The listener's transport says why its heartbeats are late.</summary>
    Liveness = 32,

    /// <summary>The listener also continues traces that aren't sampled.</summary>
    UnsampledTraces = 64,

    /// <summary>A lane of Akka's messages may wait for another one.</summary>
    Barriers = 128,

    /// <summary>
    /// Payloads may be compressed. The dialer sets it if the Welcome names the same compression as its own settings.
    /// </summary>
    Compression = 0x100,

    /// <summary>In a Hello: the dialer obeys the BUDGET frame.</summary>
    SocketBudget = 0x200,

    /// <summary>Fast failover may ask the listener's node about several suspects in one message.</summary>
    SuspectLists = 0x400,

    /// <summary>In a Hello: the dialer tries its second path while it gets the FLOW_STUCK frame.</summary>
    SecondPathRequest = 0x800,

    /// <summary>
    /// The listener's node asks the proxies of a singleton to hold their messages just before it stops that singleton.
    /// </summary>
    LateHold = 0x1000,

    // 0x2000 must stay clear. Nodes of 0.9.0 would open TCP connections that this version refuses.

    /// <summary>The listener needs a system call for each datagram.</summary>
    NoBatches = 0x4000,

    /// <summary>The trace of an Akka message may end with W3C's further flags.</summary>
    TraceFlags = 0x8000,

    /// <summary>The bits that <see cref="HandshakeField.Features"/> carries.</summary>
    Further = ~0x1FF,

    /// <summary>What every node of this version has.</summary>
    Always = Traces | Siblings | SecondPathRequest | SocketBudget,
}
