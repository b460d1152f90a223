using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Application;
using ActorUdp.Cli.Commands;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Demo;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using Akka.Cluster;

namespace ActorUdp.Cli.Clusters;

/// <summary>The process of a <see cref="Member"/>. It usually runs the <see cref="OrderService"/>.</summary>
internal sealed class MemberNode
{
    public const string VerbName = "member-node";

    private readonly ProcessCommands _commands = new();
    private ActorSystem _system = null!;
    private OrderService _service = null!;
    private Probes _probes = null!;
    private Func<Task> _stop = () => Task.CompletedTask;
    private int _entities;

    /// <summary>Starts the program that has created the verb. The workbench has journals that this program lacks.</summary>
    public static Func<ProcessStartInfo> Program { get; private set; } = () => NodeProcess.ProgramOf<MemberNode>(VerbName);

    /// <summary>Creates the hidden verb for the program that contains <typeparamref name="T"/>.</summary>
    public static Command CreateVerb<T>()
    {
        Program = () => NodeProcess.ProgramOf<T>(VerbName);
        var verb = new Command(VerbName) { Hidden = true };
        verb.Runs(json: null, (_, _) => new MemberNode().RunAsync());
        return verb;
    }

    /// <summary>Begins to report events and to join. Returns the result of the command <c>start</c>.</summary>
    public static JsonObject Join(ActorSystem system, string seed)
    {
        MemberEvents.Start(system);
        var cluster = Cluster.Get(system);
        if (cluster.Settings.SeedNodes.Count == 0)
            cluster.JoinSeedNodes([seed == "" ? cluster.SelfAddress : Address.Parse(seed)]);
        return new JsonObject { ["address"] = $"{cluster.SelfAddress}", ["uid"] = cluster.SelfUniqueAddress.Uid };
    }

    public static JsonObject PathsOf(ActorSystem system) =>
        new(RemotePeerStatus.Of(system).Select(peer => KeyValuePair.Create($"{peer.Address}", (JsonNode?)$"{peer.Path}")));

    private async Task<int> RunAsync()
    {
        await _commands
            .On("start", command => StartAsync(command))
            .On("leave", _ => (Task)CoordinatedShutdown.Get(_system).Run(CoordinatedShutdown.ClrExitReason.Instance))
            .On("send", command => _service.SendAsync((int)command["rate"]!))
            .On("regions", command => _probes.RegionsAsync((int)command["count"]!))
            .On("request", command => { _ = _probes.RunAsync(); })
            .On("check", _ => _probes.CheckAsync())
            .On("answers", _ => _probes.AnswersAsync())
            .On("measure", command => _probes.MeasureAsync(
                _system, (string?)command["message"] == nameof(Order) ? Order.Example : new byte[100], TimeOf(command)))
            .On("send-large", command => LargeMessage.SendAsync(_system, (string)command["to"]!, TimeOf(command)))
            .On("paths", _ => PathsOf(_system))
            .On("processor", _ => new JsonObject { ["seconds"] = Environment.CpuUsage.TotalTime.TotalSeconds })
            .On("monitors", _ => MonitorsAsync())
            .On("block", Block)
            .RunAsync();
        await _stop();
        return ExitCode.Success;
    }

    private static TimeSpan TimeOf(JsonObject command) => TimeSpan.FromSeconds((double)command["seconds"]!);

    /// <summary>Occupies each thread that the pool has or adds, as synchronous waits do.</summary>
    private static void Block(JsonObject command)
    {
        var until = Environment.TickCount64 + TimeOf(command).TotalMilliseconds;
        for (var i = 0; i < 2_000; i++)
            ThreadPool.UnsafeQueueUserWorkItem(_ => Thread.Sleep((int)Math.Max(0, until - Environment.TickCount64)), null);
    }

    private async Task<JsonObject> StartAsync(JsonObject command)
    {
        var (options, seed) = (command["options"].Deserialize<MemberOptions>()!, (string)command["seed"]!);
        var provider = options.UsesActorUdp ? "ActorUdp.Remote.UdpClusterActorRefProvider, ActorUdp.Remote" : "cluster";
        var settings = $$"""
            {{StderrLogger.Settings}}
            akka { loglevel = ERROR, cluster.sharding.state-store-mode = ddata }
            akka.remote.dot-netty.tcp { hostname = "{{options.Host}}", port = {{options.Port}} }
            {{options.Settings}}
            """;
        if (options.IsHosted)
            (_system, _stop) = await DemoHost.StartAsync(options, seed, settings);
        else
            _system = ActorSystem.Create("shop", $"akka.actor.provider = \"{provider}\"\n{settings}");
        var joining = Join(_system, seed);
        if (options.Service is not null)
            StartService((string)command["name"]!, options);
        return joining;
    }

    private void StartService(string name, MemberOptions options)
    {
        var ledger = options.Ledger is null ? null : new LedgerFolder(options.Ledger);
        HashSet<string> ids = [];
        _service = new OrderService(_system, name, options.Service!, Stopwatch.GetTimestamp, entry =>
        {
            ledger?.Add(entry);
            if (entry.Step == Step.Started && ids.Contains(entry.Actor) && Interlocked.Increment(ref _entities) == 1)
                MemberEvents.Tell("FirstEntity");
        });
        ids.UnionWith(_service.EntityIds);
        _probes = new Probes(_service, _commands.Ended);
        _service.Start(options.SingletonHangs ? () => MemberEvents.Tell("HandOver") : null);
    }

    /// <summary>Waits until the other members are responsive, and their heartbeats are monitored.</summary>
    private async Task MonitorsAsync()
    {
        var cluster = Cluster.Get(_system);
        while (cluster.State.Members.Any(member => member.Address != cluster.SelfAddress
                && !cluster.FailureDetector.IsMonitoring(member.Address))
            || RemotePeerStatus.Of(_system).Any(peer => peer is not { Path: RemotePath.Udp, State: RemotePeerState.Responsive }))
        {
            await Task.Delay(Probes.Interval);
        }
    }
}
