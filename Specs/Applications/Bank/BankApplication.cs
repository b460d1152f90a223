using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Specs.Applications.Bank;

/// <summary>What is wrong with the bank. Without faults, none of these does any harm.</summary>
public enum Mistake { None, ReplyBeforeStoring, NoRepetition, CoordinatorInMemory }

/// <summary>A small application with sharding and persistence, in which a mistake can be planted.</summary>
internal static class BankApplication
{
    public const int Accounts = 6;

    public static void AddBank(this IServiceCollection services, Mistake mistake) => services
        .AddSingleton(all => new Teller(all.GetRequiredService<IRequiredActor<Account>>(), mistake))
        .AddAkka("bank", akka => akka
            .AddHocon("akka { loggers = [], persistence.journal.plugin = akka.persistence.journal.sql }", HoconAddMode.Prepend)
            .WithRemoting("127.0.0.1", 4053)
            .WithClustering()
            .WithActorUdp()
            .WithShardRegion<Account>(
                "accounts",
                id => Props.Create<Account>(id, mistake),
                HashCodeMessageExtractor.Create(10, message => (message as Request)?.Account),
                mistake == Mistake.CoordinatorInMemory
                    ? new ShardOptions { JournalPluginId = "akka.persistence.journal.inmem" }
                    : new ShardOptions { StateStoreMode = StateStoreMode.DData }))
        .AddHostedService<Auditor>();
}

internal abstract record Request(string Account);

internal sealed record Deposit(string Account, int Number) : Request(Account);

internal sealed record Audit(string Account) : Request(Account);

/// <summary>Makes each node use the accounts, as it would behind a load balancer.</summary>
internal sealed class Auditor(IRequiredActor<Account> accounts, TimeProvider clock) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var region = await accounts.GetAsync(stoppingToken);
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(3), clock);
        for (var turn = 0; await timer.WaitForNextTickAsync(stoppingToken); turn++)
            region.Tell(new Audit($"account-{turn % BankApplication.Accounts}"));
    }
}

internal sealed class Account : ReceivePersistentActor
{
    private readonly HashSet<int> _numbers = [];

    public Account(string id, Mistake mistake)
    {
        PersistenceId = id;
        Recover<Deposit>(deposit => { _numbers.Add(deposit.Number); });
        Command<Audit>(_ => Sender.Tell(_numbers.Count));
        Command<Deposit>(deposit =>
        {
            var isNew = _numbers.Add(deposit.Number);
            if (!isNew || mistake == Mistake.ReplyBeforeStoring)
                Sender.Tell(deposit);
            if (isNew)
                Persist(deposit, stored => Sender.Tell(stored));
        });
    }

    public override string PersistenceId { get; }
}

internal sealed class Teller(IRequiredActor<Account> accounts, Mistake mistake)
{
    /// <returns>Whether the account has confirmed the deposit.</returns>
    public async Task<bool> Book(Deposit deposit)
    {
        do
        {
            try
            {
                return await (await accounts.GetAsync()).Ask<Deposit>(deposit, TimeSpan.FromSeconds(5)) == deposit;
            }
            catch (AskTimeoutException)
            {
                // The request or its answer may be lost.
            }
        }
        while (mistake != Mistake.NoRepetition);
        return false;
    }
}
