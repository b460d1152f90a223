using System.Reflection;

namespace ActorUdp.Remote.Internals;

/// <summary>What the package ActorUdp.FastMessages uses of Akka's internals: messages with another message inside.</summary>
internal static class FastMessagesInternals
{
    private const string Sharding = AkkaEntry.Sharding;
    private const string PubSub = "Akka.Cluster.Tools.PublishSubscribe";
    private const string PubSubSerializer = $"{PubSub}.Serialization.DistributedPubSubMessageSerializer";

    // By name, because applications may lack these packages. The package is that of the serializer.
    private static readonly Known[] _containers =
    [
        new("Akka.Actor.ActorSelectionMessage", "Akka.Remote.Serialization.MessageContainerSerializer", AkkaEntry.Remote),
        new($"{Sharding}.ShardingEnvelope", $"{Sharding}.Serialization.ClusterShardingMessageSerializer", Sharding),
        new($"{PubSub}.Publish", PubSubSerializer, AkkaEntry.Tools),
        new($"{PubSub}.Send", PubSubSerializer, AkkaEntry.Tools),
        new($"{PubSub}.SendToAll", PubSubSerializer, AkkaEntry.Tools),
        new($"{PubSub}.Internal.SendToOneSubscriber", PubSubSerializer, AkkaEntry.Tools),
    ];

    public static void Warn(FeatureChecks checks) =>
        checks.Works(Feature(), "Messages inside such a message of Akka keep their default format.");

    public static AkkaFeature Feature() => new(
        "A part of actor-udp.fast-messages",
        [
            .. _containers.Select(known => AkkaEntry.That(
                $"the type {known.Name} with Message and a constructor for all properties",
                () => (AkkaEntry.FindType(known.Name, known.Package) ?? AkkaEntry.FindType(known.Name)) is { } type
                    && ShapeOf(type) is not null,
                known.Package)),
            .. _containers.DistinctBy(known => known.Serializer).Select(known => AkkaEntry.Type(known.Serializer, known.Package)),
        ]);

    /// <returns>Null if the type isn't a container, or if this version of Akka has other members than expected.</returns>
    public static ContainerShape? ShapeOf(Type type)
    {
        if (Array.Find(_containers, known => known.Name == type.FullName) is not { } container
            || type.Assembly.GetName().Name?.StartsWith(AkkaEntry.Core, StringComparison.Ordinal) != true)
        {
            return null;
        }
        var properties = type.GetProperties();
        var message = Array.Find(properties, property => property.Name == "Message");
        foreach (var constructor in type.GetConstructors())
        {
            PropertyInfo?[] arguments =
            [
                .. constructor.GetParameters().Select(parameter => Array.Find(
                    properties,
                    property => property.PropertyType == parameter.ParameterType
                        && property.Name.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase))),
            ];
            if (message is not null && arguments.Length == properties.Length && !arguments.Contains(null))
                return new(container.Serializer, message, constructor, arguments!);
        }
        return null;
    }

    private sealed record Known(string Name, string Serializer, string Package);
}

/// <summary>How to read and copy a message of Akka with another message inside.</summary>
/// <param name="Serializer">The full name of the serializer that treats the inner one as a message.</param>
/// <param name="Message">The property with the inner message.</param>
/// <param name="Constructor">Sets all properties.</param>
/// <param name="Arguments">The property for each of its parameters.</param>
internal sealed record ContainerShape(
    string Serializer, PropertyInfo Message, ConstructorInfo Constructor, PropertyInfo[] Arguments);
