using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.Workbench.Bench.Failover;
using Akka;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Event;

namespace ActorUdp.Workbench.Bench.Deploy;

/// <summary>The process of a member that sends commands to persistent entities. It has a shard region, or only a proxy.</summary>
internal sealed class DeployNode
{
    public const string VerbName = "deploy-node";

    private const string Role = "worker";
    private const string TypeName = "orders";
    private const int Shards = 30;

    private static readonly TimeSpan _probeLimit = TimeSpan.FromSeconds(2);

    private static readonly string[] _reportedPhases =
    [
        CoordinatedShutdown.PhaseClusterShardingShutdownRegion,
        CoordinatedShutdown.PhaseClusterLeave,
        CoordinatedShutdown.PhaseClusterExiting,
        CoordinatedShutdown.PhaseClusterExitingDone,
        CoordinatedShutdown.PhaseClusterShutdown,
        CoordinatedShutdown.PhaseBeforeActorSystemTerminate,
    ];

    private ActorSystem _system = null!;
    private IActorRef _region = null!;
    private CommandSender? _sender;
    private int _started;

    /// <summary>With 2,000 commands a second and 10 ms for each write, an entity writes for 7 % of the time.</summary>
    public static IReadOnlyList<string> EntityIds { get; } =
        [.. Enumerable.Range(0, 300).Select(number => $"{DeployEntity.IdPrefix}{number}")];

    public Task RunAsync() => new ProcessCommands()
        .On("start", Start)
        .On("regions", command => MemberSystem.RegionsAsync(_region, (int)command["count"]!))
        .On("probe", _ => Task.WhenAll(EntityIds.Select(ProbeAsync)))
        .On("send", Send)
        .On("stop", _ => StopAsync())
        .On("leave", _ => LeaveAsync())
        .RunAsync();

    private static void Tell(string name, string text = "") =>
        ProcessCommands.Tell(new JsonObject { ["event"] = name, ["text"] = text });

    private JsonObject Start(JsonObject command)
    {
        var isWorker = (bool)command["entities"]!;

        // With Akka's interval of 10 s, a new node would often have no shard before the next replacement.
        _system = MemberSystem.Join($$"""
            akka.loglevel = WARNING
            akka.cluster { roles = [{{(isWorker ? Role : "")}}], sharding { role = {{Role}}, rebalance-interval = 2 s } }
            {{(string)command["settings"]!}}
            """, (string?)command["seed"], typeof(Warning), typeof(Error));
        var sharding = ClusterSharding.Get(_system);
        var extractor = HashCodeMessageExtractor.Create(
            Shards, message => (message as EntityCommand)?.Entity ?? (message as EntityProbe)?.Entity);
        _region = isWorker
            ? sharding.Start(TypeName, PropsOf, ClusterShardingSettings.Create(_system), extractor)
            : sharding.StartProxy(TypeName, Role, extractor);

        var shutdown = CoordinatedShutdown.Get(_system);
        shutdown.AddTask(CoordinatedShutdown.PhaseServiceUnbind, "stop-sending", async () =>
        {
            await StopAsync().ConfigureAwait(false);
            return Done.Instance;
        });
        foreach (var phase in _reportedPhases)
        {
            shutdown.AddTask(phase, "report", () =>
            {
                Tell("Phase", phase);
                return Task.FromResult(Done.Instance);
            });
        }
        return new JsonObject { ["address"] = Cluster.Get(_system).SelfAddress.ToString() };
    }

    private Props PropsOf(string entity)
    {
        if (Interlocked.Increment(ref _started) == 1)
            Tell("FirstEntity");
        return Props.Create(() => new DeployEntity(entity));
    }

    /// <summary>Begins to send, or changes the rate.</summary>
    private void Send(JsonObject command)
    {
        var rate = (int)command["rate"]!;
        if (_sender is null)
        {
            var replies = _system.ActorOf(Props.Create<Replies>());
            _system.EventStream.Subscribe(replies, typeof(AllDeadLetters));
            _sender = new CommandSender(_region, replies, (int)command["sender"]!, rate);
        }
        _sender.Rate = rate;
    }

    private async Task<JsonObject> StopAsync() =>
        new() { ["sent"] = _sender is null ? 0 : await _sender.StopAsync().ConfigureAwait(false) };

    private async Task<JsonObject> LeaveAsync()
    {
        await CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ClrExitReason.Instance).ConfigureAwait(false);
        return await StopAsync().ConfigureAwait(false);
    }

    /// <summary>Asks until the entity answers, because a shard that moves can lose the request.</summary>
    private async Task ProbeAsync(string entity)
    {
        // The limit grows, so that repeated requests don't add to an overload.
        for (var limit = _probeLimit; ; limit *= 2)
        {
            var asked = _region.Ask(new EntityProbe(entity), limit);
            await Task.WhenAny(asked).ConfigureAwait(false);
            if (asked.IsCompletedSuccessfully)
                return;
        }
    }

    /// <summary>Ignores replies, and reports commands that have become dead letters.</summary>
    private sealed class Replies : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is AllDeadLetters letter && WrappedMessage.Unwrap(letter.Message) is EntityCommand)
            {
                var reason = letter is Dropped dropped ? $": {dropped.Reason}" : "";
                Tell("DeadCommand", $"{letter.GetType().Name} at {letter.Recipient.Path.ToStringWithoutAddress()}{reason}");
            }
        }
    }
}
