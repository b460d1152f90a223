
namespace ActorUdp.Protocol;

/// <summary>Kinds of <see cref="InboundEvent"/>, with the members that each one sets.</summary>
internal enum InboundEventKind : byte
{
    /// <summary>No event.</summary>
    None,

    /// <summary>The dialer closed the connection: <c>Close</c>. <c>Ended</c> follows.</summary>
    ClosedByPeer,

    /// <summary>The dialer violated the protocol: <c>Verdict</c>. This end sends CLOSE. <c>Ended</c> follows.</summary>
    Violation,

    /// <summary>Nothing was received for the idle timeout. <c>Ended</c> follows.</summary>
    IdleTimeout,

    /// <summary>The dialer has stopped within a message whose memory other connections need. <c>Ended</c> follows.</summary>
    Stalled,

    /// <summary>The connection has ended. Drop it after polling its messages.</summary>
    Ended,
}

/// <summary>An event of an inbound connection. Its <see cref="Kind"/> determines which members are set.</summary>
internal readonly record struct InboundEvent
{
    /// <summary>The kind of event.</summary>
    public required InboundEventKind Kind { get; init; }

    /// <summary>The reason in the CLOSE.</summary>
    public CloseReason Close { get; init; }

    /// <summary>The violation.</summary>
    public Verdict Verdict { get; init; }
}
