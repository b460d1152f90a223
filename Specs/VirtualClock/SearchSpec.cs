using System.Runtime.CompilerServices;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>What a search reports, and what it leaves behind.</summary>
public sealed class SearchSpec : NetworkSpec
{
    [Theory]
    [InlineData(nameof(Sleep), "sleeps in real time")]
    [InlineData(nameof(StartThread), "starts a real thread")]
    [InlineData(nameof(AwaitRealWork), "runs on a real thread")]
    [InlineData(nameof(ReadFile), "waits for real I/O")]
    public async Task Code_that_escapes_is_named_in_the_report(string method, string what)
    {
        var found = await Assert.ThrowsAsync<FaultSearchException>(() => FaultSearch.Run(Test, seeds: 1));

        var place = $"{typeof(SearchSpec).FullName}.{method}";
        Assert.Contains(
            $"\nWarning: A node's code {what}, outside the simulation, in {place}", found.Message, StringComparison.Ordinal);

        async Task Test(SimulatedNetwork network)
        {
            var work = Task.CompletedTask;
            var node = network.CreateNode("a");
            await network.AtOnce(() => node.System.ActorOf(Starter.Of(() => work = method switch
            {
                nameof(Sleep) => Sleep(),
                nameof(StartThread) => StartThread(),
                nameof(ReadFile) => ReadFile(),
                _ => AwaitRealWork(),
            })));
            await work.WaitAsync(Limit);
            Assert.Fail("The test fails.");
        }
    }

    [Fact]
    public async Task The_search_says_if_two_runs_of_a_seed_differ()
    {
        var runs = 0;
        var warnings = await FaultSearch.RunThorough(
            network =>
            {
                var node = network.CreateHost("a", services => services.AddAkka("app", _ => { }));
                var delay = S(4 + runs++);
                return network.Until(node.Run(() => Task.Delay(delay)), Limit);
            },
            seeds: 2);

        Assert.StartsWith("Seed 1 doesn't repeat: two runs differ after 4 s", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Equal(3, runs);
    }

    [Fact]
    public async Task The_report_has_the_first_error_of_each_actor()
    {
        var found = await Assert.ThrowsAsync<FaultSearchException>(() => FaultSearch.Run(Test, seeds: 1));

        Assert.Contains("a logs an error in /user/cause: error 7", found.Message, StringComparison.Ordinal);
        Assert.Contains("Not shown: 4 further errors.", found.Message, StringComparison.Ordinal);

        static async Task Test(SimulatedNetwork network)
        {
            var system = network.CreateNode("a", "akka.loggers = []").System;
            var noisy = system.ActorOf<Failing>("noisy");
            var cause = system.ActorOf<Failing>("cause");
            for (var number = 1; number <= 8; number++)
                await network.AtOnce(() => (number < 7 ? noisy : cause).Tell($"error {number}"));
            Assert.Fail("The test fails.");
        }
    }

    [Fact]
    public async Task A_thorough_network_draws_the_order_of_actors_but_keeps_that_of_each_sender()
    {
        var order = await Order(seed: 1, isThorough: true);

        Assert.Equal(order, await Order(seed: 1, isThorough: true));
        Assert.NotEqual(order, await Order(seed: 2, isThorough: true));
        Assert.Equal(await Order(seed: 1, isThorough: false), await Order(seed: 2, isThorough: false));
        Assert.All(order.GroupBy(note => note[0]), notes => Assert.Equal(notes.Order(StringComparer.Ordinal), notes));
        Assert.Throws<InvalidOperationException>(() => new SimulatedNetwork { IsThorough = true });

        static async Task<List<string>> Order(int seed, bool isThorough)
        {
            await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual) { IsThorough = isThorough };
            var system = network.CreateNode("a").System;
            List<string> notes = [];
            await network.AtOnce(() =>
            {
                foreach (var name in "xyz")
                {
                    var actor = system.ActorOf(Props.Create<Noting>(notes));
                    for (var number = 0; number < 10; number++)
                        actor.Tell($"{name}{number}");
                }
            });
            return notes;
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public async Task A_finished_seed_leaves_no_network_in_memory(bool hasProgram)
    {
        List<WeakReference> networks = [];
        await FaultSearch.Run(
            network =>
            {
                networks.Add(new(network));
                if (hasProgram)
                    network.CreateProgram<Votes.PollsController>("web");
                foreach (var name in new[] { "a", "b" })
                {
                    network.CreateHost(
                        name, services => services.AddAkka("app", akka => akka.WithRemoting("127.0.0.1", 0).WithClustering()));
                }
                return network.Advance(S(5));
            },
            seeds: 9);
        GC.GetTotalMemory(forceFullCollection: true);

        // Threads and stack frames may still refer to the latest ones.
        Assert.InRange(networks.Count(network => network.IsAlive), 0, 3);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Task Sleep()
    {
        Thread.Sleep(1);
        return Task.CompletedTask;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Task StartThread()
    {
        new Thread(() => { }).Start();
        return Task.CompletedTask;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Task ReadFile() => File.OpenRead(typeof(SearchSpec).Assembly.Location).CopyToAsync(Stream.Null);

    private static async Task AwaitRealWork() => await Task.Yield();

    private sealed class Failing : UntypedActor
    {
        protected override void OnReceive(object message) => throw new IOException((string)message);
    }

    private sealed class Noting(List<string> notes) : UntypedActor
    {
        protected override void OnReceive(object message) => notes.Add((string)message);
    }
}
