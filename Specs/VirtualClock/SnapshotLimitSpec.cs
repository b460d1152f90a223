using ActorUdp.Consensus;
using ActorUdp.Specs.Applications.Support;
using ActorUdp.TestKit;
using Microsoft.Extensions.DependencyInjection;

namespace ActorUdp.Specs.VirtualClock;

/// <summary>A token of the test has a real timer, but cancels a call of ActorUdp in virtual time.</summary>
public sealed class SnapshotLimitSpec : NetworkSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_token_cancels_a_snapshot_at_its_virtual_time(bool isAwaited)
    {
        var transport = StartEngine("a");
        StartEngine("b");
        await Network.AtOnce(() => transport.Replicas.Add(1, 2, Network["b"].Address));
        Network.DiskOf("b").BytesPerSecond = 50_000;
        using var limit = new CancellationTokenSource(S(60));
        using var content = new MemoryStream(new byte[6_000_000]);
        var endedAt = TimeSpan.Zero;

        var sending = Network["a"].Run(async () =>
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(
                () => transport.SendSnapshotAsync(new(1, 1, 2, 1, 1), content, null, limit.Token));
            endedAt = Network.Elapsed;
        });
        await (isAwaited ? Until(sending) : Network.Advance(Limit));

        await sending;
        Assert.InRange(endedAt, S(60), S(60.2));
        Assert.Empty(Network.Warnings);
    }

    private ConsensusTransport StartEngine(string name)
    {
        var options = new ConsensusOptions { SnapshotFolder = Network.DiskOf(name).Folder };
        var node = Network.CreateHost(name, (IServiceCollection services) => services.AddConsensus<Engine>(options));
        return node.Services.GetRequiredService<ConsensusTransport>();
    }

    private sealed class Engine : IConsensusHandler
    {
        public void OnMessages(in MessageBatch batch)
        {
        }

        public void OnUnreachable(UnreachablePeer peer)
        {
        }

        public bool AcceptsSnapshot(Snapshot snapshot) => true;

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) => default;
    }
}
