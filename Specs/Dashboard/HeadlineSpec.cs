using Akka.Cluster;

namespace ActorUdp.Specs.Dashboard;

/// <summary>What the headline of a member names, and where it links to.</summary>
public sealed class HeadlineSpec
{
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Each_type_is_named_while_nine_of_its_requests_in_ten_fail(int usualInTen)
    {
        await using var shop = await Shop.Start();
        await shop.Load(seconds: 15, perSecond: 20, Failing(usualInTen));
        Assert.Empty(shop.Headline);

        // For longer than all went well before.
        foreach (var seconds in (int[])[10, 70])
        {
            await shop.Load(seconds, perSecond: 20, Failing(inTen: 9));
            Assert.Collection(shop.Headline, line => AssertNames("Pay", line), line => AssertNames("PlaceOrder", line));
        }

        await shop.Load(seconds: 10, perSecond: 20, Failing(usualInTen));
        Assert.Empty(shop.Headline);

        static Func<int, Request> Failing(int inTen) => number => number % 2 == 0
            ? new PlaceOrder($"{number % 7}", Fails: number / 2 % 10 < inTen)
            : new Pay($"{number % 7}", Fails: number / 2 % 10 < inTen);

        void AssertNames(string type, string line) => Assert.Matches(
            $@"^warning \| Requests of type {type} to orders fail much .* 90 % instead of {10 * usualInTen} %.*#requests-fail$",
            line);
    }

    [Theory]
    [InlineData("a")]
    [InlineData("c")]
    public async Task An_entity_with_most_requests_is_named_wherever_it_lives(string member)
    {
        await using var shop = await Shop.Start();
        var hot = await shop.EntityAt(member, "Zoë Müller/");

        await shop.Load(seconds: 17, perSecond: 20, number => new PlaceOrder(number % 100 == 0 ? $"{number}" : hot));

        Assert.Matches($@"^warning \| The entity orders/\d+/{hot} gets 99 % .*#an-entity-is-hot$", Assert.Single(shop.Headline));
        await shop.Load(seconds: 5, perSecond: 20, number => new PlaceOrder($"{number}"));
        Assert.Empty(shop.Headline);
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public async Task A_crash_is_named_for_a_minute_after_the_cluster_has_handled_it(string fastFailover)
    {
        await using var shop = await Shop.Start($"actor-udp.fast-failover = {fastFailover}");

        await shop.Network.Crash("b");
        await shop.Network.Until(() => Cluster.Get(shop.Caller.System).State.Members.Count == 2, TimeSpan.FromMinutes(1));

        // Without fast failover, the shards wait for another 20 s.
        await shop.Pass(fastFailover == "on" ? 50 : 70);
        var line = Assert.Single(shop.Headline, line => line.Contains("@b:9000", StringComparison.Ordinal));
        Assert.Matches(@"^warning \| The process of \S+@b:9000 has crashed.*#a-node-has-ended$", line);
        Assert.All(shop.Caller.Udp.Core.Problems(), problem => Assert.Equal(Diagnostics.ProblemHealth.Healthy, problem.Health));
        await shop.Pass(15);
        Assert.DoesNotContain(shop.Headline, line => line.Contains("@b:9000", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_member_that_leaves_is_no_problem()
    {
        await using var shop = await Shop.Start("actor-udp.fast-failover = on");

        var shutdown = CoordinatedShutdown.Get(shop.Network["b"].System).Run(CoordinatedShutdown.ClrExitReason.Instance);
        await shop.Network.Until(shutdown, TimeSpan.FromMinutes(1));
        await shop.Pass(20);

        Assert.Empty(shop.Headline);
    }

    [Fact]
    public async Task A_member_that_has_ended_links_to_its_own_section()
    {
        await using var shop = await Shop.Start();

        await shop.Network.Crash("b");
        await shop.Pass(12);

        var line = Assert.Single(shop.Headline, line => line.Contains("That node has ended", StringComparison.Ordinal));
        Assert.EndsWith("#a-node-has-ended", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Names_are_decoded_and_a_cut_is_marked()
    {
        await using var shop = await Shop.Start();

        foreach (var name in (string[])["Zoë's desk", new('x', 200)])
            _ = shop.Caller.System.ActorSelection($"/user/{Uri.EscapeDataString(name)}").Ask("hello");
        await shop.Pass(7);

        string[] names = ["/user/Zoë's desk", $"/user/{new string('x', 93)}…"];
        Assert.Equal(names, shop.Headline.Select(line => line.Split("Requests to ")[1].Split(':')[0]));
    }
}
