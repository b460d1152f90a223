using ActorUdp.Diagnostics;
using ActorUdp.Streams;
using Microsoft.Win32.SafeHandles;

namespace ActorUdp.Consensus;

/// <summary>Receives snapshots: at most one for each replica of this node, the newest. Thread-safe.</summary>
internal sealed class SnapshotStore : StreamStore
{
    private static readonly TimeSpan _keepIncomplete = TimeSpan.FromMinutes(15);

    private readonly IConsensusHandler _handler;
    private readonly string _folder;
    private readonly Lock _lock = new();
    private readonly Dictionary<ReplicaId, Turn> _turns = [];

    /// <param name="options">The options.</param>
    /// <param name="handler">The engine.</param>
    /// <param name="time">The transport's time.</param>
    /// <param name="disk">The disk.</param>
    public SnapshotStore(ConsensusOptions options, IConsensusHandler handler, TimeProvider time, Disk disk)
    {
        Flush = disk.Flush;
        _handler = handler;
        _folder = options.SnapshotFolder.Length == 0 ? "" : Path.GetFullPath(options.SnapshotFolder);
        Parts = _folder.Length == 0 ? null : new IdleParts(new PartRules(_folder, AreFolders: true, _keepIncomplete), time, disk);
        Parts?.RemoveUseless();
    }

    /// <summary>Cancels the stream of an older snapshot.</summary>
    public Action<StreamOffer> Cancel { get; set; } = _ => { };

    /// <summary>Called when the engine has processed a snapshot.</summary>
    public Action Processed { get; init; } = () => { };

    /// <summary>Makes the written content of a file durable. Specs replace it.</summary>
    public Action<SafeFileHandle> Flush { get; set; }

    internal override IdleParts? Parts { get; }

    public override ValueTask<StreamTarget> OpenAsync(StreamOffer offer, CancellationToken cancellationToken) =>
        OpenAsync(offer, TransferWait.Unwatched, cancellationToken);

    internal override async ValueTask<StreamTarget> OpenAsync(
        StreamOffer offer, TransferWait wait, CancellationToken cancellationToken)
    {
        var parts = Parts ?? throw new StreamRefusedException(
            StreamRefusal.NotAccepted,
            $"this node receives no snapshots: {nameof(ConsensusOptions)}.{nameof(ConsensusOptions.SnapshotFolder)} is not set");
        var metadata = Read(offer);
        var replica = new ReplicaId(metadata.Snapshot.Shard, metadata.Snapshot.To);
        var name = $"{replica.Shard}-{replica.Replica}";
        var path = parts.PathOf(name, offer.ContentId);
        var turn = new Turn(metadata.Snapshot, offer);
        while (true)
        {
            if (!IsAccepted(metadata.Snapshot))
            {
                parts.Remove(path);
                throw new StreamRefusedException(
                    StreamRefusal.NotAccepted, $"replica {replica.Replica} of shard {replica.Shard} doesn't need the snapshot");
            }
            var earlier = Take(replica, turn);
            if (earlier == turn)
                break;
            if (earlier.Snapshot.IsNewerThan(metadata.Snapshot))
            {
                throw new StreamRefusedException(
                    StreamRefusal.Cancelled, $"the newer snapshot {earlier.Snapshot.Index} is being received");
            }

            // The engine may still be processing the older snapshot. Two at the same time could end in the wrong order.
            Cancel(earlier.Offer);
            await wait.ForAsync(StreamWaitReason.Earlier, earlier.Ended.Task.WaitAsync(cancellationToken)).ConfigureAwait(true);
        }
        Part? part = null;
        try
        {
            // Earlier attempts may have left parts of other snapshots for this replica.
            parts.RemoveAllOf(name, except: path);
            DiskSync.CreateFolder(_folder);
            part = await Part.OpenAsync(parts, name, offer, Math.Max(offer.Length ?? 0, metadata.Space), wait, cancellationToken)
                .ConfigureAwait(true);
            var flushes = new FileFlushes(parts.Disk, Flush);
            var target = new SnapshotTarget(metadata, offer, part, flushes, _handler, Processed, () => End(replica, turn));
            target.Begin();
            return target;
        }
        catch
        {
            End(replica, turn);
            part?.Discard();
            part?.Dispose();
            throw;
        }
    }

    private static SnapshotMetadata Read(StreamOffer offer)
    {
        var metadata = SnapshotFormat.TryRead(offer.Metadata.Span)
            ?? throw new StreamRefusedException(StreamRefusal.ProtocolViolation, "the metadata of the snapshot is not valid");
        if (metadata.Files is null && !(offer.Length >= metadata.ListLength))
            throw FileList.Invalid();
        foreach (var file in metadata.Files ?? [])
        {
            if (FileName.Fault(file.Name, OperatingSystem.IsWindows()) is { } fault)
                throw FileList.BadName(file.Name, fault);
        }
        return metadata;
    }

    private bool IsAccepted(Snapshot snapshot)
    {
        try
        {
            return _handler.AcceptsSnapshot(snapshot);
        }
        catch (Exception e) when (e is not StreamRefusedException)
        {
            throw new EngineFailedException(nameof(_handler.AcceptsSnapshot), e);
        }
    }

    /// <returns>The turn that the replica has now.</returns>
    private Turn Take(ReplicaId replica, Turn turn)
    {
        lock (_lock)
            return _turns.TryAdd(replica, turn) ? turn : _turns[replica];
    }

    private void End(ReplicaId replica, Turn turn)
    {
        lock (_lock)
        {
            if (turn.Ended.TrySetResult())
                _turns.Remove(replica);
        }
    }

    /// <summary>The time in which one snapshot is received for a replica.</summary>
    private sealed class Turn(Snapshot snapshot, StreamOffer offer)
    {
        public Snapshot Snapshot => snapshot;

        public StreamOffer Offer => offer;

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
