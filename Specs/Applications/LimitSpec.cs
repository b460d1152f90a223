using System.Threading.Channels;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Actor.Internal;
using Xunit.Sdk;

namespace ActorUdp.Specs.Applications;

/// <summary>
/// No limit of a test ignores virtual time, but its guards against hangs stay real. Specs/VirtualClock runs this, too.
/// </summary>
public sealed class LimitSpec : Akka.TestKit.Xunit2.TestKit
{
    // So long that no real timer fires, also on a busy machine.
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan _inTime = TimeSpan.FromSeconds(0.1);
    private static readonly TimeSpan _late = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan _end = TimeSpan.FromHours(1);

    // Each gets an actor, its delay and the limit. It returns whether the actor was in time.
    private static readonly Dictionary<string, Func<IActorRef, TimeSpan, TimeSpan, Task<bool>>> _limits = new()
    {
        ["a token"] = (actor, delay, limit) => InTime(actor.Ask(delay, new CancellationTokenSource(limit).Token)),
        ["a linked token with CancelAfter"] = async (actor, delay, limit) =>
        {
            using var source = new CancellationTokenSource();
            using var linked = CancellationTokenSource.CreateLinkedTokenSource(source.Token);
            source.CancelAfter(limit);
            return await InTime(actor.Ask(delay, linked.Token));
        },
        ["WaitAsync"] = (actor, delay, limit) => InTime(actor.Ask(delay).WaitAsync(limit)),
        ["WaitAsync of a method"] = (actor, delay, limit) => InTime(InTime(actor.Ask(delay)).WaitAsync(limit)),
        ["WaitAsync with a token"] = (actor, delay, limit) =>
            InTime(actor.Ask(delay).WaitAsync(new CancellationTokenSource(limit).Token)),
        ["Delay"] = (actor, delay, limit) => Wins(actor.Ask(delay), Task.Delay(limit)),
        ["PeriodicTimer"] = async (actor, delay, limit) =>
        {
            using var timer = new PeriodicTimer(limit);
            return await Wins(actor.Ask(delay), timer.WaitForNextTickAsync().AsTask());
        },
        ["GracefulStop"] = (actor, delay, limit) => actor.GracefulStop(limit, new StopAfter(delay)),
    };

    private readonly SimulatedNetwork _network = new(seed: 7, SimulatedTime.Virtual, TimeSpan.FromMinutes(3));
    private readonly ActorSystem _system;

    public LimitSpec()
    {
        _system = _network.CreateNode("a").System;

        // Akka's TestKit leaves its actor on this thread, where it would become the sender in other specs.
        InternalCurrentActorCellKeeper.Current = null;
    }

    public static TheoryData<string> Limits => [.. _limits.Keys];

