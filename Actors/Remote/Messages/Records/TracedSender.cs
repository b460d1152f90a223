using Akka.Dispatch.MessageQueues;
using Akka.Dispatch.SysMsg;
using Akka.Util;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The sender of a message, and its trace. Queues, buffers and routers keep the sender with each message, so the trace stays with
/// it, too. Actors of the application get the real sender. Where this one is visible, as in a dead letter, it equals the real one
/// and acts like it.
/// </summary>
/// <param name="sender">The real sender; null: none.</param>
/// <param name="trace">The trace.</param>
internal sealed class TracedSender(IActorRef? sender, MessageTrace trace) : MinimalActorRef
{
    public IActorRef? Sender => sender;

    public MessageTrace Trace => trace;

    public override ActorPath Path => Real.Path;

    public override IActorRefProvider Provider => Real.Provider;

    public override IInternalActorRef Parent => Real.Parent;

    public override bool IsLocal => Real.IsLocal;

    private IInternalActorRef Real => sender as IInternalActorRef ?? ActorRefs.Nobody;

    /// <summary>Makes a message a dead letter, in its trace.</summary>
    public static void Drop(IActorRef owner, Envelope envelope, IMessageQueue deadletters)
    {
        using var scope = new TraceScope((envelope.Sender as TracedSender)?.Trace);
        deadletters.Enqueue(owner, new Envelope(envelope.Message, Remove(envelope.Sender)));
    }

    /// <summary>The real sender.</summary>
    public static IActorRef? Remove(IActorRef? sender) => sender is TracedSender traced ? traced.Sender : sender;

    public override IActorRef GetChild(IReadOnlyList<string> name) => Real.GetChild(name);

    public override void Stop() => Real.Stop();

    public override void SendSystemMessage(ISystemMessage message) => Real.SendSystemMessage(message);

    public override ISurrogate ToSurrogate(ActorSystem system) => Real.ToSurrogate(system);

    protected override void TellInternal(object message, IActorRef sender) => Sender?.Tell(message, sender);
}
