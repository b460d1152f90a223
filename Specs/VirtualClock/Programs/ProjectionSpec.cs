using ActorUdp.Specs.VirtualClock.Payments;
using ActorUdp.TestKit;
using Votes;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Programs;

/// <summary>The search on whole programs, with faults on all nodes. It runs alone, because it checks that seeds repeat.</summary>
[Collection(nameof(PaymentSpec))]
[Trait("Category", "Slow")]
public sealed class ProjectionSpec
{
    private static readonly TimeSpan _minute = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task The_search_finds_a_projection_that_stores_its_offset_first_and_the_seed_repeats()
    {
        var found = await Assert.ThrowsAsync<FaultSearchException>(
            () => FaultSearch.RunThorough(network => Work(network, storesOffsetFirst: true), seeds: 10));

        Assert.Contains("The projection has counted", found.Message, StringComparison.Ordinal);
        Assert.False(found.Message.Contains("Warning:", StringComparison.Ordinal), found.Message);
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_search_finds_nothing_in_the_corrected_one(bool akkaAlone)
    {
        var seeds = Setting("ACTORUDP_SEARCH_SEEDS", usual: 1);
        var first = Setting("ACTORUDP_SEARCH_FIRST", usual: 1);

        Assert.Empty(await FaultSearch.RunThorough(network => Work(network, storesOffsetFirst: false), seeds, first, akkaAlone));
    }

    private static async Task Work(SimulatedNetwork network, bool storesOffsetFirst)
    {
        network.CreateDatabase();
        network.CreateProgram<PollsController>("web");
        foreach (var name in new[] { "a", "b" })
            network.CreateProgram<Poll>(name, program => program.Settings["StoresOffsetFirst"] = $"{storesOffsetFirst}");
        using var http = network.CreateLoadBalancer();
        var isOpen = true;
        var votes = 0;
        var voters = network.RunClient(async () =>
        {
            for (; isOpen; votes++)
                await Vote(http, votes);
        });

        await network.CauseRandomFaults();
        isOpen = false;
        await network.Until(() => voters.IsCompleted, 5 * _minute);
        await voters;
        await network.Advance(_minute);

        var counted = await network.Until(http.GetFromJsonAsync<int>("polls/tea"), _minute);
        Assert.True(votes == counted, $"The projection has counted {counted} of {votes} votes.");
    }

    private static async Task Vote(HttpClient http, int voter)
    {
        while (true)
        {
            await Task.Delay(1000);
            try
            {
                (await http.PostAsJsonAsync("polls/tea", voter)).EnsureSuccessStatusCode();
                return;
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                // The voter tries again.
            }
        }
    }
}
