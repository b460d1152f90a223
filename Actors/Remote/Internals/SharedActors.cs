using System.Collections.Concurrent;

namespace ActorUdp.Remote.Internals;

/// <summary>Recognizes those actors of Akka that send the messages of others, who wait for them meanwhile. Thread-safe.</summary>
internal static class SharedActors
{
    // By public names, because the application may lack these packages. The namespaces also have the children of the mediator
    // and of the replicator.
    private static readonly string[] _prefixes =
    [
        "Akka.Cluster.Tools.PublishSubscribe.", "Akka.Cluster.Tools.Client.ClusterReceptionist", "Akka.DistributedData.",
        "Akka.Delivery.Internal.ProducerController",
    ];

    private static readonly ConcurrentDictionary<Type, bool> _isShared = new();

    /// <summary>Whether this thread runs such an actor.</summary>
    public static bool IsRunning =>
        InternalCurrentActorCellKeeper.Current is { } cell && _isShared.GetOrAdd(cell.Props.Type, IsShared);

    private static bool IsShared(Type actor) => Makers.IsOfAkka(actor)
        && Array.Exists(_prefixes, prefix => actor.FullName!.StartsWith(prefix, StringComparison.Ordinal));
}
