using ActorUdp.Endpoints;
using ActorUdp.Remote;
using ActorUdp.Remote.Tcp;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>Without batches, a long transfer takes a TCP connection of its own. No message notices that.</summary>
public sealed class ShortcutSpec : TwoPathsSpec
{
    private const string Ethernet = "actor-udp.maximum-datagram-size = 1472 B\n";
    private const string NoBatches = Ethernet + "actor-udp.batch-io = off\n";

    private static readonly TimeSpan _patience = TimeSpan.FromSeconds(120);

    [Theory]
    [InlineData(NoBatches, Ethernet)]
    [InlineData(Ethernet, NoBatches)]
    [Trait("Category", "Slow")]
    public async Task A_transfer_takes_the_shortcut_and_survives_its_end(string ofSender, string ofReceiver)
    {
        RemoteNode a = Start("a", ofSender), b = Start("b", ofReceiver);
        DialerOf(a).LeastRate = 0;
        b.System.ActorOf(Props.Create(() => new Counter()), "counter");
        var counter = await a.Resolve(b, "counter");
        var link = LinkOf(a);
        using var patience = new CancellationTokenSource(_patience);
        while (link.Connection.MinimumRtt >= RttEstimator.LocalPath)
            await counter.Ask<int>("count", patience.Token);
        var sent = 0;

        // Each round breaks the shortcut while it carries data.
        for (var breaks = 0; breaks < 2;)
        {
            for (var i = 0; i < 400; i++)
                counter.Tell(Numbered(sent++));
            var counted = counter.Ask<int>("count", patience.Token);
            while (!counted.IsCompleted && link.Shortcut!.Line is null)
                await Task.Delay(1);
            if (link.Shortcut!.Line is { IsOpen: true } line)
            {
                line.Dispose();
                breaks++;
            }
            Assert.Equal(sent, await counted);
        }

        Assert.False(link.UsesTcp);
        Assert.Null(NodeWiring.Of(a.System)!.Links.Socket.Carriers.Find(b.Address));
    }

    [Fact]
    public async Task A_connection_has_one_shortcut_which_ends_with_it()
    {
        RemoteNode a = Start("a"), b = Start("b");
        var id = await ConnectionIdAsync(a, b);

        using var first = await DialerOf(a).OpenAsync(LinkOf(a).Peer, id);
        using var second = await DialerOf(a).OpenAsync(LinkOf(a).Peer, id);

        await Eventually.Holds(() => !first!.IsOpen, () => "The first shortcut is still open.");
        Assert.True(second!.IsOpen);

        var inbound = NodeWiring.Of(b.System)!.Local.Inbound;
        inbound.Remove(inbound.Find(id)!);
        await Eventually.Holds(() => !second.IsOpen, () => "The second shortcut is still open.");
    }

    [Fact]
    public async Task A_node_closes_its_shortcuts_before_its_transport_and_takes_no_more()
    {
        RemoteNode a = Start("a"), b = Start("b");
        var id = await ConnectionIdAsync(a, b);
        using var line = await DialerOf(a).OpenAsync(LinkOf(a).Peer, id);

        await DialerOf(b).CloseAsync();

        await Eventually.Holds(() => !line!.IsOpen, () => "The shortcut is still open.");
        Assert.Null(await DialerOf(a).OpenAsync(LinkOf(a).Peer, id));
    }

    [Fact]
    public async Task A_shortcut_for_an_unknown_connection_is_refused()
    {
        RemoteNode a = Start("a"), b = Start("b");
        var id = await ConnectionIdAsync(a, b);

        Assert.Null(await DialerOf(a).OpenAsync(LinkOf(a).Peer, id + 1));
    }

    [Fact]
    public async Task Any_bytes_on_a_shortcut_do_not_disturb_the_connection()
    {
        RemoteNode a = Start("a"), b = Start("b");
        var id = await ConnectionIdAsync(a, b);
        var messages = NumberedMessages.Start(a, b);
        using var line = await DialerOf(a).OpenAsync(LinkOf(a).Peer, id);
        var noise = new byte[60_000];
        new Random(1).NextBytes(noise);

        foreach (var (length, segment) in ((int, int)[])[(0, 0), (5, 0), (1, 1), (3_000, 100), (60_000, 30_000)])
            Assert.True(line!.TryWrite(noise.AsSpan(0, length), segment));

        await messages.Flow();
        await messages.Stop();
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("actor-udp.path = udp", false)]
    [InlineData("akka.remote.dot-netty.tcp.applied-adapters = [gremlin]", false)]
    public async Task A_node_only_offers_shortcuts_if_datagrams_may_pass_its_TCP_port(string settings, bool offers)
    {
        RemoteNode a = Start("a", settings), b = Start("b", settings);

        await ConnectionIdAsync(a, b);

        Assert.Equal(offers, LinkOf(a).Connection.Terms.Allows(Protocol.Wire.Features.Shortcuts));
    }

    private static Shortcuts DialerOf(RemoteNode node) => TcpReplacement.Of(node.System)!.Shortcuts;

    private static OutboundLink LinkOf(RemoteNode node) => NodeWiring.Of(node.System)!.Local.Outbound.Single();

    private static async Task<ulong> ConnectionIdAsync(RemoteNode from, RemoteNode to)
    {
        await from.Reaches(to);
        return LinkOf(from).Connection.RemoteConnectionId;
    }

    private static byte[] Numbered(int number)
    {
        var message = new byte[50_000];
        BitConverter.TryWriteBytes(message, number);
        return message;
    }

    /// <summary>Counts the messages that arrive in order. Any other one spoils the count.</summary>
    private sealed class Counter : UntypedActor
    {
        private int _count;

        protected override void OnReceive(object message)
        {
            if (message is byte[] numbered)
                _count = BitConverter.ToInt32(numbered) == _count ? _count + 1 : int.MinValue;
            else
                Sender.Tell(_count);
        }
    }
}
