using ActorUdp.Judge.Events;
using ActorUdp.TestKit;
using Akka.Cluster;

namespace ActorUdp.Judge.Runs;

/// <summary>The cluster of a run, as events use it: workers, and a front node with the callers. Times are seconds.</summary>
internal sealed class RunningCluster(Run run, SimulatedNetwork network, Recorder recorder, Action<string>? log)
{
    public const string FrontName = "front";

    private const string SecondFrontName = "front2";
    private const int LongestJoin = 60;
    private const int TimerPeriod = 10;

    private readonly Random _random = new(run.Seed);
    private readonly Observer _observer = new(network, recorder, log);
    private readonly List<SimulatedNode> _workers = [];
    private readonly List<Node> _fronts = [];
    private string[] _seeds = [];
    private char _nextName = 'a';
    private MemoryGauge? _memory;

    public SimulatedNetwork Network => network;

    public Cell Cell => run.Cell;

    public Observer Observer => _observer;

    public Node Front => _fronts[0];

    /// <summary>Null: Akka decides which shards move.</summary>
    public ChosenMoves? Moves { get; set; }

    /// <summary>The workers that run, the oldest first.</summary>
    public string[] Workers => [.. _workers.Where(worker => worker.IsRunning).Select(worker => worker.Name)];

    /// <summary>The worker with the singletons. If all have ended, it is the last one.</summary>
    public string Oldest => Workers.FirstOrDefault() ?? _workers[^1].Name;

    /// <summary>Whether all nodes that run are reachable members, and the bystanders and the service answer.</summary>
    public bool HasRecovered => Members.All(node => Membership.IsWhole(network, node))
        && recorder.Callers.AreAnswered(recipient => Bystanders.Includes(recipient) || Service.Includes(recipient));

    private IEnumerable<SimulatedNode> Members => network.Nodes.Where(node => node.IsRunning && node.HasCluster);

    private double GracePeriod => network.Platform.GracePeriod.TotalSeconds;

    /// <summary>Forms the cluster, and begins the work.</summary>
    /// <exception cref="TimeoutException">The cluster doesn't work even without trouble.</exception>
    public async Task OpenAsync()
    {
        network.CreateDatabase().Delay = TimeSpan.FromMilliseconds(Cell.Application.WriteTime);
        network.Everywhere()
            .Delay(TimeSpan.FromMilliseconds(Cell.Has(Circumstance.Far) ? 80 : 0.5))
            .Lose(Cell.Has(Circumstance.Lossy) ? 0.01 : 0);
        if (Cell.Has(Circumstance.Mixed))
            network.UseAkkaAlone("b");
        foreach (var happening in Cell.Events)
            happening.Prepare?.Invoke(this);

        // The first seed node would wait for the others in vain.
        _seeds = ["a"];
        await Join(NewName());
        _seeds = ["a", "b", FrontName];
        for (var count = 1; count < (Cell.Has(Circumstance.Large) ? 4 : 2); count++)
            await Start(NewName());
        await Start(FrontName);
        if (Cell.Has(Circumstance.TwoFronts))
            await Start(SecondFrontName);
        await Require(() => HasRecovered, "The cluster doesn't form.");

        // Until all regions have registered, so that each gets shards.
        await Pass(2.5);
        Task? woken = null;
        Front.Run(() => woken = Bystanders.Wake(Front));
        await Require(() => woken?.IsCompleted == true, "The bystanders don't answer.");

        // One side may be ready sooner. The trouble must meet Akka's timers in the same phase on both.
        await Pass(TimerPeriod - (network.Elapsed.TotalSeconds % TimerPeriod));
        recorder.IsOpen = true;
        BeginWork();
        await Pass(1);
    }

    public void Begin(Event happening)
    {
        network.Story.Add($"event {happening.Name}: {happening.Description}");
        _observer.IsCalm = happening.IsCalm && Cell.Events.Length == 1 && !Cell.Has(Circumstance.Lossy);
    }

    public string NewName() => $"{_nextName++}";

    /// <summary>Starts a member, after a moment that the seed draws. The timers of real nodes aren't in step either.</summary>
    public async Task Start(string name)
    {
        await Pass(_random.NextDouble() / 2);
        var isWorker = name is not (FrontName or SecondFrontName);
        var started = network.CreateNode(name, NodeConfig.OfMember(Cell, isWorker, _seeds, logsAll: log is not null));
        _observer.Add(started);
        Node node = null!;
        network.RunIn(started, () =>
        {
            node = new(started.System, isWorker) { NewAllocation = Moves is null ? null : Moves.NewStrategy };
            if (Cell.HasService)
                Service.SetUp(node);
            Cell.Application.SetUp(node);
            Bystanders.SetUp(node);
        });
        if (isWorker)
            _workers.Add(started);
        else
            _fronts.Add(node);
    }

