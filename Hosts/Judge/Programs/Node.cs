using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Judge.Programs;

/// <summary>A member of the cluster, as an application sees it.</summary>
internal sealed class Node(ActorSystem system, bool isWorker)
{
    public const string Role = "worker";
    public const int Shards = 4;

    private const string Idle = "idle";

    private readonly Dictionary<string, IActorRef> _entrances = [];
    private readonly IActorRef _caller = system.ActorOf(Props.Create<Caller>(), "caller");

    public ActorSystem System => system;

    public bool IsWorker => isWorker;

    /// <summary>Null: Akka's default.</summary>
    public Func<IShardAllocationStrategy>? NewAllocation { get; init; }

    /// <summary>The names of its regions. Each shard also has an idle entity.</summary>
    public List<string> Regions { get; } = [];

    /// <summary>A region, the proxy of a singleton, or another actor that callers use.</summary>
    public IActorRef this[string name]
    {
        get => _entrances[name];
        set => _entrances[name] = value;
    }

    /// <summary>The entities of the application take turns.</summary>
    public static string Key(int turn) => $"key{turn % Shards}";

    public static string IdleKey(int turn) => $"{Idle}{turn % Shards}";

    public IActorRef StartEntities(string name, Props entity, object? stopMessage = null, bool remembers = false)
    {
        Regions.Add(name);
        var sharding = ClusterSharding.Get(system);
        if (!isWorker)
            return this[name] = sharding.StartProxy(name, Role, new Extractor());
        var settings = ClusterShardingSettings.Create(system);
        return this[name] = sharding.Start(
            name,
            id => id.StartsWith(Idle, StringComparison.Ordinal) ? Props.Create<Echo>() : entity,
            settings.WithRememberEntities(remembers || settings.RememberEntities),
            new Extractor(),
            NewAllocation?.Invoke() ?? sharding.DefaultShardAllocationStrategy(settings),
            stopMessage ?? PoisonPill.Instance);
    }

    public IActorRef StartSingleton(string name, Props singleton, object? stopMessage = null)
    {
        var settings = ClusterSingletonManagerSettings.Create(system);
        if (isWorker)
            system.ActorOf(ClusterSingletonManager.Props(singleton, stopMessage ?? PoisonPill.Instance, settings), name);
        var proxy = ClusterSingletonProxy.Props($"/user/{name}", ClusterSingletonProxySettings.Create(system));
        return this[name] = system.ActorOf(proxy, $"{name}-proxy");
    }

    /// <summary>Repeats an action until the run ends. It gets the number of its turn.</summary>
    public void Every(int milliseconds, Action<int> action)
    {
        var turn = 0;
        Action next = () =>
        {
            if (Jobs.Recorder.IsOpen)
                action(turn++);
        };
        system.Scheduler.ScheduleTellRepeatedly(0, milliseconds, _caller, next, ActorRefs.NoSender);
    }

    /// <summary>Repeats an action for the entity of each shard, and gives it the entity's key.</summary>
    public void EveryEntity(int milliseconds, Action<string> action) => Every(milliseconds / Shards, turn => action(Key(turn)));

    /// <summary>Runs an action in the node's process.</summary>
    public void Run(Action action) => _caller.Tell(action);

    /// <summary>Sends new jobs, and expects no answer.</summary>
    public void Tell(string recipient, string key, int count = 1)
    {
        for (var sent = 0; sent < count; sent++)
            this[recipient].Tell(Jobs.Open(key), ActorRefs.NoSender);
    }

    /// <summary>Sends a new job, and expects an answer in time.</summary>
    public void Ask(string recipient, string key) =>
        Jobs.Recorder.Callers.Ask($"{recipient} {key}", this[recipient], Jobs.Open(key));

    private sealed class Caller : UntypedActor
    {
        protected override void OnReceive(object message) => (message as Action)?.Invoke();
    }

    private sealed class Extractor : IMessageExtractor
    {
        public string? EntityId(object message) => (message as Job)?.Key;

        public object EntityMessage(object message) => message;

        [Obsolete("Akka calls the other overload.")]
        public string? ShardId(object message) => EntityId(message)?[^1..];

        public string ShardId(string entityId, object? messageHint = null) => entityId[^1..];
    }
}

/// <summary>An actor that has nothing to do, except to answer.</summary>
internal sealed class Echo : UntypedActor
{
    protected override void OnReceive(object message)
    {
        if (message is Job)
            Sender.Tell(message);
        else
            Context.Stop(Self);
    }
}
