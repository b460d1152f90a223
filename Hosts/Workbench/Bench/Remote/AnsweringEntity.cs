using ActorUdp.Workbench.Bench.Subjects;
using Akka.Cluster.Sharding;
using Shop;

namespace ActorUdp.Workbench.Bench.Remote;

/// <summary>A sharded entity that answers requests.</summary>
/// <param name="transfers">Counts each <see cref="Transfer"/>.</param>
internal sealed class AnsweringEntity(ArrivalTally transfers) : UntypedActor
{
    public const int Shards = 50;

    public static IMessageExtractor Extractor { get; } =
        HashCodeMessageExtractor.Create(Shards, message => message is Query query ? query.Entity : Transfer.Entity);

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
