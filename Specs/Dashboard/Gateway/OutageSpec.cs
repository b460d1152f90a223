using Microsoft.AspNetCore.Http;

namespace ActorUdp.Specs.Dashboard.Gateway;

/// <summary>The connection of a client breaks, and a new one follows. Nothing is lost, repeated or reordered.</summary>
public sealed class OutageSpec
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(60);

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_and_replies_continue()
    {
        const int Count = 30_000;
        const int Cuts = 5;
        var cuts = 0;
        await using var node = await GatewayNode.Start();
        var relay = node.StartRelay();
        var client = node.StartClient();
        var requests = new Sequence();
        var replies = new Sequence();
        node.Udp.Register("requests", (in ReceivedPayload message) =>
        {
            requests.Add(message.Payload);

            // The client waits when its queue is full. This queue has the same size.
            Assert.Equal(SendResult.Accepted, message.ReplyTo!.TrySend(message.Payload));
        });
        client.Register("replies", (in ReceivedPayload message) => replies.Add(message.Payload));
        var channel = client.Open(node.AddressAt(relay.Port), ChannelKind.Ordinary, "requests", replyTo: "replies");

        var request = new byte[200];
        for (var i = 0; i < Count; i++)
        {
            BitConverter.TryWriteBytes(request, i);
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(request));
            if (i % (Count / Cuts) == Count / Cuts / 2)
            {
                await Eventually.Holds(
                    () => relay.Accepted > cuts && replies.Next > i / 2, () => $"{replies.Next} replies arrived.");
                relay.Cut();
                cuts++;
            }
        }
        await Eventually.Holds(
            () => replies.Next == Count, () => $"{requests.Next} requests and {replies.Next} replies of {Count} arrived.");
        Assert.Equal((null, null), (requests.Problem, replies.Problem));
        Assert.InRange(relay.Accepted, Cuts + 1, 3 * Cuts);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_stream_continues()
    {
        const int Length = 50_000_000;
        await using var node = await GatewayNode.Start();
        using var folder = new TempFolder();
        node.Udp.ReceiveStreams(new StreamFolder(folder.Path));
        var relay = node.StartRelay();
        var client = node.StartClient();

        var sending = client.SendStreamAsync(node.AddressAt(relay.Port), "content", new GeneratedContent(Length));
        for (var cut = 1; cut <= 3; cut++)
        {
            long least = cut * (Length / 5);
            await Eventually.Holds(
                () => sending.IsCompleted || node.Udp.Counters.BytesReceived > least, () => "The stream has stopped.");
            relay.Cut();
        }
        var result = await sending.WaitAsync(_timeLimit);
        Assert.Equal((StreamStatus.Stored, ""), (result.Status, result.Text));
        var expected = new byte[Length];
        await new GeneratedContent(Length).ReadExactlyAsync(expected);
        Assert.Equal(expected, await File.ReadAllBytesAsync(folder["content"]));
        Assert.InRange(relay.Accepted, 2, int.MaxValue);
    }

    [Fact]
    public async Task Each_connection_has_a_new_token()
    {
        var issued = 0;
        var accepted = new List<string>();
        await using GatewayNode node = await GatewayNode.Start(configure: node => node.Server.Use(next => context =>
        {
            lock (accepted)
                accepted.Add(context.Request.Headers.Authorization.ToString());
            return next(context);
        }));
        var relay = node.StartRelay();
        var client = node.StartClient(configure: options => options.SetRequestHeader("Authorization", $"Bearer {++issued}"));
        node.Udp.RegisterEcho();
        await client.Ask(node.AddressAt(relay.Port), "echo", "");

        relay.Cut();
        await client.Ask(node.AddressAt(relay.Port), "echo", "");

        Assert.Equal(["Bearer 1", "Bearer 2"], accepted);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Cookies_lead_to_the_same_server_until_it_refuses()
    {
        var cookies = new List<string>();
        await using GatewayNode node = await GatewayNode.Start(configure: node => node.Server.Use(next => context =>
        {
            cookies.Add(context.Request.Headers.Cookie.ToString());
            context.Response.Headers.SetCookie = $"server={cookies.Count}; Path=/";
            if (cookies.Count != 3)
                return next(context);
            context.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return Task.CompletedTask;
        }));
        var relay = node.StartRelay();
        var client = node.StartClient();
        node.Udp.RegisterEcho();
        for (var connection = 1; connection <= 3; connection++)
        {
            relay.Cut();
            await client.Ask(node.AddressAt(relay.Port), "echo", "");
        }

        Assert.Equal(["", "server=1", "server=2", ""], cookies);
    }

    /// <summary>Checks that numbered messages arrive in order.</summary>
    private sealed class Sequence
    {
        private int _next;

        public int Next => Volatile.Read(ref _next);

        public string? Problem { get; private set; }

        public void Add(ReadOnlySpan<byte> message)
        {
            var number = BitConverter.ToInt32(message);
            Problem ??= number == _next ? null : $"{number} arrived instead of {_next}";
            Volatile.Write(ref _next, _next + 1);
        }
    }
}
