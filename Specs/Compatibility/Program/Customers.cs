using System.Diagnostics;
using Akka.Actor;
using Akka.Cluster;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;

namespace ActorUdp.Compatibility;

/// <summary>The sharded entities of the cluster.</summary>
internal static class CustomersExtensions
{
    public const string Role = "customers";

    private const int ShardCount = 12;

    private static readonly IMessageExtractor _extractor =
        HashCodeMessageExtractor.Create(ShardCount, message => (message as IToEntity)?.Entity);

    /// <summary>Nodes with the role have the entities. Clients only send messages to them.</summary>
    public static AkkaConfigurationBuilder WithCustomers(this AkkaConfigurationBuilder akka, bool isClient) => isClient
        ? akka.WithShardRegionProxy<Customer>(Role, Role, _extractor)
        : akka.WithShardRegion<Customer>(
            Role,
            (_, _, _) => _ => Props.Create(() => new Customer()),
            _extractor,
            new ShardOptions { Role = Role, StateStoreMode = StateStoreMode.DData });
}

/// <summary>A sharded entity.</summary>
internal sealed class Customer : ReceiveActor
{
    public Customer()
    {
        var node = Cluster.Get(Context.System).SelfAddress.ToString();
        Receive<Order>(order => Sender.Tell(new Receipt(order, order.ToText(), node, Self)));
    }
}

/// <summary>An ordinary actor that other nodes use.</summary>
internal sealed class Clerk : ReceiveActor
{
    public Clerk()
    {
        var node = Cluster.Get(Context.System).SelfAddress.ToString();
        Receive<Order>(order => Sender.Tell(new Receipt(order, order.ToText(), node, Self)));
        Receive<ShowSpan>(_ => Sender.Tell(Activity.Current is { } span
            ? new SeenSpan(
                $"{span.TraceId} {span.ParentSpanId} {span.TraceStateString} {span.GetBaggageItem("customer")}",
                [span.Source.Name, $"{span.Kind}", span.DisplayName, .. span.TagObjects.Select(tag => tag.Key)])
            : new SeenSpan("", [])));
        ReceiveAny(message => Sender.Tell(message));
    }
}
