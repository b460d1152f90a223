// A node of a key-value store. It reads commands from the console: KEY reads a key, and KEY VALUE writes it. Start one node for
// each replica, here the first of three:
//
//   dotnet run -- --ActorUdp:Port=9001 --Replica=1 --Folder=data1 --Nodes=127.0.0.1:9001,127.0.0.1:9002,127.0.0.1:9003
using System.Globalization;
using ActorUdp;
using ActorUdp.Samples.SmallRaft;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

var builder = Host.CreateApplicationBuilder(args);
var folder = Setting("Folder");
PeerAddress[] nodes = [.. Setting("Nodes").Split(',').Select(PeerAddress.Parse)];
builder.Services
    .AddSingleton(
        new Placement(ulong.Parse(Setting("Replica"), CultureInfo.InvariantCulture), nodes, Shards: 1, Random.Shared.Next()))
    .AddSingleton<IStorage>(new FileStorage(folder))
    .AddConsensus<Store>(new() { SnapshotFolder = Path.Combine(folder, "snapshots") });
using var host = builder.Build();
await host.StartAsync();

var store = host.Services.GetRequiredService<Store>();
while (await Console.In.ReadLineAsync() is { } line)
{
    var words = line.Split(' ', 2);
    var answer = await store.ExecuteAsync(shard: 0, new(words[0], words.ElementAtOrDefault(1)));
    Console.WriteLine(answer is null ? "This node doesn't lead. Ask another one." : $"{words[0]} = {answer.Value}");
}
await host.StopAsync();

string Setting(string name) =>
    builder.Configuration[name] ?? throw new InvalidOperationException($"The argument --{name} is missing.");
