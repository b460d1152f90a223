namespace ActorUdp.Compatibility;

/// <summary>Programs for each topic of the documentation. All nodes are in this process.</summary>
internal static class Programs
{
    public static async Task RunAsync(string topic, string folder)
    {
        switch (topic)
        {
            case "TestKit":
                await Simulation.InterruptChannelAsync();
                await Simulation.SplitClusterAsync();
                break;
            case "a dashboard":
                await Dashboard.ShowAsync();
                break;
            case "a cluster with Akka.Hosting":
                var options = new NodeOptions([]);
                var first = await ClusterNode.StartAsync(options);
                await UseAsync(
                    first, await ClusterNode.StartAsync(new NodeOptions([$"seed={first.Address}"])),
                    "asks", "actors", "sharding", "large messages");
                break;
            default:
                options = new NodeOptions([$"folder={folder}"]);
                await UseAsync(
                    await TransportNode.StartAsync(options),
                    await TransportNode.StartAsync(new NodeOptions([$"folder={Path.Combine(folder, "b")}"])),
                    topic);
                break;
        }
    }

    private static async Task UseAsync(INode client, INode server, params string[] topics)
    {
        foreach (var topic in topics)
            await client.UseAsync(topic, server.Address);
        await Task.WhenAll(client.StopAsync(), server.StopAsync());
    }
}
