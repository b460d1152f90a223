namespace ActorUdp.Remote.Internals;

/// <summary>What the observation of heartbeats, and <c>busy-node-patience</c>, use of Akka's internals.</summary>
internal static class LivenessInternals
{
    private const string Factory = "_factory";

    public static AkkaFeature Feature(ActorSystem system) => new(
        "The observation of heartbeats",
        AkkaEntry.Field(typeof(DefaultFailureDetectorRegistry<Address>), Factory, typeof(Func<FailureDetector>)),
        AkkaEntry.That("the failure detectors in the arguments of the remote watcher", () =>
            DetectorsOfWatcher(system) is not null),

        // BusyNodeSpec checks it.
        AkkaEntry.Later("a registry that tells each new PhiAccrualFailureDetector its Address"));

    public static DefaultFailureDetectorRegistry<Address>? DetectorsOfWatcher(ActorSystem system) =>
        (((RemoteActorRefProvider)((ExtendedActorSystem)system).Provider).RemoteWatcher as ActorRefWithCell)
            ?.Underlying.Props.Arguments.OfType<DefaultFailureDetectorRegistry<Address>>().FirstOrDefault();

    /// <summary>Passes each failure detector that a registry creates from now on through a function.</summary>
    public static void Wrap(DefaultFailureDetectorRegistry<Address> registry, Func<FailureDetector, FailureDetector> wrap)
    {
        var field = registry.GetType().GetField(Factory, AkkaEntry.Any)!;
        var create = (Func<FailureDetector>)field.GetValue(registry)!;
        field.SetValue(registry, () => wrap(create()));
    }
}
