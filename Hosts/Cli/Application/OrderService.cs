using Akka;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Cli.Application;

/// <summary>What an <see cref="OrderService"/> runs. It starts only the actors that the kinds of traffic need.</summary>
/// <param name="Kinds">The first has the rate of <see cref="OrderService.SendAsync"/>, the others a low one.</param>
/// <param name="Entities">The number of orders, and of stock entities.</param>
/// <param name="Shards">The number of shards of each type of entity.</param>
/// <param name="HasSingleton">Whether the singleton runs also if no kind of traffic needs it.</param>
internal sealed record ServicePlan(Traffic[] Kinds, int Entities, int Shards, bool HasSingleton = false);

/// <summary>
/// One node of an ordinary application. On purpose, it follows none of the rules in docs/guide/deployments.md, and knows nothing
/// about the transport. All delays use Akka's scheduler, so it also runs in virtual time. Thread-safe.
/// </summary>
/// <param name="system">A member of a cluster. Without the role in <c>akka.cluster.sharding.role</c>, it only sends.</param>
/// <param name="node">The name of the node.</param>
/// <param name="plan">The same for all nodes.</param>
/// <param name="clock">See <see cref="Entry.At"/>.</param>
/// <param name="ledger">Receives the entries, on any thread.</param>
internal sealed class OrderService(ActorSystem system, string node, ServicePlan plan, Func<long> clock, Action<Entry> ledger)
{
    /// <summary>The time that a child, a timer, a task or a worker needs.</summary>
    public static readonly TimeSpan WorkTime = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, IActorRef> _routes = [];
    private readonly ManualResetEventSlim _started = new();
    private IActorRef _source = ActorRefs.Nobody;
    private volatile bool _sends;
    private int _sent;

    public string Node => node;

    public ServicePlan Plan => plan;

    /// <summary>Lets a spec watch the calls of each extractor.</summary>
    public Func<IMessageExtractor, IMessageExtractor> Decorate { get; init; } = extractor => extractor;

    public long Now => clock();

    /// <summary>The recipients of the first kind of traffic.</summary>
    public string[] EntityIds => [.. Enumerable.Range(0, plan.Entities).Select(number => RecipientOf(plan.Kinds[0], number))];

    public bool HasSingleton => plan.HasSingleton || plan.Kinds.Any(kind => kind is Traffic.ToSingleton or Traffic.FromSingleton);

    /// <param name="insteadOfHandOver">What the singleton does when it should stop. Null: it stops.</param>
    public void Start(Action? insteadOfHandOver = null)
    {
        var sharding = ClusterSharding.Get(system);
        var settings = ClusterShardingSettings.Create(system);
        if (HasSingleton)
            StartSingleton(settings.Role, (object?)insteadOfHandOver ?? PoisonPill.Instance);
        HashSet<string> types = [.. plan.Kinds.Select(kind => TypeOf(RecipientOf(kind, 0)))];
        StartRegion<OrderEntity>(OrderEntity.Type);
        StartRegion<Stock>(Stock.Type, plan.Kinds.Contains(Traffic.Checkouts));
        StartRegion<Cart>(Cart.Type);
        StartRegion<Worker>(Worker.Type, plan.Kinds.Contains(Traffic.FromWorker));
        _started.Set();
        _source = system.ActorOf(Props.Create<Source>(this), Source.Id);
        CoordinatedShutdown.Get(system).AddTask(
            CoordinatedShutdown.PhaseServiceUnbind, "unbind", () => _source.Ask<Done>(new Source.Unbind()));

        void StartRegion<T>(string type, bool isNeeded = false)
            where T : ActorBase
        {
            var extractor = HashCodeMessageExtractor.Create(plan.Shards, message => (message as Request)?.To);
            if (isNeeded || types.Contains(type))
                _routes[type] = sharding.Start(type, id => Props.Create<T>(this, id), settings, Decorate(extractor));
        }
    }

    /// <summary>Begins to send, or changes the rate.</summary>
    /// <param name="rate">Requests per second of the first kind. 0 stops all kinds.</param>
    public Task SendAsync(int rate)
    {
        _sends = rate > 0;
        return _source.Ask<Done>(new Source.SetRate(rate));
    }

    public bool Sends(Traffic kind) => _sends && plan.Kinds.Contains(kind);

    /// <summary>Returns the region of an entity, or the proxy of the singleton.</summary>
    public IActorRef RouteTo(string id)
    {
        // An entity of the first region can get a request before the last region has started.
        _started.Wait();
        return _routes[TypeOf(id)];
    }

    /// <summary>Sends a request from the current actor. <paramref name="choice"/> selects the recipient.</summary>
    public void Send(Traffic kind, string from, int choice)
    {
        var request = new Request(kind, node, Interlocked.Increment(ref _sent), from, RecipientOf(kind, choice), Now);
        Note(Step.Sent, from, request);
        RouteTo(request.To).Tell(request);
    }

    /// <summary>Notes that an actor has handled a request, and answers it.</summary>
    public void Finish(string actor, Request request, IActorRef sender, long sequence = 0)
    {
        ledger(new Entry(Step.Handled, Now, node, actor, request, sequence));
        if (request.From == Source.Id)
            sender.Tell(new Answer(request, actor));
    }

    public void Note(Step step, string actor, Request? request = null) => ledger(new Entry(step, Now, node, actor, request));

    /// <summary>Stands for a call of another service.</summary>
    public Task WorkAsync()
    {
        var done = new TaskCompletionSource();
        system.Scheduler.Advanced.ScheduleOnce(WorkTime, () => done.TrySetResult());
        return done.Task;
    }

    private static string TypeOf(string id) => id.Split('-')[0];

    // Kinds that can harm other requests to the same entity have entities of their own, so that the ledger names the cause.
    private string RecipientOf(Traffic kind, int choice) => kind switch
    {
        Traffic.Queries or Traffic.OrderToStock => $"{Stock.Type}-{choice % plan.Entities}",
        Traffic.Children or Traffic.Timers or Traffic.Tasks or Traffic.Waiting => $"{Cart.Type}-{kind}-{choice % plan.Shards}",
        Traffic.Passivation => $"{OrderEntity.Type}-{kind}-{choice % plan.Shards}",
        Traffic.ToSingleton => Billing.Id,
        _ => $"{OrderEntity.Type}-{choice % plan.Entities}",
    };

    private void StartSingleton(string? role, object stop)
    {
        if (string.IsNullOrEmpty(role) || Cluster.Get(system).SelfRoles.Contains(role))
        {
            var settings = ClusterSingletonManagerSettings.Create(system).WithRole(role);
            system.ActorOf(ClusterSingletonManager.Props(Props.Create<Billing>(this), stop, settings), Billing.Id);
        }
        _routes[Billing.Id] = system.ActorOf(
            ClusterSingletonProxy.Props($"/user/{Billing.Id}", ClusterSingletonProxySettings.Create(system).WithRole(role)),
            $"{Billing.Id}-proxy");
    }
}
