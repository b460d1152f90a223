using ActorUdp.Remote;
using Akka.Dispatch;

namespace ActorUdp.Specs.Remote.Traces;

public sealed class TracedDequeSpec
{
    [Fact]
    public void A_mailbox_rests_if_a_gate_has_kept_a_message_from_the_stash()
    {
        var gated = new GatedQueue.Type(new UnboundedDequeBasedMailbox(null, null), self => new ClosedGate(self));
        var queue = new TracedDeque(gated.Create(ActorRefs.Nobody, null!), ActorRole.Forwarder);
        ((IDequeBasedMessageQueueSemantics)queue).EnqueueFirst(new Envelope("stashed", ActorRefs.NoSender));

        Assert.False(queue.TryDequeue(out _));

        Assert.False(queue.HasMessages);
    }

    private sealed class ClosedGate(IActorRef self) : MailboxGate(null!, self)
    {
        protected override bool Passes(in Envelope envelope) => false;
    }
}
