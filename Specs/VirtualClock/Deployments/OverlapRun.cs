using System.Collections.Concurrent;
using ActorUdp.TestKit;
using Akka;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using Akka.Event;

namespace ActorUdp.Specs.VirtualClock.Deployments;

/// <summary>Runs an <see cref="Overlap"/> in virtual time, while the node p keeps sending requests. Times are seconds.</summary>
internal sealed class OverlapRun(Overlap overlap, SimulatedNetwork network)
{
    private const string Role = "worker", Singleton = "/user/ledger/singleton";
    private const int Shards = 6;

    private static readonly TimeSpan _step = TimeSpan.FromMilliseconds(100);

    private static readonly string[] _notedPhases =
    [
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion, CoordinatedShutdown.PhaseClusterLeave,
        CoordinatedShutdown.PhaseClusterExiting, CoordinatedShutdown.PhaseClusterShutdown,
        CoordinatedShutdown.PhaseActorSystemTerminate,
    ];

    private readonly Books _books = new(network);
    private readonly Random _load = new(network.Seed);
    private readonly List<string> _staying = [];
    private readonly Dictionary<string, TimeSpan> _leavingSince = [];
    private IActorRef _accounts = ActorRefs.Nobody;
    private IActorRef _orders = ActorRefs.Nobody;
    private IActorRef _ledger = ActorRefs.Nobody;
    private TimeSpan? _hadSingletonAt;
    private int _mostLeaving;
    private bool _sends;

    /// <summary>The requests that are lost, repeated or overtaken.</summary>
    public string[] Faults { get; private set; } = [];

    public string[] Duplicates { get; private set; } = [];

    public ConcurrentQueue<string> Log { get; } = [];

    /// <summary>Whether the guide promises that there are no <see cref="Faults"/>.</summary>
    public bool IsGuaranteed =>
        _mostLeaving <= 2 && overlap.WithDotNetty is [] && overlap.Events.All(one => one.Change != Change.Crash);

    public int HalfDone { get; private set; }

    /// <summary>The longest time in which no singleton ran.</summary>
    public double LongestGap { get; private set; }

    public double LongestStop { get; private set; }

    private bool HasSender => network["p"].IsRunning;

    public static async Task<OverlapRun> Of(Overlap overlap, int seed, bool isAkkaAlone = false)
    {
        await using var network = new SimulatedNetwork(seed, SimulatedTime.Virtual, TimeSpan.FromMinutes(2))
        {
            IsThorough = seed % 2 != 0,
            IsAkkaAlone = isAkkaAlone,
        };
        var run = new OverlapRun(overlap, network);
        await run.Start();
        await run.ChangeCluster();
        await run.Settle();
        return run;
    }

    public override string ToString() => string.Create(
        System.Globalization.CultureInfo.InvariantCulture,
        $"faults {Faults.Length}, twice {Duplicates.Length}, half done {HalfDone}, gap {LongestGap:0.0} s, "
            + $"stop {LongestStop:0.0} s");

    private async Task Start()
    {
        network.CreateDatabase().Delay = TimeSpan.FromMilliseconds(overlap.Write);
        Array.ForEach(overlap.WithDotNetty, name => network.UseAkkaAlone(name));
        foreach (var name in overlap.Workers.Append("p"))
        {
            var cluster = await Join(name);
            await network.Until(() => cluster.SelfMember.Status == MemberStatus.Up, TimeSpan.FromMinutes(1));
            _staying.Add(name);
        }
        await Pass(3);
        await SendOrders(overlap.Backlog is null ? 0 : 1);
        _sends = true;
        await Pass(2);
    }

    private async Task ChangeCluster()
    {
        var backlog = overlap.Backlog;
        foreach (var (after, change, node) in overlap.Events)
        {
            await Pass(after);
            if (change == Change.Leave && backlog is not null)
            {
                await SendOrders(backlog.Orders);
                await Pass(backlog.Lead / 1000.0);
                backlog = null;
            }
            Log.Enqueue($"{network.Elapsed}: {change} {node}");
            await Apply(change, node);
        }
        await Pass(120, () => _leavingSince.Keys.All(name => !network[name].IsRunning));
    }

    private async Task Settle()
    {
        await Pass(60, () => _books.Lives(Singleton) || !HasSender);
        await Pass(3);
        _sends = false;
        await Pass(20, () => _books.AreAllProcessed);
        Faults = _books.Faults;

        // A job that still runs isn't cut.
        do
        {
            HalfDone = _books.HalfDone;
            await Pass(1);
        }
        while (HalfDone != _books.HalfDone);
        Duplicates = [.. _books.Duplicates];
    }

    private async Task Apply(Change change, string name)
    {
        _staying.Remove(name);
        if (change == Change.Join)
        {
            await Join(name);
        }
        else if (network[name] is { IsRunning: true } node && change == Change.Leave)
        {
            _leavingSince[name] = network.Elapsed;
            _ = node.Run(() => CoordinatedShutdown.Get(node.System).Run(CoordinatedShutdown.ClrExitReason.Instance));
        }
        else if (network[name].IsRunning)
        {
            await network.Crash(name);
        }
    }

