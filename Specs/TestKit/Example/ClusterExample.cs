// The second example of docs/reference/testkit.md: a cluster. DocumentSpec compares the two.
using Akka.Cluster;

namespace Shop.Specs;

// <example>
public sealed class ShopClusterSpec : IDisposable
{
    // Everything else is as in production: heartbeats, split-brain resolver, serializers.
    private const string Settings = """
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
        """;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    private readonly SimulatedNetwork _network = new(seed: 7, SimulatedTime.Virtual);

    [Fact]
    public async Task The_smaller_part_of_a_split_cluster_shuts_down()
    {
        Start("a", "b", "c", "d", "e");
        await _network.Until(() => MembersUp() == 5, _limit);

        _network.Partition(["a", "b", "c"], ["d", "e"]);
        await _network.Until(Task.WhenAll(_network["d"].System.WhenTerminated, _network["e"].System.WhenTerminated), _limit);
        await _network.Until(() => MembersUp() == 3, _limit);

        _network.HealAll();
        Start("f", "g");
        await _network.Until(() => MembersUp() == 5, _limit);

        await _network.Shutdown();
    }

    public void Dispose() => _network.Dispose();

    private void Start(params string[] nodes)
    {
        foreach (var node in nodes)
            _network.CreateNode(node, Settings);
    }

    private int MembersUp() => Cluster.Get(_network["a"].System).State.Members.Count(member => member.Status == MemberStatus.Up);
}

// </example>
