namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>
/// The oldest members leave together. The seed draws their number, order and pauses, and which nodes have the long waits.
/// </summary>
[Trait("Category", "Slow")]
public sealed class ManyLeaversSpec
{
    [Theory]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(RandomDeploymentsSpec.Seeds), MemberType = typeof(RandomDeploymentsSpec))]
    public async Task Nothing_is_lost_and_the_singleton_visits_at_most_one_of_them(int seed)
    {
        var random = new Random(seed);
        await using var nodes = new SingletonCluster(seed);
        var cluster = nodes.Cluster;
        string[] names = ["a", "b", "c", "d", "e", "f", "g"];
        foreach (var name in names)
            await cluster.Join(name, random.Next(3) == 0 ? "actor-udp.lossless-hand-off = on" : "");
        await nodes.StartLoad();
        var leavers = names[..random.Next(3, 6)];
        if (random.Next(2) == 0)
            random.Shuffle(leavers);
        HashSet<string> hosts = [];
        cluster.OnStep += () => hosts.UnionWith(leavers.Where(name => cluster.ActorsOn(name).Contains("singleton")));

        foreach (var name in leavers)
        {
            cluster.Leave(name);
            await cluster.Pass(TimeSpan.FromMilliseconds(random.Next(3) * random.Next(60)));
        }
        await cluster.AllHaveLeft();

        Assert.Empty(await cluster.Settle());
        Assert.Empty(cluster.Network.Lives.Duplicates);
        Assert.InRange(hosts.Count, 1, 2);
        Assert.InRange(cluster.LongestWait.TotalSeconds, 0, 5);
    }
}
