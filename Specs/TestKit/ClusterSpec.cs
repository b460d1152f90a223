using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Serialization;

namespace ActorUdp.Specs.TestKit;

/// <summary>Nodes with Akka.Remote and Akka.Cluster.</summary>
public sealed class ClusterSpec : NetworkSpec
{
    private const string Settings = """
        akka.actor.provider = "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote"
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
        akka.cluster.downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
        akka.cluster.split-brain-resolver.stable-after = 10 s
        """;

    [Fact]
    public async Task A_node_that_crashed_is_removed_and_a_restarted_one_joins_again()
    {
        string[] names = ["a", "b", "c", "d"];
        Array.ForEach(names, name => Network.CreateNode(name, Settings));
        await Network.Until(() => Members(MemberStatus.Up).SetEquals(names), S(60));

        await Network.Crash("b");
        await Network.Restart("c");
        await Network.Until(() => Members(MemberStatus.Up).SetEquals(["a", "c", "d"]), S(60));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_split_brain_resolver_waits_for_virtual_time()
    {
        string[] names = ["a", "b", "c"];
        Array.ForEach(names, name => Network.CreateNode(name, Settings));
        await Network.Until(() => Members(MemberStatus.Up).SetEquals(names), S(60));

        Network.Isolate("c");
        await Network.Until(() => !Cluster.Get(Network["a"].System).State.Unreachable.IsEmpty, S(60));
        await Network.Advance(S(9.5));
        Assert.Equal(["c"], Members(MemberStatus.Up).Except(["a", "b"]));
        await Network.Until(() => Members(MemberStatus.Up).SetEquals(["a", "b"]), S(5));
    }

    /// <summary>The TestKit's own system has no address, and a node may have the same system name.</summary>
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("shop", false)]
    [InlineData("test", false)]
    [InlineData("shop", true)]
    public async Task Other_nodes_answer_actors_of_the_TestKits_system(string cluster, bool isInMessage)
    {
        string[] names = ["a", "b"];
        var settings = Settings.Replace("shop", cluster, StringComparison.Ordinal);
        Array.ForEach(names, name => Network.CreateNode(name, settings));
        Network["b"].System.ActorOf(Props.Create(() => new Echo()), "echo");
        var echo = await Network.Until(
            Network["a"].System.ActorSelection($"akka.tcp://{cluster}@b:9000/user/echo").ResolveOne(S(10)), S(10));
        var probe = CreateTestProbe();

        if (isInMessage)
        {
            echo.Tell(new Subscription(TestActor, "1"), ActorRefs.NoSender);
            echo.Tell(new Subscription(probe, "2"), ActorRefs.NoSender);
        }
        else
        {
            echo.Tell("1");
            echo.Tell("2", probe);
        }
        await Network.Advance(S(1));

        ExpectMsg("1");
        probe.ExpectMsg("2");

        // Its sender can be answered, too.
        LastSender.Tell("3");
        await Network.Advance(S(1));
        ExpectMsg("3");

        // The sender of an Ask, which an actor of the TestKit's system passes on.
        var answer = probe.Ask<string>("4");
        probe.ExpectMsg("4");
        probe.Forward(echo);
        Assert.Equal("4", await Network.Until(answer, S(10)));

        // After some hundred messages, the serializer has compiled code for their type.
        for (var i = 0; isInMessage && i < 1_000; i++)
        {
            echo.Tell(new Subscription(TestActor, "5"), ActorRefs.NoSender);
            await Network.Advance(S(0.01));
            ExpectMsg("5");
        }
    }

    /// <summary>Serializers are created first.</summary>
    [Fact]
    public void Akka_knows_from_the_beginning_that_there_is_a_cluster()
    {
        var serializer = typeof(ClusterObserver);
        Network.CreateNode("a", $$"""
            {{Settings}}
            akka.actor.serializers.observer = "{{serializer.FullName}}, {{serializer.Assembly.GetName().Name}}"
            """);

        Assert.True(ClusterObserver.HasCluster);
        Assert.False(Network.CreateNode("b", "akka.actor.provider = remote").System.Settings.HasCluster);
    }

    [Fact]
    public async Task Actors_of_nodes_without_a_cluster_reach_each_other()
    {
        var shop = Network.CreateNode("shop", "akka.actor.provider = remote");
        var warehouse = Network.CreateNode("warehouse", "akka.actor.provider = remote");
        var customer = CreateTestProbe(shop.System);
        var orders = CreateTestProbe(warehouse.System, "orders");

        shop.System.ActorSelection("akka.tcp://warehouse@warehouse:9000/system/orders*").Tell("book", customer);
        await Network.Advance(S(1));
        Assert.Equal("book", orders.ExpectMsg<string>());
        orders.Reply("sent");
        await Network.Advance(S(1));
        Assert.Equal("sent", customer.ExpectMsg<string>());
    }

    /// <summary>The members that node a sees.</summary>
    private HashSet<string> Members(MemberStatus status)
    {
        IEnumerable<Member> members = Cluster.Get(Network["a"].System).State.Members;
        return [.. members.Where(member => member.Status == status).Select(member => member.Address.Host)];
    }

    private sealed record Subscription(IActorRef Subscriber, string Text);

    private sealed class Echo : ReceiveActor
    {
        public Echo()
        {
            Receive<Subscription>(subscription => subscription.Subscriber.Tell(subscription.Text));
            ReceiveAny(message => Sender.Tell(message));
        }
    }

    private sealed class ClusterObserver : Serializer
    {
        public ClusterObserver(ExtendedActorSystem system)
            : base(system) => HasCluster = system.Settings.HasCluster;

        public static bool HasCluster { get; private set; }

        public override int Identifier => 900;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => [];

        public override object FromBinary(byte[] bytes, Type type) => bytes;
    }
}
