using System.Net;
using System.Net.Sockets;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>
/// A peer crashes and returns with another address or secret, or its name resolves slowly or to several addresses. The node
/// reconnects although the application sends nothing.
/// </summary>
public sealed class ReturningPeerSpec
{
    private const string Name = "peer.test";

    private readonly FaultyNetwork _names = new() { Time = new SkippingTime() };
    private volatile bool _isMute;

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("127.0.0.3")]
    [InlineData("127.0.0.2", "127.0.0.3")]
    public async Task A_peer_that_returns_at_another_address_of_its_host_name_is_reconnected(params string[] listed)
    {
        _names.Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Parse("127.0.0.2")]);
        await using var node = Node.Start("node", _names);
        var connected = node.Events<PeerConnected>();
        await using var old = StartMutable("hostname = \"127.0.0.2\"");
        await node.Udp.ConnectAsync(new PeerAddress(Name, old.Address.Port));
        await connected.Next();

        _isMute = true;
        await using var successor = Node.Start("successor", "hostname = \"127.0.0.3\"", old.Address);
        _names.Names = _ => Task.FromResult<IPAddress[]>([.. listed.Select(IPAddress.Parse)]);
        await node.Pass(TimeSpan.FromSeconds(4), successor);

        Assert.Equal(successor.Udp.Uid, (await connected.Next()).Uid);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_peer_that_returns_with_another_reset_secret_is_reconnected(bool isUnix)
    {
        await using var node = Node.Start("node", isUnix);
        var connected = node.Events<PeerConnected>();
        var old = StartMutable("reset-secret = \"the secret of the old node\"", isUnix);
        await node.Udp.ConnectAsync(old.Address);
        await connected.Next();

        _isMute = true;
        await old.DisposeAsync();
        await using var successor = Node.Start("successor", "reset-secret = \"the secret of the new node\"", old.Address);

        Assert.Equal(successor.Udp.Uid, (await connected.Next()).Uid);
    }

    [Fact]
    public async Task A_peer_is_connected_although_its_name_resolves_slowly()
    {
        // The first of two name servers is down: the resolver asks the second one after 5 s.
        _names.Names = async _ =>
        {
            await Task.Delay(TimeSpan.FromSeconds(5.2), _names.Time);
            return [IPAddress.Loopback];
        };
        await using var node = Node.Start("node", _names);
        await using var peer = Node.Start("peer");
        var connected = node.Events<PeerConnected>();

        node.Udp.Open(new PeerAddress(Name, peer.Address.Port), ChannelKind.Ordinary, "inbox");
        await node.Pass(TimeSpan.FromSeconds(7), peer);

        Assert.Equal(peer.Udp.Uid, (await connected.Next()).Uid);
    }

    [Fact]
    public async Task A_peer_that_restarts_at_its_address_is_reconnected_while_names_do_not_resolve()
    {
        _names.Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Loopback]);
        await using var node = Node.Start("node", _names);
        var connected = node.Events<PeerConnected>();
        var old = Node.StartReplaceable("old", isUnix: false);
        await node.Udp.ConnectAsync(new PeerAddress(Name, old.Address.Port));
        await connected.Next();

        _names.Names = async _ =>
        {
            await Task.Delay(TimeSpan.FromSeconds(10), _names.Time);
            throw new SocketException((int)SocketError.TryAgain);
        };
        await old.DisposeAsync();
        await using var successor = Node.Start("successor", at: old.Address);
        await node.Pass(TimeSpan.FromSeconds(2), successor);

        Assert.Equal(successor.Udp.Uid, (await connected.Next()).Uid);
    }

    [Fact]
    public async Task A_host_that_claims_a_name_with_several_addresses_does_not_end_the_connection()
    {
        // As name servers do that balance load: each answer has another address.
        var answers = 0;
        _names.Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Parse(answers++ == 0 ? "127.0.0.2" : "127.0.0.3")]);
        await using var node = Node.Start("node", _names);
        await using var first = Node.Start("first", "hostname = \"127.0.0.2\"");
        await using var second = Node.Start("second", "hostname = \"127.0.0.3\"", first.Address);
        var name = new PeerAddress(Name, first.Address.Port);
        await node.Udp.ConnectAsync(name);
        await node.Pass(TimeSpan.FromSeconds(5), first, second);
        Assert.Equal(first.Udp.Uid, node.Udp.Peers().Single().Uid);

        using var claimant = new HostilePeer(node.EndPoint, name.HostAndPort);
        Assert.True(claimant.Connect());
        await node.Pass(TimeSpan.FromSeconds(3), first, second);

        Assert.Equal(first.Udp.Uid, node.Udp.Peers().Single().Uid);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_restarted_sender_continues_at_the_address_that_answers()
    {
        // Nobody listens at the first address.
        _names.Names = _ => Task.FromResult<IPAddress[]>([IPAddress.Parse("127.0.0.2"), IPAddress.Parse("127.0.0.3")]);
        await using var node = Node.Start("node", _names);
        await using var peer = Node.Start("peer", "hostname = \"127.0.0.3\"");
        var inbox = peer.Named("inbox");
        var connected = node.Events<PeerConnected>();
        var restarted = node.Events<EndpointRestarted>();
        var remote = node.Udp.Open(new PeerAddress(Name, peer.Address.Port), ChannelKind.Ordinary, "inbox");
        await connected.Next();
        remote.TrySend("before");
        Assert.Equal("before", await inbox.NextText());

        node.System.ActorSelection("/system/actor-udp/sender-*").Tell(Kill.Instance);
        await restarted.Next();
        remote.TrySend("after");

        Assert.Equal("after", await inbox.NextText());
    }

    private Node StartMutable(string settings, bool isUnix = false) =>
        Node.Start(
            "old",
            new FaultyNetwork { Socket = socket => new MutableSocket(socket, () => _isMute) },
            settings + "\npath = udp",
            isUnix: isUnix);

    /// <summary>Drops everything it sends while muted.</summary>
    private sealed class MutableSocket(IDatagramSocket inner, Func<bool> isMute) : FaultySocket(inner)
    {
        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            sent = batch.Length;
            return isMute() ? SocketError.Success : base.SendBatch(batch, segment, to, out sent);
        }
    }
}
