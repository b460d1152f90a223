using System.Globalization;
using ActorUdp.Samples.Raft.Histories;
using ActorUdp.Samples.SmallRaft;
using ActorUdp.TestKit;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Samples.SmallRaft;

/// <summary>
/// Three replicas of two shards, with clients and faults that a seed draws. In the end, all faults are repaired.
/// </summary>
internal sealed class RaftSimulation(SimulatedNetwork network, int seed)
{
    private const int Shards = 2;
    private const int Faults = 6;

    private readonly Random _random = new(seed);
    private readonly string[] _nodes = ["n1", "n2", "n3"];
    private readonly MemoryStorage[] _storages = [new(), new(), new()];
    private readonly List<TransportCounters> _counters = [];

    // Turns follow each other, so this clock orders all calls and answers.
    private long _clock;

    public List<Operation> History { get; } = [];

    /// <summary>All faults and answers, with their virtual time.</summary>
    public List<string> Story { get; } = [];

    public long Snapshots => _counters.Sum(node => node.Consensus.SnapshotsReceived);

    public long FailedSnapshots =>
        _counters.SelectMany(node => node.Consensus.Snapshots.Read()).Where(end => end.Name != "Delivered").Sum(end => end.Count);

    private IEnumerable<SimulatedNode> Running => _nodes.Select(name => network[name]).Where(node => node.IsRunning);

