using System.Net;
using System.Net.Sockets;
using ActorUdp.Remote;
using ActorUdp.Remote.Internals;
using ActorUdp.Remote.Messages;
using ActorUdp.Remote.Tcp;
using ActorUdp.Sockets;
using Google.Protobuf;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>Over TCP, datagrams travel in frames of their own, if both ends of Akka's connection offer that.</summary>
public sealed class BatchFramesSpec : TwoPathsSpec
{
    private const string Tcp = "actor-udp.path = tcp\n";

    private const string Tuned = RemoteNode.FewThreads;

    private static readonly Address _node = Address.Parse("akka.tcp://s@a:1");

    /// <summary>Akka would try it again for 15 s, and ignore the end of the connection meanwhile.</summary>
    [Fact]
    public void The_first_frame_counts_as_written_if_a_proxy_has_already_closed_the_connection()
    {
        var socket = NodeWiring.Of(Start("a", Tcp).System)!.Links.Socket;
        var connection = new BatchConnection(new ClosedHandle(), socket, maximumFrame: 128_000, dialed: _node);

        Assert.True(connection.Write(ByteString.CopyFrom(PduInternals.Associate(_node))));
        Assert.False(connection.Write(ByteString.CopyFrom(PduInternals.Heartbeat)));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(Tuned, true)]
    [InlineData("akka.remote.dot-netty.tcp.maximum-frame-size = 32000b", true)]
    [InlineData(Tuned + "akka.remote.dot-netty.tcp.maximum-frame-size = 60006b", true)]
    [InlineData("actor-udp.maximum-datagram-size = 1200 B", true)]
    [InlineData("akka.remote.use-passive-connections = off", true)]
    [InlineData("akka.remote.dot-netty.tcp.applied-adapters = [gremlin]", false)]
    public async Task Both_directions_use_batches_unless_an_adapter_must_see_the_messages(string settings, bool usesBatches)
    {
        RemoteNode a = Start("a", Tcp + settings), b = Start("b", Tcp + settings);

        await Task.WhenAll(NumberedMessages.BothWays(a, b).Select(messages => messages.Stop()));
        await EchoesLargeMessage(a, b);

        Assert.Equal(usesBatches, ConnectionOf(a, b) is not null);
        Assert.Equal(usesBatches, ConnectionOf(b, a) is not null);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(Tcp, true)]
    [InlineData("akka.remote.dot-netty.tcp.applied-adapters = [gremlin]", true)]
    [InlineData(Tuned, false)]
    [InlineData(Tcp + Tuned, false)]
    public async Task A_node_replaces_DotNetty_unless_that_is_tuned(string settings, bool isReplaced)
    {
        RemoteNode a = Start("a", settings), b = Start("b", Remoting.DotNetty, settings);

        await a.Reaches(b);
        await b.Reaches(a);

        Assert.Equal(isReplaced, TcpReplacement.Of(a.System)!.IsInUse);
    }

    [Fact]
    public async Task Without_TLS_a_stranger_at_the_port_is_no_failed_handshake()
    {
        using var stranger = new MemoryStream("GET /health HTTP/1.1"u8.ToArray());

        var greeting = await TcpGreeting.ReadAsync(
            stranger, new("a", 1), tls: null, new(32_000, IsBigEndian: false), core: null, default);

        Assert.Equal(default, greeting);
    }

    [Fact]
    public async Task A_node_with_DotNetty_skips_the_offer_and_gets_no_batch()
    {
        RemoteNode a = Start("a", Tcp), b = Start("b", Remoting.DotNetty);

        await a.Reaches(b);

        Assert.Null(ConnectionOf(a, b));
    }

    [Theory]
    [InlineData("")]
    [InlineData(Tuned)]
    [Trait("Category", "Slow")]
    public async Task No_message_is_lost_when_the_connection_breaks_and_the_next_one_has_batches_again(string threads)
    {
        var settings = Tcp + threads + "akka.remote.retry-gate-closed-for = 200 ms";
        RemoteNode a = Start("a", settings), b = Start("b", settings);
        var messages = NumberedMessages.BothWays(a, b);
        await Flow(messages);
        var broken = (BatchConnection)ConnectionOf(a, b)!;

        broken.Disassociate("the spec breaks it", a.System.Log);

        await Eventually.Holds(
            () => ConnectionOf(a, b) is { } next && !ReferenceEquals(next, broken), () => "There is no new connection.");
        await Task.WhenAll(messages.Select(flow => flow.Stop()));
    }

    /// <summary>Akka keeps writing to the dead connection. With DotNetty, only that direction is lost.</summary>
    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_of_a_restarted_node_arrive_although_its_old_connections_have_died_without_a_reset()
    {
        const int Count = 50;
        const string Settings = Tcp + """
            akka.remote.use-passive-connections = off
            akka.remote.transport-failure-detector.acceptable-heartbeat-pause = 10 m

            """;
        using TcpProxy toA = new(), toB = new();
        RemoteNode a = Start("a", Settings + toA.Settings), b = Start("b", Settings + toB.Settings);
        var inbox = a.Probe();
        await a.Reaches(b);
        await b.Reaches(a);
        toA.SilenceConnections();
        toB.SilenceConnections();
        await b.Vanish();
        var next = Start("b", Settings + toB.Settings);

        // So many bytes only leave if the acknowledgements arrive.
        var target = next.Provider.ResolveActorRef(inbox.Ref.Path.ToStringWithAddress(a.Address));
        for (var sent = 0; sent < Count; sent++)
            target.Tell(new byte[100_000]);

        for (var received = 0; received < Count; received++)
            await inbox.ExpectMsgAsync<byte[]>(TimeSpan.FromSeconds(40));
    }

