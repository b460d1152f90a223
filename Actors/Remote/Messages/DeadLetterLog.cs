using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Passes messages that can't be sent to Akka's dead letters, and logs them. Logs each reason at most once a minute for each node. If it depends on the
/// message, also for each type. Thread-safe.
/// </summary>
internal sealed class DeadLetterLog(DirectRemoting remoting)
{
    private readonly Lazy<LogLimiter<Address>> _lines = new(() => new(remoting.Core.Clock));

    /// <summary>Counts a message that isn't sent, and publishes its dead letter.</summary>
    public void Reject(object message, IActorRef? sender, UdpActorRef recipient, Rejection why)
    {
        remoting.Core.Counters.Count(why.Reason);

        // Subscribers may be called on the thread that publishes.
        if (EndpointThread.IsCurrent)
            remoting.Core.Events.RunForDeadLetter(() => Publish(message, sender, recipient, why));
        else
            Publish(message, sender, recipient, why);
    }

    /// <summary>Publishes a dead letter on this thread.</summary>
    public void Publish(object message, IActorRef? sender, UdpActorRef recipient, Rejection why)
    {
        if (recipient.Lane == LaneIds.Control && remoting.Cluster?.Owns(recipient.Path.ToStringWithoutAddress()) == true)
            return;
        if (sender is TracedSender traced)
        {
            using var scope = new TraceScope(traced.Trace);
            Publish(message, traced.Sender, recipient, why);
            return;
        }
        var deadLetters = remoting.System.DeadLetters;
        var from = sender.IsNobody() ? deadLetters : sender!;

        // They answer Identify, and tell the watcher of an actor that it isn't there.
        deadLetters.Tell(
            message switch
            {
                Identify or ActorSelectionMessage { Message: Identify } => message,
                ActorSelectionMessage selection => new DeadLetter(selection.Message, from, recipient),
                _ => new DeadLetter(message, from, recipient),
            },
            from);
        if (why.IsKnown || remoting.Local.IsShutDown)
            return;
        var content = Envelopes.Open(message);
        var isAboutType = why.Reason is UnsentReason.NotSerializable or UnsentReason.MessageTooLarge;
        if (_lines.Value.IsDue(recipient.Path.Address, HashCode.Combine(why.Reason, isAboutType ? content.GetType() : null)))
        {
            var path = message is ActorSelectionMessage selection ? UdpActorRef.PathOf(selection, recipient.Path.ToString()) : recipient.Path.ToString();
            remoting.Log.Warning(
                why.Cause,
                "{MessageType} to {Recipient} isn't delivered: {Reason}. Others with the same reason are logged once a "
                    + "minute, and counted in {Metric}.",
                content.GetType(), path, why.Text, TransportMetrics.Undelivered);
        }
    }
}

/// <summary>Why a message isn't sent.</summary>
/// <param name="Reason">For the metrics.</param>
/// <param name="Text">For the log.</param>
/// <param name="Cause">The exception of a serializer, for the log.</param>
internal readonly record struct Rejection(UnsentReason Reason, string Text, Exception? Cause = null)
{
    public static readonly Rejection ShuttingDown = new(UnsentReason.ShuttingDown, "this node is shutting down");

    public static readonly Rejection AskerEnded =
        new(UnsentReason.NoAnswer, "the process that has asked can't be reached") { IsKnown = true };

    public static readonly Rejection OtherProcess =
        new(UnsentReason.NoAnswer, "the connection of its process has ended, and another process has its address");

    public static readonly Rejection TooLarge =
        new(UnsentReason.MessageTooLarge,
            "it exceeds the node's actor-udp.maximum-message-size, or its path or type is too long");

    /// <summary>Whether the log needs no line, because it already says why the node is gone.</summary>
    public bool IsKnown { get; init; }

    public static Rejection NotSerializable(Exception cause) => new(UnsentReason.NotSerializable, "its serializer failed", cause);
}
