using Kahuna;
using Kahuna.Shared.KeyValue;
using Kahuna.Shared.Routing;

namespace ActorUdp.Samples.Raft.Node;

/// <summary>Fills a shard with keys, so that its snapshot is large. Each key and its value are derived from a number.</summary>
internal sealed class FilledShard(EmbeddedKahunaNode node, int shard, long bytes)
{
    private const int ValueLength = 64 * 1024;

    public Task WriteAsync() => ForEachKeyAsync(async (key, value) =>
    {
        (var type, _, _) = await node.Kahuna.LocateAndTrySetKeyValue(
            default, key, value, null, -1, KeyValueFlags.Set, 0, KeyValueDurability.Persistent, CancellationToken.None);
        return type == KeyValueResponseType.Set;
    });

    /// <summary>Reads all keys, and fails if one is missing or different.</summary>
    public Task VerifyAsync() => ForEachKeyAsync(async (key, value) =>
    {
        (var type, var entry) = await node.Kahuna.LocateAndTryGetValue(
            default, key, -1, default, KeyValueDurability.Persistent, CancellationToken.None);
        if (type == KeyValueResponseType.DoesNotExist)
            throw new InvalidDataException($"{key} is missing after the snapshot");
        if (type == KeyValueResponseType.Get && !value.AsSpan().SequenceEqual(entry!.Value))
            throw new InvalidDataException($"{key} is damaged after the snapshot");
        return type == KeyValueResponseType.Get;
    });

    private static string KeyOf(int number) => StoreNode.KeyOf("large", number);

    /// <param name="request">Reads or writes a key. Returns false if it must be repeated.</param>
    private Task ForEachKeyAsync(Func<string, byte[], Task<bool>> request)
    {
        var numbers = Enumerable.Range(0, int.MaxValue)
            .Where(number => HashPlacement.BucketOfKey(KeyOf(number), StoreNode.Shards) == shard - 1)
            .Take((int)(bytes / ValueLength));
        return Parallel.ForEachAsync(numbers, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, failed) =>
        {
            var value = new byte[ValueLength];
            new Random(number).NextBytes(value);
            await Retry.UntilAnsweredAsync(() => request(KeyOf(number), value), failed);
        });
    }
}
