using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddHealthChecks();
// Otherwise, each probe that fails writes a line.
builder.Logging.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None);
builder.Services.AddAkka("shop", akka => akka
    .ConfigureLoggers(log => log.AddLoggerFactory())
    .WithRemoting(builder.Configuration.GetSection("Akka:Remote").Get<RemoteOptions>()!)
    .WithClustering(builder.Configuration.GetSection("Akka:Cluster").Get<ClusterOptions>()!)
    .WithActorUdp(options => options.Configuration = builder.Configuration.GetSection("ActorUdp"))
    .WithActorSystemLivenessCheck()
    .WithAkkaClusterReadinessCheck()
    .WithShardRegion<Customer>(
        "customers",
        customer => Props.Create<Customer>(customer),
        HashCodeMessageExtractor.Create(30, message => (message as Greeting)?.Customer),
        // With Akka's default mode, entities can run twice after a rolling update.
        new ShardOptions { StateStoreMode = StateStoreMode.DData }));

var app = builder.Build();
app.MapHealthChecks("/health/live", new() { Predicate = check => check.Tags.Contains("liveness") });
app.MapHealthChecks("/health/ready", new() { Predicate = check => check.Tags.Contains("ready") });
app.MapGet("/customers/{customer}", (string customer, IRequiredActor<Customer> customers) =>
    customers.ActorRef.Ask<string>(new Greeting(customer), TimeSpan.FromSeconds(10)));
app.Run();

/// <summary>A message to a customer.</summary>
internal sealed record Greeting(string Customer);

/// <summary>A customer. Akka starts the actor on one of the pods.</summary>
internal sealed class Customer : ReceiveActor
{
    public Customer(string name) => Receive<Greeting>(_ => Sender.Tell($"Hello {name}, this is {Environment.MachineName}."));
}
