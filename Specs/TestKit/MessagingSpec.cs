using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

public sealed class MessagingSpec : NetworkSpec
{
    [Fact]
    public async Task Three_systems_send_each_other_heartbeats_with_their_own_timers()
    {
        string[] names = ["a", "b", "c"];
        SimulatedNode[] nodes = [.. names.Select(n => Network.CreateNode(n))];
        TestProbe[] monitors = [.. nodes.Select(n => Named(n, "monitor"))];
        foreach (var node in nodes)
        {
            PeerChannel[] others =
                [.. names.Where(n => n != node.Name).Select(n => node.Udp.Open($"{n}:9000", ChannelKind.Ordinary, "monitor"))];
            node.System.ActorOf(Props.Create(() => new Heart(node.Name, others)));
        }
        await Network.Advance(S(10.5));

        for (var i = 0; i < 3; i++)
        {
            var beats = Texts(monitors[i]);
            foreach (var other in names.Where(n => n != names[i]))
            {
                Assert.Equal(
                    Enumerable.Range(1, 10).Select(n => $"{other} {n}"),
                    beats.Where(b => b.StartsWith(other, StringComparison.Ordinal)));
            }
        }
    }

    [Fact]
    public async Task Replies_cross_the_network()
    {
        var a = Network.CreateNode("a");
        var b = Network.CreateNode("b");
        b.Udp.RegisterEcho();

        var answer = await Network.Until(a.Udp.Ask(b.Address, "echo", "hello"), S(1));

        Assert.Equal("hello", answer);
    }

    [Fact]
    public async Task The_link_of_a_node_to_itself_is_never_cut()
    {
        var a = Network.CreateNode("a");
        var events = Events(a);
        Network.CreateNode("b");
        Network.Isolate("a");
        Network.Everywhere().Blackhole();

        a.Udp.Open("a:9000", ChannelKind.Ordinary, "echo").TrySend("hello");
        await Network.Advance(S(1));

        // A node rejects connections to itself. Here it receives its own reject.
        Assert.Equal(RejectReason.SelfConnect, Assert.Single(All<PeerRejected>(events)).Reason);
    }

    [Fact]
    public async Task A_large_message_arrives_whole()
    {
        var a = Network.CreateNode("a");
        var b = Network.CreateNode("b");
        var sink = Named(b, "sink");
        byte[] sent = [.. Enumerable.Range(0, 1_000_000).Select(i => (byte)(i * 31))];

        a.Udp.Open("b:9000", ChannelKind.Ordinary, "sink").TrySend(sent);
        await Network.Advance(S(5));

        Assert.Equal(sent, Assert.Single(All<PeerMessage>(sink)).Payload);
    }

    private sealed class Heart : ReceiveActor, IWithTimers
    {
        public Heart(string name, PeerChannel[] others)
        {
            var beats = 0;
            Receive<string>(_ =>
            {
                beats++;
                foreach (var other in others)
                    other.TrySend($"{name} {beats}");
            });
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartPeriodicTimer("beat", "beat", S(1));
    }
}
