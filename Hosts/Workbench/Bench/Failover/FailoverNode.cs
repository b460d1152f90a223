using System.Text.Json.Nodes;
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
        .On("regions", command => MemberSystem.RegionsAsync(_region, (int)command["count"]!))
        .On("singleton", StartSingleton)
        .On("leave", Leave)
        .On("block", Block)
        .On("monitors", _ => MonitorsAsync())
        .On("answers", _ => AnswersAsync())
        .On("entities", _ => new JsonObject { ["count"] = Volatile.Read(ref _living) })
        .On("processor", _ => new JsonObject { ["seconds"] = Environment.CpuUsage.TotalTime.TotalSeconds })
        .RunAsync();

    private JsonObject Start(JsonObject command)
    {
        _system = MemberSystem.Join((string)command["settings"]!, (string?)command["seed"], typeof(Akka.Event.LogEvent));
        if ((bool)command["entities"]!)
        {
            _region = ClusterSharding.Get(_system).Start(
                "orders", Props.Create<Entity>(this), ClusterShardingSettings.Create(_system),
                HashCodeMessageExtractor.Create(Shards, message => (message as Request)?.Entity));
        }
        return new JsonObject { ["address"] = Cluster.Get(_system).SelfAddress.ToString() };
    }

    /// <summary>Adds a singleton that never finishes its hand-over. Call it before the first request.</summary>
    private void StartSingleton(JsonObject command)
    {
        _system.ActorOf(
            ClusterSingletonManager.Props(Props.Create<Singleton>(), "finish", ClusterSingletonManagerSettings.Create(_system)),
            "manager");
        _singleton = _system.ActorOf(ClusterSingletonProxy.Props("/user/manager", ClusterSingletonProxySettings.Create(_system)));
    }

    /// <summary>Occupies each thread that the pool has or adds, as synchronous waits do.</summary>
    private static void Block(JsonObject command)
    {
        var until = Environment.TickCount64 + (1_000 * (int)command["seconds"]!);
        for (var i = 0; i < 2_000; i++)
            ThreadPool.UnsafeQueueUserWorkItem(_ => Thread.Sleep((int)Math.Max(0, until - Environment.TickCount64)), null);
    }

    /// <summary>Waits until the other members are responsive, and their heartbeats are monitored.</summary>
    private async Task MonitorsAsync()
    {
        var cluster = Cluster.Get(_system);
        while (cluster.State.Members.Any(member => member.Address != cluster.SelfAddress
                && !cluster.FailureDetector.IsMonitoring(member.Address))
            || RemotePeerStatus.Of(_system).Any(peer => peer is not { Path: RemotePath.Udp, State: RemotePeerState.Responsive }))
        {
            await Task.Delay(_interval).ConfigureAwait(false);
        }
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
}
