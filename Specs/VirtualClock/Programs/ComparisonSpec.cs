using System.Runtime.CompilerServices;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Votes;
using static ActorUdp.TestKit.ComparedFault;
using static ActorUdp.TestKit.ComparedOutcome;

namespace ActorUdp.Specs.VirtualClock.Programs;

/// <summary>A comparison counts what users notice, and favours no side.</summary>
public sealed class ComparisonSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(5);

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task Fast_failover_is_better_after_a_crash_and_each_HTTP_request_counts_once()
    {
        var result = await FaultComparison.Run(
            StartVotes,
            client => client.Http.PostAsJsonAsync($"polls/{client.Number % 10}", client.Number),
            options => Only(options, Crash));

        var failed = result[Crash, FailedRequests, "Akka alone"].Median;
        Assert.InRange(failed, 100, 450);
        Assert.InRange(result[Crash, DiscardedMessages, "Akka alone"].Median, 0.9 * failed, 1.1 * failed);
        Assert.InRange(result[Crash, LongestOutage, "ActorUdp"].Median, 40, 55);
        Assert.Equal(ComparisonVerdict.NoDifference, result[Crash, FailedRequests, "ActorUdp"].Verdict);
        Assert.Equal(ComparisonVerdict.Better, result[Crash, FailedRequests, "Fast failover"].Verdict);
        Assert.Equal(ComparisonVerdict.Better, result[Crash, DiscardedMessages, "Fast failover"].Verdict);
        Assert.Matches(@"Fast failover is better .*\n  Crash, failed requests: .* instead of .*, better\n", $"{result}");
        Assert.Matches("<li class=\"gain\">Crash, failed requests: ", result.ToHtml());
        Assert.Contains("Crash of worker1", $"{result}", StringComparison.Ordinal);
        Assert.Contains("TCP is simulated", $"{result}", StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_transport_that_loses_messages_silently_does_not_look_better()
    {
        var result = await FaultComparison.Run(
            StartStores, AskStore, options => Only(options, SilentMachine, ComparisonColumn.ActorUdp));

        Assert.InRange(result[SilentMachine, DiscardedMessages, "Akka alone"].Median, 200, 600);
        Assert.Empty(result.Worse);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_votes_of_fast_failover_are_no_discarded_messages()
    {
        var result = await FaultComparison.Run(
            StartStores,
            client => client.Network["front"].System.ActorSelection("/user").Ask(new Identify(0), _timeout),
            options => Only(options, SilentMachine, ComparisonColumn.FastFailover));

        Assert.Equal(0, result[SilentMachine, DiscardedMessages, "Fast failover"].Median);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task Akka_alone_does_not_differ_from_itself()
    {
        var result = await FaultComparison.Run(StartStores, AskStore, options =>
        {
            options.Seeds = 2;
            options.Columns.RemoveAt(2);
            options.Columns[1] = ComparisonColumn.AkkaAlone with { Name = "again" };
        });

        Assert.Equal(2 * 31, result.Cells.Count);
        Assert.All(result.Cells, cell => Assert.Equal(ComparisonVerdict.NoDifference, cell.Verdict));
        Assert.True(result[Deployment, TimeToStop, "again"].Median > 0);
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task Long_holding_is_worse_for_an_application_that_redelivers()
    {
        // A proxy holds no more than its buffer takes. With the default, the next singleton gets as many messages as with Akka
        // alone.
        var holding = new ComparisonColumn(
            "holding", "actor-udp.hold-messages = on, akka.cluster.singleton-proxy.buffer-size = 10000");

        var result = await FaultComparison.Run(
            network => StartStores(network, redelivers: true), AskStore, options => Only(options, Crash, holding));

        Assert.True(result.Worse.Any(cell => cell.Outcome == LongestOutage), $"{result}");
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_long_partition_ends_its_node_which_then_starts_again()
    {
        var result = await FaultComparison.Run(StartStores, AskStore, options =>
        {
            Only(options, LongPartition, ComparisonColumn.ActorUdp);
            options.Interval = TimeSpan.FromSeconds(0.5);
        });

        Assert.InRange(result[LongPartition, LongestOutage, "ActorUdp"].Median, 30, 70);
        Assert.InRange(result[LongPartition, DiscardedMessages, "Akka alone"].Median, 40, 140);
        Assert.Empty(result.Worse);
        Assert.Equal(2, result.ToHtml().Split(">a starts<").Length - 1);
        Assert.Empty(result.Warnings);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_client_asks_more_often_while_a_node_leaves()
    {
        List<TimeSpan> calls = [];

        await FaultComparison.Run(StartStores, Ask, options =>
        {
            Only(options, Deployment, ComparisonColumn.ActorUdp);
            options.Victims = ["b"];
        });

        var gaps = calls.Zip(calls.Skip(1), (first, next) => (next - first).TotalMilliseconds).Where(gap => gap > 0);
        Assert.Equal([100, 10], gaps.Distinct());

        Task Ask(ComparisonClient client)
        {
            calls.Add(client.Network.Elapsed);
            return AskStore(client);
        }
    }

    [Fact]
    public async Task The_page_needs_no_other_file_and_names_stay_text()
    {
        const string Name = "<script>alert(1)</script>";

        var result = await FaultComparison.Run(
            network => network.CreateHost("a", services => services.AddAkka("app", akka => akka.WithActors(AddStore))),
            client => client.Network["a"].IsRunning ? AskStore(client, "a") : throw new IOException(Name),
            options =>
            {
                Only(options, Crash, new ComparisonColumn(Name));
                options.Interval = TimeSpan.FromSeconds(1);
            });

        var page = result.ToHtml();
        Assert.Equal(2, page.Split("<svg").Length - 1);
        Assert.Contains(">a crashes<", page, StringComparison.Ordinal);
        Assert.Contains("IOException: &lt;script&gt;", page, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"<script|\bsrc=|\bhref=|url\(", page);
        Assert.Single(result.Warnings, warning => warning.Contains("hasn't recovered", StringComparison.Ordinal));
        Assert.Matches("(?s)is better than Akka alone in.*<table>.*<h2>Method</h2>.*<h2>Warnings</h2>", page);

        static void AddStore(ActorSystem system, IActorRegistry registry) => registry.Register<Store>(system.ActorOf<Store>());
    }

    [Theory]
    [InlineData("nothing", "No HTTP request and no Ask was answered")]
    [InlineData("timeout", "Ask Int64, with AskTimeoutException")]
    [InlineData("throw", "The client's code, with IOException")]
    [InlineData("http", "status 503 (No node is ready). No node is a web application")]
    public async Task A_side_that_fails_without_a_fault_gets_no_figures(string kind, string problem)
    {
        var broken = await Assert.ThrowsAsync<BrokenSetUpException>(() => FaultComparison.Run(
            network => network.CreateHost("a", services => services.AddAkka("app", _ => { })),
            client => kind switch
            {
                "timeout" => client.Network["a"].System.ActorSelection("/user/nobody").Ask(1L, _timeout),
                "throw" => throw new IOException(),
                "http" => client.Http.GetAsync("/"),
                _ => Task.CompletedTask,
            },
            options => options.Interval = TimeSpan.FromSeconds(2)));

        Assert.Equal("Akka alone", broken.Column);
        Assert.Contains(problem, broken.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_option_is_named_with_its_value()
    {
        var invalid = await Assert.ThrowsAsync<ArgumentException>(
            () => FaultComparison.Run(_ => { }, client: null, options => options.Seeds = 0));

        Assert.Equal("The option Seeds has '0', but allowed are 1 to 1000.", invalid.Message);
    }

    [Theory]
    [InlineData("actor-udp.fast-failovr = on", "Did you mean actor-udp.fast-failover?")]
    [InlineData("actorudp.fast-failover = on", "Did you mean actor-udp?")]
    public async Task A_misspelt_setting_of_a_column_is_refused(string settings, string advice)
    {
        var invalid = await Assert.ThrowsAsync<ArgumentException>(
            () => FaultComparison.Run(_ => { }, client: null, options => options.Columns.Add(new("mine", settings))));

        Assert.Contains(advice, invalid.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Answers_that_are_always_slow_are_no_outage_and_the_client_finds_a_running_node()
    {
        var result = await CompareTwoStores(
            TimeSpan.FromSeconds(2), client => client.Actor<Store>().Ask<long>(1L, _timeout), Partition);

        Assert.Equal(2, result[Partition, SlowestAnswer, "ActorUdp"].Median, tolerance: 0.1);
        Assert.Equal(0, result[Partition, LongestOutage, "ActorUdp"].Median);
        Assert.Empty(result.Warnings);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(0)]
    [InlineData(1000)]
    public async Task Only_the_dead_letters_that_the_fault_adds_count(int added)
    {
        var toAdd = new ConditionalWeakTable<SimulatedNetwork, object?>();

        var result = await CompareTwoStores(TimeSpan.Zero, LoseAndAsk, Crash);

        Assert.InRange(result[Crash, DiscardedMessages, "ActorUdp"].Median, 0.9 * added, added);

        Task LoseAndAsk(ComparisonClient client)
        {
            var isAtFault = !client.Network["a"].IsRunning && toAdd.TryAdd(client.Network, null);
            for (var count = isAtFault ? added + 1 : 1; count > 0; count--)
                client.Network["b"].System.DeadLetters.Tell("price");
            return AskStore(client, "b");
        }
    }

    [Fact]
    public async Task A_client_that_stops_asking_does_not_count_as_recovered()
    {
        var result = await CompareTwoStores(TimeSpan.Zero, AskUntilCrash, Crash);

        Assert.Contains(result.Warnings, warning => warning.Contains("The requests have stopped", StringComparison.Ordinal));
        Assert.Contains(
            result.Warnings, warning => warning.Contains("an actor of a after that node had ended", StringComparison.Ordinal));

        static Task AskUntilCrash(ComparisonClient client)
        {
            var store = client.Actor<Store>("a");
            return client.Network["a"].IsRunning ? store.Ask(1L, _timeout) : Task.CompletedTask;
        }
    }

    private static Task<ComparisonResult> CompareTwoStores(
        TimeSpan delay, Func<ComparisonClient, Task> client, ComparedFault fault)
    {
        return FaultComparison.Run(Start, client, options =>
        {
            Only(options, fault, ComparisonColumn.ActorUdp);
            options.Interval = TimeSpan.FromSeconds(3);
        });

        void Start(SimulatedNetwork network)
        {
            foreach (var name in (string[])["a", "b"])
                network.CreateHost(name, services => services.AddAkka("app", akka => akka.WithActors(AddStore)));
        }

        void AddStore(ActorSystem system, IActorRegistry registry) =>
            registry.Register<Store>(system.ActorOf(Props.Create<Store>(delay)));
    }

    private static void Only(ComparisonOptions options, ComparedFault fault, ComparisonColumn? rival = null)
    {
        options.Seeds = 1;
        options.Faults = [fault];
        if (rival is null)
            return;
        options.Columns.RemoveAt(2);
        options.Columns[1] = rival;
    }

    private static void StartVotes(SimulatedNetwork network)
    {
        network.CreateDatabase();
        network.CreateProgram<PollsController>("web");
        network.CreateProgram<Poll>("worker1");
        network.CreateProgram<Poll>("worker2");
    }

    private static void StartStores(SimulatedNetwork network) => StartStores(network, redelivers: false);

    private static void StartStores(SimulatedNetwork network, bool redelivers)
    {
        var onWorkers = new ClusterSingletonOptions { Role = "worker" };
        foreach (var name in (string[])["a", "b", "front"])
        {
            network.CreateHost(name, (IServiceCollection services) => services.AddAkka("shop", akka =>
            {
                akka.WithRemoting("127.0.0.1", 0).WithClustering(new() { Roles = [name == "front" ? "front" : "worker"] });
                if (name == "front")
                    akka.WithSingletonProxy<Store>("store", onWorkers);
                else
                    akka.WithSingleton<Store>("store", Props.Create<Store>(), onWorkers);
                if (name == "front" && redelivers)
                    akka.WithActors((system, registry) => system.ActorOf(Props.Create<Outbox>(registry.Get<Store>().Path)));
            }));
        }
    }

    private static Task AskStore(ComparisonClient client) => AskStore(client, "front");

    private static Task<long> AskStore(ComparisonClient client, string node) =>
        client.Actor<Store>(node).Ask<long>(-1L, _timeout);

    private sealed class Store : ReceiveActor
    {
        public Store()
            : this(TimeSpan.FromMilliseconds(10))
        {
        }

        public Store(TimeSpan delay) => ReceiveAsync<long>(async id =>
        {
            await Task.Delay(delay);
            Sender.Tell(id);
        });
    }

    private sealed class Outbox : AtLeastOnceDeliveryReceiveActor
    {
        public Outbox(ActorPath store)
        {
            Context.System.Scheduler.ScheduleTellRepeatedly(0, 50, Self, "next", Self);
            Command<string>(_ => Deliver(store, id => id));
            Command<long>(id => ConfirmDelivery(id));
        }

        public override string PersistenceId => "outbox";
    }
}
