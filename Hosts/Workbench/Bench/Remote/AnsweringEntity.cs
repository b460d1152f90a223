using ActorUdp.Workbench.Bench.Subjects;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Shop;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>A sharded entity that answers requests.</summary>
/// <param name="transfers">Counts each <see cref="Transfer"/>.</param>
internal sealed class AnsweringEntity(ArrivalTally transfers) : UntypedActor
{
    public const int Shards = 50;

    private const string Region = "carts";

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(Shards, message => message is Query query ? query.Entity : Transfer.Entity);

    /// <summary>Starts a cluster whose nodes have the entities, or joins its seed node.</summary>
    public static async Task HostAsync(ActorSystem system, ArrivalTally transfers, string? seed = null)
    {
        await Cluster.Get(system).JoinAsync(seed is null ? Cluster.Get(system).SelfAddress : Address.Parse(seed));
        await ClusterSharding.Get(system).StartAsync(
            Region, Props.Create<AnsweringEntity>(transfers), ClusterShardingSettings.Create(system), Extractor);
    }

    /// <summary>Joins that cluster, and starts the entities of some requests.</summary>
    /// <returns>The proxy.</returns>
    public static async Task<IActorRef> JoinAsync(ActorSystem system, string address, Query[] queries, int hosts = 1)
    {
        await Cluster.Get(system).JoinAsync(Address.Parse(address));
        var proxy = await ClusterSharding.Get(system).StartProxyAsync(Region, "", Extractor);
        while (hosts > 1 && (await proxy.Ask<CurrentRegions>(GetCurrentRegions.Instance)).Regions.Count < hosts)
            await Task.Delay(100);
        foreach (var some in queries.Chunk(1_000))
            await Task.WhenAll(some.Select(query => proxy.Ask(query with { WantsList = false })));
        return proxy;
    }

    protected override void OnReceive(object message)
    {
        if (message is Transfer transfer)
        {
            transfers.AddShared(isLast: false);
            message = transfer.Content is [] ? Transfer.Large : Transfer.Empty;
        }
        Sender.Tell(message is Query { WantsList: true } ? Catalog.Instance : message, Self);
    }
}

/// <summary>A large request with an empty answer, or the other way round.</summary>
internal sealed record Transfer(byte[] Content)
{
    public const string Entity = "large";

    /// <summary>The bytes of a large one as JSON.</summary>
    public const int Size = 4_000_000;

    public static Transfer Empty { get; } = new([]);

    public static Transfer Large => field ??= new(System.Security.Cryptography.RandomNumberGenerator.GetBytes(Size / 4 * 3));
}
