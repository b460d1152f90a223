using System.Text.Json.Nodes;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;
using Shop;

namespace ActorUdp.Specs.Workbench.Bench;

/// <summary>Tiny runs that compare records. The figures aren't checked.</summary>
[Collection(BenchProcesses.Collection)]
public class RecordBenchSpec(BenchProcesses processes)
{
    public static TheoryData<string> Formats => [.. MessageFormat.All.Select(format => format.Name)];

    [Theory]
    [MemberData(nameof(Formats))]
    public async Task Messages_keep_their_content_in_each_format(string name)
    {
        var format = MessageFormat.Of(name);
        var message = format.Create(OrderNumber.Of(entity: 5));
        var system = ActorSystem.Create(
            "formats", ConfigurationFactory.ParseString("akka { loglevel = ERROR, stdout-loglevel = OFF }\n" + format.Hocon));
        try
        {
            var serializer = system.Serialization.FindSerializerFor(message);
            var bytes = serializer.ToBinary(message);
            var received = serializer.FromBinary(bytes, message.GetType());

            // MessagePack and MemoryPack are used only between nodes.
            Assert.Equal(name is "default" or "messagepack" or "memorypack", serializer is NewtonSoftJsonSerializer);
            Assert.Equal(name is "default" or "messagepack" or "bytes", bytes.Length == MessageFormat.RecordSize);
            if (received is IOrder order)
            {
                Assert.Null(OrderNumber.Check(order));
                Assert.Equal(5, OrderNumber.EntityOf(order.Number));
            }
            else
            {
                Assert.Equal(message, received);
            }
        }
        finally
        {
            await system.Terminate();
        }
    }

    [Fact]
    public void A_damaged_order_is_reported() =>
        Assert.Contains(
            "Atlantis",
            OrderNumber.Check(Order.Create(OrderNumber.Of(0, isLast: true)) with { City = "Atlantis" }),
            StringComparison.Ordinal);

    [Fact]
    public void The_total_of_arrivals_includes_earlier_runs()
    {
        var arrivals = new ArrivalTally();
        arrivals.AddShared(isLast: false);
        arrivals.Reset();
        arrivals.AddShared(isLast: false);

        Assert.Equal((1, 2), (arrivals.Messages, arrivals.Total));
    }

    [Fact]
    public async Task A_record_goes_one_way_and_through_a_shard_region()
    {
        var results = await Run("memorypack", ["one-way", "envelope"]);

        Assert.Equal(4, results.Length);
        Assert.All(
            results.Where(r => (string?)r["transport"] == "ActorUdp"),
            r => Assert.True((double)r["ratios"]!["DotNetty"]! > 0, r.ToString()));
    }

    [Fact]
    public async Task Formats_are_compared_with_Orleans()
    {
        var results = await Run("messagepack", ["ping-pong"]);

        Assert.Equal(3, results.Length);
        Assert.True((double)results[0]["ratios"]!["Orleans"]! > 0, results[0].ToString());
        Assert.All(results, r => Assert.NotNull(r["collectorReceiver"]!["pauseMs"]));
    }

    [Fact]
    public async Task Protobuf_messages_are_compared_with_Proto_Actor()
    {
        var results = await Run("default", ["sequential", "to-one"]);

        Assert.Equal(["ActorUdp", "DotNetty", "Proto.Actor"], results[..3].Select(r => (string?)r["transport"]));
        Assert.All([results[0], results[3]], r => Assert.True((double)r["ratios"]!["Proto.Actor"]! > 0, r.ToString()));
    }

    private async Task<JsonNode[]> Run(string format, string[] parts)
    {
        var bench = new RecordBench(
            BenchProcesses.TinyRemote, [MessageFormat.Of(format)],
            [.. RecordPart.All.Where(part => parts.Contains(part.Name)).Select(BenchProcesses.Tiny)]);
        var report = await bench.RunAsync(processes.Run);
        JsonNode[] results = [.. ((JsonArray)report.ToJson()["records"]!).OfType<JsonNode>()];
        Assert.All(results, r => Assert.True((double)r["median"]! > 0, r.ToString()));
        return results;
    }
}
