using ActorUdp.Remote;
using ActorUdp.TestKit;
using Akka.Actor;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>Simulated nodes use TCP and their sockets as real ones do.</summary>
public sealed class ShippedCodeSpec
{
    private const string OverTcp = "actor-udp.path = tcp\n";
    private const string TunedDotNetty = "akka.remote.dot-netty.tcp.enable-pooling = false";

    private static readonly TimeSpan _rtt = TimeSpan.FromMilliseconds(10);

    private static int Seed => (int)SpecSeed.Value;

    [Theory]
    [InlineData("", false, true)]
    [InlineData("", true, true)]
    [InlineData(TunedDotNetty, false, false)]
    public async Task Batches_carry_the_datagrams_over_TCP(string settings, bool usesTls, bool replacesDotNetty)
    {
        await using var talk = new Conversation(Seed, _rtt, usesTls, settings);
        talk.Network.BlockUdp("b");

        await talk.Send(size: 50_000, count: 10);

        await talk.AssertAnswered(TimeSpan.FromSeconds(5));
        foreach (var node in talk.Network.Nodes)
        {
            Assert.Equal(replacesDotNetty, TcpPath.IsOwn(node.System));
            Assert.InRange(TcpPath.BytesInBatches(node.System), 500_000, 600_000);
        }
        Assert.Empty(talk.Network.Warnings);
    }

    // DotNetty has threads of its own. ActorUdp's transport needs the thread pool.
    [Theory]
    [InlineData("", true, false)]
    [InlineData("", false, false)]
    [InlineData(TunedDotNetty, true, false)]
    [InlineData(TunedDotNetty, false, true)]
    public async Task A_node_only_reads_batches_while_their_threads_run(string settings, bool isPaused, bool reads)
    {
        await using var talk = new Conversation(Seed, _rtt, settings: OverTcp + settings);
        var counters = talk.Network["b"].Udp.Counters;
        await talk.Talk(seconds: 1, size: 100);
        if (isPaused)
            talk.Network.Pause("b");
        else
            talk.Network.Block("b");
        var before = counters.DatagramsReceived;

        await talk.Talk(seconds: 1, size: 5_000);

        Assert.Equal(reads, counters.DatagramsReceived > before);
        talk.Network.Resume("b");
        await talk.AssertAnswered(TimeSpan.FromSeconds(2));
    }

    [Theory]
    [InlineData("", false, true)]
    [InlineData("actor-udp.batch-io = off", false, false)]
    [InlineData("", true, false)]
    public async Task A_socket_only_has_batches_if_setting_and_system_allow_them(string settings, bool isWindows, bool hasBatches)
    {
        await using var talk = new Conversation(Seed, _rtt, settings: settings, prepare: network =>
        {
            if (isWindows)
                network.RemoveBatches("a");
        });
        var longest = 0;
        talk.Network.DropUdp(sent =>
        {
            longest = Math.Max(longest, sent.From == "a" ? sent.BatchLength : 0);
            return false;
        });

        await talk.Talk(seconds: 1, size: 10_000);

        await talk.AssertAnswered(TimeSpan.FromSeconds(1));
        Assert.Equal(RemotePath.Udp, talk.Path);
        Assert.Equal(hasBatches, longest > 1);
    }

    [Theory]
    [InlineData("")]
    [InlineData(TunedDotNetty)]
    public async Task A_seed_repeats_a_run_over_TCP_with_its_pauses_resets_and_crashes(string settings)
    {
        // The search runs its first seed twice, and warns if the runs differ.
        var warnings = await FaultSearch.RunThorough(seeds: 1, firstSeed: Seed, test: async network =>
        {
            var config = $"akka {{ actor.provider = remote, loggers = [] }}\n{OverTcp}{settings}";
            var system = network.CreateNode("a", config).System;
            network.CreateNode("b", config);
            await Resolve();
            network.Pause("b");
            await Resolve(meanwhile: () => network.Resume("b"));
            await Resolve(meanwhile: () => network.ResetTcp("b"));
            await network.Restart("b");
            await network.Advance(TimeSpan.FromSeconds(10));
            await Resolve();

            async Task Resolve(Action? meanwhile = null)
            {
                Task answer = null!;
                var guardian = system.ActorSelection("akka.tcp://b@b:9000/user");
                await network.AtOnce(() => answer = guardian.Ask(new Identify(new byte[20_000])));
                await network.Advance(TimeSpan.FromMicroseconds(150));
                meanwhile?.Invoke();
                await network.Until(() => answer.IsCompletedSuccessfully, TimeSpan.FromSeconds(30));
            }
        });

        Assert.Empty(warnings);
    }
}
