using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster.Sharding;
using Akka.Persistence;

namespace ActorUdp.Specs.TestKit;

/// <summary>
/// Ten times as many items cost about ten times as much. These specs count steps or allocations, so they run alone.
/// <c>actorudp bench growth</c> measures more operations, and their processor time.
/// </summary>
[CollectionDefinition(nameof(GrowthSpec), DisableParallelization = true)]
[Collection(nameof(GrowthSpec))]
public sealed class GrowthSpec : NetworkSpec
{
    private const string Seed = """
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
        """;

    [Fact]
    public async Task A_recipient_that_stops_only_costs_its_own_names()
    {
        var node = Network.CreateNode("a");
        var bystander = new CountingRef(node.System);
        node.Udp.Register("bystander", bystander);
        var session = node.System.ActorOf(Props.Empty);
        node.Udp.Register("first", session);
        node.Udp.Register("second", session);
        node.Udp.Register("replaced", session);
        node.Udp.Register("replaced", (in ReceivedPayload _) => { });
        await Network.Advance(S(1));
        var looks = bystander.Looks;

        node.System.Stop(session);
        await Network.Advance(S(1));

        Assert.Equal(looks, bystander.Looks);
        string[] names = ["bystander", "first", "second", "replaced"];
        Assert.Equal(["bystander", "replaced"], names.Where(node.Udp.Unregister));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_entity_that_passivates_does_not_examine_the_others()
    {
        // Akka's default store for snapshots reads files in real time, so a busy machine would let recoveries time out.
        Network.CreateDatabase();
        var node = Network.CreateNode("a", Seed);
        var sharding = ClusterSharding.Get(node.System);
        var region = sharding.Start(
            "carts", Props.Create<Cart>(), sharding.Settings, HashCodeMessageExtractor.Create(1, _ => null));
        await Passivate(100);

        var few = await Passivate(100);
        var many = await Passivate(1_000);

        Assert.InRange(many, 1, 15 * few);

        async Task<long> Passivate(int count)
        {
            var started = Task.WhenAll(
                Enumerable.Range(0, count).Select(i => region.Ask<IActorRef>(new ShardingEnvelope($"{i}", 0), S(60))));
            await Network.Until(started, S(60));
            var carts = await started;
            var stopped = Task.WhenAll(carts.Select(cart => cart.WatchAsync()));
            var before = GC.GetTotalAllocatedBytes(precise: true);
            Array.ForEach(carts, cart => cart.Tell("idle"));
            await Network.Until(stopped, S(60));
            var allocated = GC.GetTotalAllocatedBytes(precise: true) - before;
            await Network.Advance(S(1));
            return allocated;
        }
    }

    [Theory]
    [InlineData("level{0} {{ left = ${{level{1}}}, right = ${{level{1}}} }}")]
    [InlineData("level{0} = ${{level{1}}}")]
    [InlineData("level{0} = [${{level{1}}}, ${{level{1}}}]")]
    public async Task A_node_starts_with_substitutions_that_each_refer_to_the_last_one(string line)
    {
        var lines = Enumerable.Range(1, 60).Select(level => string.Format(provider: null, line, level, level - 1));
        var settings = $"akka.actor.provider = remote\nlevel0 {{ price = 1 }}\n{string.Join('\n', lines)}";

        var node = await Task.Run(() => Network.CreateNode("a", settings)).WaitAsync(Long);

        Assert.Equal(1, node.System.Settings.Config.GetInt("level0.price"));
    }

    private sealed class CountingRef(ActorSystem system) : MinimalActorRef
    {
        public int Looks { get; private set; }

        public override ActorPath Path
        {
            get
            {
                Looks++;
                return Provider.RootPath / "bystander";
            }
        }

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;
    }

    /// <summary>It asks to stop while its persistent child still works.</summary>
    private sealed class Cart : ReceiveActor
    {
        public Cart()
        {
            var writer = Context.ActorOf<Writer>();
            Receive<int>(number => writer.Forward(number));
            Receive<string>(text =>
            {
                writer.Tell(text);
                Context.Parent.Tell(new Passivate(PoisonPill.Instance));
            });
        }
    }

    private sealed class Writer : ReceivePersistentActor
    {
        public Writer()
        {
            Command<int>(_ => Sender.Tell(Context.Parent));
            CommandAsync<string>(
                _ => Akka.Pattern.FutureTimeoutSupport.After(Ms(100), Context.System.Scheduler, () => Task.FromResult(0)));
        }

        public override string PersistenceId => Self.Path.Parent.Name;
    }
}
