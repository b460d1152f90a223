using System.Diagnostics;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Hosting;
using Xunit.Abstractions;
using static ActorUdp.Specs.VirtualClock.SearchSettings;

namespace ActorUdp.Specs.VirtualClock.Payments;

/// <summary>
/// The thorough search finds seven ordinary mistakes, and nothing else. ACTORUDP_SEARCH_SEEDS sets the number of seeds without a
/// mistake, and ACTORUDP_SEARCH_FIRST the first seed. ACTORUDP_SEARCH_REPEATS says how often a failing seed runs again.
/// </summary>
/// <remarks>Other specs could hold a lock of the process for so long that an actor counts as blocked.</remarks>
[CollectionDefinition(nameof(PaymentSpec), DisableParallelization = true)]
[Collection(nameof(PaymentSpec))]
[Trait("Category", "Slow")]
public sealed class PaymentSpec(ITestOutputHelper output)
{
    private static readonly string[] _customers = ["ann", "bob", "cy"];
    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(5);

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(Mistake.SnapshotLacksField, "has the total")]
    [InlineData(Mistake.NoOutbox, "has no receipt")]
    [InlineData(Mistake.ReplyBeforeStoring, "is charged 0 times")]
    [InlineData(Mistake.RequestsForgotten, "is charged [2-9] times")]
    [InlineData(Mistake.TwoWrites, "isn't taxed")]
    [InlineData(Mistake.FailureTakenAsNotStored, "was refused, but is charged")]
    [InlineData(Mistake.ChildrenInOrder, "has the wrong price")]
    public async Task The_search_finds_a_mistake_and_its_seed_repeats_the_story(Mistake mistake, string problem)
    {
        var watch = Stopwatch.StartNew();
        var found = await Search(seeds: 10, Setting("ACTORUDP_SEARCH_FIRST", usual: 1));
        output.WriteLine($"Found after {watch.Elapsed.TotalSeconds:0.0} s. {found.Message}");

        Assert.Matches(problem, found.Message.Split('\n')[0]);

        // The search has run the seed twice, and would warn of a difference.
        Assert.DoesNotContain("Warning:", found.Message, StringComparison.Ordinal);
        for (var i = 0; i < Setting("ACTORUDP_SEARCH_REPEATS", usual: 0); i++)
            Assert.Equal(found.Message, (await Search(seeds: 1, found.Seed)).Message);

        Task<FaultSearchException> Search(int seeds, int first) =>
            Assert.ThrowsAsync<FaultSearchException>(
                () => FaultSearch.RunThorough(network => Work(network, mistake), seeds, first));
    }

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_search_finds_nothing_without_a_mistake(bool akkaAlone)
    {
        var seeds = Setting("ACTORUDP_SEARCH_SEEDS", usual: 3);
        var first = Setting("ACTORUDP_SEARCH_FIRST", usual: 1);

        Assert.Empty(await FaultSearch.RunThorough(network => Work(network, Mistake.None), seeds, first, akkaAlone));
    }

    private static async Task Work(SimulatedNetwork network, Mistake mistake)
    {
        var database = network.CreateDatabase();
        foreach (var name in new[] { "a", "b", "c" })
            network.CreateHost(name, services => services.AddPayments(mistake));
        var client = network["c"];
        var wallets = ActorRegistry.For(client.System).Get<Wallet>();

        List<(Pay Pay, bool IsPaid)> results = [];
        Dictionary<string, int> totals = [];
        var isOpen = true;
        var customers = client.Run(() => Task.WhenAll(_customers.Select(Shop)));
        await network.CauseRandomFaults(["a", "b"]);
        isOpen = false;
        await network.Until(customers, _limit);
        await network.Advance(TimeSpan.FromSeconds(15));

        Assert.NotEmpty(results);
        foreach (var customer in _customers)
            Check(database, customer, results.Where(result => result.Pay.Customer == customer), totals[customer]);

        async Task Shop(string customer)
        {
            for (var number = 0; isOpen; number++)
            {
                var pay = await client.System.ActorOf(Props.Create<Checkout>(mistake)).Ask<Pay>(new Pay(customer, number, 0, 0));
                results.Add((pay, (await AskUntilAnswered<Outcome>(wallets, pay)).IsPaid));
                await Task.Delay(Random.Shared.Next(500, 1500));
            }
            totals[customer] = await AskUntilAnswered<int>(wallets, new GetTotal(customer));
        }
    }

    private static async Task<T> AskUntilAnswered<T>(IActorRef wallets, Request request)
    {
        while (true)
        {
            try
            {
                return await wallets.Ask<T>(request, TimeSpan.FromSeconds(5));
            }
            catch (AskTimeoutException)
            {
                // The request or its answer may be lost.
            }
        }
    }

    private static void Check(SimulatedDatabase database, string customer, IEnumerable<(Pay Pay, bool IsPaid)> results, int total)
    {
        var events = database.Events($"wallet-{customer}");
        var receipts = database.Events($"mailer-{customer}");
        foreach (var (pay, isPaid) in results)
        {
            var charges = events.OfType<Charged>().Count(charged => charged.Number == pay.Number);
            Assert.True(pay.Net == PaymentService.Net, $"{pay} has the wrong price.");
            Assert.True(isPaid || charges == 0, $"{pay} was refused, but is charged.");
            if (!isPaid)
                continue;
            Assert.True(charges == 1, $"{pay} is charged {charges} times.");
            Assert.True(events.Contains(new Taxed(pay.Number, pay.Tax)), $"{pay} isn't taxed.");
            Assert.True(receipts.Contains(new Mailed(pay.Number)), $"{pay} has no receipt.");
        }
        var stored = events.OfType<Charged>().Sum(charged => charged.Net) + events.OfType<Taxed>().Sum(taxed => taxed.Tax);
        Assert.True(total == stored, $"{customer} has the total {total}, but has paid {stored}.");
    }
}
