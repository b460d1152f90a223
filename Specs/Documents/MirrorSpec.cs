using ActorUdp.Consensus;
using ActorUdp.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.Documents;

public sealed class MirrorSpec
{
    [Fact]
    public async Task The_text_follows_its_replica_to_a_node_with_a_slow_disk()
    {
        await using var network = new SimulatedNetwork(seed: 7, SimulatedTime.Virtual);
        SimulatedNode Start(string name) => network.CreateHost(name, (IServiceCollection services) =>
            services.AddConsensus<Mirror>(new ConsensusOptions { SnapshotFolder = network.DiskOf(name).Folder }));
        SimulatedNode a = Start("a"), b = Start("b"), c = Start("c");
        var replicas = a.Services.GetRequiredService<ConsensusTransport>().Replicas;
        await network.AtOnce(() => replicas.Add(shard: 7, replica: 2, b.Address));
        await network.Crash("b");
        network.DiskOf("c").FlushTime = TimeSpan.FromSeconds(1);

        var publishing = a.Run(async () => Assert.True(await a.Services.GetRequiredService<Mirror>().PublishAsync("tea", 1)));
        await network.Advance(TimeSpan.FromSeconds(10));
        await network.AtOnce(() => replicas.Add(shard: 7, replica: 2, c.Address));
        await network.Until(publishing, TimeSpan.FromSeconds(10));

        Assert.Equal("tea", c.Services.GetRequiredService<Mirror>().Text);
    }
}
