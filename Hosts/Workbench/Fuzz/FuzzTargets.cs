using ActorUdp.Workbench.Fuzz.Engine;
using ActorUdp.Workbench.Fuzz.Sessions;
using ActorUdp.Workbench.Fuzz.Targets;

namespace ActorUdp.Workbench.Fuzz;

/// <summary>
/// All targets. The simulator checks what links do to valid datagrams: loss, duplication, reordering and damage.
/// </summary>
internal static class FuzzTargets
{
    public static IReadOnlyList<FuzzTarget> All { get; } =
    [
        DatagramTarget.Target,
        HandshakeMessageTarget.Target,
        ListenerTarget.Target,
        TlsListenerTarget.Target,
        AkkaTcpTarget.Target,
        TcpTransportTargets.Frames,
        TcpTransportTargets.NameAnswer,
        BatchTargets.Batch,
        BatchTargets.Offer,
        OutboundSession.Target("dialing", isEstablished: false, CongestionControl.Cubic),
        OutboundSession.Target("outbound", isEstablished: true, CongestionControl.Cubic),
        OutboundSession.Target("outbound-bounded", isEstablished: true, CongestionControl.Bounded),
        InboundSession.Target,
        HolesTarget.Target,
        StreamFrameTarget.Target,
        SettingsTarget.Target,
        .. ParserTargets.All,
    ];
}
