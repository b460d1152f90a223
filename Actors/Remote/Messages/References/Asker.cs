namespace ActorUdp.Remote.Messages;

/// <summary>
/// What is known about the process that waits for the answer to an <c>Ask</c>. Nodes with DotNetty number their callers from 1
/// in each process. So a later process at that address would take the answer for one of its own.
/// </summary>
/// <param name="Uid">The process, if it has sent the question itself over this transport; otherwise 0.</param>
/// <param name="StartedBy">A time at which it had started, in nanoseconds on the transport's clock.</param>
internal sealed record Asker(ulong Uid, long StartedBy)
{
    /// <summary>For selections and cached references, which stand for the callers of several processes.</summary>
    public static readonly Asker Unknown = new(0, long.MaxValue);
}
