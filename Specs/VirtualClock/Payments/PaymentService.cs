using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Remote.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.VirtualClock.Payments;

/// <summary>What is wrong with the service. Without faults, and in the order of arrival, none of these does any harm.</summary>
public enum Mistake
{
    None,
    SnapshotLacksField,
    NoOutbox,
    ReplyBeforeStoring,
    RequestsForgotten,
    TwoWrites,
    FailureTakenAsNotStored,
    ChildrenInOrder,
}

/// <summary>A small application with sharding and persistence, in which a mistake can be planted.</summary>
internal static class PaymentService
{
    public const int Net = 100, Tax = 19;

    public static void AddPayments(this IServiceCollection services, Mistake mistake) => services.AddAkka("payments", akka => akka
        .AddHocon("akka { loggers = [], persistence.journal.plugin = akka.persistence.journal.sql }", HoconAddMode.Prepend)
        .AddHocon("akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.sql", HoconAddMode.Prepend)
        .WithRemoting("127.0.0.1", 4053)
        .WithClustering()
        .WithActorUdp()
        .WithShardRegion<Mailer>("mailers", id => Props.Create<Mailer>(id), Extractor(), Options())
        .WithShardRegion<Wallet>(
            "wallets", (_, actors) => id => Props.Create<Wallet>(id, actors.Get<Mailer>(), mistake), Extractor(), Options()));

    private static HashCodeMessageExtractor Extractor() =>
        HashCodeMessageExtractor.Create(10, message => (message as Request)?.Customer);

    // A wallet that moves to another node must start there by itself, or its outbox would wait for the next request.
    private static ShardOptions Options() => new() { StateStoreMode = StateStoreMode.DData, RememberEntities = true };
}

internal abstract record Request(string Customer);

internal sealed record Pay(string Customer, int Number, int Net, int Tax) : Request(Customer);

internal sealed record GetTotal(string Customer) : Request(Customer);

internal sealed record Receipt(string Customer, int Number) : Request(Customer);

internal sealed record Outcome(bool IsPaid);

internal sealed record Charged(int Number, int Net);

internal sealed record Taxed(int Number, int Tax);

internal sealed record Mailed(int Number);

/// <summary>Asks two children for the parts of a price, and answers with the payment.</summary>
internal sealed class Checkout : ReceiveActor
{
    private readonly List<Part> _parts = [];

    public Checkout(Mistake mistake)
    {
        Receive<Pay>(draft =>
        {
            var caller = Sender;
            Context.ActorOf(Props.Create<Calculator>()).Tell(new Part(IsTax: false, PaymentService.Net));
            Context.ActorOf(Props.Create<Calculator>()).Tell(new Part(IsTax: true, PaymentService.Tax));
            Become(() => Receive<Part>(part => Collect(part, draft, caller, mistake)));
        });
    }

    private void Collect(Part part, Pay draft, IActorRef caller, Mistake mistake)
    {
        _parts.Add(part);
        if (_parts.Count < 2)
            return;
        var parts = mistake == Mistake.ChildrenInOrder ? _parts : [.. _parts.OrderBy(known => known.IsTax)];
        caller.Tell(draft with { Net = parts[0].Amount, Tax = parts[1].Amount });
        Context.Stop(Self);
    }

    private sealed record Part(bool IsTax, int Amount);

    private sealed class Calculator : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}

/// <summary>Books each payment once, and has a receipt mailed for it.</summary>
internal sealed class Wallet : ReceivePersistentActor, IWithTimers
{
    private readonly string _customer;
    private readonly IActorRef _mailers;
    private readonly Mistake _mistake;
    private HashSet<int> _paid = [];
    private SortedSet<int> _outbox = [];
    private int _total;

    public Wallet(string customer, IActorRef mailers, Mistake mistake)
    {
        _customer = customer;
        _mailers = mailers;
        _mistake = mistake;
        Recover<SnapshotOffer>(offer => Restore((State)offer.Snapshot));
        Recover<Charged>(Apply);
        Recover<Taxed>(Apply);
        Recover<Mailed>(Apply);
        Command<Pay>(Book);
        Command<GetTotal>(_ => Sender.Tell(_total));
        Command<Mailed>(mailed => Persist(mailed, Apply));
        Command<Resend>(_ => _outbox.ToList().ForEach(Mail));
        Command<SaveSnapshotSuccess>(_ => { });
        Command<SaveSnapshotFailure>(_ => { });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public override string PersistenceId => $"wallet-{_customer}";

    protected override void OnReplaySuccess()
    {
        if (_mistake == Mistake.RequestsForgotten)
            _paid.Clear();
        if (_mistake != Mistake.NoOutbox)
            Timers.StartPeriodicTimer(nameof(Resend), new Resend(), TimeSpan.FromSeconds(5));
    }

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
    {
        base.OnPersistFailure(cause, @event, sequenceNr);
        if (_mistake == Mistake.FailureTakenAsNotStored && @event is Charged)
            Sender.Tell(new Outcome(IsPaid: false));
    }

    private void Book(Pay pay)
    {
        var isKnown = _paid.Contains(pay.Number);
        if (isKnown || _mistake == Mistake.ReplyBeforeStoring)
            Sender.Tell(new Outcome(IsPaid: true));
        if (isKnown)
            return;
        var charged = new Charged(pay.Number, pay.Net);
        var taxed = new Taxed(pay.Number, pay.Tax);
        if (_mistake != Mistake.TwoWrites)
        {
            PersistAll<object>([charged, taxed], OnStored);
            return;
        }
        Persist(charged, stored =>
        {
            OnStored(stored);
            Persist(taxed, OnStored);
        });
    }

    private void OnStored(object stored)
    {
        Apply(stored);
        if (stored is not Taxed taxed)
            return;
        Sender.Tell(new Outcome(IsPaid: true));
        Mail(taxed.Number);
        if (taxed.Number % 10 == 9)
            SaveSnapshot(new State([.. _paid], [.. _outbox], _mistake == Mistake.SnapshotLacksField ? 0 : _total));
    }

    private void Mail(int number) => _mailers.Tell(new Receipt(_customer, number));

    private void Apply(object stored)
    {
        switch (stored)
        {
            case Charged charged:
                _paid.Add(charged.Number);
                _outbox.Add(charged.Number);
                _total += charged.Net;
                break;
            case Taxed taxed:
                _total += taxed.Tax;
                break;
            case Mailed mailed:
                _outbox.Remove(mailed.Number);
                break;
        }
    }

    private void Restore(State state)
    {
        _paid = [.. state.Paid];
        _outbox = [.. state.Outbox];
        _total = state.Total;
    }

    private sealed record State(int[] Paid, int[] Outbox, int Total);

    private sealed record Resend;
}

internal sealed class Mailer : ReceivePersistentActor
{
    public Mailer(string customer)
    {
        PersistenceId = $"mailer-{customer}";
        Command<Receipt>(receipt => Persist(new Mailed(receipt.Number), mailed => Sender.Tell(mailed)));
    }

    public override string PersistenceId { get; }
}
