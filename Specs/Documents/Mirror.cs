using System.Text;
using ActorUdp.Consensus;

namespace ActorUdp.Specs.Documents;

/// <summary>Replica 1 of shard 7 copies its text to replica 2.</summary>
public sealed class Mirror(ConsensusTransport transport) : IConsensusHandler
{
    public string Text { get; private set; } = "";

    /// <summary>Returns false if the other replica refuses the text, or is removed.</summary>
    public async Task<bool> PublishAsync(string text, ulong version, CancellationToken cancellationToken = default)
    {
        var snapshot = new Snapshot(Shard: 7, From: 1, To: 2, Term: 1, Index: version);
        while (await transport.WaitUntilReachableAsync(shard: 7, replica: 2, cancellationToken))
        {
            using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
            var result = await transport.SendSnapshotAsync(snapshot, content, progress: null, cancellationToken);
            if (result.Status != SnapshotStatus.Unreachable)
                return result.Status == SnapshotStatus.Delivered;
        }
        return false;
    }

    public bool AcceptsSnapshot(Snapshot snapshot) => snapshot is { Shard: 7, To: 2 };

    public async ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(snapshot.OpenRead());
        Text = await reader.ReadToEndAsync(cancellationToken);
    }

    public void OnMessages(in MessageBatch batch) { }

    public void OnUnreachable(UnreachablePeer peer) { }
}
