using System.Text.Json;
using ActorUdp.Cli.Processes;
using ActorUdp.TestKit;
using Akka.Cluster.Sharding;
using Akka.Routing;
using Shop;

namespace ActorUdp.Workbench.Bench.Costs;

/// <summary>What one message has cost both nodes.</summary>
/// <param name="Nanoseconds">The processor time.</param>
/// <param name="Bytes">The allocations.</param>
internal sealed record MessageCost(double Nanoseconds, double Bytes);

/// <summary>Two members in virtual time. One thread does all their work, so no thread waits, spins or is woken.</summary>
internal sealed class CostNodes
{
    /// <summary>The hidden verb that runs such a process.</summary>
    public const string VerbName = "cost-nodes";

    private const int Batch = 2_000;
    private const int Entities = 100;
    private const string Role = "host";

    private const string Settings = """
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = cluster }
        akka.cluster.seed-nodes = ["akka.tcp://shop@host:9000"]
        """;

    private static readonly TimeSpan _patience = TimeSpan.FromMinutes(1);

    private readonly SimulatedNetwork _network = new(seed: 1, SimulatedTime.Virtual);
    private readonly Arrivals _arrivals = new();

    /// <summary>The names of the ways that a message can take.</summary>
    public static string[] Ways { get; } = ["direct", "router", "region"];

    /// <summary>Answers the command "send", which sends one batch on the way with a number.</summary>
    public static async Task RunAsync()
    {
        var nodes = new CostNodes();
        var ways = await nodes.StartAsync();
        await new ProcessCommands()
            .On("send", async command =>
                JsonSerializer.SerializeToNode(await nodes.SendBatchAsync(ways[(int)command["way"]!]))!.AsObject())
            .RunAsync();
    }

    private async Task<Way[]> StartAsync()
    {
        var host = _network.CreateNode("host", $"{Settings}\nakka.cluster.roles = [{Role}]").System;
        var client = _network.CreateNode("client", Settings).System;
        var counter = Props.Create<Counter>(_arrivals);
        var extractor = HashCodeMessageExtractor.Create(Entities / 10, _ => null);
        ClusterSharding.Get(host).Start("orders", counter, ClusterShardingSettings.Create(host).WithRole(Role), extractor);
        var region = ClusterSharding.Get(client).StartProxy("orders", Role, extractor);
        var path = host.ActorOf(counter, "counter").Path.ToStringWithAddress(((ExtendedActorSystem)host).Provider.DefaultAddress);
        var direct = await _network.Until(client.ActorSelection(path).ResolveOne(_patience), _patience);
        object[] orders = [.. Enumerable.Range(1, Batch).Select(number => Order.Create(number))];
        return
        [
            new(direct, orders),
            new(client.ActorOf(new RoundRobinGroup(path).Props()), orders),
            new(region, [.. orders.Select((order, i) => new ShardingEnvelope($"{i % Entities}", order))]),
        ];
    }

    private async Task<MessageCost> SendBatchAsync(Way way)
    {
        var goal = _arrivals.Count + Batch;
        var bytes = GC.GetTotalAllocatedBytes(precise: true);
        var time = Environment.CpuUsage.TotalTime;
        await _network.AtOnce(() => Array.ForEach(way.Messages, message => way.Recipient.Tell(message, ActorRefs.NoSender)));
        await _network.Until(() => _arrivals.Count == goal, _patience);
        var nanoseconds = (Environment.CpuUsage.TotalTime - time).TotalNanoseconds;
        return new(nanoseconds / Batch, (GC.GetTotalAllocatedBytes(precise: true) - bytes) / (double)Batch);
    }

    private sealed record Way(IActorRef Recipient, object[] Messages);

    private sealed class Arrivals
    {
        public long Count { get; set; }
    }

    private sealed class Counter(Arrivals arrivals) : UntypedActor
    {
        protected override void OnReceive(object message) => arrivals.Count++;
    }
}
