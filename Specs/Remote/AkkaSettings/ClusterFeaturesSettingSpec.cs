using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>The settings that choose what ActorUdp adds to Akka.Cluster.</summary>
public sealed class ClusterFeaturesSettingSpec
{
    [Theory]
    [InlineData("fast-failover", "on")]
    [InlineData("busy-node-patience", "30 s")]
    [InlineData("lossless-hand-off", "on")]
    [InlineData("hold-messages", "on")]
    public void A_feature_that_is_on_needs_the_cluster_features(string key, string value)
    {
        var error = Assert.Throws<ConfigurationException>(() => Read($"cluster-features = off, {key} = {value}"));

        Assert.Matches($"actor-udp.{key}.*{value}.*cluster-features = off", error.Message);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("cluster-features = off", false)]
    [InlineData("lossless-hand-off = auto, grace-period = auto", false)]
    [InlineData("lossless-hand-off = on", true)]
    [InlineData("grace-period = 30 s", true)]
    [InlineData("lossless-hand-off = off, grace-period = 30 s", false)]
    public void The_long_waits_need_a_choice(string settings, bool waits) => Assert.Equal(waits, Read(settings).WaitsForBacklogs);

    [Fact]
    public void By_default_the_log_does_not_ask_for_a_grace_period() =>
        Assert.Null(GracePeriodNote.For(Read("") with { Platform = Platform.Container }));

    private static UdpSettings Read(string settings) =>
        UdpSettings.CreateFromRoot(
            ConfigurationFactory.ParseString($"actor-udp {{ {settings} }}").WithFallback(UdpSettings.DefaultConfig()), out _);
}
