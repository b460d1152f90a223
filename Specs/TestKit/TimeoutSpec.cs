namespace ActorUdp.Specs.TestKit;

/// <summary>Timeouts on nodes without a host, in a project whose code isn't rewritten.</summary>
public sealed class TimeoutSpec : IAsyncLifetime
{
    private const string Quiet = "akka.loggers = []";

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(100);

    private readonly SimulatedNetwork _network = new(seed: 7, SimulatedTime.Virtual, _limit);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _network.DisposeAsync().AsTask();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_Ask_of_the_test_of_an_actor_or_of_Run_times_out_on_the_virtual_clock(bool isAttached)
    {
        var node = isAttached ? _network.Attach(ActorSystem.Create("a", _network.ConfigFor("a"))) : _network.CreateNode("a");
        var silent = node.System.ActorOf(Props.Empty);
        var ofActor = new TaskCompletionSource<Task>();
        node.System.ActorOf(Props.Create(() => new LateAsker(silent, ofActor)));
        await _network.Advance(TimeSpan.FromSeconds(1));
        Task[] asks = [await ofActor.Task, silent.Ask(0, _timeout), node.Run(() => silent.Ask(0, _timeout))];

        await _network.Advance(_timeout - TimeSpan.FromMilliseconds(1));
        Assert.DoesNotContain(asks, ask => ask.IsCompleted);
        await _network.Advance(TimeSpan.FromMilliseconds(1));

        Assert.All(asks, ask => Assert.IsType<AskTimeoutException>(ask.Exception?.InnerException));
    }

    [Fact]
    public async Task A_crash_ends_the_code_of_Run_but_an_Ask_of_the_test_still_times_out()
    {
        var node = _network.CreateNode("a");
        var request = node.Run(() => Task.Delay(_timeout, _network.Clock));
        var ask = node.System.ActorOf(Props.Empty).Ask(0, _timeout);

        await _network.Crash("a");
        await _network.Advance(_timeout);

        await Assert.ThrowsAsync<InvalidOperationException>(() => request);
        Assert.IsType<AskTimeoutException>(ask.Exception?.InnerException);
    }

    [Fact]
    public async Task An_Ask_that_times_out_names_the_exception_of_the_actor()
    {
        var account = _network.CreateNode("a", Quiet).System.ActorOf<Account>("account");

        var timeout = await Assert.ThrowsAsync<AskTimeoutException>(
            () => _network.Until(account.Ask(-1, TimeSpan.FromSeconds(5)), _limit));

        Assert.Contains(
            "/user/account: negative deposit of two lines (InvalidOperationException)",
            timeout.Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_Ask_of_a_mistyped_path_names_its_dead_letter()
    {
        var nobody = _network.CreateNode("a", Quiet).System.ActorSelection("/user/acount");

        var timeout = await Assert.ThrowsAsync<AskTimeoutException>(
            () => _network.Until(nobody.Ask(1, TimeSpan.FromSeconds(5)), _limit));

        Assert.Contains("a has a dead letter: Int32 to /user/acount", timeout.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_timeout_has_the_first_errors_the_members_the_last_events_and_the_seed_in_40_lines()
    {
        _network.CreateNode("member", $"{Quiet}, akka.actor.provider = cluster", _ => { });
        foreach (var number in Enumerable.Range(0, 12))
        {
            var system = _network.CreateNode($"node{number}", Quiet).System;
            for (var account = 0; account < 5; account++)
                system.ActorOf<Account>($"account{account}").Tell(-1);
        }
        _network.Pause("node0");

        var timeout = await Assert.ThrowsAsync<TimeoutException>(() => _network.Until(() => false, TimeSpan.FromSeconds(5)));

        var lines = timeout.Message.Split('\n');
        Assert.InRange(lines.Length, 20, 40);
        Assert.Contains("node0 logs an error in /user/account0", lines[2], StringComparison.Ordinal);
        Assert.Contains("  member sees member Up", lines);
        Assert.Contains("  node0 runs; it is paused or blocked", lines);
        Assert.EndsWith("node0 is paused", lines[^2], StringComparison.Ordinal);
        Assert.Equal("The seed is 7, and the time 5.000 s.", lines[^1]);
    }

    private sealed class Account : ReceiveActor
    {
        public Account() => Receive<int>(_ => throw new InvalidOperationException("negative deposit\nof two lines"));
    }

    private sealed class LateAsker : ReceiveActor, IWithTimers
    {
        public LateAsker(IActorRef target, TaskCompletionSource<Task> asked) =>
            Receive<string>(_ => asked.SetResult(target.Ask(0, _timeout)));

        public ITimerScheduler Timers { get; set; } = null!;

        protected override void PreStart() => Timers.StartSingleTimer("key", "now", TimeSpan.FromSeconds(1));
    }
}
