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
        Assert.Matches(@"Messages to .*@b:\d+ have waited .* carried 1\d\d kB/s.*actor-udp.path = tcp", $"{warning.Message}");
        Network.Between("a", "b").Reset();
    }
}
