using ActorUdp.Dashboard;
using ActorUdp.Diagnostics;
using ActorUdp.Specs.TestKit.Support;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Persistence;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace ActorUdp.Specs.TestKit;

/// <summary>
/// Green means well, and red means trouble. The timeouts of <c>Ask</c> use real time here, and all else virtual time.
/// </summary>
public sealed class ProblemsSpec : IAsyncLifetime
{
    private const string Secret = "secret content";
    private const string Member = """
        akka.actor.provider = cluster
        akka.cluster.seed-nodes = ["akka.tcp://shop@a:9000"]
        akka.cluster.sharding { state-store-mode = ddata, buffer-size = 10 }
        """;

    private SimulatedNetwork Network { get; } = new(seed: 1, SimulatedTime.Virtual);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await Network.DisposeAsync();

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("proxy", "/user/billing")]
    [InlineData("actor", "/user/desk")]
    [InlineData("unnamed", "/user/(unnamed)")]
    [InlineData("selection", "/user/carts/*")]
    public async Task A_timeout_counts_whoever_the_recipient_is(string kind, string name)
    {
        var node = await StartMember();
        var proxy = ClusterSingletonProxy.Props(
            "/user/manager", ClusterSingletonProxySettings.Create(node.System).WithRole("billing"));
        ICanTell recipient = kind switch
        {
            "proxy" => node.System.ActorOf(proxy, "billing"),
            "actor" => node.System.ActorOf(Desk.Props, "desk"),
            "unnamed" => node.System.ActorOf(Desk.Props),
            _ => node.System.ActorSelection("/user/carts/ada"),
        };

        await Assert.ThrowsAsync<AskTimeoutException>(() => recipient.Ask("ignore", TimeSpan.FromMilliseconds(1)));

        Assert.True(SpinWait.SpinUntil(() => Of(node) is not [], TimeSpan.FromMinutes(1)));
        Assert.Equal([$"bad: Requests to {name}: 1 timed out."], Of(node));
        Assert.Equal(HealthStatus.Degraded, node.Health().Status);
        Assert.Contains($"Requests to {name}: 1 timed out.", node.Health().Description, StringComparison.Ordinal);
        Assert.Equal(1, Metric(node, name));
        await Pass(60);
        Assert.Empty(Of(node));
        Assert.Equal(0, Metric(node, name));
    }

    [Fact]
    public async Task Long_polls_refusals_and_some_cancellations_are_never_a_problem()
    {
        var (node, desk) = StartPair();
        for (var second = 0; second < 30; second++)
        {
            _ = desk.Ask("poll", TimeSpan.FromHours(1));
            _ = desk.Ask<int>("refuse").ContinueWith(refusal => refusal.Exception, TaskScheduler.Default);
            if (second % 3 == 0)
                _ = desk.Ask("ignore", new CancellationToken(canceled: true));
            await Pass(1);
            Assert.Empty(Of(node));
        }
    }

    [Fact]
    public async Task Requests_without_a_timeout_are_a_problem_when_they_take_twice_as_long_as_before()
    {
        var (node, desk) = StartPair();
        _ = desk.Ask("poll");
        await Pass(100);

        _ = desk.Ask("ignore");

        await Pass(20);
        Assert.Empty(Of(node));
        await Pass(8);
        Assert.Equal(["bad: Requests to /user/desk at b:9000: 1 open for more than 5 s."], Of(node));
    }

    [Fact]
    public async Task Requests_are_a_problem_if_most_are_cancelled()
    {
        var (node, desk) = StartPair();
        using var limit = new CancellationTokenSource();
        for (var count = 0; count < 10; count++)
            _ = desk.Ask("ignore", limit.Token);
        await Pass(1);

        await limit.CancelAsync();

        // Akka ends the requests on other threads.
        Assert.True(SpinWait.SpinUntil(
            () => Of(node) is ["bad: Requests to /user/desk at b:9000: 10 cancelled."], TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public async Task A_lack_of_memory_is_blamed_neither_on_a_backlog_nor_on_a_type()
    {
        var (node, desk) = StartPair();

        desk.Tell(new TooLargeToWrite());
        desk.Tell(new TooLargeToRead());
        await Pass(1);

        Assert.Equal(["bad: Messages of type TooLargeToWrite: 1 discarded, because this process ran out of memory."], Of(node));
        Assert.EndsWith("1 discarded (DeserializationFailed).", Assert.Single(Of(Network["b"])), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Both_nodes_name_the_type_and_the_reason_of_what_they_discard()
    {
        var (node, desk) = StartPair();

        desk.Tell(new Unwritable(Secret));
        desk.Tell(new Unwritable(Secret));
        desk.Tell(new Unreadable());
        await Pass(1);

        Assert.Equal(
            ["bad: Messages of type Unwritable: 2 discarded, because their serializer failed with IOException."], Of(node));
        Assert.Matches(
            "^bad: Received messages of type .*Unreadable.*: 1 discarded [(][A-Za-z]+[)].$", Assert.Single(Of(Network["b"])));
        await Pass(60);
        Assert.Empty(Network.Nodes.SelectMany(Of));
    }

    [Fact]
    public async Task Entities_that_keep_failing_show_with_the_type_of_the_exception()
    {
        var node = await StartMember();
        var sharding = ClusterSharding.Get(node.System);
        var starting = sharding.StartAsync(
            "desks", Desk.Props, sharding.Settings, HashCodeMessageExtractor.Create(1, _ => "ada"));
        await Network.Until(starting, TimeSpan.FromMinutes(1));
        var region = await starting;

        region.Tell("fail");
        await Pass(10);
        Assert.Empty(Of(node));
        region.Tell("fail");
        region.Tell("fail");
        await Pass(1);

        Assert.Equal(["warning: Actors of desks: 3 failures with IOException."], Of(node));
    }

    [Fact]
    public async Task An_actor_that_cannot_recover_shows_with_the_type_of_the_exception()
    {
        var node = await StartMember();
        for (var count = 0; count < 3; count++)
            node.System.ActorOf<Account>();

        await Network.Until(() => Of(node) is not [], TimeSpan.FromMinutes(1));

        Assert.Equal(["warning: Actors of /user/(unnamed): 3 failures with IOException."], Of(node));
    }

    [Fact]
    public async Task A_region_shows_what_its_buffer_has_no_room_for()
    {
        var node = await StartMember();
        var starting =
            ClusterSharding.Get(node.System).StartProxyAsync("desks", "none", HashCodeMessageExtractor.Create(1, _ => "ada"));
        await Network.Until(starting, TimeSpan.FromMinutes(1));

        for (var count = 0; count < 12; count++)
            (await starting).Tell(new List<int>());
        await Pass(1);

        Assert.Equal(["warning: Messages of type List<Int32>: 2 dropped by desks."], Of(node));
    }

    [Fact]
    public async Task A_shard_shows_what_its_buffer_has_no_room_for()
    {
        var node = await StartMember();
        var sharding = ClusterSharding.Get(node.System);
        var starting = sharding.StartAsync(
            "desks", Desk.Props, sharding.Settings, HashCodeMessageExtractor.Create(1, _ => "ada"));
        await Network.Until(starting, TimeSpan.FromMinutes(1));
        (await starting).Tell("passivate");
        await Pass(10);

        for (var count = 0; count < 12; count++)
            (await starting).Tell(new List<int>());
        await Pass(1);

        Assert.Equal(["warning: Messages of type List<Int32>: 2 dropped by desks."], Of(node));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_held_request_counts_for_the_node_that_it_waits_for()
    {
        var limit = TimeSpan.FromMinutes(1);
        var nodes = Array.ConvertAll(["a", "b"], name => Network.CreateNode(name, $"{Member}\nactor-udp.hold-messages = on"));
        await Network.Until(
            () => Cluster.Get(nodes[0].System).State.Members.Count(member => member.Status == MemberStatus.Up) == 2, limit);
        var starting = Task.WhenAll(nodes.Select(node => ClusterSharding.Get(node.System)).Select(sharding => sharding.StartAsync(
            "desks", Desk.Props, sharding.Settings, HashCodeMessageExtractor.Create(4, number => $"{number}", _ => "refuse"))));
        var region = (await Network.Until(starting, limit))[0];
        await Pass(5);
        await AskAll();
        await Pass(5);

        Network.Pause("b");
        await Pass(5);
        await AskAll();
        await Pass(6);

        Assert.Contains(Of(nodes[0]), problem => problem.Contains("Requests to desks at b:9000:", StringComparison.Ordinal));

        Task AskAll() => Network.AtOnce(() =>
        {
            for (var number = 0; number < 8; number++)
                _ = region.Ask(number).ContinueWith(refusal => refusal.Exception, TaskScheduler.Default);
        });
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("a")]
    [InlineData("b")]
    public async Task A_crashed_member_stays_a_problem_until_its_shards_run_again(string victim)
    {
        var limit = TimeSpan.FromMinutes(1);
        var (caller, region) = await StartDesks();

        await Network.Crash(victim);
        await Network.Until(
            () => Of(caller).Any(problem => problem.Contains("Fast failover would shorten", StringComparison.Ordinal)), limit);
        await Network.Until(() => Cluster.Get(caller.System).State.Members.Count == 2, limit);
        await Pass(1);
        await AskAll(region);
        await Pass(7);

        var removed = Assert.Single(Of(caller), problem => problem.Contains("has removed", StringComparison.Ordinal));
        Assert.Matches(
            $"^bad: .*@{victim}:9000. Requests still fail because of it. .* within about 1[23] s. Fast failover would", removed);
        Assert.Contains(
            Of(caller), problem => problem.Contains($"Requests to desks at {victim}:9000:", StringComparison.Ordinal));
        Assert.Equal($"{victim}:9000", Assert.Single(caller.Udp.Core.Services.Remoting!.RemovedMembers).Address);
        await Pass(25);
        Assert.Empty(caller.Udp.Core.Services.Remoting!.RemovedMembers);
        Assert.DoesNotContain(Of(caller), problem => problem.Contains("has removed", StringComparison.Ordinal));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("a")]
    [InlineData("b")]
    public async Task After_a_fast_failover_no_start_of_shards_is_announced(string victim)
    {
        var (caller, region) = await StartDesks("actor-udp { fast-failover = on, hold-messages = off }");

        await Network.Crash(victim);
        await AskAll(region);
        await Pass(8);

        var removed = Assert.Single(Of(caller), problem => problem.Contains("has removed", StringComparison.Ordinal));
        Assert.EndsWith($"@{victim}:9000. Requests still fail because of it.", removed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_exception_that_a_persistent_actor_handles_and_logs_is_no_failure()
    {
        var node = await StartMember();
        var payments = node.System.ActorOf<Payments>();

        for (var count = 0; count < 3; count++)
            await Network.Until(payments.Ask("pay"), TimeSpan.FromMinutes(1));

        Assert.Empty(Of(node));
    }

    [Fact]
    public void The_headline_counts_the_problems_that_it_leaves_out() => Assert.Equal(
        ["1", "2", "3", "6 more such problems."],
        Problem.Shown(Enumerable.Range(1, 9).Select(number => Problem.Bad(default, $"{number}"))).Select(problem =>
            problem.Text));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task An_unreachable_member_is_only_red_until_it_is_down()
    {
        var node = await StartMember();
        var other = Cluster.Get(Network.CreateNode("b", Member).System).SelfAddress;
        var cluster = Cluster.Get(node.System);

        // The removal must wait for the gossip of a third member.
        Network.CreateNode("c", Member);
        Network.Everywhere().Delay(TimeSpan.FromMilliseconds(10));
        var limit = TimeSpan.FromMinutes(1);
        await Network.Until(() => cluster.State.Members.Count(member => member.Status == MemberStatus.Up) == 3, limit);
        await Network.Crash("b");
        await Network.Until(IsRed, limit);

        await Network.AtOnce(() => cluster.Down(other));

        Assert.Equal(MemberStatus.Down, cluster.State.Members.Single(member => member.Address == other).Status);
        Assert.False(IsRed());

        bool IsRed() => Of(node).Any(problem => problem.StartsWith("bad:", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_node_is_never_green_before_it_has_joined_and_stays_ready()
    {
        var node = Network.CreateNode("b", Member);
        for (var second = 1; second <= 30; second++)
        {
            await Pass(1);
            Assert.Contains(Of(node), line => line.Contains("hasn't joined", StringComparison.Ordinal));
        }
        Assert.Contains("bad: This node hasn't joined a cluster for more than 20 s.", Of(node));
        Assert.Equal(HealthStatus.Degraded, node.Health().Status);

        await StartMember();

        await Network.Until(() => Of(node) is [], TimeSpan.FromSeconds(30));
    }

    [Fact]
    public void Each_problem_links_to_a_section_that_the_dashboard_serves()
    {
        using var reader = new StreamReader(typeof(PageFiles).Assembly.GetManifestResourceStream(PageFiles.Manual)!);
        var page = reader.ReadToEnd();

        Assert.All(
            Enum.GetValues<NodeProblemKind>(),
            kind => Assert.Contains($"id=\"{Problem.Note(kind, "").Section}\"", page, StringComparison.Ordinal));
    }

    private static string[] Of(SimulatedNode node) =>
        [.. node.Udp.Core.Problems().Select(problem => $"{problem.Level}: {problem.Text}")];

    private static long Metric(SimulatedNode node, string recipient) =>
        node.Udp.Core.Metered.ProblemSeries.Count(node.Udp.Core.Metered.Problems())
            .Single(series => series.Key.Recipient == recipient).Count;

    private Task Pass(int seconds) => Network.Advance(TimeSpan.FromSeconds(seconds));

    private Task AskAll(IActorRef region) => Network.AtOnce(() =>
    {
        for (var number = 0; number < 12; number++)
            _ = region.Ask(number).ContinueWith(refusal => refusal.Exception, TaskScheduler.Default);
    });

    /// <summary>Starts the members a, b and c with running shards, and returns c.</summary>
    private async Task<(SimulatedNode Node, IActorRef Region)> StartDesks(string settings = "")
    {
        var limit = TimeSpan.FromMinutes(1);
        var nodes = Array.ConvertAll(
            ["a", "b", "c"], name => Network.CreateNode(name, $"{Member}\nakka.cluster.sharding.buffer-size = 100\n{settings}"));
        var caller = nodes[2];
        await Network.Until(
            () => Cluster.Get(caller.System).State.Members.Count(member => member.Status == MemberStatus.Up) == 3, limit);
        var starting = Task.WhenAll(nodes.Select(node => ClusterSharding.Get(node.System)).Select(sharding => sharding.StartAsync(
            "desks", Desk.Props, sharding.Settings, HashCodeMessageExtractor.Create(30, number => $"{number}", _ => "refuse"))));
        var region = (await Network.Until(starting, limit))[2];
        await Pass(5);
        await AskAll(region);
        await Pass(5);
        return (caller, region);
    }

    private async Task<SimulatedNode> StartMember()
    {
        var node = Network.CreateNode("a", Member);
        await Network.Until(() => Of(node) is [], TimeSpan.FromMinutes(1));
        return node;
    }

    private (SimulatedNode Node, ActorSelection Desk) StartPair()
    {
        var node = Network.CreateNode("a", "akka.actor.provider = remote");
        var other = (ExtendedActorSystem)Network.CreateNode("b", "akka.actor.provider = remote").System;
        other.ActorOf(Desk.Props, "desk");
        return (node, node.System.ActorSelection($"{other.Provider.DefaultAddress}/user/desk"));
    }

    public sealed class Unwritable(string text)
    {
        public int Total => throw new IOException(text);
    }

    public sealed class Unreadable
    {
        public string Text { get => field ?? Secret; set => throw new IOException(field = value); }
    }

    public sealed class TooLargeToWrite
    {
        public int Total => throw new OutOfMemoryException();
    }

    public sealed class TooLargeToRead
    {
        public int Total { get => 1; set => throw new OutOfMemoryException(); }
    }

    private sealed class Account : UntypedPersistentActor
    {
        public override string PersistenceId => Self.Path.Name;

        protected override void OnCommand(object message) => Unhandled(message);

        // Akka calls this when the journal fails.
        protected override void PreStart() => OnRecoveryFailure(new IOException(Secret));

        protected override void OnRecover(object message)
        {
        }
    }

    private sealed class Payments : UntypedPersistentActor
    {
        public override string PersistenceId => "payments";

        protected override void OnCommand(object message)
        {
            Akka.Event.LoggingExtensions.Error(Log, new IOException(Secret), "The card was declined.");
            Sender.Tell("declined");
        }

        protected override void OnRecover(object message)
        {
        }
    }

    /// <summary>Its first argument is a text, as that of a region is.</summary>
    private sealed class Desk(string text) : UntypedActor
    {
        public static Props Props => Props.Create(() => new Desk(Secret));

        protected override void OnReceive(object message)
        {
            if (message is "poll")
                Context.System.Scheduler.ScheduleTellOnce(TimeSpan.FromSeconds(12), Sender, text, Self);
            else if (message is "refuse")
                Sender.Tell(new Status.Failure(new IOException(text)));
            else if (message is "passivate")
                Context.Parent.Tell(new Passivate("ignore"));
            else if (message is "fail")
                throw new IOException(text);
        }
    }
}
