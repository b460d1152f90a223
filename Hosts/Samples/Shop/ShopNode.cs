using Akka.Cluster.Hosting;
using Akka.Cluster.Hosting.SBR;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace ActorUdp.Samples.Shop;

/// <summary>A node of the shop's cluster.</summary>
public static class ShopNode
{
    /// <summary>The number of shards. Ten times the number of nodes is usual. It can't change while the cluster runs.</summary>
    public const int ShardCount = 12;

    private const string Customers = "customers";

    // Finds the customer that a message is for.
    private static readonly IMessageExtractor _extractor =
        HashCodeMessageExtractor.Create(ShardCount, message => (message as PlaceOrder)?.Customer);

    /// <summary>Adds the node to a program. Settings come from the command line, the environment or appsettings.json.</summary>
    /// <param name="builder">The builder of the program.</param>
    /// <param name="hocon">Further settings of Akka.</param>
    public static void AddShopNode(this HostApplicationBuilder builder, string hocon = "")
    {
        IConfiguration settings = builder.Configuration;
        var role = settings["role"] ?? Customers;
        var seeds = settings["seeds"] ?? "akka.tcp://shop@127.0.0.1:9000";

        builder.Services.AddSingleton(new OrderStore(settings["orders"] ?? "orders"));
        builder.Services.AddAkka("shop", akka =>
        {
            akka.ConfigureLoggers(log => log.AddLoggerFactory())
                .WithRemoting("127.0.0.1", settings.GetValue("port", 9000))
                .WithClustering(new ClusterOptions
                {
                    Roles = [role],
                    SeedNodes = seeds.Split(',', StringSplitOptions.RemoveEmptyEntries),
                    SplitBrainResolver = new KeepMajorityOption(),
                });

            // Other settings of Akka.
            akka.AddHocon(hocon, HoconAddMode.Prepend);
            if (settings.GetSection("akka").Exists())
                akka.AddHocon(settings.GetSection("akka"), HoconAddMode.Prepend);

            // This is a setting, so that it can be changed for one node at a time. Without ActorUdp, messages use TCP (DotNetty).
            if (settings.GetValue("actor-udp", true))
                akka.WithActorUdp(options => options.Traces = settings.GetValue<bool?>("traces"));

            // Nodes with the role "customers" have the actors. Others, such as web servers, only send messages to them.
            if (role == Customers)
            {
                akka.WithShardRegion<Customer>(
                    Customers,
                    (_, _, services) => id => services.Props<Customer>(id),
                    _extractor,
                    new ShardOptions { Role = Customers, StateStoreMode = StateStoreMode.DData });
            }
            else
            {
                akka.WithShardRegionProxy<Customer>(Customers, Customers, _extractor);
            }
        });
    }
}
