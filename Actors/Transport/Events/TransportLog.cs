namespace ActorUdp;

/// <summary>
/// The loggers of ActorUdp. Its templates name their values, as in <c>{Node}</c>, whichever formatter the application has chosen.
/// </summary>
internal static class TransportLog
{
    public static ILoggingAdapter Of(ActorSystem system) =>
        new BusLogging(system.EventStream, "actor-udp", typeof(UdpTransport), SemanticLogMessageFormatter.Instance);

    public static ILoggingAdapter Of(IActorContext actor) => actor.GetLogger(SemanticLogMessageFormatter.Instance);
}
