using ActorUdp.Specs.TestKit.Support;

namespace ActorUdp.Specs.TestKit;

public sealed class TimeSpec : NetworkSpec
{
    [Fact]
    public async Task Timers_receive_timeouts_and_scheduled_messages_use_the_networks_clock()
    {
        var a = Network.CreateNode("a");
        var probe = CreateTestProbe(a.System);
        a.System.ActorOf(Props.Create(() => new Patient(probe.Ref)));
        a.System.Scheduler.ScheduleTellOnce(S(1.5), probe.Ref, "scheduled", ActorRefs.NoSender);
        a.System.Scheduler.ScheduleTellOnceCancelable(S(1.6), probe.Ref, "cancelled", ActorRefs.NoSender).Cancel();

        await Network.Advance(S(0.999));
        Assert.Empty(All(probe));
        await Network.Advance(S(0.001));
        Assert.Equal(["timer at 1"], All<string>(probe));
        await Network.Advance(S(1));
        Assert.Equal(["scheduled"], All<string>(probe));
        await Network.Advance(S(9));

        Assert.Equal(["receive timeout at 11"], All<string>(probe));
        Assert.Equal(S(11), Network.Elapsed);
        Assert.Equal(new DateTimeOffset(2000, 1, 1, 0, 0, 11, TimeSpan.Zero), a.System.Scheduler.Now);
    }

    [Fact]
    public async Task A_repeated_message_keeps_its_interval_until_it_is_cancelled()
    {
        var a = Network.CreateNode("a");
        var probe = CreateTestProbe(a.System);
        var ticks = a.System.Scheduler.ScheduleTellRepeatedlyCancelable(S(0), S(2), probe.Ref, "tick", ActorRefs.NoSender);

        await Network.Advance(S(10));
        Assert.Equal(6, All(probe).Count);
        ticks.Cancel();
        await Network.Advance(S(10));

        Assert.Empty(All(probe));
    }

    [Fact]
    public async Task A_timer_of_the_networks_clock_fires_at_its_time()
    {
        var fired = new List<TimeSpan>();
        await using var timer = Network.Clock.CreateTimer(_ => fired.Add(Network.Elapsed), null, S(2), S(3));

        await Network.Advance(S(9));
        Assert.Equal([S(2), S(5), S(8)], fired);
        timer.Change(S(1), Timeout.InfiniteTimeSpan);
        await Network.Advance(S(9));

        Assert.Equal([S(2), S(5), S(8), S(10)], fired);
    }

