using System.Text.Json.Nodes;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;

namespace ActorUdp.Workbench.Bench.Failover;

/// <summary>The process of a member with Akka's default times, and usually with sharded entities.</summary>
internal sealed class FailoverNode
{
    public const string VerbName = "failover-node";
    public const int Entities = 200;

    private const int Shards = 30;

    private static readonly TimeSpan _interval = TimeSpan.FromMilliseconds(100);

    private readonly ProcessCommands _commands = new();
    private ActorSystem _system = null!;
    private IActorRef _region = null!;
    private IActorRef? _singleton;
    private IActorRef? _client;
    private int _living;

    public Task RunAsync() => _commands
        .On("start", Start)
        .On("regions", command => RegionsAsync((int)command["count"]!))
        .On("singleton", StartSingleton)
        .On("leave", Leave)
        .On("answers", _ => AnswersAsync())
        .On("entities", _ => new JsonObject { ["count"] = Volatile.Read(ref _living) })
        .On("processor", _ => new JsonObject { ["seconds"] = Environment.CpuUsage.TotalTime.TotalSeconds })
        .RunAsync();

    /// <summary>Waits until the coordinator knows so many regions.</summary>
    private async Task RegionsAsync(int count)
    {
        while (true)
        {
            var asked = _region.Ask<CurrentRegions>(GetCurrentRegions.Instance, 10 * _interval);
            await Task.WhenAny(asked).ConfigureAwait(false);
            if (asked.IsCompletedSuccessfully && (await asked.ConfigureAwait(false)).Regions.Count == count)
                return;
            await Task.Delay(_interval).ConfigureAwait(false);
        }
    }

    private JsonObject Start(JsonObject command)
    {
        _system = ActorSystem.Create("shop", $$"""
            {{StderrLogger.Settings}}
            akka { loglevel = ERROR, actor.provider = cluster, cluster.sharding.state-store-mode = ddata }
            {{(string)command["settings"]!}}
            """);
        var events = _system.ActorOf(Props.Create<Reporter>());
        foreach (var type in (Type[])[typeof(MemberEnded), typeof(Akka.Event.LogEvent)])
            _system.EventStream.Subscribe(events, type);
        var cluster = Cluster.Get(_system);
        cluster.Subscribe(
            events, ClusterEvent.InitialStateAsEvents, typeof(ClusterEvent.IMemberEvent), typeof(ClusterEvent.UnreachableMember));
        cluster.JoinSeedNodes((string?)command["seed"] is { Length: > 0 } seed ? [Address.Parse(seed)] : [cluster.SelfAddress]);
        if ((bool)command["entities"]!)
        {
            _region = ClusterSharding.Get(_system).Start(
                "orders", Props.Create<Entity>(this), ClusterShardingSettings.Create(_system),
                HashCodeMessageExtractor.Create(Shards, message => (message as Request)?.Entity));
        }
        return new JsonObject { ["address"] = cluster.SelfAddress.ToString() };
    }

    /// <summary>Adds a singleton that never finishes its hand-over. Call it before the first request.</summary>
    private void StartSingleton(JsonObject command)
    {
        _system.ActorOf(
            ClusterSingletonManager.Props(Props.Create<Singleton>(), "finish", ClusterSingletonManagerSettings.Create(_system)),
            "manager");
        _singleton = _system.ActorOf(ClusterSingletonProxy.Props("/user/manager", ClusterSingletonProxySettings.Create(_system)));
    }

    private void Leave(JsonObject command) =>
        _ = CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ClrExitReason.Instance);

    /// <summary>
    /// Asks all entities every 100 ms from now on, and waits until each has answered a request that is sent after this call.
    /// </summary>
    private async Task AnswersAsync()
    {
        if (_client is null)
        {
            _client = _system.ActorOf(Props.Create(() => new Client(_region, _singleton)));
            _system.Scheduler.ScheduleTellRepeatedly(TimeSpan.Zero, _interval, _client, 0, ActorRefs.NoSender);
        }
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _client.Tell(answered, ActorRefs.NoSender);
        await answered.Task.ConfigureAwait(false);
    }

    private sealed record Request(string Entity, int Round);

    private sealed class Entity(FailoverNode node) : UntypedActor
    {
        protected override void PreStart() => Interlocked.Increment(ref node._living);

        protected override void PostStop()
        {
            if (Interlocked.Decrement(ref node._living) == 0)
                ProcessCommands.Tell(new JsonObject { ["event"] = "EntitiesEnded" });
        }

        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    private sealed class Singleton : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is Request)
                Sender.Tell(message);
            else
                ProcessCommands.Tell(new JsonObject { ["event"] = "HandOver", ["text"] = "" });
        }
    }

    private sealed class Client(IActorRef region, IActorRef? singleton) : UntypedActor
    {
        private readonly HashSet<string> _answered = [];
        private TaskCompletionSource? _all;
        private int _round;

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case TaskCompletionSource all:
                    (_all, _round) = (all, _round + 1);
                    _answered.Clear();
                    break;
                case Request answer when answer.Round == _round && _answered.Add(answer.Entity)
                    && _answered.Count == Entities + (singleton is null ? 0 : 1):
                    _all?.TrySetResult();
                    break;
                case int:
                    for (var i = 0; i < Entities; i++)
                        region.Tell(new Request($"{i}", _round));
                    singleton?.Tell(new Request(nameof(Singleton), _round));
                    break;
            }
        }
    }

    private sealed class Reporter : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            var (name, text) = message switch
            {
                MemberEnded ended => (nameof(MemberEnded), ended.Member.Address.ToString()),
                ClusterEvent.IMemberEvent happened => (message.GetType().Name, happened.Member.Address.ToString()),
                ClusterEvent.UnreachableMember lost => (message.GetType().Name, lost.Member.Address.ToString()),
                _ => ("Log", $"{(message as Akka.Event.LogEvent)?.Message}"),
            };
            ProcessCommands.Tell(new JsonObject { ["event"] = name, ["text"] = text });
        }
    }
}
