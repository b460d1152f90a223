using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>Moves waiting messages from the peer of an address to flows, so that no new message overtakes them.</summary>
internal sealed class FlowMover(FlowTable table, FlowChoice choice)
{
    /// <summary>Lets messages use flows, first the waiting ones. Only the turn of the peer's sender may call it.</summary>
    /// <param name="peer">The peer of the address.</param>
    /// <param name="claimants">The processes whose messages use their flows from now on.</param>
    /// <param name="standIn">The process that gets those for the address from now on; null: none.</param>
    /// <param name="now">The current time.</param>
    public void Move(RemotePeer peer, IEnumerable<Claimant> claimants, Claimant? standIn, MonotonicNanos now)
    {
        using var locked = peer.RedirectLock.EnterScope();
        var queue = peer.OverflowQueue;
        var flows = claimants.Append(standIn).OfType<Claimant>().Distinct()
            .ToDictionary(claimant => (PeerProcess)claimant, claimant => claimant.Flow ?? table.Add(peer.Address, claimant));
        queue.Collect(now);

        // The lanes mustn't look empty before their messages have arrived at the flows.
        queue.PauseAll();
        foreach (var (record, lane, _, _) in queue.Take(process => (process ?? standIn) is { } to && flows.ContainsKey(to)))
        {
            var refusal = choice.AddWaiting(flows[record.Process ?? standIn!], record, lane);
            if (refusal is not { } why)
                continue;
            queue.Limits.TryReserve(record, isForced: true);
            queue.Limits.GiveUp([new(record, lane, now.Value)], why);
        }

        // Last, because new messages go there directly.
        foreach (var (process, flow) in flows)
            ((Claimant)process).Use(flow);
        peer.StandIn = standIn is null ? null : flows[standIn];
        queue.ResumeAll([]);
        if (!peer.HasWaiting)
            peer.Snapshot = peer.Snapshot with { WaitedAt = PeerSnapshot.Never };
    }
}
