using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Votes;

// Each of these habits has its own way into the simulation.
var builder = WebApplication.CreateBuilder();
builder.Configuration.AddJsonFile("appsettings.json");
var role = builder.Configuration["Role"]!;
await Task.Delay(args is [var seconds] ? TimeSpan.FromSeconds(int.Parse(seconds)) : TimeSpan.Zero);

builder.Services.AddControllers();
builder.Services.AddAkka("votes", akka => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers())
    .WithRemoting("127.0.0.1", 0)
    .WithClustering(new() { Roles = [role] })
    .WithActorUdp()
    .WithShardRegionProxy<Poll>("polls", "worker", Poll.Extractor)
    .WithSingletonProxy<Tally>("tally", new ClusterSingletonOptions { Role = "worker" }));

var app = builder.Build();
app.MapControllers();
var afterRun = app.Services.GetService<Action>();
app.Run();
afterRun?.Invoke();