    [Fact]
    public async Task Batches_with_any_bytes_do_not_disturb_a_node()
    {
        RemoteNode a = Start("a", Tcp), b = Start("b", Tcp);
        await a.Reaches(b);
        var connection = ConnectionOf(a, b)!;
        var noise = new byte[3_000];
        new Random(1).NextBytes(noise);

        foreach (var (length, segment) in ((int, int)[])
        [
            (0, 0), (5, 0), (1, 1), (3_000, 1), (3_000, 100), (3_000, ushort.MaxValue),
        ])
        {
            Assert.True(connection.TryWrite(noise.AsSpan(0, length), segment));
        }

        await EchoesLargeMessage(a, b);
    }

    [Theory]
    [InlineData(10, 4, "4 4 2")]
    [InlineData(8, 4, "4 4")]
    [InlineData(3, 4, "3")]
    [InlineData(3, 0, "")]
    [InlineData(65, 1, "")]
    public void A_frame_is_cut_into_at_most_64_datagrams(int length, int segment, string expected)
    {
        var handler = new Lengths();

        BatchFrames.Read(
            BatchFrames.Of(new byte[length], segment).Memory, handler, new SocketAddress(AddressFamily.InterNetwork));

        Assert.Equal(expected, string.Join(' ', handler.All));
    }

    [Theory]
    [InlineData(0, 30_000)]
    [InlineData(1, 30_000)]
    [InlineData(32_000, 31_993)]
    [InlineData(128_000, 65_507)]
    [InlineData(ulong.MaxValue, 65_507)]
    public void A_frame_with_its_heads_fits_the_limit_that_the_reader_has_named(ulong named, int datagramBytes) =>
        Assert.Equal(datagramBytes, BatchFrames.LimitFor(named));

    [Fact]
    public void A_dialer_that_claims_an_address_does_not_replace_the_connection_to_it()
    {
        var connections = new BatchConnections();
        FakeConnection dialed = new(isDialed: true), accepted = new(isDialed: false);
        connections.OnUsed(_node, dialed);

        connections.OnUsed(_node, accepted);
        connections.OnEnded(_node, accepted);
        Assert.Same(dialed, connections.Find(_node));

        connections.OnEnded(_node, dialed);
        Assert.Null(connections.Find(_node));
    }

    [Fact]
    public void A_dialer_that_claims_an_address_only_gets_the_answers_to_its_own_datagrams()
    {
        var connections = new BatchConnections();
        FakeConnection dialed = new(isDialed: true), accepted = new(isDialed: false);
        ActorAddress node = new(Nobody.Instance), claimed = new(Nobody.Instance);
        connections.OnUsed(Nobody.Instance.Path.Address, dialed);
        connections.OnArrival(claimed, accepted);

        connections.TryWrite([1], 1, node);
        connections.TryWrite([2], 1, claimed);

        Assert.Equal([1], dialed.Written);
        Assert.Equal([2], accepted.Written);
    }

    private static IBatchConnection? ConnectionOf(RemoteNode from, RemoteNode to) =>
        NodeWiring.Of(from.System)!.Links.Socket.Connections.Find(to.Address);

    private static async Task EchoesLargeMessage(RemoteNode from, RemoteNode to)
    {
        to.Echo("echo");
        var large = new byte[300_000];
        new Random(2).NextBytes(large);

        var returned = await from.Provider.ResolveActorRef($"{to.Address}/user/echo")
            .Ask<byte[]>(large, TimeSpan.FromSeconds(60));

        Assert.True(large.AsSpan().SequenceEqual(returned));
    }

    private sealed class FakeConnection(bool isDialed) : IBatchConnection
    {
        public bool HasEnded => false;

        public bool IsDialed => isDialed;

        public List<byte> Written { get; } = [];

        public bool TryWrite(ReadOnlySpan<byte> batch, int segment)
        {
            Written.AddRange(batch);
            return true;
        }
    }

    private sealed class Lengths : IDatagramHandler
    {
        public List<int> All { get; } = [];

        public void OnDatagram(ReadOnlySpan<byte> datagram, SocketAddress source, ReceiveBuffer? memory) =>
            All.Add(datagram.Length);

        public void OnBatchEnd()
        {
        }

        public void OnNetworkError(SocketError error) => Assert.Fail($"{error}");

        public void OnStopped(Exception cause) => Assert.Fail($"{cause}");
    }

    private sealed class ClosedHandle() : Akka.Remote.Transport.AssociationHandle(_node, _node)
    {
        public override bool Write(ByteString payload) => false;

        [Obsolete("Only for Akka.")]
        public override void Disassociate()
        {
        }
    }
}
