using ActorUdp.Remote.HandOff;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Traces;
using Akka.Dispatch;

namespace ActorUdp.Specs.Remote.Traces;

public sealed class TracedDequeSpec
{
    [Fact]
    public void A_mailbox_rests_if_a_filter_has_kept_a_message_from_the_stash()
    {
        var filtered = new FilteredQueue.Type(new UnboundedDequeBasedMailbox(null, null), self => new ClosedFilter(self));
        var queue = new TracedDeque(filtered.Create(ActorRefs.Nobody, null!), ActorRole.Forwarder, traces: null!);
        ((IDequeBasedMessageQueueSemantics)queue).EnqueueFirst(new Envelope("stashed", ActorRefs.NoSender));

        Assert.False(queue.TryDequeue(out _));

        Assert.False(queue.HasMessages);
    }

    private sealed class ClosedFilter(IActorRef self) : MailboxFilter(null!, self)
    {
        protected override bool Passes(in Envelope envelope) => false;
    }
}
