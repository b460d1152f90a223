using System.Security.Cryptography;
using System.Text;

namespace ActorUdp.Consensus;

/// <summary>The snapshots that this node sends: at most one to each replica, the newest. Thread-safe.</summary>
internal sealed class SnapshotSends(UdpTransport udp, ReplicaRegistry replicas, ConsensusOptions options) : IDisposable
{
    private static readonly TimeSpan _busyDelay = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<ReplicaId, Job> _jobs = [];
    private readonly CancellationTokenSource _closed = new();

    public async Task<SnapshotResult> SendFilesAsync(
        Snapshot snapshot, IReadOnlyList<FileInfo> files, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        try
        {
            var content = new FileSequence(files.Select(file => file.FullName));
            await using (content.ConfigureAwait(false))
            {
                // The FileInfo of a symbolic link has the link's own length and time.
                var stream = Options(snapshot, [.. content.Files.Select(file => new SnapshotFile(Path.GetFileName(file.Name), file.Length))], progress);

                // After a restart, the sender gets the same ID from the same files, and continues where it ended.
                var identity = string.Join('\n', content.Files.Select(file => $"{file.Name}\n{file.Length}\n{File.GetLastWriteTimeUtc(file.SafeFileHandle).Ticks}"));
                stream = stream with { ContentId = new Guid(SHA256.HashData([.. stream.Metadata.Span, .. Encoding.UTF8.GetBytes(identity)]).AsSpan(0, 16)) };
                return await SendAsync(
                    snapshot, (peer, name, token) => udp.SendStreamAsync(peer, name, content, stream, token), cancellationToken).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new SnapshotResult(SnapshotStatus.ContentFailed, e.Message);
        }
    }

    public Task<SnapshotResult> SendBlocksAsync(
        Snapshot snapshot, IAsyncEnumerable<ReadOnlyMemory<byte>> content, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        var stream = Options(snapshot, [new SnapshotFile("snapshot", Length: null)], progress);
        return SendAsync(snapshot, (peer, name, token) => udp.SendStreamAsync(peer, name, content, stream, token), cancellationToken);
    }

    public void Dispose() => _closed.Cancel();

    private StreamOptions Options(Snapshot snapshot, IReadOnlyList<SnapshotFile> files, IProgress<long>? progress) => new()
    {
        Recipient = options.SnapshotRecipient,
        Metadata = SnapshotFormat.Write(snapshot, files),
        Progress = progress,
    };

    private async Task<SnapshotResult> SendAsync(
        Snapshot snapshot, Func<PeerAddress, string, CancellationToken, Task<StreamResult>> send, CancellationToken cancellationToken)
    {
        if (!replicas.TryResolve(snapshot.Shard, snapshot.To, out var peer))
            return new SnapshotResult(SnapshotStatus.UnknownReplica, $"the address of replica {snapshot.To} of shard {snapshot.Shard} is not known");
        var replica = new ReplicaId(snapshot.Shard, snapshot.To);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closed.Token);
        var job = new Job(snapshot, cancellation);
        if (TryBegin(replica, job) is { } refusal)
            return refusal;
        try
        {
            StreamResult sent;
            while ((sent = await send(peer, $"snapshot {snapshot.Index} of shard {snapshot.Shard}", cancellation.Token).ConfigureAwait(false)).Refusal
                == StreamRefusal.TooManyStreams)
            {
                // The receiver still counts snapshots that were replaced, or whose sender has restarted.
                await Task.Delay(_busyDelay, udp.Core.Services.Environment.Time, cancellation.Token).ConfigureAwait(false);
            }
            return ResultOf(sent);
        }
        catch (OperationCanceledException)
        {
            return job.IsSuperseded
                ? new SnapshotResult(SnapshotStatus.Superseded, "a newer snapshot is being sent to the replica")
                : new SnapshotResult(SnapshotStatus.Cancelled, "the snapshot was cancelled");
        }
        finally
        {
            End(replica, job);
        }
    }

    private static SnapshotResult ResultOf(StreamResult stream) => stream.Status switch
    {
        StreamStatus.Stored => new SnapshotResult(SnapshotStatus.Delivered),
        StreamStatus.Unreachable => new SnapshotResult(SnapshotStatus.Unreachable, stream.Text),
        StreamStatus.ContentFailed => new SnapshotResult(SnapshotStatus.ContentFailed, stream.Text),

        // Receivers only cancel a snapshot for a newer one.
        _ when stream.Refusal == StreamRefusal.Cancelled => new SnapshotResult(SnapshotStatus.Superseded, stream.Text),
        _ => new SnapshotResult(SnapshotStatus.Refused, stream.Text),
    };

    private SnapshotResult? TryBegin(ReplicaId replica, Job job)
    {
        lock (_lock)
        {
            if (_jobs.TryGetValue(replica, out var earlier))
            {
                if (!job.Snapshot.IsNewerThan(earlier.Snapshot))
                    return new SnapshotResult(SnapshotStatus.Superseded, $"snapshot {earlier.Snapshot.Index} is already being sent to the replica");
                earlier.IsSuperseded = true;
                earlier.Cancellation.Cancel();
            }
            else if (_jobs.Count >= options.MaximumSnapshots)
            {
                return new SnapshotResult(
                    SnapshotStatus.TooMany, $"{_jobs.Count} snapshots are being sent ({nameof(ConsensusOptions)}.{nameof(ConsensusOptions.MaximumSnapshots)})");
            }
            _jobs[replica] = job;
            return null;
        }
    }

    private void End(ReplicaId replica, Job job)
    {
        lock (_lock)
        {
            if (_jobs.GetValueOrDefault(replica) == job)
                _jobs.Remove(replica);
        }
    }

    private sealed class Job(Snapshot snapshot, CancellationTokenSource cancellation)
    {
        public Snapshot Snapshot => snapshot;

        public CancellationTokenSource Cancellation => cancellation;

        public bool IsSuperseded { get; set; }
    }
}
