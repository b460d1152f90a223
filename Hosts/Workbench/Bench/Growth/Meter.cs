using System.Diagnostics;
using System.Runtime;
using ActorUdp.Remote;

namespace ActorUdp.Workbench.Bench.Growth;

/// <summary>What an operation has cost the whole process.</summary>
internal readonly record struct Cost(double Milliseconds, long Bytes)
{
    public double Mebibytes => Bytes / (double)(1 << 20);
}

/// <summary>An operation with any number of items.</summary>
/// <param name="Name">The name for <c>--only</c>.</param>
/// <param name="Items">The smaller of the two numbers that are compared.</param>
/// <param name="RunAsync">Prepares a number of items, and measures the operation once.</param>
internal sealed record Operation(string Name, int Items, Func<Meter, int, Task> RunAsync);

/// <summary>Has the actor systems of one run, and measures a part of it.</summary>
internal sealed class Meter(CancellationToken cancelled) : IAsyncDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private const long MaximumAllocated = 800 << 20;

    private const string Quiet = """
        akka { loglevel = OFF, stdout-loglevel = OFF, log-dead-letters = off }
        akka.coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off }
        """;

    private readonly List<ActorSystem> _systems = [];

    public Cost Cost { get; private set; }

    /// <summary>Starts a node that only has channels.</summary>
    public ActorSystem StartPlain(string settings = "") => Start($"actor-udp {{ hostname = 127.0.0.1, port = 0 }}\n{settings}");

    /// <summary>Starts a node with Akka.Remote.</summary>
    public ExtendedActorSystem StartRemote(string settings = "") => StartWith<UdpRemoteActorRefProvider>(settings);

    /// <summary>Starts a node with Akka.Cluster, which hasn't joined yet.</summary>
    public ExtendedActorSystem StartMember(string settings = "") => StartWith<UdpClusterActorRefProvider>(settings);

    public async Task MeasureAsync(Func<Task> operation)
    {
        // Only the larger run would have collections. Their cost follows the allocations, which are compared, too.
        GC.TryStartNoGCRegion(Math.Min(MaximumAllocated, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 4));
        var bytes = GC.GetTotalAllocatedBytes(precise: true);
        var time = Environment.CpuUsage.TotalTime;
        await operation().WaitAsync(Timeout, cancelled);
        Cost = new((Environment.CpuUsage.TotalTime - time).TotalMilliseconds, GC.GetTotalAllocatedBytes(precise: true) - bytes);
        if (GCSettings.LatencyMode == GCLatencyMode.NoGCRegion)
            GC.EndNoGCRegion();
    }

    /// <summary>Waits for something that has no event.</summary>
    public async Task UntilAsync(Func<bool> condition)
    {
        var clock = Stopwatch.StartNew();
        while (!condition())
        {
            if (clock.Elapsed > Timeout)
                throw new TimeoutException($"An operation hasn't ended within {Timeout.TotalSeconds} s.");
            await Task.Delay(TimeSpan.FromMilliseconds(5), cancelled);
        }
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(_systems.Select(system => system.Terminate()));

    private ExtendedActorSystem StartWith<TProvider>(string settings) => Start($$"""
        akka.actor.provider = "{{typeof(TProvider).FullName}}, ActorUdp.Remote"
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        {{settings}}
        """);

    private ExtendedActorSystem Start(string settings)
    {
        var system = ActorSystem.Create("shop", $"{Quiet}\n{settings}");
        _systems.Add(system);
        return (ExtendedActorSystem)system;
    }
}
