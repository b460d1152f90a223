using System.Diagnostics;
using System.Threading.Channels;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>Inside a node, .NET's clocks and timers are virtual, and end with the node. Outside, they are real.</summary>
public sealed class ClockSpec : NetworkSpec
{
    private static readonly TimeSpan _never = Timeout.InfiniteTimeSpan;

    // Each of these takes one second.
    private static readonly Dictionary<string, Func<Task>> _waits = new()
    {
        ["Delay"] = () => Task.Delay(1000),
        ["Delay as a delegate"] = () => ((Func<TimeSpan, CancellationToken, Task>)Task.Delay)(S(1), default),
        ["Delay with TimeProvider.System"] = () => Task.Delay(S(1), TimeProvider.System),
        ["WaitAsync"] = () => Task.WhenAny(new TaskCompletionSource().Task.WaitAsync(S(1))),
        ["WaitAsync with a result"] = () =>
            Task.WhenAny(new TaskCompletionSource<int>().Task.WaitAsync(S(1), default(CancellationToken))),
        ["a token"] = () => Cancellation(new(1000)),
        ["a linked token"] = () =>
            Cancellation(CancellationTokenSource.CreateLinkedTokenSource(new CancellationToken()), after: 1000),
        ["a token that is put off"] = () => Cancellation(new(S(0.1)), after: 1000),
        ["a semaphore"] = async () => Assert.False(await new SemaphoreSlim(0).WaitAsync(1000)),
        ["PeriodicTimer"] = async () =>
        {
            using var timer = new PeriodicTimer(S(1));
            await timer.WaitForNextTickAsync().ConfigureAwait(false);
        },
        ["PeriodicTimer with TimeProvider.System"] = async () =>
        {
            using var timer = new PeriodicTimer(S(1), TimeProvider.System);
            await timer.WaitForNextTickAsync().ConfigureAwait(false);
        },
        ["Timer"] = async () =>
        {
            var fired = new TaskCompletionSource();
            await using var timer = new Timer(_ => fired.SetResult(), null, 500, 1000);
            timer.Change(S(1), S(1));
            await fired.Task;
        },
        ["System.Timers.Timer"] = async () =>
        {
            var fired = new TaskCompletionSource();
            using var timer = new System.Timers.Timer(1000) { Enabled = true };
            timer.Elapsed += (_, _) => fired.SetResult();
            await fired.Task;
        },
        ["a channel's reader"] = async () =>
        {
            var channel = Channel.CreateUnbounded<int>();
            _ = Task.Delay(1000)
                .ContinueWith(_ => channel.Writer.TryWrite(1) && channel.Writer.TryComplete(), TaskScheduler.Default);
            await foreach (var item in channel.Reader.ReadAllAsync().ConfigureAwait(false))
                Assert.Equal(1, item);
        },
        ["a channel's writer"] = async () =>
        {
            var channel = Channel.CreateBounded<int>(1);
            _ = Task.Delay(1000).ContinueWith(_ => channel.Reader.ReadAsync().AsTask(), TaskScheduler.Default);
            await channel.Writer.WriteAsync(1).ConfigureAwait(false);
            await channel.Writer.WriteAsync(2).ConfigureAwait(false);
        },
        ["ForEachAsync"] = () => Parallel.ForEachAsync(
            Enumerable.Range(0, 4),
            new ParallelOptions { MaxDegreeOfParallelism = 2 },
            (_, token) => new(Task.Delay(500, token))),
        ["ForAsync"] = () => Parallel.ForAsync(0, 1, (_, token) => new(Task.Delay(1000, token))),
        ["QueueUserWorkItem"] = () =>
        {
            var done = new TaskCompletionSource<Task>();
            ThreadPool.QueueUserWorkItem(_ => done.SetResult(Task.Delay(1000)));
            return done.Task.Unwrap();
        },
    };

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Each_wait_takes_virtual_time_and_ends_with_a_crash(bool hasHost)
    {
        var node = hasHost ? Start("a", _ => { }) : Network.CreateNode("a");
        var counts = _waits.ToDictionary(wait => wait.Key, _ => 0);
        await InActor(node, () => _ = Task.WhenAll(_waits.Keys.Select(Repeat)));

        await Network.Advance(S(300));
        await Network.Crash("a");
        await Network.Advance(S(10));
        CollectGarbage();
        await Network.Advance(S(10));

        Assert.All(counts, count => Assert.Equal(300, count.Value));
        Assert.Empty(Network.Warnings);
        Assert.Empty(Network.Errors);

        async Task Repeat(string name)
        {
            while (true)
            {
                await _waits[name]();
                counts[name]++;
            }
        }

        // A finalizer must not end a wait.
        static void CollectGarbage()
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
        }
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Each_wait_takes_real_time_outside_a_node()
    {
        var watch = Stopwatch.StartNew();
        var times = await Task.WhenAll(_waits.Values.Select(async wait =>
        {
            await wait();
            return watch.Elapsed;
        }));

        Assert.All(times, time => Assert.InRange(time, S(0.9), Limit));
    }

