using ActorUdp.Diagnostics;
using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>The snapshots that this node sends: at most one to each replica, the newest. Thread-safe.</summary>
internal sealed class SnapshotSends(UdpTransport udp, ReplicaRegistry replicas, ConsensusOptions options) : IDisposable
{
    private static readonly TimeSpan _busyDelay = TimeSpan.FromSeconds(1);
    private static readonly SnapshotResult _cancelled = new(SnapshotStatus.Cancelled, "the snapshot was cancelled");

    private readonly Lock _lock = new();
    private readonly Dictionary<ReplicaId, Job> _jobs = [];
    private readonly CancellationTokenSource _closed = new();

    // A few files are open when the call returns. Looking at many would keep the caller for long.
    public Task<SnapshotResult> SendFilesAsync(
        Snapshot snapshot, IReadOnlyList<FileInfo> files, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        string[] paths = [.. files.Select(file => file.FullName)];
        return paths.Length <= SnapshotFormat.FewFiles ? Send() : StreamThreads.Run(Send);

        Task<SnapshotResult> Send() =>
            SendSourceAsync(snapshot, () => SnapshotSource.OfFiles(paths, cancellationToken), progress, cancellationToken);
    }

    public Task<SnapshotResult> SendFolderAsync(Snapshot snapshot, string folder, IProgress<long>? progress, CancellationToken cancellationToken) =>
        StreamThreads.Run(() => SendSourceAsync(snapshot, () => SnapshotSource.OfFolder(folder, cancellationToken), progress, cancellationToken));

    public Task<SnapshotResult> SendBlocksAsync(
        Snapshot snapshot, IAsyncEnumerable<ReadOnlyMemory<byte>> content, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        SnapshotFormat.Check(snapshot);
        var stream = Options(SnapshotFormat.Write(snapshot, [new SnapshotFile("snapshot", Length: null)]), progress);
        return SendAsync(snapshot, (peer, name, token) => udp.SendStreamAsync(peer, name, content, stream, token), cancellationToken);
    }

    public void Dispose() => _closed.Cancel();

    private StreamOptions Options(byte[] metadata, IProgress<long>? progress) =>
        new() { Recipient = options.SnapshotRecipient, Metadata = metadata, Progress = progress };

    private async Task<SnapshotResult> SendSourceAsync(
        Snapshot snapshot, Func<SnapshotSource> find, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        SnapshotFormat.Check(snapshot);
        try
        {
            var source = find();
            if (FileList.FindExcess(source.Entries) is { } excess)
                return new SnapshotResult(SnapshotStatus.TooLarge, excess);
            var hasList = !SnapshotFormat.CanName(snapshot, source.Entries);
            var list = hasList ? FileList.Write(source.Entries) : [];
            var metadata = hasList
                ? SnapshotFormat.WriteForList(snapshot, source.Entries, list.Length)
                : SnapshotFormat.Write(snapshot, source.Entries);
            var id = source.IdWith(metadata, list);
            var stream = Options(metadata, progress) with { ContentId = id, IsPublic = source.IsPublic };
            using var content = source.Open(list);
            return await SendAsync(
                snapshot, (peer, name, token) => udp.SendStreamAsync(peer, name, content, stream, token), cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return _cancelled;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new SnapshotResult(SnapshotStatus.ContentFailed, e.Message);
        }
    }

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
            var name = $"snapshot {snapshot.Index} of shard {snapshot.Shard}";
            var wait = new TransferWait(udp.Core.Services, $"The {name} for {peer}");
            while (true)
            {
                var sent = await send(peer, name, cancellation.Token).ConfigureAwait(false);

                // A producer with the caller's token may end before the linked one is cancelled.
                if (sent.Status == StreamStatus.ContentFailed)
                    cancellationToken.ThrowIfCancellationRequested();
                if (sent.Refusal != StreamRefusal.TooManyStreams)
                    return ResultOf(sent);

                // The receiver still counts snapshots that were replaced, or whose sender has restarted.
                var later = Task.Delay(_busyDelay, udp.Core.Services.Environment.Time, cancellation.Token);
                await wait.ForAsync(StreamWaitReason.Slot, later).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            return job.IsSuperseded ? new SnapshotResult(SnapshotStatus.Superseded, "a newer snapshot is being sent to the replica") : _cancelled;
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
