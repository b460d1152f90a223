
namespace ActorUdp.Protocol;

/// <summary>
/// The result of a Hello, or of another datagram without a connection: a reply, a dialer with a valid source address, or neither.
/// </summary>
/// <param name="Verdict">The verdict, to be counted.</param>
/// <param name="ReplyLength">The length of the Retry, Reject or Reset to send to the source address; 0 if there is none.</param>
/// <param name="Dialer">The dialer if its source address is valid: find or create its connection, and send the Welcome.</param>
internal readonly record struct HelloResult(Verdict Verdict, int ReplyLength = 0, HelloInfo? Dialer = null)
{
    /// <summary>The process that a readable Hello names; otherwise 0.</summary>
    public ulong Uid { get; init; }

    /// <summary>If the reply is a Reject, the reason and the explanation in it. The source address is valid then.</summary>
    public (RejectReason Reason, string Text)? Rejection { get; init; }

    /// <summary>The dialer that gets the <see cref="Rejection"/>.</summary>
    public HelloInfo? Rejected { get; init; }
}
