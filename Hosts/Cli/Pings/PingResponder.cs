namespace ActorUdp.Cli.Pings;

/// <summary>
/// The recipient <c>ping</c> of a node: returns each message. It never blocks, so it can run on the transport's thread.
/// </summary>
internal sealed class PingResponder : ReceiveActor
{
    /// <summary>The name under which it is registered.</summary>
    public const string Recipient = "ping";

    public PingResponder() => Receive<PeerMessage>(message => message.ReplyTo?.TrySendOwned(message.Payload));
}
