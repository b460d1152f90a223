using ActorUdp.Diagnostics;
using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>The snapshots that this node sends: at most one to each replica, the newest. Thread-safe.</summary>
/// <remarks>All that follows the call runs on the <see cref="StreamThreads"/>, so that a simulation controls it.</remarks>
internal sealed class SnapshotSends : IDisposable
{
    // The outcome that is no status.
    private const string Cancelled = nameof(Cancelled);

    private static readonly SnapshotResult _superseded =
        new(SnapshotStatus.Superseded, "a newer snapshot is being sent to the replica");
    private static readonly SnapshotResult _closedResult = new(SnapshotStatus.Closed, "the transport was disposed");

    private readonly Lock _lock = new();
    private readonly Dictionary<ReplicaId, Job> _jobs = [];
    private readonly CancellationTokenSource _closed = new();
    private readonly SnapshotTransfers _transfers;
    private readonly StreamThreads _threads;
    private readonly NamedCounts _outcomes;

    public SnapshotSends(UdpTransport udp, ReplicaRegistry replicas, ConsensusOptions options)
    {
        _transfers = new(udp, replicas, options);
        _threads = udp.Core.Services.Environment.StreamThreads;
        _outcomes = udp.Counters.Consensus.Snapshots;
        _outcomes.Name([.. Enum.GetNames<SnapshotStatus>(), Cancelled]);
    }

    // A few files are open when the call returns. Looking at many would keep the caller for long.
    public Task<SnapshotResult> SendFilesAsync(
        Snapshot snapshot, IReadOnlyList<FileInfo> files, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        string[] paths = [.. files.Select(file => file.FullName)];
        return paths.Length <= SnapshotFormat.FewFiles ? Send() : _threads.Run(Send);

        Task<SnapshotResult> Send() =>
            SendSourceAsync(snapshot, () => SnapshotSource.OfFiles(paths, cancellationToken), progress, cancellationToken);
    }

    public Task<SnapshotResult> SendFolderAsync(
        Snapshot snapshot, string folder, IProgress<long>? progress, CancellationToken cancellationToken) => _threads.Run(() =>
            SendSourceAsync(snapshot, () => SnapshotSource.OfFolder(folder, cancellationToken), progress, cancellationToken));

    /// <summary>Takes over the content. The order of the calls decides which snapshot is superseded.</summary>
    public Task<SnapshotResult> SendAsync(
        Snapshot snapshot, SnapshotContent content, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        var job = new Job(snapshot, CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _closed.Token));
        var refusal = TryBegin(job);
        return _threads.Run(async () =>
        {
            try
            {
                var result = refusal ?? await _transfers.RunAsync(snapshot, content, progress, job.Token).ConfigureAwait(true);

                // A producer with the caller's token may end before the linked one is cancelled.
                if (result.Status == SnapshotStatus.ContentFailed)
                    cancellationToken.ThrowIfCancellationRequested();
                return Count(result);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                _outcomes.Count(Cancelled);
                throw new OperationCanceledException(cancellationToken);
            }
            catch (OperationCanceledException) when (job.Token.IsCancellationRequested)
            {
                return Count(_closed.IsCancellationRequested ? _closedResult : _superseded);
            }
            finally
            {
                End(job);
                content.Dispose();
            }
        });
    }

    public void Dispose() => _closed.Cancel();

    private Task<SnapshotResult> SendSourceAsync(
        Snapshot snapshot, Func<SnapshotSource> find, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        try
        {
            var source = find();
            if (FileList.FindExcess(source.Entries) is { } excess)
                return Task.FromResult(Count(new(SnapshotStatus.TooLarge, excess)));
            return SendAsync(snapshot, SnapshotContent.Of(snapshot, source), progress, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            _outcomes.Count(Cancelled);
            return Task.FromCanceled<SnapshotResult>(cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Task.FromResult(Count(new(SnapshotStatus.ContentFailed, e.Message)));
        }
        catch (Exception e)
        {
            // On a thread of streams, it would end the process.
            return Task.FromException<SnapshotResult>(e);
        }
    }

    private SnapshotResult Count(SnapshotResult result)
    {
        _outcomes.Count(result.Status.ToString());
        return result;
    }

    private SnapshotResult? TryBegin(Job job)
    {
        lock (_lock)
        {
            if (_jobs.TryGetValue(job.Replica, out var earlier) && !earlier.Token.IsCancellationRequested)
            {
                if (!job.Snapshot.IsNewerThan(earlier.Snapshot))
                {
                    var text = $"snapshot {earlier.Snapshot.Index} is already being sent to the replica";
                    return new(SnapshotStatus.Superseded, text);
                }
                earlier.Cancellation.Cancel();
            }
            _jobs[job.Replica] = job;
            return null;
        }
    }

    private void End(Job job)
    {
        lock (_lock)
        {
            if (_jobs.GetValueOrDefault(job.Replica) == job)
                _jobs.Remove(job.Replica);
        }
        job.Cancellation.Dispose();
    }

    private sealed class Job(Snapshot snapshot, CancellationTokenSource cancellation)
    {
        public Snapshot Snapshot => snapshot;

        public ReplicaId Replica => new(snapshot.Shard, snapshot.To);

        public CancellationTokenSource Cancellation => cancellation;

        public CancellationToken Token { get; } = cancellation.Token;
    }
}