    [Fact]
    public async Task Until_stops_as_soon_as_the_condition_is_true()
    {
        var a = Network.CreateNode("a");
        var probe = CreateTestProbe(a.System);
        a.System.Scheduler.ScheduleTellOnce(S(7), probe.Ref, "now", ActorRefs.NoSender);

        await Network.Until(() => probe.HasMessages, S(60));

        Assert.Equal(S(7), Network.Elapsed);
        await Assert.ThrowsAsync<TimeoutException>(() => Network.Until(() => false, S(3)));
        Assert.Equal(S(10), Network.Elapsed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Until_returns_the_result_of_a_task_its_exception_or_a_timeout()
    {
        var source = new TaskCompletionSource<string>();
        await using var timer = Network.Clock.CreateTimer(_ => source.SetResult("done"), null, S(5), Timeout.InfiniteTimeSpan);

        Assert.Equal("done", await Network.Until(source.Task, S(60)));

        Assert.InRange(Network.Elapsed, S(5), S(60));
        Assert.Equal(
            "broken",
            (await Assert.ThrowsAsync<InvalidDataException>(
                () => Network.Until(Task.FromException(new InvalidDataException("broken")), S(1)))).Message);
        await Assert.ThrowsAsync<TimeoutException>(() => Network.Until(new TaskCompletionSource().Task, S(1)));
    }

    [Fact]
    public async Task Advance_completes_when_actors_have_handled_all_messages()
    {
        var a = Network.CreateNode("a");
        var probe = CreateTestProbe(a.System);
        var chain = new IActorRef[1000];
        chain[^1] = probe.Ref;
        for (var i = chain.Length - 2; i >= 0; i--)
        {
            var next = chain[i + 1];
            chain[i] = a.System.ActorOf(Props.Create(() => new Relay(next)));
        }
        for (var i = 0; i < 100; i++)
            chain[0].Tell(i);
        await Network.Advance(TimeSpan.Zero);

        Assert.Equal(Enumerable.Range(0, 100), All<int>(probe));
    }

    [Fact]
    public async Task Advance_waits_for_the_parts_of_asynchronous_handlers_that_run_in_their_actor()
    {
        var a = Network.CreateNode("a");
        var probe = CreateTestProbe(a.System);
        var sleeper = a.System.ActorOf(Props.Create(() => new Sleeper(Network.Clock)));

        sleeper.Tell("now", probe.Ref);
        await Network.Advance(TimeSpan.Zero);
        Assert.Equal(["now"], All<string>(probe));
        sleeper.Tell("after 3 s", probe.Ref);
        await Network.Advance(S(2.9));
        Assert.Empty(All(probe));
        await Network.Advance(S(0.1));

        // The delay ended on a thread that Advance doesn't wait for, so the message may arrive a little later.
        Assert.Equal("after 3 s", probe.ExpectMsg<string>());
    }

    [Fact]
    public async Task Time_does_not_go_back_and_only_one_call_advances_it()
    {
        var a = Network.CreateNode("a");
        using var hold = new ManualResetEventSlim();
        using var held = new ManualResetEventSlim();
        var blocker = a.System.ActorOf(Props.Create(() => new Blocker(held, hold)));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => Network.Advance(S(-1)));

        blocker.Tell("block");
        held.Wait(Long);
        var first = Network.Advance(S(1));
        var second = await Assert.ThrowsAsync<InvalidOperationException>(() => Network.Advance(S(1)));
        hold.Set();
        await first;

        Assert.Contains("await", second.Message, StringComparison.Ordinal);
        Assert.Equal(S(1), Network.Elapsed);
    }

    [Fact]
    public async Task An_actor_can_block_until_another_one_has_handled_its_message()
    {
        var a = Network.CreateNode("a");
        var probe = CreateTestProbe(a.System);
        using var hold = new ManualResetEventSlim();
        using var held = new ManualResetEventSlim();
        var blocker = a.System.ActorOf(Props.Create(() => new Blocker(held, hold)));
        var helper = a.System.ActorOf(Props.Create(() => new Helper(hold)));

        blocker.Tell("block", probe.Ref);
        helper.Tell("help");
        await Network.Advance(S(1));

        Assert.Equal(["block"], All<string>(probe));
    }

    /// <summary>On a busy machine, a lock or the thread pool can take that long.</summary>
    [Fact]
    public async Task An_actor_that_waits_for_a_moment_keeps_its_place_in_the_order()
    {
        var a = Network.CreateNode("a");
        List<string> order = [];
        var slow = a.System.ActorOf(Props.Create(() => new Waiter(Ms(300), order)));
        var fast = a.System.ActorOf(Props.Create(() => new Waiter(TimeSpan.Zero, order)));

        await Network.AtOnce(() =>
        {
            slow.Tell("first");
            fast.Tell("second");
        });

        Assert.Equal(["first", "second"], order);
    }

    [Fact]
    public async Task Virtual_time_does_not_wait_for_real_time()
    {
        var a = Network.CreateNode("a");
        Network.CreateNode("b");
        a.Udp.Open("b:9000", ChannelKind.Ordinary, "anybody");
        await Network.Advance(S(1));
        Network.Isolate("b");

        await Network.Advance(S(600)).WaitAsync(S(120));

        Assert.Equal(S(601), Network.Elapsed);
    }

    private sealed class Patient : ReceiveActor, IWithTimers
    {
        public Patient(IActorRef observer)
        {
            Receive<string>(text =>
            {
                observer.Tell($"{text} at {Context.System.Scheduler.MonotonicClock.TotalSeconds}");
                SetReceiveTimeout(S(10));
            });
            Receive<ReceiveTimeout>(_ =>
            {
                observer.Tell($"receive timeout at {Context.System.Scheduler.MonotonicClock.TotalSeconds}");
                SetReceiveTimeout(null);
            });
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartSingleTimer("timer", "timer", S(1));
    }

    private sealed class Relay(IActorRef next) : UntypedActor
    {
        protected override void OnReceive(object message) => next.Tell(message);
    }

    private sealed class Sleeper : ReceiveActor
    {
        public Sleeper(TimeProvider clock) => ReceiveAsync<string>(async text =>
        {
            if (text != "now")
                await Task.Delay(S(3), clock);
            Sender.Tell(text);
        });
    }

    private sealed class Blocker(ManualResetEventSlim held, ManualResetEventSlim hold) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            held.Set();
            hold.Wait(Long);
            Sender.Tell(message);
        }
    }

    private sealed class Waiter(TimeSpan realTime, List<string> order) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            Thread.Sleep(realTime);
            lock (order)
                order.Add((string)message);
        }
    }

    private sealed class Helper(ManualResetEventSlim hold) : UntypedActor
    {
        protected override void OnReceive(object message) => hold.Set();
    }
}
