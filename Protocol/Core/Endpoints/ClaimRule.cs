namespace ActorUdp.Protocol;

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
    public const long DialTimeout = 2 * PeerRoute.DialGrace;

    /// <summary>
    /// Whether a process may get the messages that only name its address, before those that have connected later. That isn't
    /// known until it is heard again, because one of them may be its successor.
    /// </summary>
    /// <param name="first">The process.</param>
    /// <param name="newestSince">When the last of them has first connected.</param>
    public static bool KeepsPlace(in Claim first, long newestSince) => first.HeardAt >= newestSince;

    /// <summary>How the messages for a process travel if another one answers at its address.</summary>
    /// <param name="claim">The process.</param>
    /// <param name="since">When the other one has first answered.</param>
    /// <param name="now">The current time.</param>
    public ProcessWay BesideOther(in Claim claim, long since, long now)
    {
        if (Runs(claim, since, now))
            return ProcessWay.Flow;
        return claim.HadFlow ? ProcessWay.Nowhere : ProcessWay.Address;
    }

    /// <summary>
    /// A process that had the address has probably ended if the address no longer leads to it. It must show that it runs.
    /// </summary>
    /// <param name="claim">The process.</param>
    /// <param name="since">Since when the address hasn't led to it.</param>
    /// <param name="now">The current time.</param>
    public bool Runs(in Claim claim, long since, long now) =>
        claim.HeardAt is { } heard && (claim.HadFlow || heard > (claim.WasDialed ? since : now - silence));
}
