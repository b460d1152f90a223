using System.Collections.Concurrent;
using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text.Json;
using ActorUdp.Consensus;
using Kommander;
using Kommander.Data;

namespace ActorUdp.Samples.Raft.Transport;

/// <summary>The engine hands a snapshot over in parts. They travel as one <see cref="Stream"/>.</summary>
internal sealed class EngineSnapshots
{
    private readonly ConcurrentDictionary<ReplicaId, (PipeWriter Parts, Task<SnapshotResult> Result)> _transfers = new();

    public static async Task InstallAsync(RaftManager raft, ReceivedSnapshot received, CancellationToken cancellationToken)
    {
        var about = JsonSerializer.Deserialize<About>(received.Snapshot.Data.Span)!;
        var content = await File.ReadAllBytesAsync(received.Files[0], cancellationToken);
        var whole = new SnapshotRequest
        {
            SessionId = Guid.NewGuid().ToString(),
            PartitionId = (int)received.Snapshot.Shard,
            SnapshotIndex = (long)received.Snapshot.Index,
            LastIncludedTerm = (long)received.Snapshot.Term,
            LeaderEndpoint = about.Leader,
            LeaderTerm = about.LeaderTerm,
            Kind = about.Kind,
            Forced = about.IsForced,
            Data = content,
            SnapshotChecksum = Convert.ToHexString(SHA256.HashData(content)),
            IsLast = true,
        };
        if (await raft.ReceiveInstallSnapshot(whole, cancellationToken) is { Success: false })
            throw new InvalidOperationException($"the engine has rejected the snapshot of shard {whole.PartitionId}");
    }

    public async Task<SnapshotResponse> SendAsync(
        ConsensusTransport transport, ulong from, ulong to, SnapshotRequest part, CancellationToken cancellationToken)
    {
        var replica = new ReplicaId((ulong)part.PartitionId, to);

        // The engine asks this before it exports a snapshot. It may have abandoned the last one without a word.
        if (part.StatusQuery)
        {
            if (_transfers.TryRemove(replica, out var earlier))
            {
                await earlier.Parts.CompleteAsync(new IOException("the engine has abandoned the snapshot"));
                await ((Task)earlier.Result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            await transport.WaitUntilReachableAsync(replica.Shard, to, cancellationToken);
            return new(SnapshotInstallOutcome.NoInstall);
        }
        var (parts, result) = _transfers.GetOrAdd(replica, _ =>
        {
            var about = new About(part.LeaderEndpoint, part.LeaderTerm, part.Kind, part.Forced);
            var snapshot = new Snapshot(replica.Shard, from, to, (ulong)part.LastIncludedTerm, (ulong)part.SnapshotIndex);
            var pipe = new Pipe(new(minimumSegmentSize: 256 * 1024, useSynchronizationContext: false));
            return (pipe.Writer, TransferAsync(snapshot with { Data = JsonSerializer.SerializeToUtf8Bytes(about) }, pipe.Reader));
        });
        var written = await parts.WriteAsync(part.Data, cancellationToken);
        if (!part.IsLast && !written.IsCompleted)
            return new(SnapshotInstallOutcome.ChunkAccepted);
        await parts.CompleteAsync();
        return new(success: (await result).Status == SnapshotStatus.Delivered);

        async Task<SnapshotResult> TransferAsync(Snapshot snapshot, PipeReader reader)
        {
            await using var content = reader.AsStream();
            return await transport.SendSnapshotAsync(snapshot, content, progress: null, cancellationToken);
        }
    }

    private sealed record About(string Leader, long LeaderTerm, SnapshotKind Kind, bool IsForced);
}
