using ActorUdp.Samples.Shop.Tour;

Console.WriteLine("""
    A shop runs as an Akka.NET cluster over TCP (DotNetty): two nodes for its customers (A and B), and a web server.
    Each node is replaced by one that uses ActorUdp, while 50 customers keep placing orders.

    """);
return await ShopCluster.RunAsync(async shop =>
{
    await shop.StepAsync("Start the nodes with DotNetty.", async () =>
    {
        await shop.StartAsync(actorUdp: false, "A", "B");
        await shop.WaitForShardsAsync("A", "B");
        return await shop.WaitForPathsAsync();
    });
    foreach (var name in (string[])["A", "B"])
    {
        await shop.StepAsync($"Restart {name} with ActorUdp.", async () =>
        {
            await shop.RestartAsync(name);
            await shop.WaitForShardsAsync("A", "B");
            return await shop.WaitForPathsAsync();
        });
    }
    await shop.StepAsync("Start another web server with ActorUdp, and stop the first one.", async () =>
    {
        await shop.ReplaceWebAsync();
        return await shop.WaitForPathsAsync();
    });
});