    public static async Task<RaftSimulation> RunAsync(int seed)
    {
        await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual);
        var simulation = new RaftSimulation(network, seed);
        try
        {
            await simulation.RunAsync();
            return simulation;
        }
        catch (Exception e)
        {
            throw new InvalidOperationException($"Seed {seed} has failed:\n{string.Join('\n', simulation.Story)}", e);
        }
    }

    private static Store StoreOf(SimulatedNode node) => node.Services.GetRequiredService<Store>();

    private static PeerAddress AddressOf(string node) => new(node, SimulatedNetwork.DefaultPort);

    private async Task RunAsync()
    {
        for (var replica = 0; replica < _nodes.Length; replica++)
            Start(replica);
        for (var fault = 0; fault < Faults; fault++)
        {
            await PassAsync(atMostSeconds: 3);
            await CauseFaultAsync(_random.Next(_nodes.Length));
        }
        await RepairAsync();

        // The only expected errors are those of the drawn disks.
        Assert.All(network.Errors, error => Assert.Contains("simulated disk", error.Cause?.Message, StringComparison.Ordinal));
        Story.Add(
            $"ends at {network.Elapsed.Ticks} after {_counters.Sum(node => node.BytesSent)} bytes and {Snapshots} snapshots");
    }

    private void Start(int replica)
    {
        var name = _nodes[replica];
        var node = network.CreateHost(name, (IServiceCollection services) => services
            .AddAkka("store", akka => akka.AddHocon("akka { loglevel = ERROR, loggers = [] }", HoconAddMode.Prepend))
            .AddSingleton(new Placement((ulong)replica + 1, [.. _nodes.Select(AddressOf)], Shards, _random.Next()))
            .AddSingleton<IStorage>(_storages[replica])
            .AddConsensus<Store>(new() { SnapshotFolder = network.DiskOf(name).Folder }));
        _counters.Add(node.Udp.Counters);
        var random = new Random(_random.Next());

        // The clients of a node end with it. Only leaders accept their commands.
        _ = node.Run(async () =>
        {
            while (true)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(random.Next(1, 300)), network.Clock);
                _ = AskAsync(node, random.Next(Shards), random.Next(3), isWrite: random.Next(2) == 0);
            }
        });
    }

    private Task PassAsync(int atMostSeconds) => network.Advance(TimeSpan.FromMilliseconds(_random.Next(1_000 * atMostSeconds)));

    private async Task AskAsync(SimulatedNode node, int shard, int number, bool isWrite)
    {
        var key = $"{shard}-{number}";
        var index = History.Count;
        var operation =
            new Operation { Key = key, IsWrite = isWrite, Value = isWrite ? index : null, StartedAt = ++_clock, EndedAt = null };
        History.Add(operation);
        if (await StoreOf(node).ExecuteAsync(shard, new(key, isWrite ? $"{index,100}" : null)) is not { } answer)
            return;
        long? value = answer.Value is { } text ? long.Parse(text, CultureInfo.InvariantCulture) : null;
        History[index] = operation with { Value = value, EndedAt = ++_clock };
        Note($"{node.Name} answers {key} = {value}");
    }

    private async Task CauseFaultAsync(int replica)
    {
        var name = _nodes[replica];
        var other = _nodes[(replica + 1) % _nodes.Length];
        var fault = (Fault)_random.Next(Enum.GetValues<Fault>().Length);
        Note($"{fault} at {name}");
        switch (fault)
        {
            case Fault.Crash:
                await CrashAsync(name);
                await PassAsync(atMostSeconds: 4);
                Start(replica);
                break;
            case Fault.Move:
                await CrashAsync(name);
                _nodes[replica] = name + "m";
                Start(replica);

                // The news takes a while.
                await PassAsync(atMostSeconds: 4);
                await network.AtOnce(() => Running.Where(node => node.Name != _nodes[replica]).ToList()
                    .ForEach(node => StoreOf(node).Move((ulong)replica + 1, AddressOf(_nodes[replica]))));
                break;
            case Fault.Partition:
                network.Isolate(name);
                await PassAsync(atMostSeconds: 7);
                network.HealAll();
                break;
            case Fault.OneWayCut:
                network.OneWay(name, other).Blackhole();
                break;
            case Fault.BadLink:
                network.Between(name, other).Delay(TimeSpan.FromMilliseconds(_random.Next(1, 100))).Lose(0.2);
                break;
        }

        // After most faults, the node needs snapshots. So its disk has a fault, too, and the next one often hits a transfer.
        var disk = network.DiskOf(_nodes[replica]);
        disk.FlushTime = TimeSpan.FromMilliseconds(_random.Next(2) * _random.Next(500));
        disk.BytesPerSecond = _random.Next(3) == 0 ? _random.Next(200, 2_000) : null;
        disk.Capacity = _random.Next(4) == 0 ? _random.Next(6_000) : null;
        disk.FailFlushes(Math.Max(0, _random.Next(-4, 4)));
    }

    private Task CrashAsync(string name)
    {
        network.DiskOf(name).LosesUnflushed = _random.Next(2) == 0;
        return network.Crash(name);
    }

    /// <summary>Afterwards, each replica must get new entries, through the log or a snapshot.</summary>
    private async Task RepairAsync()
    {
        Note("repairs all");
        network.HealAll();
        foreach (var disk in _nodes.Select(network.DiskOf))
        {
            disk.FlushTime = TimeSpan.Zero;
            disk.BytesPerSecond = null;
            disk.Capacity = null;
            disk.FailFlushes(0);
        }
        long[] reached = [.. Enumerable.Range(0, Shards).Select(shard => _storages.Max(storage => storage.CheckpointOf(shard)))];
        await network.Until(() => Array.TrueForAll(_storages, HasGoneOn), TimeSpan.FromMinutes(1));

        bool HasGoneOn(MemoryStorage storage) => reached.Index().All(shard => storage.CheckpointOf(shard.Index) > shard.Item);
    }

    private void Note(string what) => Story.Add($"{network.Elapsed.Ticks}: {what}");

    private enum Fault
    {
        Crash,
        Move,
        Partition,
        OneWayCut,
        BadLink,
    }

    /// <summary>Outlives crashes, and moves with its replica.</summary>
    private sealed class MemoryStorage : IStorage
    {
        private readonly Dictionary<ulong, DurableState> _states = [];

        public long CheckpointOf(int shard) => (long)(Load((ulong)shard)?.Checkpoint.Index ?? 0);

        public DurableState? Load(ulong shard) => _states.GetValueOrDefault(shard);

        public void Save(ulong shard, DurableState state) => _states[shard] = state;
    }
}
