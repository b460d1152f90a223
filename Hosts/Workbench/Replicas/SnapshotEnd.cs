using ActorUdp.Cli.Console;
using ActorUdp.Consensus;

namespace ActorUdp.Workbench.Replicas;

/// <summary>
/// Sends or receives snapshots. The receiving end moves each to the folder <c>installed</c>, as an engine would.
/// </summary>
internal sealed class SnapshotEnd : IConsensusHandler
{
    private readonly ConsensusTransport _transport;
    private readonly string _folder;
    private ulong _index;

    public SnapshotEnd(ActorSystem system, string folder)
    {
        _folder = folder;
        _transport = new ConsensusTransport(system, this, new ConsensusOptions { Name = "files", SnapshotFolder = folder });
    }

    public async Task SendAsync(PeerAddress peer, string folder, CancellationToken cancellationToken)
    {
        _transport.Replicas.Add(1, 2, peer);
        var snapshot = new Snapshot(Shard: 1, From: 1, To: 2, Term: 1, ++_index);
        var result = await _transport.SendSnapshotAsync(
            snapshot, new DirectoryInfo(folder), cancellationToken: cancellationToken);
        if (result.Status != SnapshotStatus.Delivered)
            throw new CommandException($"the snapshot was not delivered: {result.Text}");
    }

    public void OnMessages(in MessageBatch batch)
    {
    }

    public void OnUnreachable(UnreachablePeer peer)
    {
    }

    public bool AcceptsSnapshot(Snapshot snapshot) => true;

    public ValueTask OnSnapshotAsync(ReceivedSnapshot snapshot, CancellationToken cancellationToken)
    {
        Directory.Move(snapshot.Folder, Path.Combine(_folder, "installed"));
        return ValueTask.CompletedTask;
    }
}
