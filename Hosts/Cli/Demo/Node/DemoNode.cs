using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Console;
using ActorUdp.Cli.Node;
using ActorUdp.Cli.Pings;
using ActorUdp.Cli.Processes;
using ActorUdp.Remote;
using Akka.Cluster;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using EventLog = ActorUdp.Cli.Node.EventLog;

namespace ActorUdp.Cli.Demo.Node;

/// <summary>The process of a node of the demo. It leaves the cluster when its stdin ends.</summary>
internal sealed class DemoNode
{
    /// <summary>The argument of <c>measure</c> for requests that contain an order instead of a byte array.</summary>
    public const string OrderMessage = "order";

    private const int MessageSize = 100;
    private const int UnderWay = 1_000;

    private readonly ProcessCommands _commands = new();
    private readonly ActorSystem _system;
    private readonly IActorRef _entities;
    private readonly DemoNodeOptions _options;
    private readonly Requests _requests;
    private Requests.Result? _last;
    private CountedRequests? _counted;

    private DemoNode(IServiceProvider services, DemoNodeOptions options)
    {
        _options = options;
        _system = services.GetRequiredService<ActorSystem>();
        IReadOnlyActorRegistry actors = ActorRegistry.For(_system);
        _entities = actors.Get<Entity>();
        if (options.UsesActorUdp)
        {
            HostSystem.OpenEvents(_system, happened =>
            {
                if (happened is TlsFailed or PeerRejected)
                    ProcessCommands.Tell(EventLog.ToJson(happened)!);
            });
        }
        _requests = new Requests(options.Name, _entities, actors.Get<Singleton>());
    }

    /// <param name="options">The command line.</param>
    /// <param name="settings">HOCON that overrides the configuration of the demo.</param>
    public static async Task RunAsync(DemoNodeOptions options, string settings = "")
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.ClearProviders();
        builder.Services.AddAkka("demo", akka =>
        {
            DemoApplication.Configure(akka, options, Tell);
            akka.AddHocon(settings, HoconAddMode.Prepend);
        });
        using var host = builder.Build();
        await host.StartAsync();
        await new DemoNode(host.Services, options).RunAsync();
        await host.StopAsync();
    }

    private static void Tell(ClusterEvents.Happened happened) => ProcessCommands.Tell(new JsonObject
    {
        ["event"] = happened.Name,
        ["member"] = happened.Member.Address.ToString(),
        ["memberUid"] = happened.Member.Uid,
    });

    private async Task RunAsync()
    {
        var cluster = Cluster.Get(_system);
        ProcessCommands.Tell(new JsonObject
        {
            ["event"] = "Listening",
            ["address"] = cluster.SelfAddress.ToString(),
            ["uid"] = cluster.SelfUniqueAddress.Uid,
        });
        _ = _system.WhenTerminated.ContinueWith(_ => ProcessCommands.Tell(new JsonObject { ["event"] = "Terminated" }), TaskScheduler.Default);
        if (_options.Seeds.Length == 0)
            cluster.Join(cluster.SelfAddress);
        await _commands
            .On("request", command => { _ = _requests.RunAsync(_commands.Ended); }) // to all entities and the singleton, from now on
            .On("check", command => CheckAsync())
            .On("answers", command => _requests.AnswersAsync(_commands.Ended))
            .On("send-large", command => SendLargeAsync((string)command["to"]!, TimeOf(command)))
            .On("measure", command => MeasureAsync((string?)command["message"] == OrderMessage ? Order.Example : new byte[MessageSize], TimeOf(command)))
            .On("count", command => { _counted = new CountedRequests(_system, _entities); })
            .On("lost", command => CountLostAsync())
            .On("certificates", command => Certificates())
            .RunAsync();
    }

    private static TimeSpan TimeOf(JsonObject command) => TimeSpan.FromSeconds((double)command["seconds"]!);

    private async Task<JsonObject> CheckAsync()
    {
        _last = await _requests.CheckAsync(_commands.Ended);
        return new JsonObject
        {
            ["singleton"] = _last.Singleton,
            ["entities"] = new JsonObject(_last.Entities.CountBy(node => node).Select(count =>
                KeyValuePair.Create(count.Key, (JsonNode?)count.Value))),
            ["answered"] = _last.Times.TotalCount,
            ["repeated"] = _last.Repeated,
            ["p99Microseconds"] = _last.Times.At(99).TotalMicroseconds,
            ["maxMicroseconds"] = _last.Times.At(100).TotalMicroseconds,
            ["paths"] = new JsonObject(RemotePeerStatus.Of(_system).Select(peer =>
                KeyValuePair.Create(peer.Address.ToString(), (JsonNode?)peer.Path.ToString()))),
        };
    }

    private async Task<JsonObject> CountLostAsync()
    {
        var (sent, lost) = await _counted!.StopAsync(CheckAsync);
        return new JsonObject { ["sent"] = sent, ["lost"] = lost };
    }

    /// <summary>Returns the certificates that the node currently uses for TLS.</summary>
    private JsonObject Certificates()
    {
        var core = UdpTransport.Get(_system).Core;
        return new JsonObject
        {
            ["certificate"] = core.Tls!.Certificate.Thumbprint,
            ["authorities"] = string.Join(' ', core.Tls.Rules.ChainPolicy().CustomTrustStore.Select(authority => authority.Thumbprint)),
            ["isEncrypted"] = core.Inbound.All(link => link.Connection.Peer.IsEncrypted),
        };
    }

    private async Task<JsonObject> SendLargeAsync(string to, TimeSpan time)
    {
        (var intact, var damaged, var taken) = await LargeMessage.SendAsync(_system, to, time);
        return new JsonObject
        {
            ["intact"] = intact,
            ["damaged"] = damaged,
            ["bytesPerSecond"] = Human.PerSecond((double)intact * LargeMessage.Size, taken),
        };
    }

    /// <summary>Sends as many requests as possible to the entities that the last check has found on other nodes.</summary>
    private async Task<JsonObject> MeasureAsync(object content, TimeSpan time)
    {
        object[] requests =
        [
            .. _last!.Entities.Index()
                .Where(entity => entity.Item != _options.Name)
                .Select(entity => new ShardingEnvelope($"{entity.Index}", content)),
        ];
        var client = _system.ActorOf(Props.Create(() => new PingPongClient(_entities, requests)));
        var started = Stopwatch.GetTimestamp();
        var run = new PingPongClient.Run(UnderWay, started + (long)(time.TotalSeconds * Stopwatch.Frequency));
        client.Tell(run, ActorRefs.NoSender);
        var answered = await run.Answered.Task.WaitAsync(_commands.Ended);
        var taken = Stopwatch.GetElapsedTime(started);
        _system.Stop(client);
        return new JsonObject { ["answered"] = answered, ["seconds"] = taken.TotalSeconds };
    }
}
