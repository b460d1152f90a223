using ActorUdp.Harness;
using ActorUdp.Workbench.Lab;
using ActorUdp.Workbench.Lab.Topology;

namespace ActorUdp.Specs.Workbench.Lab;

public class LabPlanSpec
{
    private const int ProcessId = 4711;

    private static readonly LabPath _path = new(LossPercent: 1, RttMs: 50, BitsPerSecond: 100_000_000, Hosts: 3);

    [Theory]
    [InlineData(0)]
    [InlineData(50)]
    public void Every_call_stays_inside_the_labs_own_namespaces(int rtt)
    {
        var plan = new LabPlan(_path with { RttMs = rtt }, ProcessId);

        IEnumerable<ToolCall> all = [.. plan.Build(), .. plan.Join(), plan.Cut(), plan.Heal(), .. plan.Remove()];

        Assert.All(all, tool => Assert.True(
            Inside(tool).StartsWith("aulab-4711-", StringComparison.Ordinal),
            $"`{tool}` is not bound to a namespace of the lab"));
    }

    [Fact]
    public void What_is_made_is_removed()
    {
        var plan = new LabPlan(_path, ProcessId);

        string[] made = [.. plan.Build().Where(t => t.Arguments is ["netns", "add", _]).Select(t => t.Arguments[2])];

        Assert.Equal(5, made.Length);
        Assert.Equal(made, plan.Remove().Select(t => t.Arguments is ["netns", "del", string name] ? name : ""));
    }

    [Fact]
    public void A_namespace_tells_whose_it_is()
    {
        Assert.All(new LabPlan(_path, ProcessId).Namespaces, name => Assert.Equal(ProcessId, NetworkNamespaces.OwnerOf(name)));
        Assert.All((string[])["", "default", "aulab-", "aulab-x-a", "aulab-12", "other-4711-a"],
            name => Assert.Null(NetworkNamespaces.OwnerOf(name)));
    }

    [Fact]
    public void Loss_and_rate_are_made_at_both_ends_of_the_way_between_the_routers()
    {
        string[] calls = [.. new LabPlan(_path, ProcessId).Join().Select(t => t.ToString())];

        foreach (var router in (string[])["aulab-4711-left", "aulab-4711-right"])
        {
            Assert.Contains($"tc -n {router} qdisc add dev wan root tbf rate 100000000bit burst 12500b limit 625000b", calls);
            Assert.Contains(calls, c => c.StartsWith($"ip netns exec {router} nft", StringComparison.Ordinal)
                && c.EndsWith("oifname wan numgen random mod 100000 < 1000 counter drop", StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(100_000_000, 50, 5_000_000)]
    [InlineData(100_000_000, 1, 1_048_576)]
    [InlineData(0, 100, 16_777_216)]
    public void Send_queues_are_no_longer_than_the_path_needs(long rate, int rtt, long expected) =>
        Assert.Equal(expected, new LabPath(RttMs: rtt, BitsPerSecond: rate).SendQueueBytes);

    // Finds the namespaces in the arguments: `ip netns add|del NS`, `ip netns exec NS …`, `ip|tc -n NS …`, `ip link add … netns
    // NS … netns NS`.
    private static string Inside(ToolCall tool) => tool.Arguments switch
    {
        ["netns", "add" or "del" or "exec", string name, ..] => name,
        ["-n", string name, ..] => name,
        ["link", "add", _, "netns", string name, "type", "veth", "peer", "name", _, "netns", string other]
            when other.StartsWith("aulab-4711-", StringComparison.Ordinal) => name,
        _ => "",
    };
}
