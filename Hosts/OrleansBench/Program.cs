using System.Text.Json;
using System.Text.Json.Nodes;
using ActorUdp.Cli.Processes;
using ActorUdp.OrleansBench;
using ActorUdp.Workbench.Bench.Figures;
using ActorUdp.Workbench.Bench.Rates;
using ActorUdp.Workbench.Bench.Records;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Shop;

// A process of `bench remote`: a silo or a client. Its commands are those of BenchNode.
IHost? host = null;
(IOrderGrain Grain, Query Query)[] entities = [];
ProcessUse begun = default;
await new ProcessCommands()
    .On("listen", async command =>
    {
        (host, var port) = await LocalCluster.StartSiloAsync();
        return new JsonObject { ["address"] = $"{port}" };
    })
    .On("connect", ConnectAsync)
    .On("disconnect", command => StopAsync())
    .On("begin", command => { begun = ProcessUse.Now(null); })
    .On("ping-pong", PingPongAsync)
    .On("expect", Timetable.ExpectAsync)
    .On("pace", PaceAsync)
    .On("pace-requests", command => Timetable.AskAsync(command, number => AskEntityAsync(number % entities.Length)))
    .On("end", command =>
        OrderNumber.Problem is { } problem
            ? throw new InvalidDataException(problem)
            : (JsonObject)JsonSerializer.SerializeToNode(ProcessUse.Now(null) - begun)!)
    .RunAsync();
await StopAsync();

async Task ConnectAsync(JsonObject command)
{
    host = await LocalCluster.ConnectAsync(int.Parse((string)command["address"]!, null));
    var (factory, options) = (host.Services.GetRequiredService<IGrainFactory>(), command["options"]!);
    entities = [.. Query.ForAll((int)options["Entities"]!, (bool)options["WantsLists"]!)
        .Select(query => (factory.GetGrain<IOrderGrain>(query.Number), query))];
    foreach (var some in entities.Chunk(1_000))
        await Task.WhenAll(some.Select(entity => entity.Grain.ReturnAsync(entity.Query).AsTask()));
}

Task AskEntityAsync(int entity)
{
    var (grain, query) = entities[entity];
    return query.WantsList ? grain.ListAsync(query).AsTask() : grain.ReturnAsync(query).AsTask();
}

Task<JsonObject> PingPongAsync(JsonObject command)
{
    var factory = host!.Services.GetRequiredService<IGrainFactory>();
    IOrderGrain[] grains =
        [.. Enumerable.Range(0, (int)command["clients"]!).Select(client => factory.GetGrain<IOrderGrain>(client))];
    var order = Order.Create(OrderNumber.Of(0));
    var text = (string)command["text"]!;
    return new Questions(command).AskAsync(
        entities.Length > 0 ? AskEntityAsync
            : text.Length == 0 ? client => grains[client].ReturnAsync(order).AsTask()
            : client => grains[client].ReturnAsync(text).AsTask(),
        entities.Length);
}

Task PaceAsync(JsonObject command)
{
    var grain = host!.Services.GetRequiredService<IGrainFactory>().GetGrain<IOrderGrain>(0);
    return Timetable.SendAsync(command, () => _ = grain.TellAsync(Order.Create(OrderNumber.Of(0))).AsTask());
}

async Task StopAsync()
{
    if (host is { } running)
    {
        host = null;
        await running.StopAsync();
        running.Dispose();
    }
}
