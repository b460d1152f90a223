using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Persistence.Sql;
using Akka.Remote.Hosting;
using Votes;

using var host = new HostBuilder()
    .ConfigureAppConfiguration(files => files.AddJsonFile("appsettings.json"))
    .ConfigureServices((context, services) => services.AddAkka("votes", akka => SetUp(akka, context.Configuration)))
    .Build();
await host.StartAsync();
await host.WaitForShutdownAsync();

static void SetUp(AkkaConfigurationBuilder akka, IConfiguration settings) => akka
    .ConfigureLoggers(loggers => loggers.ClearLoggers())
    .AddHocon(
        $$"""
        akka.persistence.journal {
          plugin = akka.persistence.journal.sql
          sql.connection-string = "{{settings.GetConnectionString("Votes")}}"
        }
        akka.persistence.snapshot-store.plugin = akka.persistence.snapshot-store.sql
        """,
        HoconAddMode.Prepend)
    .AddHocon(SqlPersistence.DefaultConfiguration, HoconAddMode.Append)
    .WithRemoting("127.0.0.1", 0)
    .WithClustering(new() { Roles = [settings["Role"]!] })
    .WithShardRegion<Poll>(
        "polls", name => Props.Create<Poll>(name), Poll.Extractor,
        new() { Role = "worker", StateStoreMode = StateStoreMode.DData })
    .WithSingleton<Tally>("tally", Tally.Supervised(settings.GetValue<bool>("StoresOffsetFirst")), new() { Role = "worker" });
