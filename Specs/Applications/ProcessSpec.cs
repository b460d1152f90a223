using System.Collections.Concurrent;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Specs.Applications;

/// <summary>A host starts, pauses, stops and crashes like a process.</summary>
public sealed class ProcessSpec : NetworkSpec
{
    private readonly ConcurrentQueue<string> _log = [];

    [Fact]
    public async Task Stop_runs_the_shutdown_code_in_the_order_of_SIGTERM()
    {
        var node = StartWorker();
        await Network.Advance(S(2.5));
        await Network.Stop("a");

        Assert.Equal(["tick", "tick", "PostStop", "StopAsync", "Dispose"], _log);
        Assert.False(node.IsRunning);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_background_service_that_ends_its_host_fails_the_seed(bool hasFaults)
    {
        var found = await Assert.ThrowsAsync<FaultSearchException>(() => FaultSearch.Run(
            network =>
            {
                network.CreateHost("a", services => services.AddAkka("app", _ => { }).AddHostedService<Broken>());
                return hasFaults ? network.CauseRandomFaults(["a"]) : network.Advance(S(5));
            },
            seeds: 1));

        Assert.StartsWith("Seed 1 fails: An unhandled IOException has ended a: broken", found.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_that_only_stops_an_actor_fails_the_seed()
    {
        var found = await Assert.ThrowsAsync<FaultSearchException>(() => FaultSearch.Run(
            network =>
            {
                network.CreateHost("a", services => services.AddAkka(
                    "app", akka => akka.WithActors((system, _) => system.ActorOf<SocketUser>())));
                return network.Advance(S(1));
            },
            seeds: 1));

        Assert.StartsWith(
            "Seed 1 fails: a uses something that can't be simulated: Akka.IO", found.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wait_that_times_out_names_the_exception_that_has_ended_a_host()
    {
        Network.CreateHost("a", services => services.AddAkka("app", _ => { }).AddHostedService<Broken>());

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => Network.Until(() => false, S(5)));

        Assert.EndsWith("An unhandled IOException has ended a: broken", timeout.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_crash_runs_no_more_code_and_a_restart_builds_new_services()
    {
        var old = StartWorker();
        var request = old.Run(() => Task.Delay(S(1), Network.Clock));
        await Network.Crash("a");
        await Network.Advance(S(10));
        Assert.Empty(_log);
        await Assert.ThrowsAsync<InvalidOperationException>(() => request);

        var next = await Network.Restart("a");
        await Network.Advance(S(1));

        Assert.Equal(["tick"], _log);
        Assert.NotSame(old.Services, next.Services);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Services_and_actors_with_their_own_dispatcher_wait_during_a_pause(bool blocks)
    {
        var echo = EchoOf(StartWorker());
        (blocks ? (Action<string>)Network.Block : Network.Pause)("a");
        var answer = echo.Ask<string>("hello");
        await Network.Advance(S(10));
        Assert.Equal((0, false), (_log.Count, answer.IsCompleted));

        Network.Resume("a");

        Assert.Equal((1, true), (_log.Count, answer.IsCompleted));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_callback_for_the_end_of_the_system_does_not_block_the_disposal(bool crashes)
    {
        var node = StartWorker();
        await node.Run(() =>
        {
            node.System.RegisterOnTermination(() => _log.Enqueue("first"));
            node.System.RegisterOnTermination(() => _log.Enqueue("second"));
            return Task.CompletedTask;
        });
        if (crashes)
            await Network.Crash("a");

        await Network.DisposeAsync();

        Assert.Equal(["PostStop", "second", "first"], _log);
    }

    [Fact]
    public async Task Ask_times_out_on_the_virtual_clock()
    {
        var node = StartWorker();
        Task[] asks = [node.Run(() => EchoOf(node).Ask(0, S(100))), EchoOf(node).Ask(0, S(100))];

        await Network.Advance(S(99));
        Assert.DoesNotContain(asks, ask => ask.IsCompleted);
        await Network.Advance(S(1));

        Assert.All(asks, ask => Assert.IsType<AskTimeoutException>(ask.Exception?.InnerException));
    }

    [Fact]
    public async Task A_start_can_wait_for_time_and_block_for_an_actor()
    {
        var node = Start("a", akka => akka.AddStartup(async (system, _) =>
        {
            await Task.Delay(S(5), Network.Clock).ConfigureAwait(false);
            await Task.Yield();
            await Task.Run(() => _log.Enqueue(AskAndBlock(system.ActorOf(Props.Create<Echo>(_log)))));
        }));
        await Until(node.Started);

        Assert.Equal(S(5), Network.Elapsed);
        Assert.Equal(["hello"], _log);
    }

    [Fact]
    public async Task A_start_that_fails_ends_the_node_and_is_reported()
    {
        Assert.Throws<IOException>(() => FailAfter(S(0)));
        var node = FailAfter(S(1));

        await Assert.ThrowsAsync<IOException>(() => Until(node.Started));

        Assert.False(node.IsRunning);
        Assert.Contains(Network.Errors, error => error.Cause is IOException);

        SimulatedNode FailAfter(TimeSpan delay) => Start("a", akka => akka.AddStartup(async (_, _) =>
        {
            await Task.Delay(delay, Network.Clock);
            throw new IOException("The start fails.");
        }));
    }

    [Fact]
    public async Task A_search_reports_the_first_failing_seed_with_its_story()
    {
        var failure = await Assert.ThrowsAsync<FaultSearchException>(() => FaultSearch.Run(Test, seeds: 5, firstSeed: 3));

        Assert.Equal(
            """
            Seed 4 fails: An order is lost.
               0.000 s  a starts
               2.000 s  a crashes
            Repeat it with: await FaultSearch.Run(Test, seeds: 1, firstSeed: 4);
            """,
            failure.Message,
            ignoreLineEndingDifferences: true);

        static async Task Test(SimulatedNetwork network)
        {
            network.CreateHost("a", services => services.AddAkka("app", _ => { }));
            await network.Advance(S(2));
            await network.Crash("a");
            Assert.True(network.Seed < 4, "An order is lost.");
        }
    }

    private static string AskAndBlock(IActorRef echo) => echo.Ask<string>("hello").Result;

    private static IActorRef EchoOf(SimulatedNode node) => node.Services.GetRequiredService<ActorRegistry>().Get<Echo>();

    private SimulatedNode StartWorker() => Network.CreateHost("a", services => services
        .AddSingleton(_log)
        .AddAkka("app", akka => akka
            .AddHocon("own.type = PinnedDispatcher", HoconAddMode.Prepend)
            .WithActors((system, registry, resolver) =>
                registry.Register<Echo>(system.ActorOf(resolver.Props<Echo>().WithDispatcher("own")))))
        .AddHostedService<Worker>());

    private sealed class Echo(ConcurrentQueue<string> log) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is string)
                Sender.Tell(message);
        }

        protected override void PostStop() => log.Enqueue(nameof(PostStop));
    }

    private sealed class SocketUser : ReceiveActor
    {
        protected override void PreStart() =>
            Akka.IO.Tcp.Manager(Context.System).Tell(new Akka.IO.Tcp.Connect(new System.Net.DnsEndPoint("db.invalid", 1)));
    }

    private sealed class Broken(TimeProvider clock) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            await Task.Delay(S(0.1), clock, stoppingToken);
            throw new IOException("broken");
        }
    }

    private sealed class Worker(ConcurrentQueue<string> log, TimeProvider clock) : BackgroundService
    {
        public override Task StopAsync(CancellationToken cancellationToken)
        {
            log.Enqueue(nameof(StopAsync));
            return base.StopAsync(cancellationToken);
        }

        public override void Dispose()
        {
            log.Enqueue(nameof(Dispose));
            base.Dispose();
        }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            using var timer = new PeriodicTimer(S(1), clock);
            while (await timer.WaitForNextTickAsync(stoppingToken))
                log.Enqueue("tick");
        }
    }
}
