using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Messaging;

/// <summary><c>SendAsync</c> waits while the queue is full, and no longer.</summary>
public sealed class WaitingSendSpec : IAsyncLifetime
{
    private static readonly TimeSpan _timeLimit = TimeSpan.FromSeconds(30);

    private readonly Node _node =
        Node.Start("node", "send-queue.ordinary = 64 KiB, handshake-timeout = 1 s, shutdown-flush-timeout = 500 ms, path = udp");

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _node.DisposeAsync();

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_peer_that_never_answers_ends_the_wait()
    {
        using var mute = new MuteSocket();
        var waiting = FillAndSend(mute.Address);
        Assert.Equal(SendResult.NotConnected, await waiting.WaitAsync(_timeLimit));
    }

    /// <summary>The connection of the peer lets the node hope for an answer, so it isn't reported as unreachable again.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_peer_that_reaches_this_node_and_never_answers_ends_the_wait()
    {
        using var relay = new UdpRelay();
        await using var peer = Node.Start("peer", $"public-port = {relay.Address.Port}, path = udp");
        var waiting = FillAndSend(relay.Address);
        await peer.Udp.ConnectAsync(_node.Address);
        Assert.Equal(SendResult.NotConnected, await waiting.WaitAsync(_timeLimit));
    }

    [Fact]
    public async Task A_peer_that_is_refused_ends_the_wait()
    {
        using var relay = new UdpRelay();
        await using var peer = Node.Start("peer");
        var waiting = FillAndSend(relay.Address);
        _node.Udp.Core.Refused.IsBlocked = (_, _) => true;
        relay.Node = peer.EndPoint;
        Assert.Equal(SendResult.NotConnected, await waiting.WaitAsync(_timeLimit));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_end_of_the_connection_or_of_the_node_ends_the_wait(bool isNode)
    {
        using var mute = new MuteSocket();
        var waiting = FillAndSend(mute.Address);
        var end = isNode ? _node.System.Terminate() : _node.Udp.DisconnectAsync(mute.Address);
        Assert.Equal(SendResult.Closed, await waiting.WaitAsync(_timeLimit));
        await end;
    }

    [Fact]
    public async Task A_new_connection_after_an_inconsistent_state_ends_the_wait()
    {
        using var mute = new MuteSocket();
        var waiting = FillAndSend(mute.Address);
        var flushed = _node.Udp.FlushAsync(mute.Address, _timeLimit);
        var link = _node.Udp.Core.Outbound.Find(mute.Address)!;
        link.Post(_ => throw new ProtocolInvariantException("the spec says so"));
        Assert.Equal(SendResult.Accepted, await waiting.WaitAsync(_timeLimit));
        Assert.False(await flushed);
    }

    /// <summary>The peer accepts small messages only, and its recipient is blocked, so the queue remains full.</summary>
    [Fact]
    public async Task The_size_limit_of_the_peer_ends_the_wait_of_a_larger_message()
    {
        using var relay = new UdpRelay();
        await using var peer = Node.Start("peer", "maximum-message-size = 4 KiB, control-maximum-message-size = 4 KiB");
        using var release = new ManualResetEventSlim();
        peer.Udp.Register("inbox", (in _) => release.Wait(_timeLimit));
        var waiting = FillAndSend(relay.Address, length: 100);
        relay.Node = peer.EndPoint;
        Assert.Equal(SendResult.TooLarge, await waiting.WaitAsync(_timeLimit));
        release.Set();
    }

    /// <summary>Nothing acknowledges these messages. They make room as soon as they are sent.</summary>
    [Fact]
    public async Task Unreliable_messages_wait_until_earlier_ones_are_sent()
    {
        await using var peer = Node.Start("peer");
        await _node.Udp.ConnectAsync(peer.Address);
        var channel = _node.Udp.Open(peer.Address, ChannelKind.Unreliable, "nobody");
        for (var i = 0; i < 20_000; i++)
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(new byte[1_000]).AsTask().WaitAsync(_timeLimit));
    }

    /// <summary>Fills the queue, and sends a message that waits.</summary>
    private Task<SendResult> FillAndSend(PeerAddress peer, int length = 8_000)
    {
        var channel = _node.Udp.Open(peer, ChannelKind.Ordinary, "inbox");
        while (channel.TrySend(new byte[length]) == SendResult.Accepted)
        {
        }
        var waiting = channel.SendAsync(new byte[8_000]).AsTask();
        Assert.False(waiting.IsCompleted);
        return waiting;
    }
}
