using Envelope = ActorUdp.Messaging.Envelope;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>Memory that one message allocates after a warm-up: nothing to send it, and its payload to receive it.</summary>
public sealed class MessageAllocationSpec : IAsyncLifetime
{
    private const int Messages = 5_000;

    private readonly Node _a = Node.Start("a");
    private readonly Node _b = Node.Start("b");

    public async Task InitializeAsync() => await _a.Udp.ConnectAsync(_b.Address);

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("replies", false)]
    [InlineData("replies", true)]
    public async Task Sending_allocates_nothing(string? replyTo, bool isBatched)
    {
        var channel = _a.Open(_b, "nobody", replyTo);
        var payload = new byte[100];
        ReadOnlyMemory<byte>[] batch = [payload, payload, payload];
        var refused = 0;
        var least = long.MaxValue;
        for (var run = 0; run < 12; run++)
        {
            var allocated = AllocatedBy(() =>
                refused += (isBatched ? channel.TrySendBatch(batch).Result : channel.TrySend(payload)) == SendResult.Accepted
                    ? 0
                    : 1);
            least = run == 0 ? least : Math.Min(least, allocated);
            Assert.True(await _a.Udp.FlushAsync(_b.Address, TimeSpan.FromSeconds(30)));
        }

        // The queue's memory comes from a pool that others use as well, so there may be a few bytes.
        Assert.True(least < Messages, $"{least} bytes for {Messages} messages");
        Assert.Equal(0, refused);
    }

    [Fact]
    public void Receiving_for_an_actor_allocates_the_message()
    {
        var recipient = new Sink(_b.System);
        _b.Udp.Register("sink", recipient);
        var message = AllocatedBy(() => new PeerMessage(new byte[100], _a.Address, null));

        Assert.Equal(message, LeastAllocatedByReceiving("sink", ChannelKind.Ordinary));
        Assert.NotNull(recipient.Last!.ReplyTo);
    }

    [Theory]
    [InlineData(ChannelKind.Ordinary)]
    [InlineData(ChannelKind.Unreliable)]
    public void Receiving_for_a_handler_allocates_nothing(ChannelKind kind)
    {
        long seen = 0;
        _b.Udp.Register(
            "handler", (in ReceivedPayload message) => seen += message.Payload.Length + (message.ReplyTo is null ? 0 : 1));

        Assert.Equal(0, LeastAllocatedByReceiving("handler", kind));
        Assert.Equal(Messages * 4 * 101, seen);
    }

    /// <summary>Counts what the transport's thread allocates between the first and the last message of a run.</summary>
    [Fact]
    public async Task Receiving_in_batches_allocates_nothing()
    {
        TaskCompletionSource<long> done = new();
        var received = 0;
        long before = 0;
        _b.Udp.Register("batches", batch =>
        {
            before = received == 0 ? GC.GetAllocatedBytesForCurrentThread() : before;
            foreach (var message in batch)
                received += message.Payload.Length / 100;
            if (received == Messages)
                done.SetResult(GC.GetAllocatedBytesForCurrentThread() - before);
        });
        var channel = _a.Open(_b, "batches");
        ReadOnlyMemory<byte>[] messages = [.. Enumerable.Repeat((ReadOnlyMemory<byte>)new byte[100], Messages)];
        var least = long.MaxValue;
        for (var run = 0; run < 12; run++)
        {
            Assert.Equal(SendResult.Accepted, channel.TrySendBatch(messages).Result);
            least = Math.Min(least, await done.Task.WaitAsync(TimeSpan.FromSeconds(30)));
            (done, received) = (new(), 0);
        }
        Assert.True(least < Messages, $"{least} bytes for {Messages} messages");
    }

    private static byte[] Message(int number, byte[] heading)
    {
        var envelope = new byte[Envelope.MaximumLength];
        return [.. envelope[..Envelope.Write(envelope, number, heading)], .. new byte[100]];
    }

    /// <summary>The bytes that sending or receiving <see cref="Messages"/> messages allocates on this thread.</summary>
    private static long AllocatedBy(Action one)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        for (var i = 0; i < Messages; i++)
            one();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    /// <summary>Delivers messages to a recipient. Returns the least of three runs after a warm-up.</summary>
    private long LeastAllocatedByReceiving(string recipient, ChannelKind kind)
    {
        // The decoder of no receiver, but with the connection from a to b.
        var core = _b.Udp.Core;
        var decoder = new ActorUdp.Messaging.MessageDecoder(
            core.Inbound.Single(), core.Recipients, core.Outbound, core.Threads.HandlerLock);
        var isReliable = kind != ChannelKind.Unreliable;
        var channel = isReliable ? LaneIds.FirstOrdinary : ChannelKinds.UnreliableLane;
        var message = Message(isReliable ? 1 : 0, Envelope.Heading(recipient, "replies"));
        var next = isReliable ? Message(1, []) : message;
        var least = long.MaxValue;
        for (var run = 0; run < 4; run++)
        {
            var allocated = AllocatedBy(() =>
            {
                decoder.Decode(new InboundMessage(channel, kind, message));
                message = next;
            });
            least = run == 0 ? least : Math.Min(least, allocated);
        }
        return least;
    }

    private sealed class Sink(ActorSystem system) : MinimalActorRef
    {
        public PeerMessage? Last { get; private set; }

        public override ActorPath Path { get; } = new RootActorPath(new Address("akka", "specs")) / "sink";

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        protected override void TellInternal(object message, IActorRef sender) => Last = (PeerMessage)message;
    }
}
