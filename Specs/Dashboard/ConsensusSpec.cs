using ActorUdp.Consensus;

namespace ActorUdp.Specs.Dashboard;

/// <summary>The totals of a consensus engine, in a real browser.</summary>
[Trait("Category", "Slow")]
public sealed class ConsensusSpec(Chromium chromium) : IClassFixture<Chromium>
{
    [BrowserFact]
    public async Task The_page_counts_refusals_and_snapshots_once_the_node_has_an_engine()
    {
        var system = ActorSystem.Create("store", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        await using var node = await WebNode.Start(system: system);
        await using var page = await chromium.Open(node.Page);
        await page.Until("document.querySelector('#node').textContent === 'store'");
        Assert.Empty(await page.Texts("#consensus:not([hidden])"));

        await using var transport = new ConsensusTransport(system, new Engine());
        transport.Send(new MessageHeader(1, 1, 2, TrafficClass.Heartbeat), [1]);
        transport.Send(new MessageHeader(1, 1, 2, TrafficClass.Heartbeat), [2]);
        await transport.SendSnapshotAsync(new(1, 1, 2, 1, 1), Stream.Null);

        await page.Until("document.querySelector('#snapshots tbody').textContent === 'UnknownReplica1'");
        Assert.Equal(
            ["Sent", "0", "Received", "0", "UnknownReplica", "2", "UnknownReplica", "1"], await page.Texts("#consensus td"));
        Assert.Empty(page.Errors);
    }

    private sealed class Engine : IConsensusHandler
    {
        public void OnMessages(in MessageBatch batch)
        {
        }

        public void OnUnreachable(UnreachablePeer peer)
        {
        }

        public bool AcceptsSnapshot(Snapshot snapshot) => false;

        public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken) =>
            throw new NotSupportedException();
    }
}
