using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using ActorUdp.Messaging;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary>Distributed traces continue at the node that receives a message.</summary>
public sealed class TraceSpec : IDisposable
{
    private readonly ActivitySource _application = new($"spec {Guid.NewGuid()}");
    private readonly ConcurrentQueue<Activity> _recorded = [];
    private ActivityListener? _listener;

    public void Dispose()
    {
        _listener?.Dispose();
        _application.Dispose();
    }

    [Theory]
    [InlineData("off")]
    [InlineData("lz4")]
    public async Task A_trace_continues_in_a_handler_and_in_the_actor_that_gets_its_reply(string compression)
    {
        Listen();
        await using Node a = Node.Start("a", $"compression = {compression}"), b = Node.Start("b", $"compression = {compression}");
        var replies = a.Named("replies");
        b.Udp.Register("orders", (in ReceivedPayload message) => message.ReplyTo!.TrySend(message.Payload));
        await a.Udp.ConnectAsync(b.Address);
        await b.Udp.ConnectAsync(a.Address);
        var payload = new byte[5_000];

        ActivityContext context;
        using (var activity = _application.StartActivity("request")!)
        {
            context = activity.Context;
            Assert.Equal(SendResult.Accepted, a.Open(b, "orders", "replies").TrySend(payload));
        }
        var reply = await replies.Next();

        // The reply may arrive before the handler's activity has ended.
        Assert.True(SpinWait.SpinUntil(() => _recorded.Any(recorded => recorded.Id == reply.TraceParent), 60_000));
        var processed = Assert.Single(
            _recorded, recorded => recorded.TraceId == context.TraceId && recorded.Kind == ActivityKind.Consumer);
        Assert.Equal(payload, reply.Payload);
        Assert.Equal(
            ("process orders", context.SpanId, true),
            (processed.OperationName, processed.ParentSpanId, processed.HasRemoteParent));
        Assert.Equal(processed.Id, reply.TraceParent);
        Assert.Equal(context.TraceId, _application.StartActivity("reply", ActivityKind.Consumer, reply.TraceParent)!.TraceId);
    }

    [Fact]
    public async Task A_message_without_a_context_belongs_to_no_trace()
    {
        Listen();
        Node a, b;
        using (_application.StartActivity("start of the program"))
            (a, b) = (Node.Start("a"), Node.Start("b"));
        await using Node first = a, second = b;
        var replies = a.Named("replies");
        b.Udp.Register("orders", (in ReceivedPayload message) =>
        {
            message.ReplyTo!.TrySend(message.Payload);
            _application.StartActivity("never stopped");
        });
        await a.Udp.ConnectAsync(b.Address);
        await b.Udp.ConnectAsync(a.Address);

        for (var i = 0; i < 2; i++)
        {
            a.Open(b, "orders", "replies").TrySend("hello");
            Assert.Null((await replies.Next()).TraceParent);
        }
    }

    [Fact]
    public async Task A_listener_that_fails_does_not_end_the_connection()
    {
        Listen(_ => throw new InvalidOperationException("the listener has failed"));
        using var metrics = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Name == "actorudp.peer.rtt")
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        metrics.SetMeasurementEventCallback<double>(
            (_, _, _, _) => throw new InvalidOperationException("the listener has failed"));
        metrics.Start();
        await using Node a = Node.Start("a"), b = Node.Start("b");
        var drops = b.Events<MessageDropped>();
        var restarts = a.Events<EndpointRestarted>();
        b.Udp.Register("orders", (in ReceivedPayload _) => { });
        await a.Udp.ConnectAsync(b.Address);

        using (var activity = new Activity("request").Start())
            a.Open(b, "orders").TrySend("hello");
        Assert.Equal(MessageDropReason.HandlerFailed, (await drops.Next()).Reason);
        Assert.True(await a.Udp.FlushAsync(b.Address, TimeSpan.FromSeconds(20)));
        restarts.AssertNoMore();
    }

    [Fact]
    public async Task Nothing_is_sent_while_nobody_traces()
    {
        await using Node a = Node.Start("a"), b = Node.Start("b");
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        using var activity = new Activity("request").Start();

        a.Open(b, "inbox").TrySend("hello");
        Assert.Null((await inbox.Next()).TraceParent);

        Listen();
        a.Open(b, "inbox").TrySend("hello");
        Assert.Equal(activity.Id, (await inbox.Next()).TraceParent);
    }

    [Fact]
    public async Task The_largest_message_is_accepted_while_somebody_traces()
    {
        Listen();
        using var activity = new Activity("request").Start();
        const string Settings = "maximum-message-size = 1 MiB";
        await using Node a = Node.Start("a", Settings), b = Node.Start("b", Settings);
        var inbox = b.Named("inbox");
        await a.Udp.ConnectAsync(b.Address);
        var channel = a.Open(b, "inbox");

        for (var less = 8; less < 1_000; less += 20)
        {
            Assert.Equal(SendResult.Accepted, channel.TrySend(new byte[(1 << 20) - less]));
            await inbox.Next();
        }
    }

    [Fact]
    public async Task Invalid_contexts_are_harmless()
    {
        Listen();
        await using var node = Node.Start("node");
        var inbox = node.Named("inbox");
        var drops = node.Events<MessageDropped>();
        var handled = 0;
        node.Udp.Register("handler", (in ReceivedPayload _) => handled++);
        using var peer = new HostilePeer(node.EndPoint);
        Assert.True(peer.Connect());
        byte[] zeros = new byte[TraceContext.Length], ones = new byte[TraceContext.Length];
        ones.AsSpan().Fill(0xFF);
        zeros[0] = ones[0] = TraceContext.Mark;

        foreach (var context in new[] { zeros, ones })
        {
            Send(peer, context, "inbox");
            Send(peer, context, "handler");
        }
        Send(peer, ones[..^1], recipient: null);
        Send(peer, [.. ones, .. ones], "inbox");
        peer.Run(() => peer.Connection.IsDrained);

        Assert.Null((await inbox.Next()).TraceParent);
        Assert.Equal($"00-{new string('f', 32)}-{new string('f', 16)}-03", (await inbox.Next()).TraceParent);
        Assert.Equal(MessageDropReason.BadEnvelope, (await drops.Next()).Reason);
        Assert.Equal(MessageDropReason.BadEnvelope, (await drops.Next()).Reason);
        Assert.Equal(2, handled);
    }

    private static void Send(HostilePeer peer, byte[] context, string? recipient)
    {
        var envelope = new byte[ActorUdp.Messaging.Envelope.MaximumLength];
        var length = recipient is null
            ? 0
            : ActorUdp.Messaging.Envelope.Write(envelope, 0, ActorUdp.Messaging.Envelope.Heading(recipient, null));
        var message = new OutboundMessage { Lane = LaneIds.FirstOrdinary, Head = [.. context, .. envelope[..length]] };
        Assert.Equal(SendResult.Accepted, peer.Connection.Send(message, out _));
    }

    private void Listen(Action<Activity>? processed = null)
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source == _application || source.Name == "ActorUdp",
            Sample = static (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = activity =>
            {
                if (activity.Kind == ActivityKind.Consumer)
                    processed?.Invoke(activity);
                _recorded.Enqueue(activity);
            },
        };
        ActivitySource.AddActivityListener(_listener);
    }
}
