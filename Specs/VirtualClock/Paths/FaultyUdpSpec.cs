using ActorUdp.Remote;

namespace ActorUdp.Specs.VirtualClock.Paths;

/// <summary>A path only counts if it delivers data.</summary>
public sealed class FaultyUdpSpec
{
    private static int Seed => (int)SpecSeed.Value;

    [Theory]
    [InlineData("auto")]
    [InlineData("udp")]
    public async Task Datagrams_leave_singly_if_batches_are_dropped(string path)
    {
        await using var talk = new Conversation(Seed, Ms(1), settings: $"actor-udp.path = {path}");
        talk.Network.DropUdp(UdpFault.BatchesOf(2).Drops);

        await talk.Talk(seconds: 4, size: 5_000);

        await talk.AssertAnswered(Ms(500));
        Assert.Equal(RemotePath.Udp, talk.Path);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task One_warning_names_lost_batches_and_they_return_when_the_path_has_healed()
    {
        await using var talk = new Conversation(Seed, Ms(1));
        talk.Network.DropUdp(UdpFault.BatchesOf(2).Drops);
        await talk.Talk(seconds: 60, size: 5_000);
        Assert.Matches("batches.*batch-io", Assert.Single(talk.Warnings));

        talk.Network.DropUdp(null);
        await talk.Network.Advance(S(270));
        await talk.Talk(seconds: 25, size: 5_000);

        await AssertUsesBatches(talk);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Each_return_to_a_firewall_that_cuts_flows_waits_longer()
    {
        await using var talk = new Conversation(Seed, Ms(1));
        await talk.Talk(seconds: 1, size: 100);
        talk.Network.DropUdp(UdpFault.FlowsAfterDatagrams(8).Drops);
        await talk.Talk(seconds: 20, size: 100);

        var returns = 0;
        for (var request = 0; request < 600; request++)
        {
            var before = talk.Path;
            await talk.Talk(seconds: 0.1, size: 100);
            returns += before == RemotePath.Tcp && talk.Path != before ? 1 : 0;
        }

        Assert.InRange(returns, 1, 2);
        Assert.Contains("answers probes", Assert.Single(talk.Warnings), StringComparison.Ordinal);
        await talk.AssertAnswered(S(2));
        talk.Network.DropUdp(null);
        await talk.Network.Until(() => talk.Path == RemotePath.Udp, S(300));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("loss", 1)]
    [InlineData("loss", 100)]
    [InlineData("full link", 1)]
    [InlineData("full link", 100)]
    [InlineData("pauses", 1)]
    [InlineData("pauses", 100)]
    [InlineData("loss", 100, true)]
    [InlineData("full link", 1, true)]
    [InlineData("pauses", 1, true)]
    public async Task Loss_congestion_and_pauses_are_no_faulty_path(string trouble, int rtt, bool isCallerHidden = false)
    {
        await using var talk = new Conversation(Seed, Ms(rtt));
        if (isCallerHidden)
            talk.Network.CreateNat("a");
        await talk.Talk(seconds: 2, size: 100);
        if (trouble == "loss")
            talk.Network.Everywhere().Lose(0.05);
        if (trouble == "full link")
            talk.Network.Everywhere().Throttle(bytesPerSecond: 100_000, queue: 15_000);

        for (var round = 0; round < 5; round++)
        {
            if (trouble == "pauses")
                talk.Network.Pause("b");
            await talk.Talk(seconds: 3, size: 12_000);
            talk.Network.Resume("b");
            await talk.Talk(seconds: 1, size: 12_000);
        }

        // A backlog may have begun a try of TCP, and the simulated one doesn't slow down at a loss.
        await talk.Network.Until(() => !TcpPath.IsTried(talk.Network["a"].System), S(30));
        await AssertUsesBatches(talk);
        Assert.DoesNotContain(talk.Warnings, warning => !warning.Contains("have waited for seconds", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_pause_leaves_no_connection_over_TCP()
    {
        await using var talk = new Conversation(Seed, Ms(1));
        await talk.Talk(seconds: 1, size: 100);
        talk.Network.Pause("b");
        await talk.Talk(seconds: 1, size: 100);
        talk.Network.Resume("b");
        await talk.AssertAnswered(S(5));

        await AssertHasNoTcp(talk);
    }

    [Fact]
    public async Task Nor_does_the_pause_of_a_client_without_an_open_port()
    {
        await using var talk = new Conversation(Seed, Ms(1));
        talk.Network.CreateNat("a");
        await talk.Talk(seconds: 1, size: 100);
        await talk.Send(size: 5_000);
        await talk.Network.Until(() => talk.Received == 11, S(1));
        talk.Network.Pause("a");
        await talk.Network.Advance(S(3));
        talk.Network.Resume("a");
        await talk.AssertAnswered(S(5));

        await AssertHasNoTcp(talk);
    }

    [Fact]
    public async Task A_far_node_without_ActorUdp_gets_answers_after_its_line_has_stalled()
    {
        await using var talk = new Conversation(Seed, Ms(200), isCallerAkkaAlone: true);
        List<Task> answers = [await talk.Ask()];
        await talk.Network.Until(() => talk.Received > 0, S(5));
        talk.Network.Pause("a");

        for (var request = 0; request < 300; request++)
        {
            if (request == 125)
                talk.Network.Resume("a");
            answers.Add(await talk.Ask());
            await talk.Network.Advance(Ms(20));
        }

        Assert.Equal(0, answers[..250].Count(answer => !answer.IsCompletedSuccessfully));
    }

    // The fault begins after so many half round trips. It stops a handshake, or leads to a flow with the same fault.
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true, 6, 1_163, "b")]
    [InlineData(true, 16, 0, "a")]
    [InlineData(false, 8, 0, "a")]
    public async Task A_fault_that_begins_within_the_handshakes_leads_to_TCP(bool usesTls, int begins, int size, string spared)
    {
        await using var talk = new Conversation(Seed, Ms(300), usesTls);
        talk.Network.DropUdp(sent => sent.Size > size && sent.From != spared && talk.Network.Elapsed >= Ms(150 * begins));

        await talk.Send(size: 10_000);

        await talk.AssertAnswered(S(2) + (20 * Ms(300)));
    }

    // TCP is late, as on a busy machine, so node a first takes the flow of node b.
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task TCP_replaces_a_flow_that_has_the_same_fault(bool usesTls)
    {
        await using var talk = new Conversation(Seed, Ms(1), usesTls);
        await talk.Talk(seconds: 2, size: 100);
        talk.Network.DropUdp(UdpFault.Above(1_000).Drops);
        talk.Network.NameServer.Delay = S(1);

        await talk.Talk(seconds: 5, size: 5_000);

        await talk.AssertAnswered(S(4));
    }

    // From the start, the Hello over the flow is too large. Later, only answers are.
    [Theory]
    [InlineData(false, 0)]
    [InlineData(false, 3)]
    [InlineData(true, 3)]
    public async Task A_client_without_an_open_port_opens_TCP_if_only_its_answers_are_dropped(bool usesTls, int begins)
    {
        await using var talk = new Conversation(Seed, Ms(1), usesTls);
        talk.Network.CreateNat("a");
        await talk.Talk(begins, size: 100);
        talk.Network.DropUdp(sent => sent is { To: "a", Size: > 1_000 });

        await talk.Talk(seconds: 3, size: 5_000);

        Assert.Equal(RemotePath.Tcp, talk.Path);
        await talk.AssertAnswered(S(2));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_same_holds_for_a_node_whose_port_has_closed()
    {
        await using var talk = new Conversation(Seed, Ms(1));
        await talk.Talk(seconds: 1, size: 100);
        talk.Network.CreateNat("a");
        await talk.Talk(seconds: 12, size: 100);
        talk.Network.DropUdp(sent => sent is { To: "a", Size: > 1_000 });

        await talk.Talk(seconds: 20, size: 5_000);

        Assert.Equal(330, talk.Received);
        await talk.AssertAnswered(S(6));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_client_that_may_not_use_TCP_still_sends_while_its_answers_are_dropped()
    {
        await using var talk = new Conversation(Seed, Ms(1), settings: "actor-udp.path = udp");
        talk.Network.CreateNat("a");
        await talk.Talk(seconds: 1, size: 100);
        talk.Network.DropUdp(sent => sent is { To: "a", Size: > 1_000 });

        await talk.Talk(seconds: 10, size: 5_000);

        Assert.Equal(110, talk.Received);
        talk.Network.DropUdp(null);
        await talk.AssertAnswered(S(15));
    }

    [Fact]
    public async Task A_refusal_says_nothing_about_a_message_just_before_the_end_of_the_wait()
    {
        await using var talk = new Conversation(Seed, Ms(1));
        await talk.Network.Crash("b");
        await talk.Send(size: 100);
        await talk.Network.Advance(S(4.95));
        await talk.Restart("b");

        await talk.Send(size: 100);

        await talk.Network.Advance(S(3));
        Assert.Contains(1, talk.Answered);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("auto")]
    [InlineData("udp")]
    [InlineData("tcp")]
    public async Task A_refusal_says_nothing_about_a_burst_after_the_restart(string path)
    {
        await using var talk = new Conversation(Seed, Ms(1), settings: $"actor-udp.path = {path}");
        await talk.Talk(seconds: 1, size: 100);
        await talk.Network.Crash("b");
        await talk.Send(size: 100);
        await talk.Network.Advance(S(8.3));
        await talk.Restart("b");

        await talk.Send(size: 100_000, count: 200);

        await talk.Network.Advance(S(10));
        Assert.Equal(Enumerable.Range(11, 200), talk.Answered.Where(number => number > 10));
    }

    // An open connection would carry Akka's heartbeats.
    private static async Task AssertHasNoTcp(Conversation talk)
    {
        var overUdp = 0;
        talk.Network.DropUdp(sent =>
        {
            overUdp += sent.From == "a" ? 1 : 0;
            return false;
        });
        var before = talk.Network.Traffic("a", "b").Offered;
        await talk.Network.Advance(S(20));

        Assert.Equal(overUdp, talk.Network.Traffic("a", "b").Offered - before);
    }

    private static async Task AssertUsesBatches(Conversation talk)
    {
        var batched = 0;
        talk.Network.DropUdp(sent =>
        {
            batched += sent is { From: "a", BatchLength: > 1 } ? 1 : 0;
            return false;
        });
        await talk.Talk(seconds: 2, size: 5_000);
        Assert.Equal(RemotePath.Udp, talk.Path);
        Assert.NotEqual(0, batched);
    }

    private static TimeSpan Ms(double milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static TimeSpan S(double seconds) => TimeSpan.FromSeconds(seconds);
}
