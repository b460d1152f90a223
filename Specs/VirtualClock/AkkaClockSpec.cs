using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.DistributedData;
using Akka.Hosting;
using Akka.Pattern;
using Akka.Persistence;
using Akka.Remote.Hosting;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>The parts of Akka that read the clock themselves follow virtual time.</summary>
public sealed class AkkaClockSpec : NetworkSpec
{
    private int _count;

    [Fact]
    public async Task AtLeastOnceDelivery_repeats() => Assert.Equal(60, await CountFor300Seconds(system =>
        system.ActorOf(Props.Create<Outbox>(system.ActorOf(Props.Create<Counter>((Action)Count)))).Tell("order")));

    [Fact]
    public async Task Throttle_lets_elements_through() => Assert.Equal(300, await CountFor300Seconds(system =>
        Source.Repeat(1).Throttle(1, S(1), 1, ThrottleMode.Shaping).RunForeach(_ => Count(), system.Materializer())));

    [Fact]
    public async Task KeepAlive_injects_elements() => Assert.Equal(299, await CountFor300Seconds(system =>
        Source.Never<int>().KeepAlive(S(1), () => 1).RunForeach(_ => Count(), system.Materializer())));

    [Fact]
    public async Task A_child_stays_within_its_limit_of_restarts() =>
        Assert.Equal(30, await CountFor300Seconds(system => system.ActorOf(Props.Create<Foreman>((Action)Count))));

    [Theory]
    [InlineData("Ask")]
    [InlineData("Ask with a token")]
    [InlineData("CircuitBreaker")]
    [InlineData("GracefulStop")]
    public async Task A_call_times_out(string call)
    {
        Assert.Equal(99, await CountFor300Seconds(system => _ = Repeat(system)));
        await Network.Advance(S(0.5));
        Assert.Equal(100, _count);

        async Task Repeat(ActorSystem system)
        {
            var silent = system.ActorOf(Starter.Of(() => { }));
            var breaker = new CircuitBreaker(system.Scheduler, maxFailures: 1000, S(3), S(1));
            while (true)
            {
                using var timeout = new CancellationTokenSource(S(3));
                var ended = await Task.WhenAny(call switch
                {
                    "Ask" => silent.Ask(0, S(3)),
                    "Ask with a token" => silent.Ask(0, timeout.Token),
                    "CircuitBreaker" => breaker.WithCircuitBreaker(_ => new TaskCompletionSource().Task),
                    _ => silent.GracefulStop(S(3), "stop"),
                });

                // GracefulStop reports a timeout as false.
                if (ended is { IsCompletedSuccessfully: false } or Task<bool> { Result: false })
                    Count();
            }
        }
    }

    [Fact]
    public async Task An_idle_entity_is_passivated()
    {
        var node = Start("a", akka => akka.WithRemoting("127.0.0.1", 0).WithClustering().WithShardRegion<Starter>(
            "idle", _ => Starter.Of(Count), HashCodeMessageExtractor.Create(1, id => id as string),
            new ShardOptions { StateStoreMode = StateStoreMode.DData, PassivateIdleEntityAfter = S(20) }));
        await MembersUp(1);

        foreach (var idle in new[] { 10, 10, 10, 40, 1 })
        {
            ActorRegistry.For(node.System).Get<Starter>().Tell("entity");
            await Network.Advance(S(idle));
        }

        Assert.Equal(2, _count);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Akkas_own_failure_detector_and_resolver_down_a_minority()
    {
        foreach (var name in new[] { "a", "b", "c" })
            Network.CreateNode(name, "akka { actor.provider = cluster, cluster.seed-nodes = [\"akka.tcp://shop@a:9000\"] }");
        await MembersUp(3);
        var settings = Cluster.Get(Network["a"].System).Settings;
        var began = Network.Elapsed;

        Network.Isolate("c");
        await Network.Until(() => !Network["c"].IsRunning, Limit);

        Assert.InRange(Network.Elapsed - began, S(23), S(35));
        await MembersUp(2);
        Assert.Equal(typeof(Akka.Cluster.SBR.SplitBrainResolverProvider), settings.DowningProviderType);
        Assert.StartsWith("Akka.Remote.", settings.FailureDetectorImplementationClass, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_first_seed_node_waits_in_virtual_time()
    {
        Network.CreateNode(
            "a", """akka { actor.provider = cluster, cluster.seed-nodes = ["akka.tcp://s@a:9000", "akka.tcp://s@b:9000"] }""");
        await MembersUp(1);

        Assert.InRange(Network.Elapsed, S(5), S(30));
    }

    [Fact]
    public async Task The_versions_of_Distributed_Data_repeat()
    {
        var node = new UniqueAddress(new("akka.tcp", "shop", "a", 9000), 1);

        Assert.Equal(await TwoChanges(), await TwoChanges());

        async Task<long> TwoChanges()
        {
            await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
            var version = 0L;
            await network.AtOnce(() => version = VersionVector.Empty.Increment(node).Increment(node).VersionAt(node));
            return version;
        }
    }

    private void Count() => _count++;

    // It ends before the 300th second, because events at that time would make the counts ambiguous.
    private async Task<int> CountFor300Seconds(Action<ActorSystem> begin)
    {
        Network.CreateDatabase();
        Start("a", akka => akka
            .AddHocon("akka { loggers = [], persistence.journal.plugin = akka.persistence.journal.sql }", HoconAddMode.Prepend)
            .WithActors((system, _) => begin(system)));
        await Network.Advance(S(299.5));
        Assert.Empty(Network.Warnings);
        return _count;
    }

    private sealed class Counter(Action count) : UntypedActor
    {
        protected override void OnReceive(object message) => count();
    }

    private sealed class Outbox : AtLeastOnceDeliveryReceiveActor
    {
        public Outbox(IActorRef recipient) => Command<string>(text => Persist(text, _ => Deliver(recipient.Path, _ => text)));

        public override string PersistenceId => "outbox";
    }

    /// <summary>Its child fails at each job, but only twice in the time in which three restarts are allowed.</summary>
    private sealed class Foreman(Action count) : UntypedActor
    {
        protected override void PreStart()
        {
            var child = Context.ActorOf(Props.Create<Counter>((Action)Fail));
            Context.System.Scheduler.ScheduleTellRepeatedly(S(1), S(10), child, "job", Self);
        }

        protected override SupervisorStrategy SupervisorStrategy() => new OneForOneStrategy(3, S(15), _ => Directive.Restart);

        protected override void OnReceive(object message) => Unhandled(message);

        private void Fail()
        {
            count();
            throw new IOException("The job fails.");
        }
    }
}