    /// <summary>Starts a worker, and waits until it is a member, for a limited time.</summary>
    public async Task Join(string name, double atMost = LongestJoin)
    {
        await Start(name);
        var member = Cluster.Get(network[name].System);
        await Until(() => member.SelfMember.Status == MemberStatus.Up, atMost);
    }

    /// <summary>Starts a node without a cluster.</summary>
    public SimulatedNode StartClient(string name, string hostName)
    {
        var client = network.CreateNode(name, NodeConfig.OfClient(Cell, hostName, logsAll: log is not null));
        _observer.Add(client);
        return client;
    }

    /// <summary>Lets the application send its burst to a worker, and waits for the moment of the trouble.</summary>
    /// <returns>The entity that has got it.</returns>
    public async Task<string> Peak(string worker)
    {
        await Pass(_random.NextDouble());
        var region = $"/{Front.Regions[^1]}/";
        var shards =
            from life in network.Lives.Living
            where life.Node == network[worker] && $"{life.Path}".Contains(region, StringComparison.Ordinal)
            select life.Path.Parent.Name[0] - '0';
        var key = Node.Key(shards.DefaultIfEmpty().Min());
        Front.Run(() => Cell.Application.Peak(Front, key));
        await Pass(Cell.Application.Lead / 1000.0);
        return key;
    }

    /// <summary>Sends SIGTERM to workers, and kills those that still run after the grace period.</summary>
    public async Task Stop(params string[] names)
    {
        SimulatedNode[] nodes = [.. names.Select(name => network[name]).Where(node => node.IsRunning)];
        Array.ForEach(nodes, _observer.ExpectEnd);
        var shutdown = await TestKit.Outcomes.Shutdown.OfAsync(
            network, nodes, (hasEnded, limit) => Until(hasEnded, limit.TotalSeconds));
        recorder.Measure(Outcome.Ending, shutdown.Time.TotalSeconds);
        network.Story.Add($"the shutdown of {string.Join(" and ", names)} is over");
        foreach (var node in shutdown.Killed)
            recorder.Count(Outcome.Killed, $"{node.Name} still ran after {GracePeriod} s");
    }

    public async Task Crash(string name)
    {
        if (!network[name].IsRunning)
            return;
        _observer.ExpectEnd(network[name]);
        await network.Crash(name);
    }

    public Task Pass(double seconds) => Until(() => false, seconds);

    /// <summary>Advances the time until a condition holds, or for some seconds. It looks at the nodes each second.</summary>
    public async Task Until(Func<bool> condition, double atMost, bool checksEachSecond = false)
    {
        var time = network.Virtual(nameof(Until));
        var end = network.Elapsed + TimeSpan.FromSeconds(atMost);
        do
        {
            var step = TimeSpan.FromTicks(Math.Min(TimeSpan.TicksPerSecond, (end - network.Elapsed).Ticks));
            await time.Advance(step, checksEachSecond ? () => false : condition);
            _observer.Look();
            _memory?.Look();
        }
        while (network.Elapsed < end && !condition());
    }

    public void CountOutsiders()
    {
        var seen = Cluster.Get(Front.System).State;
        var reachable = seen.Members.Except(seen.Unreachable).Where(member => member.Status == MemberStatus.Up);
        foreach (var node in Members.ExceptBy(reachable.Select(member => member.Address.Host), node => node.Name))
            recorder.Count(Outcome.Outside, Membership.Describe(node));
    }

    private void BeginWork()
    {
        if (Cell.Has(Circumstance.Documents))
            _memory = new(network, recorder);
        Front.Run(() => Bystanders.Work(Front));
        Front.Run(() => Cell.Application.Work(Front));
        if (Cell.Has(Circumstance.Busy))
            Front.Run(() => Cell.Application.Load(Front));
        if (Cell.HasService)
            _fronts.ForEach(front => front.Run(new ServiceCallers(Cell, front).Begin));
        if (Cell.Has(Circumstance.Gateway))
        {
            var office = StartClient("office", hostName: "office");
            var gateway = office.System.ActorSelection($"{NodeConfig.AddressOf(FrontName)}/user/{ServiceCallers.GatewayName}");
            network.RunIn(office, () => new ServiceCallers(Cell, new(office.System, isWorker: false), gateway).Begin());
        }
    }

    private async Task Require(Func<bool> condition, string problem)
    {
        await Until(condition, LongestJoin, checksEachSecond: true);
        if (!condition())
            throw new TimeoutException($"{problem}\n{network.Story}");
    }
}