    [Theory]
    [Trait("Category", "Slow")]
    [MemberData(nameof(Limits))]
    public async Task A_limit_expires_while_the_test_advances_the_time(string name)
    {
        var early = _limits[name](Slow(), _limit - _inTime, _limit);
        var late = _limits[name](Slow(), _limit + _inTime, _limit);

        await _network.Advance(_late);

        Assert.Equal((true, false), (await early, await late));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Limits))]
    public async Task A_limit_expires_while_the_test_waits_for_its_task(string name)
    {
        Assert.True(await _network.Until(_limits[name](Slow(), _inTime, _limit), _end));
        Assert.False(await _network.Until(_limits[name](Slow(), TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(0.2)), _end));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_limit_expires_if_the_awaited_task_reads_a_channel()
    {
        var channel = Channel.CreateUnbounded<int>();
        _system.Scheduler.Advanced.ScheduleOnce(TimeSpan.FromSeconds(3), () => channel.Writer.TryWrite(1));
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(0.2));

        Assert.False(await _network.Until(InTime(channel.Reader.ReadAsync(limit.Token).AsTask()), _end));
    }

    [Fact]
    public async Task The_waits_of_one_token_share_its_limit()
    {
        using var limit = new CancellationTokenSource(_limit);
        var first = Slow().Ask(_limit * 0.6, limit.Token);
        await _network.Advance(_late);
        var second = Slow().Ask(_limit * 0.6, limit.Token);
        await _network.Advance(_late);

        Assert.Equal((true, false), (await InTime(first), await InTime(second)));
    }

    [Fact]
    public async Task A_wait_that_only_shows_its_network_when_it_ends_too_late_fails_the_call()
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _system.Scheduler.Advanced.ScheduleOnce(_late, done.SetResult);
        _ = done.Task.WaitAsync(_limit);

        var outrun = await Assert.ThrowsAsync<TimeoutException>(() => _network.Advance(_end));

        Assert.Contains("a limit of 120 s has ended 480 s too late", outrun.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_token_of_the_test_cancels_the_delay_of_a_node()
    {
        using var limit = new CancellationTokenSource(_limit);
        var delay = _network["a"].Run(() => Task.Delay(_late, _network.Clock, limit.Token));

        await _network.Until(() => delay.IsCompleted, _end);

        Assert.Equal((false, _limit), (await InTime(delay), _network.Elapsed));
    }

    [Fact]
    public async Task Guards_against_hangs_and_the_limits_of_other_tests_stay_real()
    {
        using var guard = new CancellationTokenSource(_limit);
        var other = new TaskCompletionSource();
        var ofOther = other.Task.WaitAsync(_limit);

        await TestAsync().WaitAsync(_limit);
        other.SetResult();
        await ofOther;

        async Task TestAsync()
        {
            var answer = Slow().Ask(_late);
            await _network.Until(() => answer.IsCompleted, _end).WaitAsync(_limit);
            await _network.Advance(_late).WaitAsync(guard.Token);
            await _network.Until(Slow().Ask(_inTime, guard.Token), _end);
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_real_thread_gets_real_time_before_a_limit_expires()
    {
        var work = Task.Delay(TimeSpan.FromSeconds(0.5));

        await _network.Until(work.WaitAsync(TimeSpan.FromSeconds(30)), _end);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("node")]
    [InlineData("Sys")]
    [InlineData("TestActor")]
    public async Task A_probe_waits_in_virtual_time(string kind)
    {
        Akka.TestKit.TestKitBase probe = kind == "TestActor" ? this : CreateTestProbe(kind == "node" ? _system : Sys);
        Slow().Tell(_late, probe.TestActor);

        await probe.ExpectNoMsgAsync(_limit);
        Assert.Equal(_limit, _network.Elapsed);
        Assert.ThrowsAny<XunitException>(() => probe.ExpectNoMsg(_late));
        Assert.Equal(_late, _network.Elapsed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_probe_that_expects_or_peeks_advances_the_time_until_its_message_arrives()
    {
        var probe = CreateTestProbe(_system);
        Slow().Tell(_inTime, probe);
        Slow().Tell(_limit, probe);

        await probe.ExpectMsgAsync(_inTime, _late);
        Assert.Equal(_inTime, _network.Elapsed);
        Assert.Equal(_limit, await probe.PeekOneAsync(_late));
        Assert.Equal(_limit, _network.Elapsed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_limit_of_a_probe_expires_while_the_test_advances_the_time()
    {
        var probe = CreateTestProbe(_system);
        Slow().Tell(_late, probe);
        var expected = probe.ExpectMsgAsync(_late, TimeSpan.FromSeconds(0.3)).AsTask();

        await _network.Advance(_end);

        await Assert.ThrowsAnyAsync<XunitException>(() => expected);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_limit_around_the_wait_of_a_probe_expires(bool isToken)
    {
        var probe = CreateTestProbe(_system);
        Slow().Tell(_late, probe);

        // It also lasts for its real time, because the message might come from a real thread.
        var limit = TimeSpan.FromSeconds(0.6);
        using var source = new CancellationTokenSource(limit);

        Assert.False(await InTime(isToken
            ? probe.ExpectMsgAsync(_late, _end, cancellationToken: source.Token).AsTask()
            : probe.ExpectMsgAsync(_late, _end).AsTask().WaitAsync(limit)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_waits_of_probes_share_the_limit_of_their_token()
    {
        var probe = CreateTestProbe(_system);
        using var limit = new CancellationTokenSource(_limit);
        Slow().Tell(_limit * 0.6, probe);

        await probe.ExpectMsgAsync(_limit * 0.6, _end, cancellationToken: limit.Token);
        await _network.Advance(_late);

        Assert.False(await InTime(probe.ExpectNoMsgAsync(_end, limit.Token).AsTask()));
        Assert.Equal(_limit + _late, _network.Elapsed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_token_with_the_networks_clock_ends_the_wait_of_a_probe_at_its_exact_time()
    {
        using var limit = new CancellationTokenSource(_limit, _network.Clock);

        Assert.False(await InTime(CreateTestProbe(_system).ExpectNoMsgAsync(_end, limit.Token).AsTask()));

        Assert.Equal(_limit, _network.Elapsed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_guard_around_a_test_with_a_probe_stays_real()
    {
        await TestAsync().WaitAsync(_limit);

        Assert.Equal(_late, _network.Elapsed);

        async Task TestAsync() => await CreateTestProbe(_system).ExpectNoMsgAsync(_late);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Within_does_not_count_the_virtual_time_in_which_a_probe_has_waited_for_a_real_thread()
    {
        var probe = CreateTestProbe(_system);
        await WithinAsync(_limit, async () =>
        {
            var sending = AfterTheProbesLimit();
            await probe.ExpectMsgAsync("late", _late);
            await sending;
        });

        async Task AfterTheProbesLimit()
        {
            while (_network.Elapsed < _late)
                await Task.Delay(1);
            probe.Tell("late");
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_limit_does_not_expire_because_the_machine_is_slow()
    {
        var limit = TimeSpan.FromSeconds(5);
        _system.Scheduler.Advanced.ScheduleOnce(_inTime / 2, () => Thread.Sleep(1.1 * limit));

        await _network.Until(Slow().Ask(_inTime).WaitAsync(limit), _end);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task Time_stands_still_while_the_methods_that_Until_waits_for_run(int methods)
    {
        var node = _network["a"];
        Task<TimeSpan>[] calls = [.. Enumerable.Range(0, methods).Select(_ => CallAsync(Slow()))];

        await _network.Until(methods == 1 ? calls[0] : Task.WhenAll((IEnumerable<Task>)calls), _end);

        Assert.All(await Task.WhenAll(calls), endedAt => Assert.Equal(6 * _inTime, endedAt));
        Assert.Empty(_network.Warnings);

        async Task<TimeSpan> CallAsync(IActorRef actor)
        {
            for (var call = 0; call < 3; call++)
            {
                await actor.Ask(_inTime);
                Thread.Sleep(5); // Slow code of the test, for which virtual time would jump by half a second.
                await node.Run(() => Task.Delay(_inTime, _network.Clock));
            }
            return _network.Elapsed;
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_method_that_asks_without_a_pause_does_not_stop_the_time()
    {
        var actor = _system.ActorOf(Akka.TestKit.TestActors.SimpleEchoActor.Props());

        await _network.Until(PollAsync(), _end);

        async Task PollAsync()
        {
            while (_network.Elapsed < _inTime)
                await actor.Ask("now?");
        }
    }

    [Fact]
    public async Task GracefulStop_ends_at_its_exact_time_and_without_a_warning()
    {
        Assert.True(await _network.Until(Slow().GracefulStop(_end, new StopAfter(_inTime)), _end));

        Assert.Equal(_inTime, _network.Elapsed);
        Assert.Empty(_network.Warnings);
    }

    [Fact]
    public async Task Within_counts_virtual_time()
    {
        await WithinAsync(_limit, () => _network.Advance(_limit * 0.9));
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => WithinAsync(_limit, async () =>
        {
            await _network.Advance(_limit * 0.9);
            await _network.Advance(_limit * 0.9);
        }));

        Assert.Matches("Block took 00:03:|Within has exceeded", failure.Message);
    }

    [Fact]
    public async Task Within_counts_the_time_of_a_network_that_it_creates()
    {
        var failure = await Assert.ThrowsAnyAsync<Exception>(() => WithinAsync(_limit, async () =>
        {
            await using var network = new SimulatedNetwork(seed: 1, SimulatedTime.Virtual);
            await network.Advance(_late);
        }));

        Assert.Contains("Within has exceeded", failure.Message, StringComparison.Ordinal);
    }

    protected override void AfterAll()
    {
        _network.Dispose();
        base.AfterAll();
    }

    private static async Task<bool> InTime(Task task)
    {
        try
        {
            await task;
            return true;
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task<bool> Wins(Task answer, Task limit) => await Task.WhenAny(answer, limit) == answer;

    private IActorRef Slow() => _system.ActorOf<SlowActor>();

    private sealed record StopAfter(TimeSpan Delay);

    private sealed record Answer(IActorRef To, TimeSpan Delay);

    private sealed class SlowActor : ReceiveActor, IWithTimers
    {
        public SlowActor()
        {
            Receive<TimeSpan>(delay => Timers.StartSingleTimer("answer", new Answer(Sender, delay), delay));
            Receive<Answer>(answer => answer.To.Tell(answer.Delay));
            Receive<StopAfter>(stop => Timers.StartSingleTimer("stop", "stop", stop.Delay));
            Receive<string>(_ => Context.Stop(Self));
        }

        public ITimerScheduler Timers { get; set; } = null!;
    }
}
