using ActorUdp.Diagnostics;
using ActorUdp.Remote;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Statistics;

/// <summary>What a node counts of an application that knows nothing of it.</summary>
public sealed class StatisticsSpec : NodesSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.Udp, "")]
    [InlineData(Remoting.Udp, "actor-udp.traces = on")]
    [InlineData(Remoting.DotNetty, "")]
    public async Task Requests_are_counted_by_how_they_end(Remoting remoting, string settings)
    {
        RemoteNode a = Start("a", Remoting.Udp, settings), b = Start("b", remoting);
        b.Echo("echo");
        var (echo, nobody) = (await a.Resolve(b, "echo"), a.System.ActorSelection($"{b.Address}/user/customers/ada"));
        using var cancel = new CancellationTokenSource();

        await echo.Ask<string>("text", _timeout);
        await a.Echo("local").Ask<string>("text", _timeout);
        await Assert.ThrowsAsync<ArgumentException>(() => echo.Ask<int>("text", _timeout));
        await Assert.ThrowsAsync<AskTimeoutException>(() => nobody.Ask(1, TimeSpan.FromMilliseconds(1)));
        _ = nobody.Ask(1, cancel.Token);
        await cancel.CancelAsync();
        _ = nobody.Ask(1, cancel.Token);

        await HasEnded(a, 6);
        var node = $"127.0.0.1:{b.Address.Port}";
        Assert.Equal(
            [
                ("Int32", "/user/customers/*", node, new(0, 0, 1, 2)),
                ("String", "/user/echo", node, new(1, 1, 0, 0)),
                ("String", "/user/local", MessageReport.ThisNode, new Outcomes(1, 0, 0, 0)),
            ],
            Read(a).Requests.SkipLast(1).OrderBy(row => row.Recipient).Select(row =>
                (row.Type, row.Recipient, row.Node, row.Total)));
        Assert.DoesNotContain(Read(a, Audience.Metrics).Requests, row => row.Recipient == "/user/local");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Requests_through_a_region_have_its_type_and_only_the_page_gets_their_entities()
    {
        const string Settings = "akka.cluster.sharding { role = host, state-store-mode = ddata, retry-interval = 100 ms }";
        await using RemoteNode
            host = RemoteNode.Start("shop", settings: $"{Settings}\nakka.cluster.roles = [host]", isClustered: true),
            client = RemoteNode.Start("shop", settings: Settings, isClustered: true);
        await Cluster.Get(host.System).JoinAsync(host.Address).WaitAsync(_timeout);
        await Cluster.Get(client.System).JoinAsync(host.Address).WaitAsync(_timeout);
        var (extractor, sharding) = (HashCodeMessageExtractor.Create(1, _ => null), ClusterSharding.Get(host.System));
        var region = await sharding.StartAsync("my orders", Props.Create<RemoteNode.EchoActor>(), sharding.Settings, extractor);
        await region.Ask(new ShardingEnvelope("ada", "text"), _timeout);
        var proxy = await ClusterSharding.Get(client.System).StartProxyAsync("my orders", "host", extractor);
        await proxy.Ask(new ShardingEnvelope("ada", new byte[100_000]), _timeout);

        var address = $"127.0.0.1:{host.Address.Port}";
        foreach (var (node, type, at) in new[] { (host, "String", MessageReport.ThisNode), (client, "Byte[]", address) })
        {
            await HasEnded(node, 1);
            await Eventually.Holds(() => Read(node).Entities.Length > 1, () => "No entity is counted.");
            var report = Read(node);
            Assert.Equal((type, "my orders", at),
                (report.Requests[0].Type, report.Requests[0].Recipient, report.Requests[0].Node));
            Assert.Equal(("my orders/0", "my orders/0/ada"), (report.Shards[0].Name, report.Entities[0].Name));
            Assert.InRange(report.Shards[0].Bytes, 100_000, 100_100);
            Assert.Equal("my orders/0/ada", report.ReceivedEntities[0].Name);
            Assert.InRange(report.ReceivedEntities[0].Bytes, 100_000, 100_100);
            Assert.Equal(("Byte[]", report.Shards[0].Bytes), (report.Largest!.Type, report.Largest.Bytes));
            Assert.DoesNotContain(report.Recipients, row => row.Name.Contains("ada", StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task Only_a_type_that_stays_with_Newtonsoft_is_marked()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        b.System.ActorOf(Akka.TestKit.TestActors.BlackHoleActor.Props, "sink");
        var sink = await a.Resolve(b, "sink");

        await Eventually.Holds(
            () =>
            {
                for (var i = 0; i < 100; i++)
                    Array.ForEach<object>([new Plain(i), new Converted(DayOfWeek.Monday)], sink.Tell);
                return Read(a).Types.Where(row => row.IsSlow).ToArray() is [{ Name: "StatisticsSpec.Converted" }];
            },
            () => string.Join('\n', Read(a).Types.AsEnumerable()));
    }

    [Fact]
    public async Task A_caller_is_removed_as_without_statistics()
    {
        foreach (var settings in (string[])["", "actor-udp.statistics = off"])
        {
            var node = Start("a", Remoting.Udp, settings);
            var caller = await node.Echo("echo").Ask<IActorRef>(self => self, _timeout, CancellationToken.None);
            var container = ((ExtendedActorSystem)node.System).Provider.TempContainer;
            await Eventually.Holds(() => container.GetChild([caller.Path.Name]) is Nobody, () => "The caller is still there.");
        }
    }

    [Fact]
    public void They_can_be_turned_off() =>
        Assert.Null(NodeWiring.Of(Start("a", Remoting.Udp, "actor-udp.statistics = off").System)!.ForTransport.ReadStatistics());

    private static MessageReport Read(RemoteNode node, Audience audience = Audience.Page) =>
        NodeWiring.Of(node.System)!.Sender.Statistics!.Read(audience);

    private static Task HasEnded(RemoteNode node, int requests) => Eventually.Holds(
        () => Read(node).Requests.Sum(row => row.Total.All) >= requests,
        () => string.Join('\n', Read(node).Requests.AsEnumerable()));

    public sealed record Plain(int Number);

    public sealed record Converted(
        [property: JsonConverter(typeof(Newtonsoft.Json.Converters.StringEnumConverter))] DayOfWeek Day);
}
