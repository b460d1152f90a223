using System.Diagnostics;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Actor.Internal;
using Xunit.Sdk;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>The limits of a test that only see virtual time if its code is rewritten.</summary>
public sealed class RewrittenLimitSpec : Akka.TestKit.Xunit2.TestKit
{
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(2);

    private readonly SimulatedNetwork _network = new(seed: 7, SimulatedTime.Virtual, TimeSpan.FromMinutes(3));

    // Akka's TestKit leaves its actor on this thread, where it would become the sender in other specs.
    public RewrittenLimitSpec() => InternalCurrentActorCellKeeper.Current = null;

    [Fact]
    public Task Within_also_counts_virtual_time_for_its_minimum() => WithinAsync(_limit, 2 * _limit, async () =>
    {
        await _network.Advance(1.5 * _limit);
        Assert.InRange(Remaining, TimeSpan.Zero, 0.5 * _limit + TimeSpan.FromSeconds(1));
    });

    [Fact]
    public Task AwaitAssert_gives_up_when_its_time_is_up() => Assert.ThrowsAnyAsync<XunitException>(() => AwaitAssertAsync(
        async () =>
        {
            await _network.Advance(0.6 * _limit);
            Assert.True(_network.Elapsed > 2 * _limit);
        },
        _limit));

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_condition_is_checked_while_virtual_time_passes()
    {
        await AwaitConditionAsync(() => _network.Elapsed > TimeSpan.FromSeconds(0.1), _limit, TimeSpan.FromSeconds(0.1));

        Assert.Equal(TimeSpan.FromSeconds(0.2), _network.Elapsed);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_condition_does_not_wait_for_its_pauses_in_real_time()
    {
        var pause = TimeSpan.FromSeconds(20);
        var began = TimeProvider.System.GetTimestamp();

        await AwaitAssertAsync(() => Assert.True(_network.Elapsed >= 3 * pause), _limit, pause);

        Assert.Equal(3 * pause, _network.Elapsed);
        Assert.InRange(TimeProvider.System.GetElapsedTime(began), TimeSpan.Zero, 2.9 * pause);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public Task A_condition_that_depends_on_a_real_thread_gets_real_time_which_is_all_that_Within_counts() =>
        WithinAsync(_limit, async () =>
        {
            var checksAtTheLimit = 0;

            await AwaitConditionAsync(() => _network.Elapsed == 2 * _limit && ++checksAtTheLimit > 2, 2 * _limit, _limit);
        });

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_condition_fails_if_it_only_holds_after_its_limit()
    {
        var limit = TimeSpan.FromSeconds(0.5);

        await Assert.ThrowsAnyAsync<XunitException>(() => AwaitAssertAsync(() => Assert.True(_network.Elapsed > limit), limit));
    }

    [Fact]
    public async Task A_stopwatch_that_virtual_time_has_outrun_causes_a_warning()
    {
        var watch = Stopwatch.StartNew();
        await _network.Advance(TimeSpan.FromHours(1));

        Assert.InRange(watch.Elapsed, TimeSpan.Zero, _limit);
        Assert.Contains($"Stopwatch in {typeof(RewrittenLimitSpec)}", Assert.Single(_network.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_thread_that_blocks_gives_up_in_virtual_time()
    {
        var answer = _network.CreateNode("a").System.ActorOf(Props.Empty).Ask("never");
        var hasAnswer = true;
        var thread = new Thread(() => hasAnswer = answer.Wait(_limit));
        thread.Start();

        // The thread begins its wait at some real time, and so in one of these calls.
        var watch = TimeProvider.System.GetTimestamp();
        while (!thread.Join(1))
            await _network.Advance(_limit);

        Assert.False(hasAnswer);
        Assert.InRange(TimeProvider.System.GetElapsedTime(watch), TimeSpan.Zero, 0.9 * _limit);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("b:4053", "")]
    [InlineData("shop.example:4053", "hostname = shop.example")]
    [InlineData("localhost:8081", "hostname = localhost, port = 8081")]
    public async Task A_selection_may_use_the_address_that_a_node_has_in_production(string address, string settings)
    {
        const string Hocon = "akka { actor.provider = remote, remote.dot-netty.tcp.port = 4053 }\n";
        var a = _network.CreateNode("a", Hocon, _ => { });
        _network.CreateNode("b", $"{Hocon}akka.remote.dot-netty.tcp {{ {settings} }}", _ => { });

        var found = await _network.Until(a.System.ActorSelection($"akka.tcp://b@{address}/user").ResolveOne(_limit), _limit);

        Assert.Equal("akka.tcp://b@b:9000/user", $"{found.Path}");
    }

    protected override void AfterAll()
    {
        _network.Dispose();
        base.AfterAll();
    }
}
