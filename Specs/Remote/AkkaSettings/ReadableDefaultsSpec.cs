using ActorUdp.Configuration;

namespace ActorUdp.Specs.Remote.AkkaSettings;

public sealed class ReadableDefaultsSpec
{
    [Fact]
    public async Task A_program_reads_keys_that_say_auto_as_durations_and_numbers()
    {
        var config = ConfigurationFactory.ParseString("akka.loglevel = OFF, actor-udp.port = 0");
        var system = ActorSystem.Create("reader", config.WithFallback(UdpSettings.DefaultConfig()));
        await system.Terminate();

        Assert.Equal(TimeSpan.FromSeconds(30), system.Settings.Config.GetTimeSpan("actor-udp.give-up-timeout"));
        Assert.Equal(4, system.Settings.Config.GetInt("actor-udp.ordinary-lanes"));
    }
}
