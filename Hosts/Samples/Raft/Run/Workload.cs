using System.Collections.Concurrent;
using System.Diagnostics;
using ActorUdp.Cli.Console;
using ActorUdp.Samples.Raft.Histories;
using ActorUdp.Samples.Raft.Node;
using HdrHistogram;

namespace ActorUdp.Samples.Raft.Run;

/// <summary>Clients that read and write a few keys through all replicas, and the history of their operations.</summary>
internal sealed class Workload(StoreCluster cluster, StoreClient client)
{
    private const int Keys = 64;
    private const int Clients = 16;
    private const int ProbeClient = Clients;

    private static readonly TimeSpan _limit = TimeSpan.FromSeconds(3);

    private readonly ConcurrentQueue<Operation> _history = new();
    private long _lastValue;

    /// <summary>All operations so far.</summary>
    public IReadOnlyList<Operation> History => [.. _history];

    /// <summary>The number of operations that have ended so far.</summary>
    public int Count => _history.Count;

    /// <summary>Reads and writes until cancelled.</summary>
    public Task RunAsync(CancellationToken stopped) =>
        Task.WhenAll(Enumerable.Range(0, Clients).Select(number => Task.Run(async () =>
        {
            var random = new Random(number);
            while (!stopped.IsCancellationRequested)
            {
                var key = KeyOf(random.Next(Keys));
                if (!await (random.Next(2) == 0 ? WriteAsync(number, key) : ReadAsync(number, key)))
                    await Task.Delay(Retry.Pause, CancellationToken.None);
            }
        }, CancellationToken.None)));

    /// <summary>Writes each key once more.</summary>
    public Task WriteAllAsync(CancellationToken cancelled) => ForEachKeyAsync(WriteAsync, cancelled);

    /// <summary>Reads each key once more. Writes that the store confirmed must be there.</summary>
    public Task ReadAllAsync(CancellationToken cancelled) => ForEachKeyAsync(ReadAsync, cancelled);

    /// <summary>
    /// Returns the latencies of the confirmed writes that started between two timestamps of <see cref="Stopwatch"/>.
    /// </summary>
    public LongHistogram WriteLatencies(long from, long until)
    {
        var latencies = Latencies.NewHistogram();
        foreach (var write in _history.Where(
            o => o is { IsWrite: true, EndedAt: not null } && o.StartedAt >= from && o.StartedAt < until))
        {
            latencies.Record((long)Stopwatch.GetElapsedTime(write.StartedAt, write.EndedAt!.Value).TotalNanoseconds);
        }
        return latencies;
    }

    private static string KeyOf(int number) => StoreNode.KeyOf("key", number);

    private static Task ForEachKeyAsync(Func<int, string, Task<bool>> request, CancellationToken cancelled) => Task.WhenAll(
        Enumerable.Range(0, Keys).Select(key => Retry.UntilAnsweredAsync(() => request(ProbeClient, KeyOf(key)), cancelled)));

    private string AnyReplica() => cluster.Addresses[Random.Shared.GetItems(cluster.Running, 1)[0]];

    private async Task<bool> WriteAsync(int number, string key)
    {
        var value = Interlocked.Increment(ref _lastValue);
        var started = Stopwatch.GetTimestamp();
        var isConfirmed = await client.WriteAsync(AnyReplica(), key, value, _limit);
        Record(number, key, isWrite: true, value, started, isConfirmed);
        return isConfirmed;
    }

    private async Task<bool> ReadAsync(int number, string key)
    {
        var started = Stopwatch.GetTimestamp();
        (var isAnswered, var value) = await client.ReadAsync(AnyReplica(), key, _limit);
        Record(number, key, isWrite: false, value, started, isAnswered);
        return isAnswered;
    }

    private void Record(int number, string key, bool isWrite, long? value, long started, bool isAnswered) =>
        _history.Enqueue(new Operation
        {
            Client = number,
            Key = key,
            IsWrite = isWrite,
            Value = value,
            StartedAt = started,
            EndedAt = isAnswered ? Stopwatch.GetTimestamp() : null,
        });
}
