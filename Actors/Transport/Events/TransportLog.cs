namespace ActorUdp;

/// <summary>
/// The loggers of ActorUdp. Its templates name their values, as in <c>{Node}</c>, whichever formatter the application has chosen.
/// </summary>
internal static class TransportLog
{
    // Only its name matters: users filter their log by it.
    private static readonly Type _category = Type.GetType("ActorUdp.UdpTransport", throwOnError: true)!;

    public static ILoggingAdapter Of(ActorSystem system) =>
        new BusLogging(system.EventStream, "actor-udp", _category, SemanticLogMessageFormatter.Instance);

    public static ILoggingAdapter Of(IActorContext actor) => actor.GetLogger(SemanticLogMessageFormatter.Instance);
}
