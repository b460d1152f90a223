using ActorUdp.Diagnostics;
using ActorUdp.Endpoints;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Passes messages that can't be sent to Akka's dead letters, and logs them. Logs each reason at most once a minute for each
/// node. If it depends on the message, also for each type. Thread-safe.
/// </summary>
internal sealed class DeadLetterLog(LocalNode local, LaneChoice lanes)
{
    private readonly Lazy<LogLimiter<Address>> _lines = new(() => new(local.Clock));

    /// <summary>Counts a message that isn't sent, and publishes its dead letter.</summary>
    public void Reject(object message, IActorRef? sender, UdpActorRef recipient, Rejection why)
    {
        local.Counters.Count(why.Reason);
        if (local.IsShutDown && IsOfApplication(message, recipient))
            OnLeft(recipient.Path.Address, count: 1);

        // Subscribers may be called on the thread that publishes.
        if (EndpointThread.IsCurrent)
            local.Services.Events.RunForDeadLetter(() => Publish(message, sender, recipient, why));
        else
            Publish(message, sender, recipient, why);
    }

    /// <summary>Messages of the application become dead letters while this node shuts down. One line counts them all.</summary>
    public void OnLeft(Address node, int count)
    {
        if (count > 0)
            local.Services.Losses.AddLeft(node.ToString(), count);
    }

    /// <summary>Publishes a dead letter on this thread.</summary>
    public void Publish(object message, IActorRef? sender, UdpActorRef recipient, Rejection why)
    {
        if (recipient.Lane == LaneIds.Control && lanes.IsOfFeature(recipient.Path.ToStringWithoutAddress()))
            return;
        if (sender is TracedSender traced)
        {
            using var scope = new TraceScope(traced.Trace);
            Publish(message, traced.Sender, recipient, why);
            return;
        }
        var deadLetters = local.System.DeadLetters;
        var from = sender.IsNobody() ? deadLetters : sender!;

        // They answer Identify, and tell the watcher of an actor that it isn't there.
        deadLetters.Tell(
            message switch
            {
                Identify or ActorSelectionMessage { Message: Identify } => message,
                _ when why.IsTooDeep => new DeadLetter($"{Envelopes.Open(message).GetType()}: {why.Text}", from, recipient),
                ActorSelectionMessage selection => new DeadLetter(selection.Message, from, recipient),
                _ => new DeadLetter(message, from, recipient),
            },
            from);
        if (local.IsShutDown)
            return;
        var content = Envelopes.Open(message) ?? message;
        var isAboutType = why.Reason is UnsentReason.NotSerializable or UnsentReason.MessageTooLarge;

        // Akka keeps sending some of its own messages to nodes that have ended.
        if (isAboutType || ActorInternals.IsOfApplication(content.GetType()))
            local.Services.Reports.Discarded.OnUnsent(content.GetType(), why.Reason, why.Cause);
        if (why.IsKnown)
            return;
        if (_lines.Value.IsDue(recipient.Path.Address, HashCode.Combine(why.Reason, isAboutType ? content.GetType() : null)))
        {
            var path = message is ActorSelectionMessage { Elements.Length: <= MessageLimits.ShortSelection } selection
                ? UdpActorRef.PathOf(selection, recipient.Path.ToString())
                : recipient.Path.ToString();
            local.Log.Warning(
                why.Cause,
                "{MessageType} to {Recipient} isn't delivered: {Reason}. Others with the same reason are logged once a "
                    + "minute, and counted in {Metric}.",
                content.GetType(), path, why.Text, TransportMetrics.Undelivered);
        }
    }

    private static bool IsOfApplication(object message, UdpActorRef recipient) =>
        recipient.LaneFor(message) != LaneIds.Control && !OwnMessages.Include(message);
}
