using System.Collections.Concurrent;
using ActorUdp.Specs.TestKit.Failover;
using ActorUdp.Specs.TestKit.Support;
using ActorUdp.TestKit.Search;
using Akka;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Specs.TestKit.Deployments;

/// <summary>Runs the deployment of an <see cref="Application"/> in virtual time, and keeps what has happened.</summary>
internal sealed class ApplicationRun : SimulatedCluster
{
    // No stage comes before or after it.
    private const int BystanderStage = -2;

    private static readonly TimeSpan _limit = TimeSpan.FromMinutes(5);

    // ActorUdp's phases of a shutdown, each with the next one.
    private static readonly (string Own, string Next)[] _phases =
    [
        ("actor-udp-shards", CoordinatedShutdown.PhaseClusterShardingShutdownRegion),
        ("actor-udp-singletons", CoordinatedShutdown.PhaseClusterLeave),
        ("actor-udp-relays", CoordinatedShutdown.PhaseActorSystemTerminate),
    ];

    private readonly Application _application;
    private readonly ConcurrentQueue<(Order Order, int Stage, OrderStep Step)> _steps = [];
    private readonly ConcurrentDictionary<(int Node, int Stage), IActorRef> _entrances = [];
    private readonly ConcurrentDictionary<(int Node, string Phase), TimeSpan> _begun = [];
    private readonly ConcurrentQueue<string> _warnings = [];
    private volatile bool _replacesOrders;
    private int _replaced;

    private ApplicationRun(Application application)
        : base(NewNetwork(seed: 1)) => _application = application;

    /// <summary>The warnings about losses.</summary>
    public string[] Warnings { get; private set; } = [];

    public Duplicate[] Duplicates => Network.Lives.Duplicates;

    /// <summary>The seconds until the last leaving node has ended.</summary>
    public double Duration { get; private set; }

    /// <summary>The orders that haven't passed the last stage.</summary>
    public int Unfinished => (_application.Orders * _application.Entities) + _replaced - Finished;

    /// <summary>The unfinished orders that the first stage has accepted.</summary>
    public int HalfDone => Count(0, OrderStep.Accepted) - Finished;

    public bool HasRepeated =>
        _steps.Where(step => step.Step == OrderStep.Passed).CountBy(step => step).Any(step => step.Value > 1);

    private int Finished => Count(_application.Stages.Length - 1, OrderStep.Passed);

    public static Task<ApplicationRun> Of(Application application, bool isOn = true) =>
        Of(application, $"lossless-hand-off = {(isOn ? "on" : "off")}, grace-period = {application.GracePeriod} s");

    public static async Task<ApplicationRun> Of(Application application, string settings)
    {
        await using var run = new ApplicationRun(application);
        await run.Deploy(settings);
        return run;
    }

    /// <summary>The most seconds that a leaving node has spent in the first of ActorUdp's phases.</summary>
    public double Waited(int phases = 3) => _application.Leaving.Max(node => _phases.Take(phases).Sum(phase =>
        _begun.TryGetValue((node, phase.Own), out var start) ? (_begun[(node, phase.Next)] - start).TotalSeconds : 0));

    private static string NameOf(int stage) => $"stage{stage}";

    private int Count(int stage, OrderStep step) => _steps.Count(one => one.Stage == stage && one.Step == step);

    private async Task Deploy(string settings)
    {
        var application = _application;
        Network.CreateDatabase().Delay = TimeSpan.FromMilliseconds(application.Write);
        List<SimulatedNode> nodes = [];
        for (var index = 0; index < application.Nodes.Length; index++)
        {
            nodes.Add(StartNode(index, settings));
            var cluster = Cluster.Get(nodes[^1].System);
            cluster.Join(Cluster.Get(nodes[0].System).SelfAddress);
            await Network.Until(() => cluster.SelfMember.Status == MemberStatus.Up, _limit);
            Network.ReadReports();
        }
        await Network.Advance(TimeSpan.FromSeconds(3));

        // Through each node, so that all know where the first stage is.
        int[] senders = [.. _entrances.Keys.Select(entrance => entrance.Node).Distinct().Order()];
        await Network.AtOnce(() => Array.ForEach(senders, sender => Send(sender, -1 - sender)));
        await Network.Until(() => Finished == senders.Length * application.Entities, _limit);
        await Network.Advance(TimeSpan.FromSeconds(1));
        _steps.Clear();

        _replacesOrders = application.IsSteady;
        if (application.Lead >= 0)
        {
            await SendBurst(senders);
            await Network.Advance(TimeSpan.FromMilliseconds(application.Lead));
        }
        await OccupyBystander();
        var start = Network.Elapsed;
        Network.Alone(() => Array.ForEach(application.Leaving, index => Leave(index, nodes[index].System)));
        if (application.Lead < 0)
        {
            await Network.Advance(TimeSpan.FromMilliseconds(-application.Lead));
            await SendBurst(senders);
        }
        Network.ReadReports();
        await Network.Until(() => application.Leaving.All(index => !nodes[index].IsRunning), _limit);
        _replacesOrders = false;
        Duration = (Network.Elapsed - start).TotalSeconds;
        Network.ReadReports();

        // Until nothing has happened for longer than Akka needs to repeat a request.
        for (var seen = -1; Unfinished > 0 && seen != _steps.Count;)
        {
            seen = _steps.Count;
            await Network.Advance(TimeSpan.FromSeconds(application.IsGuaranteed ? 30 : 6));
            Network.ReadReports();
        }
        Warnings = [.. _warnings.Where(line => line.Contains("may be lost", StringComparison.Ordinal))];
    }

