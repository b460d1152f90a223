using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster.Sharding;

namespace ActorUdp.Specs.TestKit.Failover;

/// <summary>The settings of a node with <c>fast-failover</c>.</summary>
public sealed class DefaultsSpec : NetworkSpec
{
    /// <summary>
    /// Akka's intervals also apply without a proof. They decide when a node that is cut off is removed, when a leaving node stops
    /// its singleton, and how often remembered entities are started again.
    /// </summary>
    [Fact]
    public void It_changes_none_of_Akkas_settings()
    {
        Assert.Equal(SettingsOf("a", ""), SettingsOf("b", ShopCluster.On));

        string SettingsOf(string name, string settings)
        {
            var system = Network.CreateNode(name, $"akka.actor.provider = cluster\n{settings}").System;
            ClusterSharding.Get(system);
            return $"{system.Settings.Config.GetConfig("akka.cluster").Root}";
        }
    }

    [Theory]
    [InlineData("fast-failover = soon")]
    [InlineData("fast-failover-port = 9000")]
    public void Invalid_values_prevent_the_start(string setting)
    {
        var refused = Record.Exception(() => Network.CreateNode("a", $"akka.actor.provider = cluster\nactor-udp.{setting}"));

        Assert.Contains($"actor-udp.{setting.Split(' ')[0]} = ", $"{refused}", StringComparison.Ordinal);
    }
}
