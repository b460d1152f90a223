namespace ActorUdp.Samples.Shop.Tour;

/// <summary>Shows how the cluster recovers when a node fails.</summary>
internal static class ShopTour
{
    /// <summary>Runs the tour, which takes about 20 seconds.</summary>
    /// <returns>The exit code: 0 if no order was lost.</returns>
    public static async Task<int> RunAsync()
    {
        Console.WriteLine("""
            A shop runs as an Akka.NET cluster over UDP: three nodes for its customers (A, B and C), and a web server.
            Each customer is an actor. Akka groups them into 12 shards, and distributes these over the nodes.
            50 customers keep placing orders.

            """);
        return await ShopCluster.RunAsync(async shop =>
        {
            await shop.StepAsync("Start the nodes.", async () =>
            {
                await shop.StartAsync(actorUdp: true, "A", "B", "C");
                await shop.WaitForPathsAsync();
                return await shop.WaitForShardsAsync("A", "B", "C");
            });
            await shop.StepAsync("Kill C. Akka waits some seconds before it gives a node up.", () =>
            {
                shop.Kill("C");
                return shop.WaitForShardsAsync("A", "B");
            });
            await shop.StepAsync("Start C again.", async () =>
            {
                await shop.RestartAsync("C");
                return await shop.WaitForShardsAsync("A", "B", "C");
            });
        });
    }
}
