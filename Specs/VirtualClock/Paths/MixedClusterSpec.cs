using ActorUdp.Remote;
using ActorUdp.TestKit;
using Akka.Cluster;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>The members of a half-switched cluster use TCP, so that an outage has the same result as with Akka alone.</summary>
public sealed class MixedClusterSpec
{
    private const string Settings = """
        akka { actor.provider = cluster, loggers = [], log-dead-letters = off }
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]

        """;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    [Fact]
    public async Task The_members_follow_the_last_one_to_UDP_and_the_first_one_back()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        network.UseAkkaAlone("c");
        await Start(network, ["a", "b", "c"]);
        await network.Until(() => Paths(network, "a", "b") is (RemotePath.Tcp, RemotePath.Tcp), TimeSpan.FromSeconds(5));
        Assert.Empty(NodeProblem.Of(network["a"].System));

        foreach (var path in (RemotePath[])[RemotePath.Udp, RemotePath.Tcp])
        {
            var stopped = network.Stop("c");
            await network.Until(() => Paths(network, "a", "b") is (RemotePath.Udp, RemotePath.Udp) || HasTcpProblem(), _limit);
            Assert.False(HasTcpProblem());
            await network.Until(stopped, _limit);
            network.UseAkkaAlone("c", path == RemotePath.Tcp);
            await network.Restart("c");
            await network.Until(() => Cluster.Get(network["c"].System).SelfMember.Status == MemberStatus.Up, _limit);
            await network.Advance(TimeSpan.FromSeconds(5));

            Assert.Equal((path, path), Paths(network, "a", "b"));
        }

        bool HasTcpProblem() => NodeProblem.Of(network["a"].System).Any(problem => problem.Kind == "uses_tcp");
    }

    [Theory]
    [InlineData("prefer-udp", RemotePath.Udp, RemotePath.Tcp)]
    [InlineData("udp", RemotePath.Udp, RemotePath.Udp)]
    public async Task A_member_may_choose_UDP(string path, RemotePath own, RemotePath ofOther)
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        network.UseAkkaAlone("c");
        await Start(network, ["a", "b", "c"], name => name == "a" ? $"actor-udp.path = {path}" : "");

        await network.Advance(TimeSpan.FromSeconds(20));

        Assert.Equal((own, ofOther), Paths(network, "a", "b"));
    }

    [Fact]
    public async Task Neither_a_client_nor_a_silent_member_counts()
    {
        await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
        network.UseAkkaAlone("client");
        await Start(network, ["a", "b", "c"]);
        var client = network.CreateNode("client", "akka { actor.provider = remote, loggers = [] }").System;
        Task answer = null!;
        await network.AtOnce(() => answer = client.ActorSelection("akka.tcp://shop@a:9000/user").ResolveOne(_limit));
        await network.Until(answer, _limit);
        network.Isolate("c");

        await network.Advance(TimeSpan.FromSeconds(12));

        Assert.Equal((RemotePath.Udp, RemotePath.Udp), Paths(network, "a", "b"));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_flapping_member_gets_no_more_healthy_ones_downed_than_with_Akka_alone()
    {
        var seeds = Enumerable.Range((int)SpecSeed.Value, Setting("ACTORUDP_PATH_SEEDS", usual: 3)).ToArray();
        var (akka, ours) = (0, 0);

        foreach (var seed in seeds)
        {
            akka += await DownedBeside(seed, isAkkaAlone: true);
            ours += await DownedBeside(seed, isAkkaAlone: false);
        }

        Console.WriteLine($"Healthy members downed in {seeds.Length} seeds: {ours}, and {akka} with Akka alone.");
        Assert.InRange(ours, 0, akka);
    }

    private static async Task<int> DownedBeside(int seed, bool isAkkaAlone)
    {
        var random = Draws.For(seed, "flapping");
        string[] names = [.. Enumerable.Range(0, random.Next(3, 7)).Select(number => $"{(char)('a' + number)}")];
        var flapping = names[random.Next(names.Length)];
        var plain = random.GetItems(names, random.Next(1, 3));
        await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual);
        Array.ForEach(names, name => network.UseAkkaAlone(name, isAkkaAlone || plain.Contains(name)));
        await Start(network, names);
        await network.Advance(TimeSpan.FromSeconds(10));
        var (down, up) = (random.Next(1_000, 3_000), random.Next(500, 2_000));
        for (var outages = random.Next(3, 8); outages > 0; outages--)
        {
            network.Isolate(flapping);
            await network.Advance(TimeSpan.FromMilliseconds(down));
            network.HealAll();
            await network.Advance(TimeSpan.FromMilliseconds(up));
        }
        await network.Advance(TimeSpan.FromSeconds(90));
        return names.Count(name => name != flapping && network[name].System.WhenTerminated.IsCompleted);
    }

    private static Task Start(SimulatedNetwork network, string[] names, Func<string, string>? settings = null)
    {
        Array.ForEach(names, name => network.CreateNode(name, Settings + settings?.Invoke(name), _ => { }));
        return network.Until(() => names.All(name => CountUp(name) == names.Length), _limit);

        int CountUp(string name) =>
            Cluster.Get(network[name].System).State.Members.Count(member => member.Status == MemberStatus.Up);
    }

    private static (RemotePath There, RemotePath Back) Paths(SimulatedNetwork network, string one, string other)
    {
        return (Path(one, other), Path(other, one));

        RemotePath Path(string from, string to) =>
            RemotePeerStatus.Of(network[from].System).Single(peer => peer.Address.Host == to).Path;
    }
}
