using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

public sealed class LimitedUdpSpec : NetworkSpec
{
    [Fact]
    public async Task A_node_warns_once_if_messages_wait_for_a_path_that_carries_little_and_loses_much()
    {
        const string Settings = "akka { actor.provider = remote, loglevel = WARNING, loggers = [], log-dead-letters = off }";
        var (a, b) = (Network.CreateNode("a", Settings), Network.CreateNode("b", Settings));
        var warnings = Events(a, typeof(Warning));
        var address = ((ExtendedActorSystem)b.System).Provider.DefaultAddress;
        var sink = a.System.ActorSelection(CreateTestProbe(b.System).Ref.Path.ToStringWithAddress(address));
        Network.Between("a", "b").Set(new LinkConditions { Latency = Ms(1), Policer = new Policer(125e3, 30e3) });

        for (var i = 0; i < 50; i++)
            sink.Tell(new byte[50_000]);
        await Network.Advance(S(15));

        var warning = Assert.Single(All<Warning>(warnings));
        Assert.Matches(@"Messages to .*@b:\d+ have waited .* carried 1\d\d kB/s. The link is full", $"{warning.Message}");
        Network.Between("a", "b").Reset();
    }

    [Fact]
    public async Task Log_and_health_check_say_the_same_about_lost_batches_until_they_arrive_again()
    {
        const string Settings = "akka { actor.provider = remote, loggers = [] }\nactor-udp.maximum-datagram-size = 1472 B";
        var a = Network.CreateNode("a", Settings);
        var b = Network.CreateNode("b", Settings);
        var warnings = Events(a, typeof(Warning));
        var address = ((ExtendedActorSystem)b.System).Provider.DefaultAddress;
        var sink = a.System.ActorSelection(CreateTestProbe(b.System).Ref.Path.ToStringWithAddress(address));
        Network.DropUdp(sent => sent.Position > 0);

        await Send();

        var warning = $"{Assert.Single(All<Warning>(warnings)).Message}";
        Assert.StartsWith("UDP batches to b:9000 were lost", warning, StringComparison.Ordinal);
        Assert.Contains(warning, a.Health().Description, StringComparison.Ordinal);
        Network.DropUdp(null);
        await Network.Advance(S(10));
        await Send();
        Assert.DoesNotContain("batches", a.Health().Description, StringComparison.Ordinal);

        async Task Send()
        {
            for (var i = 0; i < 80; i++)
            {
                sink.Tell(new byte[5_000]);
                await Network.Advance(Ms(100));
            }
        }
    }
}
