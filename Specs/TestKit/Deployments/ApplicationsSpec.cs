namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>What a leaving node waits for, and for how long. The node with index 0 is the oldest one.</summary>
public sealed class ApplicationsSpec
{
    private static readonly Stage _stored = new("x") { IsPersistent = true };

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 6)];

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_slower_child_finishes_the_orders_of_its_entity() =>
        IsFlawless(await ApplicationRun.Of(new(["x", "x"], [0], _stored with { Child = 130 })));

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_entity_under_a_supervisor_finishes_before_it_passivates(bool isPersistent)
    {
        var stage = new Stage("x") { IsPersistent = isPersistent, Await = 700, IsSupervised = true, Passivates = true };

        IsFlawless(await ApplicationRun.Of(new(["x", "x"], [0], stage) { Orders = 6 }));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_child_in_a_long_await_costs_half_a_second_for_the_shards_and_for_the_singleton()
    {
        var polls = new Stage("x") { Loop = 60_000 };

        var run = await ApplicationRun.Of(new(["x", "x"], [0], polls, polls with { IsSingleton = true }));

        IsFlawless(run);
        Assert.InRange(run.Waited(phases: 2), 1, 1.3);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_child_that_is_stopped_in_the_middle_of_a_request_is_named()
    {
        var run = await ApplicationRun.Of(new(["x", "x"], [0], new Stage("x") { Child = 20_000 }) { Orders = 1 });

        Assert.Contains("/worker was stopped in the middle of a handler", Assert.Single(run.Warnings), StringComparison.Ordinal);
    }

    // On a busy machine, each child can see its parent like this, because Akka stops the children first.
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_child_is_also_named_if_its_parent_has_not_begun_to_end(bool isSingleton)
    {
        var stage = new Stage("x") { Child = 20_000, IsSingleton = isSingleton, StopMessage = new StopChildFirst() };

        var run = await ApplicationRun.Of(new(["x", "x"], [0], stage) { Orders = 1 });

        Assert.Contains("/worker was stopped in the middle of a handler", Assert.Single(run.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("", "x", "x")]
    [InlineData("x")]
    public async Task Without_a_successor_no_order_is_begun_and_the_entity_is_named(params string[] nodes)
    {
        int[] workers = [.. Enumerable.Range(0, nodes.Length).Where(node => nodes[node] != "")];

        var run = await ApplicationRun.Of(new(nodes, workers, _stored, _stored));

        Assert.InRange(run.HalfDone, 0, 1);
        Assert.Single(run.Warnings, line => line.Contains("/stage0/", StringComparison.Ordinal)
            && line.Contains("before it had finished (unread messages: 18, open writes: 1)", StringComparison.Ordinal));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Actors_without_a_successor_run_until_the_others_have_finished(bool isSingleton) =>
        IsFlawless(await ApplicationRun.Of(
            new(["xy", "x"], [0], _stored, new("y") { Await = 50, Child = 200, IsSingleton = isSingleton }) { Orders = 8 }));

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(10)]
    [InlineData(90)]
    public async Task The_grace_period_decides_whether_a_long_backlog_is_finished(int seconds)
    {
        var run = await ApplicationRun.Of(new(["x", "x"], [0], _stored) { Orders = 150, GracePeriod = seconds });

        Assert.InRange(run.Waited(), 2, seconds / 3.0);
        if (seconds == 90)
            IsFlawless(run);
        else
            Assert.Contains("actor-udp.grace-period = 10 s", Assert.Single(run.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_singleton_gets_as_much_of_the_grace_period_as_an_entity(bool isPersistent)
    {
        var stage = new Stage("x") { IsSingleton = true, IsPersistent = isPersistent, Await = 100 };

        IsFlawless(await ApplicationRun.Of(new(["x", "x"], [0], stage) { Orders = 150 }));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_stop_message_of_an_application_is_no_unread_message()
    {
        var stage = new Stage("x") { Await = 1_000 };

        Assert.Equal(await Warning(stage), await Warning(stage with { StopMessage = "stop" }));

        static async Task<string> Warning(Stage stage) => Assert.Single(
            (await ApplicationRun.Of(new(["x", "x"], [0], stage) { Orders = 30, GracePeriod = 10 })).Warnings,
            line => line.Contains("unread messages", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_node_whose_singleton_moves_quickly_ends_no_sooner_than_with_Akka_alone()
    {
        var application = new Application(["x", "x", "x", "x", "x"], [0], new Stage("x") { IsSingleton = true });

        var (on, off) = (await ApplicationRun.Of(application), await ApplicationRun.Of(application, isOn: false));

        Assert.InRange(on.Duration, off.Duration, 5);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("entity")]
    [InlineData("persistent entity")]
    [InlineData("child")]
    [InlineData("singleton")]
    [InlineData("persistent singleton")]
    public async Task A_steady_stream_is_no_backlog(string busy)
    {
        var stage = new Stage("x")
        {
            IsSingleton = busy.EndsWith("singleton", StringComparison.Ordinal),
            IsPersistent = busy.StartsWith("persistent", StringComparison.Ordinal),
            Await = busy == "child" ? 1 : 40,
            Child = busy == "child" ? 40 : 0,
        };

        var run = await ApplicationRun.Of(
            new(["x", "x"], [0], stage) { Orders = 4, Write = 40, IsSteady = true, GracePeriod = 30 });

        IsFlawless(run);
        Assert.InRange(run.Waited(phases: 2), 0, 1);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false, 400, 4)]
    [InlineData(false, 2_500, 1)]
    [InlineData(true, 400, 4)]
    [InlineData(true, 2_000, 1)]
    public async Task With_ten_seconds_the_wait_for_a_running_handler_leaves_time_for_the_next_ones(
        bool isSingleton, int child, int open)
    {
        var stage = new Stage("x") { IsSingleton = isSingleton, Await = 1, Child = child };

        IsFlawless(await ApplicationRun.Of(new(["x", "x"], [0], stage) { Orders = open, IsSteady = true, GracePeriod = 10 }));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(150, false)]
    [InlineData(-300, false)]
    [InlineData(-1_500, false)]
    [InlineData(-300, true)]
    public async Task With_ten_seconds_busy_shards_leave_a_singleton_the_time_for_its_backlog(int lead, bool waitsAtChild)
    {
        var singleton = waitsAtChild ? new Stage("x") { Await = 1, Child = 50 } : _stored;

        var run = await ApplicationRun.Of(BesideSlowEntity(singleton, entityOrders: 5) with { Orders = 46, Lead = lead });

        Assert.Equal((0, false), (run.Unfinished, run.HasRepeated));
        Assert.DoesNotContain(run.Warnings, line => line.Contains("/stage0/", StringComparison.Ordinal));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Seeds))]
    public async Task With_ten_seconds_a_singleton_finishes_any_backlog_of_two_seconds(int seed)
    {
        var random = new Random(seed);
        var each = random.Next(20, 500);
        Stage[] singletons = [_stored, new("x") { Await = each }, new("x") { Await = 1, Child = each }];
        var application = BesideSlowEntity(singletons[random.Next(singletons.Length)], entityOrders: random.Next(1, 6)) with
        {
            Orders = random.Next(1_000, 2_001) / each,
            Write = each,
            Lead = random.Next(-2_000, 500),
        };

        var run = await ApplicationRun.Of(application);

        Assert.Equal((0, false), (run.Unfinished, run.HasRepeated));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task With_ten_seconds_a_few_messages_at_a_singleton_leave_the_shards_their_time() =>
        IsFlawless(await ApplicationRun.Of(BesideSlowEntity(_stored, entityOrders: 2) with { Orders = 4 }));

    /// <summary>A singleton with a steady stream, on a node whose entity needs 1.45 s for each of its own orders.</summary>
    private static Application BesideSlowEntity(Stage singleton, int entityOrders) =>
        new(["x", "x"], [0], singleton with { IsSingleton = true })
        {
            Bystander = (new("x") { Await = 1, Child = 1_450 }, entityOrders),
            Write = 50,
            IsSteady = true,
            GracePeriod = 10,
        };

    private static void IsFlawless(ApplicationRun run)
    {
        Assert.Empty(run.Warnings);
        Assert.Equal((0, false), (run.Unfinished, run.HasRepeated));
        Assert.Empty(run.Duplicates);
    }
}
