using System.Reflection;
using ActorUdp.Diagnostics;
using ActorUdp.Remote.HandOff;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>No fault of a filter is known. So these specs remove a part of one, while it holds messages.</summary>
[Trait("Category", "Slow")]
public sealed class FilterFaultSpec
{
    [Fact]
    public async Task A_proxy_gets_the_messages_of_its_filter_in_order()
    {
        await using var nodes = new SingletonCluster(seed: 1, "actor-udp.lossless-hand-off = on");
        var cluster = nodes.Cluster;
        await cluster.Start("a", "b");
        await nodes.StartLoad();
        var filter = (ProxyFilter)MailboxFilter.Of(nodes.Proxy)!;
        cluster.Leave("a");
        Assert.True(await cluster.Pass(TimeSpan.FromSeconds(5), () => filter.AwaitsHandOver));
        await cluster.Pass(TimeSpan.FromMilliseconds(60));
        cluster.OnStep = null;

        Break(filter, "_hold");
        cluster.Send("p", shard: -1, EntityKind.Persistent, count: 3, nodes.Proxy);
        await cluster.AllHaveLeft();
        cluster.Send("p", shard: -1, EntityKind.Persistent, count: 3, nodes.Proxy);

        await IsBypassed(cluster, "p", "/user/one-proxy");
    }

    [Fact]
    public async Task A_shard_still_moves()
    {
        await using var cluster = new DeployedCluster(seed: 1, "") { Placement = new("a") };
        await cluster.Start("a", "b");
        cluster.Send("b", shard: 0, EntityKind.Plain);
        Assert.Empty(await cluster.Settle());

        Break(((RegionFilter)MailboxFilter.Of(cluster.RegionOf("a"))!).ShardFilters.Single(), "_drains");
        cluster.Placement.MoveTo("b");
        await cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Send("a", shard: 0, EntityKind.Plain);

        await IsBypassed(cluster, "a", "/system/sharding/orders/0");
        Assert.Contains("0-Plain", cluster.ActorsOn("b"));
    }

    [Fact]
    public async Task An_owner_forgets_the_shard_whose_move_its_filter_has_acknowledged()
    {
        await using var cluster = new DeployedCluster(seed: 1, "") { Placement = new("a") };
        await cluster.Start("a", "b");
        cluster.Send("b", shard: 0, EntityKind.Plain);
        Assert.Empty(await cluster.Settle());
        var filter = MailboxFilter.Of(cluster.RegionOf("a"))!;

        Break(FieldOf(filter, "<Moves>k__BackingField").GetValue(filter)!, "_givenUp");
        cluster.Placement.MoveTo("b");
        await cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.Staying.ForEach(node => cluster.Send(node, shard: 0, EntityKind.Plain));

        await IsBypassed(cluster, "a", "/system/sharding/orders");
        Assert.DoesNotContain("0-Plain", cluster.ActorsOn("a"));
    }

    [Fact]
    public async Task Messages_that_are_held_for_a_silent_node_arrive_in_order()
    {
        await using var cluster = new DeployedCluster(seed: 1, "actor-udp.hold-messages = on") { Placement = new("a") };
        await cluster.Start("a", "b");
        cluster.OnStep = () => cluster.Send("b", shard: 0, EntityKind.Plain);
        await cluster.Pass(TimeSpan.FromSeconds(1));
        cluster.Network.Isolate("a");
        await cluster.Pass(TimeSpan.FromSeconds(1));
        var queue = ((LocalActorRef)cluster.RegionOf("b")).Cell.Mailbox!.MessageQueue;
        var holding = (ActorUdp.Remote.Holding.HoldingQueue)FieldOf(queue, "<inner>P").GetValue(queue)!;
        Assert.InRange(holding.HeldMessages, 10, 50);

        Break(holding, "_borrowed");
        await cluster.Pass(TimeSpan.FromSeconds(0.2));
        cluster.Network.HealAll();

        await IsBypassed(cluster, "b", "/system/sharding/orders");
    }

    [Fact]
    public async Task Without_cluster_features_a_region_has_Akkas_mailbox_and_the_applications_extractor()
    {
        await using var cluster = new DeployedCluster(seed: 1, "actor-udp.cluster-features = off") { Placement = new("a") };
        await cluster.Start("a", "b");
        var region = (ActorRefWithCell)cluster.RegionOf("b");

        cluster.Send("b", shard: 0, EntityKind.Plain, count: 10);

        Assert.Empty(await cluster.Settle());
        Assert.Null(MailboxFilter.Of(region));
        var extractor = Assert.Single(region.Underlying.Props.Arguments.OfType<Akka.Cluster.Sharding.IMessageExtractor>());
        Assert.False(extractor.GetType().Assembly.IsDynamic);
        Assert.Empty(cluster.Network["b"].Udp.Core.Problems());
    }

    private static FieldInfo FieldOf(object owner, string name) =>
        owner.GetType().GetField(name, BindingFlags.Instance | BindingFlags.NonPublic)!;

    private static void Break(object owner, string field) => FieldOf(owner, field).SetValue(owner, null);

    private static async Task IsBypassed(DeployedCluster cluster, string node, string actor)
    {
        Assert.Empty(await cluster.Settle());
        Assert.Empty(cluster.Network.Lives.Duplicates);
        Assert.Single(
            cluster.Warnings, line => line.Contains($"has failed at {actor} (NullReferenceException)", StringComparison.Ordinal));
        Assert.Contains(
            cluster.Network[node].Udp.Core.Problems(), problem => problem is { Kind: NodeProblemKind.FeatureOff, IsBad: false });
    }
}
