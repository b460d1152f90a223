// The first example of docs/reference/testkit.md. DocumentSpec in Specs/TestKit compares the two.
using ActorUdp.TestKit;

namespace ActorUdp.Specs.VirtualClock.Programs;

[Trait("Category", "Slow")]
[Trait("Runs", "Audit")]
// <example>
public sealed class VotesSpec
{
    [Fact]
    public Task Each_vote_counts_once() => FaultSearch.RunThorough(seeds: 2, test: async network =>
    {
        network.CreateDatabase();
        network.CreateProgram<Votes.PollsController>("web"); // Any type of that program.
        network.CreateProgram<Votes.Poll>("worker1");
        network.CreateProgram<Votes.Poll>("worker2");
        var http = network.CreateLoadBalancer();
        var voters = network.RunClient(async () =>
        {
            for (var voter = 0; voter < 100; await Task.Delay(1000))
            {
                if ((await http.PostAsJsonAsync("polls/tea", voter)).IsSuccessStatusCode)
                    voter++;
            }
        });

        await network.CauseRandomFaults(["worker1", "worker2"]);
        await network.Until(voters, TimeSpan.FromMinutes(10));
        await network.Advance(TimeSpan.FromMinutes(1)); // The projection catches up.

        Assert.Equal("100", await network.Until(http.GetStringAsync("polls/tea"), TimeSpan.FromMinutes(1)));
    });
}
// </example>
