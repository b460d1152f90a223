using System.Collections.Concurrent;

namespace ActorUdp.Specs.Transport.Endpoints;

public sealed class ShutdownSpec
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_accepted_just_before_a_shutdown_arrive(bool isUnix)
    {
        const int Count = 500;
        await using var b = Node.Start("b", isUnix);
        var inbox = b.Named("inbox");
        for (var round = 0; round < 20; round++)
        {
            await using (var a = Node.Start("a", isUnix))
            {
                var remote = a.Open(b, "inbox");
                for (var i = 0; i < Count; i++)
                    remote.TrySend($"{round} {i}");
            }
            for (var i = 0; i < Count; i++)
                Assert.Equal($"{round} {i}", await inbox.NextText());
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Messages_that_cannot_be_flushed_are_reported(bool isUnix)
    {
        var undelivered = new EventSink<MessagesUndelivered>();
        using (var mute = new MuteSocket(isUnix))
        {
            await using var a = Node.Start("a", isUnix, "shutdown-flush-timeout = 200 ms");
            undelivered.SubscribeTo(a.System);
            a.Udp.Open(mute.Address, ChannelKind.Ordinary, "inbox").TrySend("never");
        }
        var report = Assert.Single(undelivered.Events);
        Assert.Equal((1L, UndeliveredReason.Closed), (report.Count, report.Reason));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_orderly_shutdown_logs_no_error_on_either_side(bool isUnix)
    {
        var errors = new EventSink<Error>();
        await using (var b = Node.Start("b", isUnix))
        {
            errors.SubscribeTo(b.System);
            var inbox = b.Named("inbox");
            var closed = b.Events<PeerLeft>();
            await using (var a = Node.Start("a", isUnix))
            {
                errors.SubscribeTo(a.System);
                a.Named("answers");
                a.Open(b, "inbox", "answers").TrySend("hello");
                (await inbox.Next()).ReplyTo!.TrySend("hello yourself");
            }
            await closed.Next();
        }
        Assert.Empty(errors.Events);
    }

    /// <summary>Receives events until the actor system has terminated, which an actor can't.</summary>
    private sealed class EventSink<T>
    {
        private readonly ConcurrentQueue<T> _events = new();

        public IReadOnlyCollection<T> Events => _events;

        public void SubscribeTo(ActorSystem system) =>
            system.EventStream.Subscribe(new Sink((ExtendedActorSystem)system, _events), typeof(T));

        private sealed class Sink(ExtendedActorSystem system, ConcurrentQueue<T> events) : MinimalActorRef
        {
            public override ActorPath Path { get; } =
                new RootActorPath(new Address("spec", "sink")) / Guid.NewGuid().ToString("N");

            public override IActorRefProvider Provider => system.Provider;

            protected override void TellInternal(object message, IActorRef sender) => events.Enqueue((T)message);
        }
    }
}
