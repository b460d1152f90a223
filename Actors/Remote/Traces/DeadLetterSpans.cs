using System.Diagnostics;

namespace ActorUdp.Remote.Traces;

/// <summary>
/// Adds a span to the trace of a message that becomes a dead letter. It runs on the thread that publishes the event.
/// </summary>
internal sealed class DeadLetterSpans(IActorRefProvider provider) : MinimalActorRef
{
    public override ActorPath Path { get; } = provider.RootPath / RemotingInternals.Guardian / "actor-udp-traces";

    public override IActorRefProvider Provider => provider;

    protected override void TellInternal(object message, IActorRef sender)
    {
        // Shard regions put the reason into a dead letter.
        if ((message is DeadLetter { Message: Dropped dropped } ? dropped : message) is not AllDeadLetters letter
            || letter is SuppressedDeadLetter || IsConfirmation(letter.Message)
            || ((letter.Sender as TracedSender)?.Trace ?? ThreadTrace.For(letter.Message)) is not { IsSampled: true } trace)
        {
            return;
        }
        var recipient = letter.Recipient ?? ((AllDeadLetters)message).Sender;
        using var scope = new TraceScope(null);
        try
        {
            using var span = MessageTrace.Source.StartActivity("dead letter", ActivityKind.Internal, trace.Parent);
            span?.AddTag("messaging.system", "akka")
                .AddTag("messaging.destination.name", recipient?.Path.ToStringWithoutAddress())
                .AddTag("akka.message.type", Envelopes.Open(letter.Message)?.GetType().Name)
                .AddTag("error.type", letter.GetType().FullName)
                .SetStatus(ActivityStatusCode.Error, (letter as Dropped)?.Reason);
        }
        catch (Exception)
        {
            // A listener that fails must not keep the event from other subscribers.
        }
    }

    // Akka confirms snapshots, deletions and subscriptions, also to actors that don't care.
    private static bool IsConfirmation(object message) => message is not Status && ActorRoles.IsOfAkka(message)
        && message.GetType().Name is var name
        && (name.EndsWith("Success", StringComparison.Ordinal) || name.EndsWith("Ack", StringComparison.Ordinal));
}
