namespace ActorUdp.Endpoints;

/// <summary>To an endpoint actor: there are received datagrams, messages to send, or a timeout.</summary>
internal sealed class Wake : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly Wake Instance = new();
}

/// <summary>To the supervisor: start the sender actor of a new link.</summary>
internal sealed record StartSender(PeerLink Link) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To the supervisor: start the receiver actor of an accepted connection.</summary>
internal sealed record StartReceiver(InboundLink Link) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To an endpoint actor: close the connection and stop. Senders flush first.</summary>
internal sealed record CloseLink(CloseReason Reason) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>To an endpoint actor: stop without closing the connection.</summary>
internal sealed class EndLink : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public static readonly EndLink Instance = new();
}

/// <summary>To the supervisor: shut down all endpoints in order. It replies with <see cref="Done"/>.</summary>
internal sealed record ShutDown(TimeSpan Flush) : INoSerializationVerificationNeeded, IDeadLetterSuppression;
