using ActorUdp.Configuration;
using ActorUdp.Remote.Settings;

namespace ActorUdp.Specs.Remote.AkkaSettings;

/// <summary>No default of ActorUdp is stricter than a setting of Akka that the application has raised.</summary>
public sealed class RaisedLimitsSpec : SettingsSpec
{
    private const string Pause = "acceptable-heartbeat-pause";

    private const string WithoutTcp = """
        akka.remote.enabled-transports = ["akka.remote.actor-udp"]
        akka.remote.actor-udp { transport-class = "ActorUdp.Remote.UdpAddressTransport, ActorUdp.Remote", port = 0 }

        """;

    [Theory]
    [InlineData($"{Tcp}.maximum-frame-size = 100MiB", "maximum-message-size = 100 MiB")]
    [InlineData($"{Tcp}.maximum-frame-size = 1500 MiB", "maximum-message-size = 1 GiB")]
    [InlineData($"{Tcp}.maximum-frame-size = 1 MiB", "maximum-message-size = 64 MiB")]
    [InlineData($"{WithoutTcp}{Tcp}.maximum-frame-size = 100MiB", "maximum-message-size = 100 MiB")]
    [InlineData($"{Tcp}.maximum-frame-size = 100MiB, actor-udp.maximum-message-size = 1 MiB", "maximum-message-size = 1 MiB")]
    [InlineData($"{Tcp}.send-buffer-size = 8 MiB", "socket-send-buffer = 8 MiB")]
    [InlineData($"{Tcp}.receive-buffer-size = 8 MiB", "socket-receive-buffer = 8 MiB")]
    [InlineData($"{Tcp}.receive-buffer-size = 8 MiB", "receive-queue = 8 MiB")]
    [InlineData("", "give-up-timeout = 2 m")]
    [InlineData($"akka.remote.transport-failure-detector.{Pause} = 1 s", "give-up-timeout = 2 m")]
    [InlineData($"akka.remote.transport-failure-detector.{Pause} = 10 m", "give-up-timeout = 604 s")]
    [InlineData($"akka.remote.transport-failure-detector.{Pause} = 10 m", "idle-timeout = 1208 s")]
    [InlineData(
        $"akka.remote.transport-failure-detector.{Pause} = 10 m, actor-udp.idle-timeout = 6 m", "give-up-timeout = 359 s")]
    [InlineData($"akka.remote.watch-failure-detector.{Pause} = 30 d", "give-up-timeout = 12 h")]
    [InlineData(
        $"akka.cluster {{ failure-detector.{Pause} = 1 m, split-brain-resolver.stable-after = 4 m }}", "give-up-timeout = 5 m")]
    [InlineData($"akka.cluster.failure-detector.{Pause} = soon", "give-up-timeout = 2 m")]
    [InlineData("akka.remote.initial-system-message-delivery-timeout = 10 m", "give-up-timeout = 10 m")]
    [InlineData($"{Tcp}.connection-timeout = 10 m", "give-up-timeout = 10 m")]
    public void A_default_follows_the_setting_of_Akka(string settings, string expected)
    {
        var config = Resolve(settings);

        var own = UdpSettings.CreateFromRoot(config, new RaisedLimits(config).Apply(RemoteDefaults.Settings), out _);

        Assert.Contains($"actor-udp.{expected}", $"{own}".Split(Environment.NewLine));
    }

    [Theory]
    [InlineData("", 15)]
    [InlineData($"{Tcp}.connection-timeout = 5 s, akka.remote.handshake-timeout = 60 s", 5)]
    [InlineData($"{WithoutTcp}akka.remote.handshake-timeout = 60 s", 60)]
    [InlineData($"{WithoutTcp}{Tcp}.connection-timeout = 60 s", 60)]
    public void Messages_wait_as_long_for_a_first_answer(string settings, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), new RaisedLimits(Resolve(settings)).FirstAnswer);

    [Theory]
    [InlineData(100, 20_000)]
    [InlineData(50_000, 50_000)]
    public void As_many_system_messages_may_wait(int setting, int limit) =>
        Assert.Equal(limit, new RaisedLimits(Resolve($"akka.remote.system-message-buffer-size = {setting}")).SystemMessages);

    [Fact]
    public void The_largest_message_may_wait_with_a_small_heap()
    {
        var limits = new RaisedLimits(Resolve($"{Tcp}.maximum-frame-size = 1 GiB"));

        Assert.InRange(limits.Apply(RemoteDefaults.For(waiting: 32 << 20)).OverflowQueue, (1L << 30) + 1, limits.Waiting);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_message_above_the_usual_default_arrives()
    {
        const string Frames = $"{Tcp}.maximum-frame-size = 66 MiB";
        RemoteNode a = Start("a", Remoting.Udp, Frames), b = Start("b", Remoting.Udp, Frames);
        var probe = b.Probe();

        ActorAt(a, b, probe).Tell(new byte[65 << 20]);

        Assert.Equal(65 << 20, (await probe.ExpectMsgAsync<byte[]>(TimeLimit)).Length);
    }

    private static Config Resolve(string settings) => TransportSections.Resolve(ConfigurationFactory.ParseString(settings)
        .WithFallback(ConfigurationFactory.FromResource<RemoteSettings>("Akka.Remote.Configuration.Remote.conf")));
}
