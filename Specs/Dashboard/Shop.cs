using System.Text.Json.Nodes;
using ActorUdp.TestKit;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.Dashboard;

/// <summary>A request to an entity. It says how it will end.</summary>
public abstract record Request(string Entity, bool Fails);

public sealed record PlaceOrder(string Entity, bool Fails = false) : Request(Entity, Fails);

public sealed record Pay(string Entity, bool Fails = false) : Request(Entity, Fails);

/// <summary>A cluster of the members a, b and c with sharded entities, in virtual time. The member c asks.</summary>
internal sealed class Shop : IAsyncDisposable
{
    public const string Sharding = "akka.cluster.sharding { state-store-mode = ddata, retry-interval = 200 ms }";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    private IActorRef _region = null!;
    private NodeStatus _status = null!;

    public SimulatedNetwork Network { get; } = new(seed: 1, SimulatedTime.Virtual);

    public SimulatedNode Caller => Network["c"];

    /// <summary>The problems that the caller sends to its page: level, text and link.</summary>
    public string[] Headline =>
        [.. JsonNode.Parse(_status.WritePeers(Network.Elapsed).Span)!["problems"]!.AsArray().Select(Line)];

    public static async Task<Shop> Start(string settings = "", string type = "orders")
    {
        var shop = new Shop();
        var nodes = Array.ConvertAll(["a", "b", "c"], name => shop.Network.CreateNode(name, $$"""
            akka.actor.provider = cluster
            akka.cluster { seed-nodes = ["akka.tcp://shop@a:9000"], min-nr-of-members = 1, roles = [orders, back-office] }
            {{Sharding}}
            {{settings}}
            """));
        await shop.Network.Until(() => nodes.All(node => CountUp(node.System) == nodes.Length), _limit);
        var regions = await shop.Network.Until(Task.WhenAll(nodes.Select(node => StartRegion(node.System, type))), _limit);
        shop._region = regions[^1];
        shop._status = new(shop.Caller.System);
        await shop.Pass(10);
        return shop;
    }

    public static int CountUp(ActorSystem system) =>
        Cluster.Get(system).State.Members.Count(one => one.Status == MemberStatus.Up);

    public static Task<IActorRef> StartRegion(ActorSystem system, string type)
    {
        var extractor = HashCodeMessageExtractor.Create(12, message => (message as Request)?.Entity);
        var sharding = ClusterSharding.Get(system);
        return sharding.StartAsync(type, Props.Create<Clerk>(), sharding.Settings, extractor);
    }

    public static Task Ask(ICanTell recipient, object request) =>
        recipient.Ask<Address>(request).ContinueWith(answer => answer.Exception, TaskScheduler.Default);

    public ValueTask DisposeAsync() => Network.DisposeAsync();

    public Task Pass(int seconds) => Network.Advance(TimeSpan.FromSeconds(seconds));

    /// <summary>Sends requests for some time. They are numbered from 0.</summary>
    public async Task Load(int seconds, int perSecond, Func<int, Request> request)
    {
        for (var second = 0; second < seconds; second++)
        {
            await Network.AtOnce(() =>
            {
                foreach (var number in Enumerable.Range(second * perSecond, perSecond))
                    _ = Ask(_region, request(number));
            });
            await Pass(1);
        }
    }

    /// <summary>Returns an entity that lives on a member.</summary>
    public async Task<string> EntityAt(string member, string name)
    {
        for (var number = 0; ; number++)
        {
            var host = await Network.Until(_region.Ask<Address>(new PlaceOrder($"{name}{number}")), _limit);
            if (host.Host == member)
                return $"{name}{number}";
        }
    }

    private static string Line(JsonNode? problem) => string.Join(" | ", problem!.AsArray().Select(part => (string?)part));

    /// <summary>Answers with the address of its node.</summary>
    public sealed class Clerk : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message is Request { Fails: true }
            ? new Status.Failure(new InvalidOperationException("refused"))
            : Cluster.Get(Context.System).SelfAddress);
    }
}
