namespace ActorUdp;

/// <summary>The congestion control algorithm.</summary>
public enum CongestionControl : byte
{
    /// <summary>
    /// BBR (draft-ietf-ccwg-bbr) with extensions: it keeps queues short, tolerates random loss, competes with TCP, and adapts to
    /// policers.
    /// </summary>
    Bbr,

    /// <summary>CUBIC (RFC 9438) with HyStart++ (RFC 9406): treats every loss as congestion.</summary>
    Cubic,

    /// <summary>A fixed window: for dedicated links.</summary>
    Fixed,
}
