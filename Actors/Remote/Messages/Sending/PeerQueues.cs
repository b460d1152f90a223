namespace ActorUdp.Remote.Messages;

/// <summary>The last stage of sending. Puts a message into the queue that its way requires. Thread-safe.</summary>
internal sealed class PeerQueues(LocalNode local, FlowChoice flows, AkkaCalls akka, DeadLetterLog deadLetters)
{
    /// <summary>Queues a record on the connection if it can, and lets it wait otherwise.</summary>
    /// <returns>Why it isn't sent; null if it is.</returns>
    public Rejection? Queue(RemotePeer peer, in OutboundWireRecord record, int lane)
    {
        // The sender's turn counts system messages, has objects serialized, and orders the lanes around a selection.
        if (record.IsSystem || record.AsObject is not null || lane == LaneChoice.AllLanes)
            return AddWaiting(peer, record, lane);

        // The snapshot first: the turn lets unsent messages wait before it publishes the connection that they are for.
        var known = peer.Snapshot;
        if (!WayChooser.MayUseConnection(peer, known, record.Recipient, lane, record.Payload?.Length ?? 0))
            return AddWaiting(peer, record, lane);
        return WireRecordWriter.Send(record, lane, known) switch
        {
            SendResult.Accepted => null,
            SendResult.TooLarge => WaitingMessages.TooLargeFor(known, record),
            _ => AddWaiting(peer, record, lane),
        };
    }

    /// <inheritdoc cref="FlowChoice.AddWaiting"/>
    public Rejection? AddWaiting(RemotePeer peer, in OutboundWireRecord record, int lane) => flows.AddWaiting(peer, record, lane);

    /// <summary>Passes a message to Akka's own remoting. Returns false if it must wait instead.</summary>
    public bool TryPassToAkka(RemotePeer peer, in Outgoing outgoing)
    {
        var (message, sender, recipient, _) = outgoing;
        lock (peer.AkkaRemoteLock)
        {
            if (!WayChooser.MayUseAkka(peer, recipient, outgoing.Lane))
                return false;
            if (recipient.Asker is { } asker
                && !peer.NoProcessTimes.AdmitsOverAkkaRemote(asker, local.Clock.Now.Value, local.Timeouts.Gate))
            {
                return false;
            }
            if (akka.TrySend(message, sender, recipient))
                return true;
        }
        deadLetters.Reject(message, sender, recipient, Rejection.ShuttingDown);
        return true;
    }
}
