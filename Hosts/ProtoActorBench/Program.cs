using System.Diagnostics;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.ProtoActorBench;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Records;
using ActorUdp.Workbench.Bench.Subjects;
using Google.Protobuf.WellKnownTypes;
using Proto;
using Proto.Remote;
using Proto.Remote.GrpcNet;
using JsonSerializer = System.Text.Json.JsonSerializer;

// A process of `bench remote`. Its commands are those of BenchNode.
const int BetweenLooks = 64;

// As its documentation shows: gRPC of .NET, with the types of messages registered. Batches and shared futures are on by default.
// All measurements use this system, because its shutdown can take a minute.
var system = new ActorSystem().WithRemote(RemoteConfig.BindToLocalhost()
    .WithProtoMessages(WrappersReflection.Descriptor, EmptyReflection.Descriptor));
await system.Remote().StartAsync();
var root = system.Root;
List<PID> spawned = [];
var arrivals = new ArrivalTally();
PID[] targets = [];
PID? teller = null;
ProcessUse begun = default;
await new ProcessCommands()
    .On("listen", Listen)
    .On("connect", ConnectAsync)
    .On("disconnect", command => StopAsync())
    .On("begin", command =>
    {
        arrivals.Reset();
        begun = ProcessUse.Now(null);
    })
    .On("ping-pong", PingPongAsync)
    .On("send", SendAsync)
    .On("count", command => arrivals.CountAsync((long)command["sent"]!))
    .On("end", command => (JsonObject)JsonSerializer.SerializeToNode(ProcessUse.Now(null) - begun)!)
    .RunAsync();

JsonObject Listen(JsonObject command)
{
    var (counted, grant) = (arrivals = new ArrivalTally(), Option(command, "Grant"));
    var props = Props.FromProducer(() => new Recipient(counted, grant));
    spawned.AddRange(
        Enumerable.Range(0, Option(command, "Recipients")).Select(number => root.SpawnNamed(props, $"actor{number}")));
    return new JsonObject { ["address"] = system.Address };
}

async Task ConnectAsync(JsonObject command)
{
    var address = (string)command["address"]!;
    targets =
        [.. Enumerable.Range(0, Option(command, "Recipients")).Select(number => PID.FromAddress(address, $"actor{number}"))];
    var run = new OneWayRun(Option(command, "MaximumUncounted"), Option(command, "Grant"), targets.Length, BetweenLooks);
    spawned.Add(teller = root.Spawn(Props.FromProducer(() => new Teller(targets, run))));
    await root.RequestAsync<PID>(targets[0], teller, ProtobufMessages.Timeout);
}

Task<JsonObject> PingPongAsync(JsonObject command) => new Questions(command).AskAsync(
    actor => root.RequestAsync<Int64Value>(targets[actor], ProtobufMessages.Request, ProtobufMessages.Timeout), targets.Length);

async Task<JsonObject> SendAsync(JsonObject command)
{
    var (started, start) = (Stopwatch.GetTimestamp(), new OneWayRun.Start(TimeOf(command)));
    root.Send(teller!, start);
    return new JsonObject { ["messages"] = await start.Sent.Task, ["startedAt"] = started };
}

async Task StopAsync()
{
    await Task.WhenAll(spawned.Select(root.StopAsync));
    spawned.Clear();
}

static int Option(JsonObject command, string name) => (int)command["options"]![name]!;

static TimeSpan TimeOf(JsonObject command) => TimeSpan.FromSeconds((double)command["seconds"]!);
