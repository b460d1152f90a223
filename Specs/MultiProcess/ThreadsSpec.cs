using ActorUdp.Specs.MultiProcess.Support;
using ActorUdp.Workbench.Bench.Subjects.Actors;

namespace ActorUdp.Specs.MultiProcess;

/// <summary>The number of threads of a node doesn't depend on the number of its peers.</summary>
[Collection(Heavy.Name)]
public sealed class ThreadsSpec : IAsyncLifetime
{
    private const int Few = 2;
    private const int Many = 200;
    private const int Messages = 3;

    /// <summary>Threads of the pool. Their number depends on the load, not on the number of peers.</summary>
    private const string Pool = ".NET TP ";

    private const int PoolLimit = 64;

    /// <summary>Excludes threads that the runtime starts and ends itself, such as those for compilation.</summary>
    private static readonly Dictionary<string, string> _environment = new()
    {
        ["DOTNET_TieredCompilation"] = "0",
        ["DOTNET_gcConcurrent"] = "0",
    };

    private readonly Scene _scene = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _scene.DisposeAsync().AsTask();

    [LinuxFact]
    public async Task Two_hundred_peers_take_as_many_threads_as_two()
    {
        var receiver = await _scene.Start(_scene.Plan(2), _environment);
        var sender = await _scene.Start(_scene.Plan(1), _environment);

        await Exchange(sender, receiver, Few);
        (var sending, var receiving) = (OwnThreads(sender), OwnThreads(receiver));
        await Exchange(sender, receiver, Many);

        Assert.Equal(sending, OwnThreads(sender));
        Assert.Equal(receiving, OwnThreads(receiver));
        await sender.End();
        await receiver.End();
    }

    /// <summary>Waits until this number of peers is connected, and each has acknowledged some messages.</summary>
    private static async Task Exchange(ControlledNode sender, ControlledNode receiver, int count)
    {
        var port = receiver.HostAndPort.Split(':')[^1];
        string[] peers = [.. Enumerable.Range(0, count).Select(number => $"{LoopbackNames.All[number]}:{port}")];
        await sender.Send(peers, Messages).End();
        await sender.Flush();
        Assert.InRange((await sender.Report()).Peers("acknowledged"), count * Messages, long.MaxValue);
    }

    private static string[] OwnThreads(ControlledNode node)
    {
        var names = node.ThreadNames();
        Assert.NotEmpty(names);
        Assert.InRange(names.Count(IsPool), 0, PoolLimit);
        return [.. names.Where(name => !IsPool(name)).Order(StringComparer.Ordinal)];
    }

    private static bool IsPool(string name) => name.StartsWith(Pool, StringComparison.Ordinal);
}