    [Fact]
    public async Task All_clocks_of_a_node_agree()
    {
        await Until(Start("a", _ => { }).Run(async () =>
        {
            var before = Read();
            await Task.Delay(TimeSpan.FromSeconds(7));

            Assert.All(before.Zip(Read(), (earlier, later) => later - earlier), passed => Assert.Equal(S(7), passed));
            Assert.Equal(Network.Clock.GetUtcNow(), DateTime.Now.ToUniversalTime());
            Assert.Equal(DateTime.Now.Date, DateTime.Today);
        }));

        Assert.True(DateTime.UtcNow.Year > 2000);
        await Network.Until(() => DateTime.UtcNow.Year > 2000, S(1));

        static TimeSpan[] Read() =>
        [
            new(DateTime.UtcNow.Ticks), new(DateTime.Now.Ticks), new(DateTimeOffset.UtcNow.Ticks), new(DateTimeOffset.Now.Ticks),
            TimeSpan.FromMilliseconds(Environment.TickCount64), TimeSpan.FromMilliseconds(Environment.TickCount),
            Stopwatch.GetElapsedTime(0), TimeProvider.System.GetElapsedTime(0), new(TimeProvider.System.GetUtcNow().Ticks),
        ];
    }

    [Fact]
    public async Task A_stopwatch_adds_its_laps_and_keeps_them_for_the_test()
    {
        var watch = new Stopwatch();
        var node = Start("a", _ => { });
        _ = node.Run(async () =>
        {
            for (var lap = 0; lap < 3; lap++)
            {
                watch.Start();
                await Task.Delay(TimeSpan.FromHours(1));
                watch.Stop();
                await Task.Delay(TimeSpan.FromMinutes(1));
            }
        });
        await Network.Advance(TimeSpan.FromHours(4));

        Assert.Equal(TimeSpan.FromHours(3), watch.Elapsed);
        watch.Restart();
        Assert.InRange(watch.Elapsed, TimeSpan.Zero, Limit);
    }

    [Fact]
    public async Task A_timer_keeps_the_context_of_its_creator_and_stops_when_it_is_disposed()
    {
        List<string?> seen = [];
        var user = new AsyncLocal<string>();
        await Until(Start("a", _ => { }).Run(async () =>
        {
            user.Value = "ann";
            using IDisposable timer = new Timer(_ => seen.Add(user.Value), null, S(1), S(1));
            await Task.Delay(S(2.5));
        }));
        await Network.Advance(S(10));

        Assert.Equal(["ann", "ann"], seen);
    }

    [Fact]
    public async Task The_tasks_of_a_shutdown_stay_inside_their_node()
    {
        DateTimeOffset? ended = null;
        var system = Network.CreateNode("a").System;
        CoordinatedShutdown.Get(system).AddTask(CoordinatedShutdown.PhaseServiceStop, "flush", async () =>
        {
            await Task.Delay(S(2));
            ended = DateTimeOffset.UtcNow;
            return Akka.Done.Instance;
        });
        var began = Network.Clock.GetUtcNow();

        await Network.Stop("a");

        Assert.Equal(began + S(2), ended);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_without_a_host_runs_all_callbacks_for_its_end(bool crashes)
    {
        var calls = 0;
        var node = Network.CreateNode("a");
        await InActor(node, () =>
        {
            node.System.RegisterOnTermination(() => calls++);
            node.System.RegisterOnTermination(() => calls++);
        });

        await (crashes ? Network.Crash("a") : Network.Stop("a"));
        await Network.Advance(TimeSpan.Zero);

        Assert.Equal(2, calls);
    }

    [Fact]
    public async Task The_seed_determines_random_numbers()
    {
        Assert.Equal(await Draw(1), await Draw(1));
        Assert.NotEqual(await Draw(1), await Draw(2));

        static async Task<(int, int)> Draw(int seed)
        {
            await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual);
            var node = network.CreateNode("a");
            var numbers = (0, 0);
            await network.AtOnce(
                () => node.System.ActorOf(Starter.Of(() => numbers = (Random.Shared.Next(), new Random().Next()))));
            return numbers;
        }
    }

    private static async Task Cancellation(CancellationTokenSource source, int? after = null)
    {
        using (source)
        {
            if (after is { } milliseconds)
                source.CancelAfter(milliseconds);
            await Task.WhenAny(Task.Delay(_never, source.Token));
        }
    }

    private Task InActor(SimulatedNode node, Action code) => Network.AtOnce(() => node.System.ActorOf(Starter.Of(code)));
}
