using System.Diagnostics;
using System.Text;
using Akka.Actor;

namespace ActorUdp.Compatibility;

/// <summary>Bytes between nodes, as docs/reference/channels.md describes it.</summary>
internal static class Channels
{
    private const int Large = 10_000_000;

    private static readonly ActivitySource _orders = new("Shop.Orders");

    /// <summary>Traces the messages of this process that belong to an activity.</summary>
    public static void Trace() => ActivitySource.AddActivityListener(new ActivityListener
    {
        ShouldListenTo = _ => true,
        Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
    });

    public static void Serve(ActorSystem system)
    {
        var udp = UdpTransport.Get(system);
        udp.Register("greeter", system.ActorOf(Props.Create(() => new Greeter()).WithDispatcher(UdpTransport.Dispatcher)));
        udp.Register("echo", (in ReceivedPayload message) => message.ReplyTo?.TrySend(message.Payload));
    }

    public static async Task UseAsync(UdpTransport udp, PeerAddress peer, bool isTraced)
    {
        await udp.ConnectAsync(peer).Happens("the connection is established");
        using var replies = new Inbox(udp);
        await GreetAsync(udp.Open(peer, ChannelKind.Ordinary, "greeter", replies.Name), replies, isTraced);
        foreach (var kind in (ChannelKind[])[ChannelKind.Control, ChannelKind.Ordinary, ChannelKind.Bulk])
            await EchoAsync(udp.Open(peer, kind, "echo", replies.Name), replies, [[], [1], Text(2_000), Noise(100_000)]);
        await EchoAsync(
            udp.Open(peer, ChannelKind.Ordinary, "echo", replies.Name),
            replies,
            Enumerable.Range(0, 2_000).Select(BitConverter.GetBytes));
        await EchoAsync(udp.Open(peer, ChannelKind.Bulk, "echo", replies.Name), replies, [Noise(Large), Text(Large)]);
        await EchoBatchesAsync(udp, peer);
        await SendUnreliablyAsync(udp.Open(peer, ChannelKind.Unreliable, "echo", replies.Name), replies);

        Expect.That(await udp.FlushAsync(peer, TimeSpan.FromMinutes(1)), "the peer didn't acknowledge all messages");
        var status = udp.Peers().Single(known => known.Peer == peer);
        Expect.That(status.State == OutboundState.Established, $"the connection is {status.State}");
        Expect.That(
            udp.Counters.Of(MessageDropReason.BadEnvelope) == 0,
            "this node has dropped messages whose envelope it doesn't understand");
    }

    /// <summary>Bytes that can't be compressed.</summary>
    public static byte[] Noise(int length)
    {
        var noise = new byte[length];
        new Random(length).NextBytes(noise);
        return noise;
    }

    public static byte[] Text(int length) =>
        [.. Enumerable.Range(0, (length / 20) + 1).SelectMany(i => Encoding.UTF8.GetBytes($"order {i,8} of Paris")).Take(length)];

    private static async Task GreetAsync(PeerChannel greeter, Inbox replies, bool isTraced)
    {
        // Only messages within an activity have a trace context.
        using var order = isTraced ? _orders.StartActivity("order") : null;
        Expect.That(greeter.TrySend("Paris"u8) == SendResult.Accepted, "a message to an actor wasn't accepted");
        var greeting = Encoding.UTF8.GetString(await replies.NextAsync("the reply of an actor")).Split('|');
        Expect.That(greeting[0] == "Hello Paris", $"an actor replied '{greeting[0]}'");
        Expect.That(greeting[1] == (order?.Id ?? ""), $"the trace context '{order?.Id}' arrived as '{greeting[1]}'");
    }

    private static async Task EchoAsync(PeerChannel channel, Inbox replies, IEnumerable<byte[]> payloads)
    {
        byte[][] sent = [.. payloads];
        foreach (var payload in sent)
        {
            var result = await (payload.Length < Large ? channel.SendAsync(payload) : channel.SendOwnedAsync(payload));
            Expect.That(
                result == SendResult.Accepted,
                $"a message of {payload.Length} bytes got the result {result} on a channel of kind {channel.Kind}");
            if (payload.Length == Large)
                await CompareAsync(payload);
        }
        foreach (var payload in sent.Where(payload => payload.Length < Large))
            await CompareAsync(payload);

        async Task CompareAsync(byte[] payload)
        {
            var reply = await replies.NextAsync(
                $"the reply to a message of {payload.Length} bytes on a channel of kind {channel.Kind}");
            Expect.That(
                reply.AsSpan().SequenceEqual(payload),
                $"another message than that of {payload.Length} bytes came back on a channel of kind {channel.Kind}");
        }
    }

    /// <summary>Sends messages in batches, and receives the replies in batches.</summary>
    private static async Task EchoBatchesAsync(UdpTransport udp, PeerAddress peer)
    {
        const int Count = 5_000;
        var name = $"batches-{Guid.NewGuid():N}";
        var done = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        var next = 0;
        var isInOrder = true;
        udp.Register(name, batch =>
        {
            foreach (var message in batch)
                isInOrder &= BitConverter.ToInt32(message.Payload) == next++;
            if (next >= Count)
                done.TrySetResult(isInOrder);
        });
        var channel = udp.Open(peer, ChannelKind.Ordinary, "echo", name);
        ReadOnlyMemory<byte>[] numbers =
            [.. Enumerable.Range(0, Count).Select(number => (ReadOnlyMemory<byte>)BitConverter.GetBytes(number))];
        var sent = channel.TrySendBatch(numbers.AsSpan(0, Count / 2));
        Expect.That(sent.Result is SendResult.Accepted or SendResult.BackPressured, $"a batch got the result {sent.Result}");
        sent = await channel.SendBatchAsync(numbers.AsMemory(sent.Accepted));
        Expect.That(sent.Result == SendResult.Accepted, $"a batch got the result {sent.Result}");
        Expect.That(
            await done.Task.Arrives("the reply to the last message of a batch"), "the replies to a batch came in another order");
        udp.Unregister(name);
    }

    private static async Task SendUnreliablyAsync(PeerChannel channel, Inbox replies)
    {
        // A busy machine may lose some of them.
        var reply = replies.NextAsync("the reply to an unreliable message");
        while (!reply.IsCompleted)
        {
            channel.TrySend([7]);
            await Task.WhenAny(reply, Task.Delay(50));
        }
        Expect.That((await reply) is [7], "another unreliable message came back");
    }

    private sealed class Greeter : ReceiveActor
    {
        public Greeter() => Receive<PeerMessage>(message =>
            message.ReplyTo?.TrySend([.. "Hello "u8, .. message.Payload, .. Encoding.UTF8.GetBytes($"|{message.TraceParent}")]));
    }
}
