using ActorUdp.Workbench.Bench.Records;
using Akka.Cluster.Sharding;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>Finds the entity of a message one way, from its content. Akka reads envelopes itself.</summary>
internal sealed class CountingRegion : IMessageExtractor
{
    public const int Entities = 64;

    private const int Shards = 16;

    private static readonly string[] _names = [.. Enumerable.Range(0, Entities).Select(entity => $"{entity}")];

    /// <summary>Puts a message into an envelope with the name of its entity.</summary>
    public static ShardingEnvelope Envelop(object message) => new(_names[EntityOf(message)], message);

    public string? EntityId(object message) => message is byte[] or IOrder ? _names[EntityOf(message)] : null;

    public object EntityMessage(object message) => message;

    public string? ShardId(object message) => message is byte[] or IOrder ? _names[EntityOf(message) % Shards] : null;

    public string ShardId(string entityId, object? messageHint = null) => _names[int.Parse(entityId, null) % Shards];

    private static int EntityOf(object message) =>
        message is byte[] bytes ? bytes[1] : OrderNumber.EntityOf(((IOrder)message).Number);
}
