using ActorUdp.TestKit;

namespace ActorUdp.Specs.Consensus;

/// <summary>Consensus engines on nodes of a simulated network, in virtual time.</summary>
internal sealed class SimulatedEngines : IAsyncDisposable
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromMinutes(1);

    public SimulatedNetwork Network { get; } = new(seed: 7, SimulatedTime.Virtual);

    public Engine Start(string name, string settings = "", ConsensusOptions? options = null) =>
        new(Network.CreateNode(name, $"actor-udp {{ {settings} }}").System, options);

    /// <summary>An engine that receives snapshots on the node's disk.</summary>
    public Engine StartWithDisk(string name, string settings = "") =>
        Start(name, settings, new() { SnapshotFolder = Network.DiskOf(name).Folder });

    /// <summary>Runs a call as a part of a node, until it has its result.</summary>
    public async Task<T> Call<T>(string node, Func<Task<T>> call)
    {
        var result = await Begin(node, call);
        await Until(() => result.IsCompleted);
        return await result;
    }

    /// <summary>Begins a call as a part of a node. No time passes.</summary>
    public async Task<Task<T>> Begin<T>(string node, Func<Task<T>> call)
    {
        Task<T>? result = null;
        _ = Network[node].Run(() => result = call());
        await Pass(0);
        return result!;
    }

    /// <summary>Replica 1 on node a, replica 2 on node b. Only the first one knows the other's address.</summary>
    public (Engine A, Engine B) StartPair(string settings = "")
    {
        Engine a = Start("a", settings), b = Start("b", settings);
        a.Transport.Replicas.Add(1, 2, b.Address);
        return (a, b);
    }

    public Task Until(Func<bool> condition) => Network.Until(condition, _timeLimit);

    public Task Pass(double seconds) => Network.Advance(TimeSpan.FromSeconds(seconds));

    public ValueTask DisposeAsync() => Network.DisposeAsync();
}
