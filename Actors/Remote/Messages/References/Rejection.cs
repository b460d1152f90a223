using ActorUdp.Diagnostics;

namespace ActorUdp.Remote.Messages;

/// <summary>Why a message isn't sent.</summary>
/// <param name="Reason">For the metrics.</param>
/// <param name="Text">For the log.</param>
/// <param name="Cause">The exception of a serializer, for the log.</param>
internal readonly record struct Rejection(UnsentReason Reason, string Text, Exception? Cause = null)
{
    public static readonly Rejection ShuttingDown = new(UnsentReason.ShuttingDown, "this node is shutting down");

    public static readonly Rejection AskerEnded =
        new(UnsentReason.NoAnswer, "the process that has asked can't be reached") { IsKnown = true };

    public static readonly Rejection AskEnded =
        new(UnsentReason.NoAnswer, "its node has refused a connection, and its Ask has ended since then");

    public static readonly Rejection OtherProcess =
        new(UnsentReason.NoAnswer, "the connection of its process has ended, and another process has its address");

    public static readonly Rejection TooLarge =
        new(UnsentReason.MessageTooLarge,
            "it exceeds the node's actor-udp.maximum-message-size, or its path or type is too long");

    /// <summary>Whether the log needs no line, because it already says why the node is gone.</summary>
    public bool IsKnown { get; init; }

    /// <summary>Whether its <c>ToString</c>, which Akka's log calls for a dead letter, may overflow the stack.</summary>
    public bool IsTooDeep { get; private init; }

    public static Rejection NotSerializable(Exception cause) => cause.GetBaseException() switch
    {
        MessageLimitException { IsSize: true } limit => new(UnsentReason.MessageTooLarge, limit.Message),
        MessageLimitException limit => new(UnsentReason.NotSerializable, limit.Message) { IsTooDeep = true },
        _ => new(UnsentReason.NotSerializable, "its serializer failed", cause),
    };
}
