using System.Diagnostics;
using System.Globalization;
using ActorUdp.TestKit;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace ActorUdp.Specs.Applications.Bank;

/// <summary>
/// The search finds the bank's mistakes, and nothing else. For a long run, set ACTORUDP_SEARCH_SEEDS to the number of seeds
/// without a mistake, and ACTORUDP_SEARCH_REPEATS to how often a failing seed runs again.
/// </summary>
[Trait("Category", "Slow")]
public sealed class BankSpec(ITestOutputHelper output)
{
    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(Mistake.ReplyBeforeStoring, "was confirmed, but isn't stored")]
    [InlineData(Mistake.NoRepetition, "was never booked")]
    [InlineData(Mistake.CoordinatorInMemory, @"/account-\d ran twice")]
    public async Task The_search_finds_a_mistake_and_its_seed_repeats_the_story(Mistake mistake, string problem)
    {
        var watch = Stopwatch.StartNew();
        var found = await Search(seeds: 30, first: 1);
        output.WriteLine($"Found after {watch.Elapsed.TotalSeconds:0.0} s. {found.Message}");

        Assert.Matches(problem, found.Message.Split('\n')[0]);
        for (var i = 0; i < Setting("ACTORUDP_SEARCH_REPEATS", usual: 1); i++)
            Assert.Equal(found.Message, (await Search(seeds: 1, found.Seed)).Message);

        Task<FaultSearchException> Search(int seeds, int first) =>
            Assert.ThrowsAsync<FaultSearchException>(() => FaultSearch.Run(network => Work(network, mistake), seeds, first));
    }

    [Fact]
    [Trait("Runs", "Audit")]
    public Task The_search_finds_nothing_without_a_mistake() =>
        FaultSearch.Run(network => Work(network, Mistake.None), Setting("ACTORUDP_SEARCH_SEEDS", usual: 3));

    private static int Setting(string name, int usual) =>
        Environment.GetEnvironmentVariable(name) is { } value ? int.Parse(value, CultureInfo.InvariantCulture) : usual;

    private static async Task Work(SimulatedNetwork network, Mistake mistake)
    {
        var database = network.CreateDatabase();
        database.Delay = TimeSpan.FromMilliseconds(300);
        foreach (var name in new[] { "a", "b", "c" })
            network.CreateHost(name, services => services.AddBank(mistake));
        await network.Advance(TimeSpan.FromSeconds(10));

        List<(Deposit Deposit, bool IsConfirmed)> results = [];
        var isOpen = true;
        var customers = network["c"].Run(() => Task.WhenAll(Enumerable.Range(0, BankApplication.Accounts).Select(Pay)));
        await network.CauseRandomFaults(["a", "b"]);
        isOpen = false;
        await network.Until(customers, TimeSpan.FromMinutes(5));
        await network.Advance(TimeSpan.FromSeconds(10));

        Assert.NotEmpty(results);
        foreach (var (deposit, isConfirmed) in results)
        {
            var count = database.Events(deposit.Account).Count(deposit.Equals);
            Assert.True(count > 0, $"{deposit} {(isConfirmed ? "was confirmed, but isn't stored" : "was never booked")}.");
            Assert.True(count == 1, $"{deposit} is stored {count} times.");
        }

        async Task Pay(int account)
        {
            var teller = network["c"].Services.GetRequiredService<Teller>();
            for (var number = 0; isOpen; number++)
            {
                var deposit = new Deposit($"account-{account}", number);
                results.Add((deposit, await teller.Book(deposit)));
                await Task.Delay(TimeSpan.FromMilliseconds(700 + (70 * account)), network.Clock);
            }
        }
    }
}
