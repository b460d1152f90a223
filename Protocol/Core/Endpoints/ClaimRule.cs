namespace ActorUdp.Protocol;

/// <summary>Which process the link to an address reaches, compared with a process that claims the address.</summary>
internal enum Holder
{
    /// <summary>That isn't known: nobody has answered yet, or the last process may have been replaced.</summary>
    Unknown,

    /// <summary>The same process has answered, but there is no connection yet.</summary>
    Answering,

    /// <summary>The same process.</summary>
    Same,

    /// <summary>Another process.</summary>
    Other,
}

/// <summary>How messages for one process travel.</summary>
internal enum ClaimWay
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

/// <summary>What is known about a process that has connected to this node, and claims an address.</summary>
/// <param name="HeardAt">When its last datagram arrived, in nanoseconds; null: it has no connection any more.</param>
/// <param name="WasDialed">Whether it has ever answered at the address.</param>
/// <param name="HadFlow">Whether it could only be reached over its flow since then, so that the address isn't its own.</param>
internal readonly record struct Claim(long? HeardAt, bool WasDialed, bool HadFlow);

/// <summary>
/// Decides between dialing an address, and the flow of a process that claims it. The address is preferred if it leads to the
/// process. Pure. Nanoseconds.
/// </summary>
/// <param name="silence">After so long without a datagram, a process may have ended.</param>
internal readonly struct ClaimRule(long silence)
{
    /// <summary>How long messages for a process wait for the dial, until they use its flow. The dial continues.</summary>
    public const long Grace = 150 * MonotonicNanos.PerMillisecond;

    /// <summary>After so long without any answer, dialing has failed. UDP and TCP have both been tried by then.</summary>
    public const long DialPatience = 2 * PeerRoute.DialGrace;

    /// <summary>Decides about the messages for a process.</summary>
    /// <param name="claim">The process.</param>
    /// <param name="holder">Who is at its address.</param>
    /// <param name="since">When another process has first answered there. Otherwise, since when the messages wait.</param>
    /// <param name="isOverdue">Whether they have waited long enough for the dial.</param>
    /// <param name="now">The current time.</param>
    public ClaimWay Decide(in Claim claim, Holder holder, long since, bool isOverdue, long now)
    {
        // A process that had the address has probably ended if the address no longer leads to it. It must show that it runs.
        var runs = claim.HeardAt is { } heard && (claim.HadFlow || heard > (claim.WasDialed ? since : now - silence));
        return holder switch
        {
            Holder.Same => ClaimWay.Address,
            Holder.Other => runs ? ClaimWay.Flow : claim.HadFlow ? ClaimWay.Nowhere : ClaimWay.Address,
            Holder.Unknown when runs && isOverdue => ClaimWay.Flow,
            _ => ClaimWay.Wait,
        };
    }
}
