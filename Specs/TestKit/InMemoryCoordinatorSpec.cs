using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.TestKit;

/// <summary>The warning about a shard coordinator whose successor won't find its state.</summary>
public sealed class InMemoryCoordinatorSpec : NetworkSpec
{
    private const string Data = "akka.cluster.sharding.state-store-mode = ddata";

    private const string Settings = """
        akka.actor.provider = cluster
        akka.loglevel = WARNING
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
        own-journal.class = "Akka.Persistence.Journal.MemoryJournal, Akka.Persistence"
        akka.persistence.journal.proxy { target-journal-plugin = own-journal, start-target-journal = on }
        """;

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("", "", true)]
    [InlineData("actor-udp.lossless-hand-off = off", "", true)]
    [InlineData("akka.persistence.journal.plugin = own-journal", "", true)]
    [InlineData("akka.persistence.journal.plugin = akka.persistence.journal.proxy", "journal", true)]
    [InlineData(Data, "persistence", true)]
    [InlineData(Data, "", false)]
    [InlineData("", "ddata", false)]
    [InlineData("", "proxy", false)]
    [InlineData("akka.persistence.journal.plugin = akka.persistence.journal.proxy", "", false)]
    [InlineData("akka.cluster.sharding.journal-plugin-id = akka.persistence.journal.proxy", "", false)]
    public async Task Each_node_warns_once_when_a_second_member_is_up(string hocon, string inCode, bool warns)
    {
        var early = StartRegion(await Join("a", hocon), inCode);
        await Network.Advance(S(5));
        Assert.Equal(0, Count(early));

        var late = StartRegion(await Join("b", hocon), inCode);
        var last = StartRegion(await Join("c", hocon), inCode);
        await Network.Advance(S(5));

        Assert.All([early, late, last], log => Assert.Equal(warns ? 1 : 0, Count(log)));
    }

    private static int Count(TestProbe log) => All<Warning>(log)
        .Count(line => $"{line.Message}".StartsWith("orders: The shard coordinator keeps its state", StringComparison.Ordinal));

    private async Task<SimulatedNode> Join(string name, string hocon)
    {
        var node = Network.CreateNode(name, $"{Settings}\n{hocon}");
        await Network.Until(() => Cluster.Get(node.System).SelfMember.Status == MemberStatus.Up, S(60));
        return node;
    }

    private TestProbe StartRegion(SimulatedNode node, string inCode)
    {
        var (log, sharding) = (Events(node, typeof(Warning)), ClusterSharding.Get(node.System));
        var extractor = HashCodeMessageExtractor.Create(1, message => message as string);
        var settings = inCode switch
        {
            "journal" => sharding.Settings.WithJournalPluginId("own-journal"),
            "persistence" => sharding.Settings.WithStateStoreMode(StateStoreMode.Persistence),
            "ddata" => sharding.Settings.WithStateStoreMode(StateStoreMode.DData),
            _ => sharding.Settings,
        };
        _ = inCode == "proxy"
            ? sharding.StartProxy("orders", "", extractor)
            : sharding.Start("orders", Props.Empty, settings, extractor);
        return log;
    }
}
