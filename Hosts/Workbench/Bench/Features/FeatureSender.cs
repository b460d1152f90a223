using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Workbench.Bench.Remote;
using ActorUdp.Workbench.Bench.Subjects;
using Akka.Cluster;
using Shop;

namespace ActorUdp.Workbench.Bench.Features;

/// <summary>The member of the cluster at which each <see cref="Feature"/> begins.</summary>
internal sealed class FeatureSender(BenchOptions options) : RemoteSystem(options, new NodePlace()), ISendingEnd
{
    /// <summary>The lines of a large order.</summary>
    public const int ManyLines = 500;

    private static readonly Order _small = Order.Create(0);

    // All differ, because Hyperion writes equal objects only once.
    private static readonly Order _large =
        _small with { Lines = [.. Enumerable.Range(0, ManyLines).Select(number => new Line($"article {number}", number))] };

    private readonly Dictionary<Feature, Batch> _batches = [];

    public static async Task<FeatureSender> ConnectAsync(string address, BenchOptions options)
    {
        var end = new FeatureSender(options);
        var receiver = new RootActorPath(Akka.Actor.Address.Parse(address));
        await Cluster.Get(end.System).JoinAsync(receiver.Address);
        foreach (var feature in Feature.All)
            end._batches[feature] = await feature.StartAsync(end.System, receiver);
        return end;
    }

    /// <summary>Sends one batch after the other for some time.</summary>
    /// <returns>The number of orders, and the time until the last one had arrived.</returns>
    /// <exception cref="CommandException">An order is missing.</exception>
    public async Task<JsonObject> UseAsync(JsonObject command)
    {
        var feature = Feature.All.Single(one => one.Name == (string)command["feature"]!);
        var (order, count) = (bool)command["isLarge"]! ? (_large, feature.LargeBatch) : (_small, feature.SmallBatch);
        var time = TimeSpan.FromSeconds((double)command["seconds"]!);
        var watch = Stopwatch.StartNew();
        long orders = 0;
        do
        {
            var arrived = await _batches[feature](order, count);
            if (arrived != count)
                throw new CommandException($"{feature.Name} was given {count} messages, and {arrived} arrived");
            orders += count;
        }
        while (watch.Elapsed < time);
        return new() { ["orders"] = orders, ["seconds"] = watch.Elapsed.TotalSeconds };
    }
}
