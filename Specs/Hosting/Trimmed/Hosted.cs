using System.Net.ServerSentEvents;
using ActorUdp;
using ActorUdp.Consensus;
using ActorUdp.Dashboard;
using ActorUdp.Hosting;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Shop;

// Uses each package. The argument is a file with a secret.
var (first, second) = (await StartAsync("desks"), await StartAsync("web"));
var (one, other) = (first.Services.GetRequiredService<ActorSystem>(), second.Services.GetRequiredService<ActorSystem>());
var seed = Cluster.Get(one).SelfAddress;
await Task.WhenAll(Cluster.Get(one).JoinAsync(seed), Cluster.Get(other).JoinAsync(seed));

// Only the first node hosts entities, so each request crosses the network.
var extractor = HashCodeMessageExtractor.Create(1, _ => "desk");
var settings = ClusterShardingSettings.Create(one).WithRole("desks");
await ClusterSharding.Get(one).StartAsync("desks", Props.Create<Desk>(), settings, extractor);
await Desk.AskAsync(other, await ClusterSharding.Get(other).StartProxyAsync("desks", "desks", extractor));
Console.WriteLine($"Hosting has TLS: {UdpTransport.Get(one).Settings.TlsSecretFile == args[0]}");
var health = await second.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
Console.WriteLine($"Hosting has a health check: {health.Entries.ContainsKey(ActorUdpHostingExtensions.HealthCheck)}");

using var browser = new HttpClient();
var updates = SseParser.Create(await browser.GetStreamAsync($"{second.Urls.Single()}/actor-udp/status")).EnumerateAsync();
Console.WriteLine($"Dashboard shows the peer: {await updates.AnyAsync(update => update.Data.Contains($":{seed.Port}"))}");

var engine = new Engine();
var leader = new ConsensusTransport(one, new Engine());
leader.Replicas.Add(shard: 7, replica: 2, new ConsensusTransport(other, engine).LocalAddress);
leader.Send(new MessageHeader(Shard: 7, From: 1, To: 2, TrafficClass.Heartbeat), "term 5"u8);
Console.WriteLine($"Consensus delivers: {await engine.Received.Task.WaitAsync(Desk.TimeLimit)}");

await using var network = new SimulatedNetwork(1, SimulatedTime.Virtual);
var (server, client) = (network.CreateHost("server", SetUp), network.CreateHost("client", SetUp));
await network.Until(Task.WhenAll(server.Started, client.Started), Desk.TimeLimit);
var desk = client.System.ActorSelection($"{((ExtendedActorSystem)server.System).Provider.DefaultAddress}/user/desk");
var asking = client.Run(async () => Console.WriteLine($"TestKit delivers: {await desk.Ask<string>("tea", Desk.TimeLimit)}"));
await network.Until(asking, Desk.TimeLimit);

static void SetUp(IServiceCollection services) => services.AddAkka("shop", akka => akka
    .WithRemoting("localhost", 0).WithActorUdp().WithActors((system, _) => system.ActorOf(Props.Create<Desk>(), "desk")));

async Task<WebApplication> StartAsync(string role)
{
    var builder = WebApplication.CreateSlimBuilder([$"--ActorUdp:Tls:SecretFile={args[0]}", "--urls=http://127.0.0.1:0"]);
    builder.Logging.ClearProviders();
    builder.Services.AddHealthChecks();
    builder.Services.AddAkka("shop", akka => akka
        .AddHocon(Desk.Settings, HoconAddMode.Prepend)
        .ConfigureLoggers(log => log.ClearLoggers().AddLogger<Warnings>().LogLevel = Akka.Event.LogLevel.WarningLevel)
        .WithRemoting("127.0.0.1", 0)
        .AddHocon("akka.cluster.sharding.state-store-mode = ddata", HoconAddMode.Prepend)
        .WithClustering(new ClusterOptions { Roles = [role] })
        .WithActorUdp(options =>
        {
            options.Configuration = builder.Configuration.GetSection("ActorUdp");
            options.FastFailover = true;
        }));
    var app = builder.Build();
    app.MapActorUdp();
    await app.StartAsync();
    return app;
}

internal sealed class Engine : IConsensusHandler
{
    public TaskCompletionSource<string> Received { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void OnMessages(in MessageBatch batch)
    {
        foreach (var message in batch)
            Received.TrySetResult(System.Text.Encoding.UTF8.GetString(message.Payload));
    }

    public void OnUnreachable(UnreachablePeer peer) => Received.TrySetResult($"{peer.Reason}");

    public bool AcceptsSnapshot(Snapshot snapshot) => false;

    public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) =>
        throw new NotSupportedException();
}
