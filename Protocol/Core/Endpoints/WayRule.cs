namespace ActorUdp.Protocol;

/// <summary>
/// Chooses the way to a process. A message names an address, and often also the process that has sent the reference. It can use
/// the link that dials the address, or the connection that the process has opened, its <i>flow</i>. Pure.
/// </summary>
/// <remarks>
/// A new message asks <see cref="UsesFlow"/> for its link, and then <see cref="OfNew"/> on that link. If it must wait for a
/// process, the sender asks <see cref="OfWaiting"/> in each turn. The <see cref="RouteState"/> says what the link has found at
/// the address: it prefers UDP, takes TCP if only that answers, and Akka's own remoting if the node has no ActorUdp.
/// </remarks>
internal static class WayRule
{
    /// <summary>Whether a new message uses a flow, instead of the address.</summary>
    /// <param name="namesProcess">Whether it names a process. Otherwise, the flow is that of the address's stand-in.</param>
    /// <param name="hasFlow">Whether earlier messages were moved to that flow, because the address didn't lead there.</param>
    /// <param name="isDelayed">Whether earlier messages for the process still wait at the address.</param>
    /// <param name="isConnectedToAkka">Whether a node that may have no ActorUdp is connected from that address.</param>
    public static bool UsesFlow(bool namesProcess, bool hasFlow, bool isDelayed, bool isConnectedToAkka)
    {
        if (!hasFlow)
            return false;
        return namesProcess ? !isDelayed : !isConnectedToAkka;
    }

    /// <summary>How a new message travels on its link.</summary>
    /// <param name="state">What the link has found.</param>
    /// <param name="hasBacklog">Whether the message would overtake one that waits.</param>
    /// <param name="process">The UID of the process that the message names; null: it only names the address.</param>
    /// <param name="connected">The UID of the process that the link is connected to.</param>
    public static Way OfNew(RouteState state, bool hasBacklog, ulong? process = null, ulong connected = 0)
    {
        if (hasBacklog)
            return Way.Outbox;

        // Akka doesn't say which process it reaches.
        if (state == RouteState.AkkaRemote)
            return process is null ? Way.AkkaRemote : Way.Outbox;
        if (!state.IsConnected())
            return Way.Outbox;
        return process is null || process == connected ? Way.Connection : Way.Outbox;
    }

    /// <summary>How the messages for a process travel that wait at the link of its address.</summary>
    public static ProcessWay OfWaiting(in WaitingFacts process)
    {
        if (process.HasAddress)
            return ProcessWay.Address;
        if (process.FollowsUndecided)
            return ProcessWay.Wait;
        if (process.HasFlow)
            return ProcessWay.Flow;
        if (process.BesideOther is { } way)
            return way;
        return process.IsDialOverdue && process.Runs ? ProcessWay.Flow : ProcessWay.Wait;
    }
}

/// <summary>How a new message travels on a link.</summary>
internal enum Way
{
    /// <summary>It waits in the <see cref="Outbox{T}"/>.</summary>
    Outbox,

    /// <summary>Its sender queues it on the connection, over UDP or TCP. If that queue is full, it waits.</summary>
    Connection,

    /// <summary>Its sender passes it to Akka's own remoting.</summary>
    AkkaRemote,
}

/// <summary>How waiting messages for one process travel.</summary>
internal enum ProcessWay
{
    /// <summary>That isn't known yet.</summary>
    Wait,

    /// <summary>To the address, like messages that name no process.</summary>
    Address,

    /// <summary>Over the flow that the process has opened.</summary>
    Flow,

    /// <summary>They become dead letters.</summary>
    Nowhere,
}

/// <summary>What is known about a process for which messages wait.</summary>
internal readonly record struct WaitingFacts
{
    /// <summary>Whether it has answered at the address.</summary>
    public bool HasAddress { get; init; }

    /// <summary>Whether nobody has answered yet, and a message for the address waits in one of its lanes.</summary>
    public bool FollowsUndecided { get; init; }

    /// <summary>Whether earlier messages use its flow.</summary>
    public bool HasFlow { get; init; }

    /// <summary>The result of <see cref="ClaimRule.BesideOther"/>; null unless another process answers at the address.</summary>
    public ProcessWay? BesideOther { get; init; }

    /// <summary>Whether dialing has failed, or has had its time.</summary>
    public bool IsDialOverdue { get; init; }

    /// <summary>Whether it is heard on its flow, and isn't about to be connected at the address.</summary>
    public bool Runs { get; init; }
}
