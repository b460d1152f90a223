// The example of CreateHost for docs/reference/testkit.md.
using ActorUdp.Samples.Shop;
using ActorUdp.TestKit;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.VirtualClock.Shop;

[Trait("Category", "Slow")]
public sealed class ShopSpec
{
    [Fact]
    [Trait("Runs", "Audit")]
    public Task No_confirmed_order_is_lost() => FaultSearch.RunThorough(PlaceOrders, seeds: 2);

    private static async Task PlaceOrders(SimulatedNetwork network)
    {
        var folder = Directory.CreateTempSubdirectory().FullName;
        foreach (var name in new[] { "a", "b", "c" })
        {
            network.CreateHost(name, builder =>
            {
                builder.Configuration["orders"] = folder;
                builder.AddShopNode(); // The production set-up.
            });
        }

        var customers = network["c"].Services.GetRequiredService<IRequiredActor<Customer>>();
        var client = network["c"].Run(async () =>
        {
            for (var number = 0; number < 100; await Task.Delay(TimeSpan.FromSeconds(1)))
            {
                try
                {
                    await customers.ActorRef.Ask<OrderConfirmed>(new PlaceOrder("ann", number), TimeSpan.FromSeconds(5));
                    number++;
                }
                catch (AskTimeoutException)
                {
                    // Repeat the order.
                }
            }
        });

        await network.CauseRandomFaults(["a", "b"]);
        await network.Until(client, TimeSpan.FromMinutes(5));

        Assert.Equal(Enumerable.Range(0, 100), new OrderStore(folder).Load("ann").Distinct());
        Directory.Delete(folder, recursive: true);
    }
}