    private async Task SendBurst(int[] senders) => await Network.AtOnce(() =>
    {
        for (var number = 0; number < _application.Orders; number++)
            Send(senders[number % senders.Length], number);
    });

    private async Task OccupyBystander()
    {
        if (_application.Bystander is not var (_, orders))
            return;
        await Network.AtOnce(() =>
        {
            for (var number = 0; number < orders; number++)
                _entrances[(0, BystanderStage)].Tell(new Order("0", number), ActorRefs.NoSender);
        });
        await Network.Until(() => Count(BystanderStage, OrderStep.Accepted) == orders, _limit);
    }

    private void Send(int node, int number)
    {
        for (var entity = 0; entity < _application.Entities; entity++)
            _entrances[(node, 0)].Tell(new Order($"{entity}", number), ActorRefs.NoSender);
    }

    private void Replace(Order finished)
    {
        var next = finished with { Number = _application.Orders + Interlocked.Increment(ref _replaced) };
        _entrances[(_application.Nodes.Length - 1, 0)].Tell(next, ActorRefs.NoSender);
    }

    private void Leave(int node, ActorSystem system)
    {
        var shutdown = CoordinatedShutdown.Get(system);
        var hasPhases = system.Settings.Config.GetString("actor-udp.lossless-hand-off") != "off"
            && _application.Nodes[node] != "";
        foreach (var phase in _phases.Where(_ => hasPhases).SelectMany(phase => (string[])[phase.Own, phase.Next]))
        {
            shutdown.AddTask(phase, "note", () =>
            {
                _begun[(node, phase)] = Network.Elapsed;
                return Task.FromResult(Done.Instance);
            });
        }
        _ = shutdown.Run(CoordinatedShutdown.ClrExitReason.Instance);
    }

    private SimulatedNode StartNode(int index, string settings)
    {
        var roles = _application.Nodes[index];
        var node = CreateMember($"n{index}", $$"""
            akka.cluster.roles = [{{string.Join(',', roles.ToCharArray())}}]
            akka.cluster.sharding { passivate-idle-entity-after = off, rebalance-interval = 1 h }
            {{AkkasTimes.Settings}}
            {{Journal.Settings}}
            actor-udp { {{settings}} }
            """);
        node.System.EventStream.Subscribe(new Listener(_warnings, node), typeof(Warning));
        for (var stage = 0; stage < _application.Stages.Length && roles != ""; stage++)
            _entrances[(index, stage)] = StartStage(index, node, stage, _application.Stages[stage]);
        if (_application.Bystander is var (bystander, _))
            _entrances[(index, BystanderStage)] = StartStage(index, node, BystanderStage, bystander);
        return node;
    }

    private IActorRef StartStage(int index, SimulatedNode node, int number, Stage stage)
    {
        var (name, system) = (NameOf(number), node.System);
        var hosts = _application.Nodes[index].Contains(stage.Role, StringComparison.Ordinal);
        var sharding = ClusterSharding.Get(system);
        if (!stage.IsSingleton)
        {
            var extractor = new StrictExtractor(
                Network, HashCodeMessageExtractor.Create(10, message => (message as Order)?.Entity));
            var options = ClusterShardingSettings.Create(system).WithRole(stage.Role);
            var placement = _application.IsOnOldest ? new Placement("a") : sharding.DefaultShardAllocationStrategy(options);
            return hosts
                ? sharding.Start(name, _ => PropsOf(), options, extractor, placement, stage.StopMessage)
                : sharding.StartProxy(name, stage.Role, extractor);
        }
        var settings = ClusterSingletonManagerSettings.Create(system).WithRole(stage.Role);
        if (hosts)
            system.ActorOf(ClusterSingletonManager.Props(PropsOf(), stage.StopMessage, settings), name);
        return system.ActorOf(
            ClusterSingletonProxy.Props($"/user/{name}", ClusterSingletonProxySettings.Create(system).WithRole(stage.Role)),
            $"proxy{number}");

        Props PropsOf() => stage.PropsOf(new(OnStep, Network.Clock));

        void OnStep(Order order, OrderStep step)
        {
            // The await of an actor that has stopped may still end.
            if (!node.IsRunning)
                return;
            _steps.Enqueue((order, number, step));
            if (step != OrderStep.Passed || number == BystanderStage)
                return;
            if (_entrances.TryGetValue((index, number + 1), out var next))
                next.Tell(order, ActorRefs.NoSender);
            else if (_replacesOrders)
                Replace(order);
        }
    }

    /// <summary>Not an actor, because that would stop before the last warnings.</summary>
    private sealed class Listener(ConcurrentQueue<string> lines, SimulatedNode node) : MinimalActorRef
    {
        public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)node.System).Provider;

        public override ActorPath Path => field ??= Provider.TempPath();

        protected override void TellInternal(object message, IActorRef sender) =>
            lines.Enqueue($"{node.Name}: {((LogEvent)message).Message}");
    }
}
