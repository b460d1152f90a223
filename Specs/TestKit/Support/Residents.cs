namespace ActorUdp.Specs.TestKit.Support;

/// <summary>The application's part of the entities and singletons that the network observes.</summary>
internal static class Residents
{
    /// <summary>The names of the entities and singletons on a node.</summary>
    public static string[] ActorsOn(this SimulatedNetwork network, string name) =>
    [
        .. network.Lives.Living.Where(actor => actor.Node == network[name] && IsOfApplication(actor.Path))
            .Select(actor => actor.Path.Name),
    ];

    /// <summary>Shard coordinators are singletons, too.</summary>
    public static bool IsOfApplication(ActorPath path) => !path.Parent.Name.EndsWith("Coordinator", StringComparison.Ordinal);
}