    private async Task Pass(double seconds, Func<bool>? until = null)
    {
        for (var end = network.Elapsed + TimeSpan.FromSeconds(seconds); network.Elapsed < end && until?.Invoke() != true;)
        {
            if (_sends && HasSender)
                await network.AtOnce(SendEntries);
            await network.Advance(end - network.Elapsed < _step ? end - network.Elapsed : _step);
            Measure(network.Elapsed);
        }
    }

    private void SendEntries()
    {
        // Half of the entities are new.
        _accounts.Tell(_books.NewEntry($"{_load.Next(_load.Next(2) == 0 ? 10 : 1_000_000)}"), ActorRefs.NoSender);
        _ledger.Tell(_books.NewEntry("ledger"), ActorRefs.NoSender);
    }

    private Task SendOrders(int count) => network.AtOnce(() =>
    {
        for (var order = 0; order < count * Shards && HasSender; order++)
            _orders.Tell(new Order($"{order % Shards}"), ActorRefs.NoSender);
    });

    private void Measure(TimeSpan now)
    {
        if (_books.Lives(Singleton))
            _hadSingletonAt = now;
        LongestGap = Math.Max(LongestGap, (now - _hadSingletonAt)?.TotalSeconds ?? 0);
        var leaving = _leavingSince.Where(one => network[one.Key].IsRunning).ToList();
        LongestStop = leaving.Select(one => (now - one.Value).TotalSeconds).Append(LongestStop).Max();
        _mostLeaving = Math.Max(_mostLeaving, leaving.Count);
    }

    private async Task<Cluster> Join(string name)
    {
        var seeds = _staying.DefaultIfEmpty(name).Select(seed => $"\"akka.tcp://cluster@{seed}:9000\"");
        var config = ConfigurationFactory.ParseString($$"""
            akka { actor.provider = cluster, loggers = [], log-dead-letters = off }
            akka.coordinated-shutdown.phases.before-service-unbind.timeout = 20 s
            akka.cluster { seed-nodes = [{{string.Join(',', seeds)}}], roles = [{{(name == "p" ? "front" : Role)}}] }
            akka.cluster { singleton.role = {{Role}}, singleton-proxy.role = {{Role}} }
            akka.cluster.sharding { role = {{Role}}, state-store-mode = ddata, distributed-data.durable.keys = [] }
            akka.cluster.sharding.remember-entities = {{(overlap.RemembersEntities ? "on" : "off")}}
            """);
        var node = network.CreateNode(name, config);
        await network.AtOnce(() => _books.Watch(node));
        node.System.EventStream.Subscribe(new Listener(Log, network, node), typeof(LogEvent));
        await network.Until(
            node.Run(() => name == "p" ? StartProxies(node.System) : StartWorker(node.System)), TimeSpan.FromMinutes(1));
        return Cluster.Get(node.System);
    }

    private static HashCodeMessageExtractor NewExtractor() =>
        HashCodeMessageExtractor.Create(Shards, message => (message as Entry)?.Entity ?? (message as Order)?.Entity);

    private static IActorRef StartLedgerProxy(ActorSystem system) =>
        system.ActorOf(ClusterSingletonProxy.Props("/user/ledger", ClusterSingletonProxySettings.Create(system)), "ledger-proxy");

    private async Task StartProxies(ActorSystem system)
    {
        _ledger = StartLedgerProxy(system);
        _accounts = await ClusterSharding.Get(system).StartProxyAsync("accounts", Role, NewExtractor());
        if (overlap.Backlog is not null)
            _orders = await ClusterSharding.Get(system).StartProxyAsync("orders", Role, NewExtractor());
    }

    private async Task StartWorker(ActorSystem system)
    {
        var (sharding, settings) = (ClusterSharding.Get(system), ClusterShardingSettings.Create(system));
        var account = Props.Create(() => new Account(_books, overlap.Backlog));
        await sharding.StartAsync("accounts", account, settings, NewExtractor());
        var orders = overlap.Backlog is { Await: > 0 } ? Props.Create<Clerk>(_books, overlap.Backlog) : account;
        if (overlap.Backlog is not null)
            await sharding.StartAsync("orders", orders, settings, NewExtractor());
        var ledger = Props.Create<Ledger>(_books, overlap.SingletonStop);
        system.ActorOf(
            ClusterSingletonManager.Props(ledger, Ledger.Finish, ClusterSingletonManagerSettings.Create(system)), "ledger");
        StartLedgerProxy(system);
        AddTask(system, CoordinatedShutdown.PhaseBeforeServiceUnbind, overlap.OwnTask);
        Array.ForEach(_notedPhases, phase => AddTask(system, phase, seconds: 0));
    }

    private static void AddTask(ActorSystem system, string phase, double seconds) =>
        CoordinatedShutdown.Get(system).AddTask(phase, "own", async () =>
        {
            system.Log.Info("The phase {Phase} begins.", phase);
            await Task.Delay(TimeSpan.FromSeconds(seconds));
            return Done.Instance;
        });

    /// <summary>Not an actor, because that would stop before the last lines.</summary>
    private sealed class Listener(ConcurrentQueue<string> lines, SimulatedNetwork network, SimulatedNode node) : MinimalActorRef
    {
        public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)node.System).Provider;

        public override ActorPath Path => field ??= Provider.TempPath();

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is not Debug)
                lines.Enqueue($"{network.Elapsed}, {node.Name}: {((LogEvent)message).Message}");
        }
    }
}
