using System.Collections.Concurrent;
using ActorUdp.Configuration;
using ActorUdp.Endpoints;
using ActorUdp.Timing;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>Guarantees of the transport's thread, with every idle strategy.</summary>
public sealed class EndpointThreadSpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);

    private readonly TransportClock _clock = new(TimeProvider.System);

    public static TheoryData<IdleStrategyKind> Strategies => [.. Enum.GetValues<IdleStrategyKind>()];

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Turns_run_once_and_in_order_on_one_thread(IdleStrategyKind strategy)
    {
        const int Turns = 20_000;
        using var thread = Start(strategy);
        var taken = new BlockingCollection<(int Turn, Thread On)>();

        for (var i = 0; i < Turns; i++)
        {
            var turn = i;
            thread.Execute(new Turn(() => taken.Add((turn, Thread.CurrentThread))));
        }
        Thread? on = null;
        for (var i = 0; i < Turns; i++)
        {
            Assert.True(taken.TryTake(out var next, _timeout));
            Assert.Equal(i, next.Turn);
            Assert.Same(on ??= next.On, next.On);
        }
        Assert.NotSame(Thread.CurrentThread, on);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Strategies))]
    public void No_wake_up_is_lost_while_the_thread_goes_to_sleep(IdleStrategyKind strategy)
    {
        using var thread = Start(strategy);
        using var taken = new SemaphoreSlim(0);
        var turn = new Turn(() => taken.Release());

        for (var i = 0; i < 5_000; i++)
        {
            thread.Execute(turn);
            Assert.True(taken.Wait(_timeout));
        }
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    public void A_gathered_wake_up_follows_its_turn_without_further_work(IdleStrategyKind strategy)
    {
        using var thread = Start(strategy);
        var steps = new BlockingCollection<string>();

        thread.Execute(new Turn(() => steps.Add($"gathered: {EndpointThread.TryGather(() => steps.Add("woken"))}")));

        Assert.True(steps.TryTake(out var first, _timeout));
        Assert.True(steps.TryTake(out var second, _timeout));
        Assert.Equal(("gathered: True", "woken"), (first, second));
        Assert.False(EndpointThread.TryGather(() => { }));
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    public void A_turn_queued_by_another_turn_runs_after_it_on_the_same_thread(IdleStrategyKind strategy)
    {
        using var thread = Start(strategy);
        var steps = new BlockingCollection<string>();
        thread.Execute(new Turn(() =>
        {
            thread.Execute(new Turn(() => steps.Add("second")));
            steps.Add("first");
        }));

        Assert.True(steps.TryTake(out var step, _timeout));
        Assert.Equal("first", step);
        Assert.True(steps.TryTake(out step, _timeout));
        Assert.Equal("second", step);
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    public void A_deadline_set_while_the_thread_sleeps_fires_on_that_thread(IdleStrategyKind strategy)
    {
        using var thread = Start(strategy);
        using var fired = new BlockingCollection<(MonotonicNanos At, Thread On)>();
        var deadline = new DeadlineTimer.Deadline(thread.Timer, new Target(() => fired.Add((_clock.Now, Thread.CurrentThread))));
        using var taken = new BlockingCollection<Thread>();
        thread.Execute(new Turn(() => taken.Add(Thread.CurrentThread)));
        Assert.True(taken.TryTake(out var own, _timeout));

        for (var i = 0; i < 20; i++)
        {
            var due = new MonotonicNanos(_clock.Now.Value + 2_000_000);
            deadline.Set(due);

            Assert.True(fired.TryTake(out var next, _timeout));
            Assert.True(next.At >= due);
            Assert.Same(own, next.On);
        }
    }

    [Theory]
    [MemberData(nameof(Strategies))]
    public void Turns_queued_after_the_thread_has_stopped_still_run(IdleStrategyKind strategy)
    {
        const int Turns = 1_000;
        var thread = Start(strategy);
        using var taken = new SemaphoreSlim(0);
        for (var i = 0; i < Turns; i++)
        {
            thread.Execute(new Turn(() => taken.Release()));
            if (i == Turns / 2)
                thread.Dispose();
        }
        for (var i = 0; i < Turns; i++)
            Assert.True(taken.Wait(_timeout));
    }

    private EndpointThread Start(IdleStrategyKind strategy) => new(_clock, strategy, "spec");

    private sealed class Turn(Action action) : IRunnable
    {
        public void Run() => action();

        public void Execute() => action();
    }

    private sealed class Target(Action fire) : IDeadlineTarget
    {
        public void OnDeadline() => fire();
    }
}
