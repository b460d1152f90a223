using System.Collections.Concurrent;
using ActorUdp.TestKit;
using Akka;
using Akka.Actor;
using Akka.Persistence;

namespace ActorUdp.Specs.VirtualClock.Deployments;

/// <summary>A request that must be processed once, and after the earlier ones for its entity.</summary>
internal sealed record Entry(string Entity, int Number);

/// <summary>A job of two steps.</summary>
internal sealed record Order(string Entity);

/// <summary>What the actors of an <see cref="OverlapRun"/> have done. Thread-safe.</summary>
internal sealed class Books(SimulatedNetwork network)
{
    private readonly ConcurrentDictionary<Entry, TimeSpan> _open = [];
    private readonly ConcurrentDictionary<string, int> _last = [];
    private readonly ConcurrentQueue<string> _faults = [];
    private readonly ConcurrentDictionary<(string Path, SimulatedNode Node), bool> _living = [];
    private int _sent;
    private int _halfDone;

    public ConcurrentQueue<string> Duplicates { get; } = [];

    public bool AreAllProcessed => _open.IsEmpty;

    public int HalfDone => Volatile.Read(ref _halfDone);

    public string[] Faults =>
        [.. _open.OrderBy(open => open.Value).Select(open => $"{open.Key} of {open.Value} is lost"), .. _faults];

    public Entry NewEntry(string entity)
    {
        var entry = new Entry(entity, Interlocked.Increment(ref _sent));
        _open[entry] = network.Elapsed;
        return entry;
    }

    public void OnProcessed(Entry entry)
    {
        if (!_open.TryRemove(entry, out _))
            _faults.Enqueue($"{entry} is repeated");
        else if (_last.AddOrUpdate(entry.Entity, entry.Number, (_, last) => Math.Max(last, entry.Number)) != entry.Number)
            _faults.Enqueue($"{entry} is overtaken");
    }

    public void AddHalfDone(int jobs) => Interlocked.Add(ref _halfDone, jobs);

    public bool Lives(string path) => _living.Keys.Any(life => life.Path == path && life.Node.IsRunning);

    /// <summary>Notes the entities and the singleton of a node.</summary>
    public void Watch(SimulatedNode node) =>
        ((ExtendedActorSystem)node.System).ActorPipelineResolver.Register(new Observer(this, node));

    private sealed class Observer(Books books, SimulatedNode node) : ActorProducerPluginBase
    {
        public override bool CanBeAppliedTo(Type actorType) =>
            actorType.Namespace == typeof(Books).Namespace && actorType != typeof(Cashier);

        public override void AfterIncarnated(ActorBase actor, IActorContext context)
        {
            var path = context.Self.Path.ToStringWithoutAddress();
            if (books.Lives(path))
                books.Duplicates.Enqueue($"{path} runs twice, since it has started on {node.Name}");
            books._living[(path, node)] = true;
        }

        public override void BeforeIncarnated(ActorBase actor, IActorContext context) =>
            books._living.TryRemove((context.Self.Path.ToStringWithoutAddress(), node), out _);
    }
}

/// <summary>An entity that stores each message. It gives an order to its child afterwards.</summary>
internal sealed class Account(Books books, Backlog? backlog) : UntypedPersistentActor
{
    private IActorRef? _cashier;
    private int _orders;

    public override string PersistenceId => Self.Path.ToStringWithoutAddress();

    public override Recovery Recovery => Recovery.None;

    protected override void OnRecover(object message)
    {
    }

    protected override void OnCommand(object message)
    {
        if (message is Entry entry)
            Persist("entry", _ => books.OnProcessed(entry));
        else if (message is Order && backlog!.WaitsInField)
            Keep();
        else if (message is Order)
            Persist("order", _ => Pay());
    }

    private void Keep()
    {
        _orders++;
        if (_orders == 1)
            StoreNext();
    }

    private void StoreNext() => PersistAsync("order", _ =>
    {
        Pay();
        _orders--;
        if (_orders > 0)
            StoreNext();
    });

    private void Pay()
    {
        if (_cashier is null || backlog!.HasManyChildren)
            _cashier = Context.ActorOf(Props.Create<Cashier>(books, backlog!.Child));
        Cashier.Begin(_cashier, books);
    }
}

/// <summary>An entity without persistence that awaits something for each order, and then gives it to its child.</summary>
internal sealed class Clerk(Books books, Backlog backlog) : UntypedActor
{
    private readonly IActorRef _cashier = Context.ActorOf(Props.Create<Cashier>(books, backlog.Child));

    protected override void OnReceive(object message) => RunTask(async () =>
    {
        await Task.Delay(backlog.Await);
        Cashier.Begin(_cashier, books);
    });
}

internal sealed class Cashier(Books books, int time) : UntypedActor
{
    public static void Begin(IActorRef cashier, Books books)
    {
        books.AddHalfDone(1);
        cashier.Tell("pay");
    }

    protected override void OnReceive(object message) => RunTask(async () =>
    {
        await Task.Delay(time);
        books.AddHalfDone(-1);
    });
}

/// <summary>A singleton that needs some seconds to stop.</summary>
internal sealed class Ledger(Books books, double stopTime) : UntypedActor, IWithTimers
{
    public const string Finish = "finish";

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void OnReceive(object message)
    {
        if (message is Entry entry)
            books.OnProcessed(entry);
        else if (message is Finish)
            Timers.StartSingleTimer(Finish, Done.Instance, TimeSpan.FromSeconds(stopTime));
        else if (message is Done)
            Context.Stop(Self);
    }
}
