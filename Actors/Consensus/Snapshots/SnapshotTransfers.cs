using ActorUdp.Diagnostics;
using ActorUdp.Streams;

namespace ActorUdp.Consensus;

/// <summary>
/// Brings snapshots to their replicas, wherever those move. Its calls run on the <see cref="StreamThreads"/>. Thread-safe.
/// </summary>
internal sealed class SnapshotTransfers(UdpTransport udp, ReplicaRegistry replicas, ConsensusOptions options)
{
    private static readonly TimeSpan _busyDelay = TimeSpan.FromSeconds(1);

    private readonly SnapshotSlots _slots = new(options.MaximumSnapshots);

    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task<SnapshotResult> RunAsync(
        Snapshot snapshot, SnapshotContent content, IProgress<long>? progress, CancellationToken cancellationToken)
    {
        var name = $"snapshot {snapshot.Index} of shard {snapshot.Shard}";
        var stream = content.Options with { Recipient = options.SnapshotRecipient, Progress = progress };
        while (true)
        {
            using var watch = replicas.Watch(new(snapshot.Shard, snapshot.To));

            // Closing the transport also removes its replicas.
            cancellationToken.ThrowIfCancellationRequested();
            if (watch is null)
            {
                var text = $"the address of replica {snapshot.To} of shard {snapshot.Shard} is not known";
                return new(SnapshotStatus.UnknownReplica, text);
            }
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var sending = SendToAsync(watch.Peer.Peer, name, content, stream, attempt.Token);
            await Task.WhenAny(sending, watch.Left).ConfigureAwait(true);
            if (sending.IsCompleted && !watch.Left.IsCompleted)
                return await sending.ConfigureAwait(true);

            // Whatever the old node has said, the replica isn't there any more.
            var cancelling = udp.Core.Services.Environment.StreamThreads.CancelAsync(attempt);
            await Task.WhenAll(cancelling, sending)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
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

    private async Task<SnapshotResult> SendToAsync(
        PeerAddress peer, string name, SnapshotContent content, StreamOptions stream, CancellationToken cancellationToken)
    {
        var node = udp.Core.Services;
        var wait = new TransferWait(node, $"The {name} for {peer}");
        using var slot = _slots.Request(peer);
        await wait.InLineAsync(slot.Granted.WaitAsync(cancellationToken)).ConfigureAwait(true);
        while (true)
        {
            var sent = await udp.Streams.SendAsync(peer, name, content.Open, stream, cancellationToken).ConfigureAwait(true);
            if (sent.Refusal != StreamRefusal.TooManyStreams)
                return ResultOf(sent);

            // The receiver still counts snapshots that were replaced, or whose sender has restarted.
            var later = Task.Delay(_busyDelay, node.Environment.Time, cancellationToken);
            await wait.ForAsync(StreamWaitReason.Slot, later).ConfigureAwait(true);
        }
    }
}
