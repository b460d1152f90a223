using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Clusters;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Samples.Shop.Tour;

/// <summary>Runs a <see cref="ShopNode"/> as the process of a member. It leaves the cluster when its input ends.</summary>
internal static class TourNode
{
    public const string VerbName = "tour-node";

    private static readonly TimeSpan _answerLimit = TimeSpan.FromSeconds(1);

    private static IHost _host = null!;

    private static ActorSystem System => _host.Services.GetRequiredService<ActorSystem>();

    private static IActorRef Region => _host.Services.GetRequiredService<IRequiredActor<Customer>>().ActorRef;

    public static async Task<int> RunAsync(string[] settings)
    {
        using var spans = TraceTour.Listen();
        using var closing = new CancellationTokenSource();
        var visits = Task.CompletedTask;
        await new ProcessCommands()
            .On("start", command => StartAsync(settings, command))
            .On("visit", command => { visits = Visitors.RunAsync(Region, (int)command["first"]!, closing.Token); })
            .On("close", _ => Task.WhenAll(closing.CancelAsync(), visits))
            .On("trace", command => TraceTour.OrderAsync(Region, (int)command["number"]!))
            .On("shards", _ => ShardsAsync())
            .On("paths", _ => MemberNode.PathsOf(System))
            .RunAsync();
        await _host.StopAsync();
        return 0;
    }

    /// <returns>Null if there is no answer in time.</returns>
    public static async Task<T?> TryAskAsync<T>(IActorRef region, object request, TimeSpan limit)
    {
        try
        {
            return await region.Ask<T>(request, limit);
        }
        catch (AskTimeoutException)
        {
            return default;
        }
    }

    private static async Task<JsonObject> StartAsync(string[] settings, JsonObject command)
    {
        var options = command["options"].Deserialize<MemberOptions>()!;
        var builder = Host.CreateApplicationBuilder(
            [.. settings, $"--port={options.Port}", $"--seeds={command["seed"]}", $"--actor-udp={options.UsesActorUdp}"]);
        builder.AddShopNode($"{StderrLogger.Settings}akka.loglevel = ERROR\n{options.Settings}");
        _host = builder.Build();
        await _host.StartAsync();
        return MemberNode.Join(System, (string)command["seed"]!);
    }

    /// <summary>Asks Akka for the shards at each address. The result is empty if a node doesn't answer.</summary>
    private static async Task<JsonObject> ShardsAsync()
    {
        var stats = await TryAskAsync<ClusterShardingStats>(Region, new GetClusterShardingStats(_answerLimit), _answerLimit);
        var shards = stats?.Regions.ToDictionary(at => $"{at.Key}", at => at.Value.Stats.Keys.Select(int.Parse).Order());
        return JsonSerializer.SerializeToNode(shards)?.AsObject() ?? [];
    }
}
