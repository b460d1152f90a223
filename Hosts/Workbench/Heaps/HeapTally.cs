namespace ActorUdp.Workbench.Heaps;

/// <summary>What has become of the messages from one process to one node.</summary>
/// <param name="Sent">All messages.</param>
/// <param name="Oversized">Those that are larger than a quarter of the recipient's heap.</param>
/// <param name="Answered">Those whose answers have arrived.</param>
/// <param name="Reported">Dead letters, and what connections have reported as unconfirmed.</param>
/// <param name="Arrived">Those that the node has got. Only its own process knows that.</param>
internal sealed record HeapTally(long Sent = 0, long Oversized = 0, long Answered = 0, long Reported = 0, long Arrived = 0)
{
    public bool IsSettled => Math.Max(Answered, Arrived) + Reported >= Sent;

    /// <summary>Whether each message that can fit has arrived.</summary>
    public bool IsComplete => Answered == Sent - Oversized && Reported == Oversized;
}
