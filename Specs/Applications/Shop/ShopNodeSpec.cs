using ActorUdp.Samples.Shop;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Applications.Shop;

/// <summary>The shop sample, with its production set-up.</summary>
[Trait("Category", "Slow")]
public sealed class ShopNodeSpec : NetworkSpec
{
    private static readonly string[] _customers = [.. Enumerable.Range(0, 12).Select(number => $"customer-{number}")];

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData("true")]
    [InlineData("false")]
    public async Task Customers_keep_their_orders_when_the_oldest_node_crashes(string withActorUdp)
    {
        using var folder = new TempFolder();
        foreach (var name in new[] { "a", "b", "c" })
        {
            Network.CreateHost(name, builder =>
            {
                (builder.Configuration["orders"], builder.Configuration["actor-udp"]) = (folder["orders"], withActorUdp);
                builder.AddShopNode();
            });
        }
        await MembersUp(3);
        await Order(1);

        await Network.Crash("a");
        await MembersUp(2);
        await Order(1);
        await Order(2);

        Assert.All(_customers, customer => Assert.Equal([1, 2], new OrderStore(folder["orders"]).Load(customer)));
    }

    private Task Order(int number)
    {
        var region = Network["c"].Services.GetRequiredService<ActorRegistry>().Get<Customer>();
        return Until(Network["c"].Run(() =>
            Task.WhenAll(_customers.Select(customer => region.Ask<OrderConfirmed>(new PlaceOrder(customer, number))))));
    }
}
