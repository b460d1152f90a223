using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>What the log says about peers that refuse connections, or that UDP can't reach.</summary>
public sealed class UnusablePathSpec
{
    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData("cluster-id = production", "ClusterMismatch", "cluster id is 'production', not 'default'")]
    [InlineData("application-version = 7", "ApplicationMismatch", "application version is 7, not 0")]
    public async Task A_refusal_is_logged_once_with_its_reason(string settings, string reason, string text)
    {
        await using Node a = Node.Start("a"), b = Node.Start("b", settings);
        var log = a.Events<Warning>();
        var rejections = b.Events<DialerRejected>();
        var channel = a.Open(b, "orders");

        var hasAccepted = channel.TrySend("hello"u8) == SendResult.Accepted;
        await rejections.Next();
        Assert.Equal(
            $"{b.Address} rejected the connection ({reason}). Its answer: \"{text}\".", (await log.Next()).Message.ToString());

        // The first message may have been faster than the refusal.
        if (hasAccepted)
        {
            Assert.Equal(
                $"{b.Address} refuses the connection. Messages that may be lost, because it hasn't confirmed them: 1.",
                (await log.Next()).Message.ToString());
        }

        // Further dials, with a pause of four seconds before each.
        for (var i = 0; i < 2; i++)
        {
            channel.TrySend("hello"u8);
            await rejections.Next();
        }
        log.AssertNoMore();
        Assert.False(a.Udp.Peers().Single().UsesTcp);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_small_MTU_is_named()
    {
        var network = new FaultyNetwork { Socket = socket => new SmallMtuSocket(socket) };
        await using Node a = Node.Start("a", network), b = Node.Start("b");
        var log = a.Events<Warning>();
        b.Udp.RegisterEcho();

        Assert.Equal("question", await a.Udp.Ask(b.Address, "echo", "question"));

        Assert.Contains(
            "raise the MTU of this machine's interface, such as a VPN, to 1228",
            (await log.Next()).Message.ToString(),
            StringComparison.Ordinal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(SocketError.NetworkUnreachable)]
    [InlineData(SocketError.HostUnreachable)]
    [InlineData(SocketError.AccessDenied)]
    public async Task An_error_of_this_machine_is_not_blamed_on_the_peer(SocketError error)
    {
        var failure = new StrongBox<SocketError>(error);
        var network = new FaultyNetwork { Socket = socket => new FailingSocket(socket, failure) };
        await using Node a = Node.Start("a", network, "path = udp"), b = Node.Start("b");

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(b.Address));

        Assert.Equal(UnavailableReason.NoRoute, why.Reason);
        Assert.Equal($"this machine can't reach {b.Address}: {new SocketException((int)error).Message}", why.Message);

        failure.Value = SocketError.ConnectionRefused;
        var link = a.Udp.Core.Outbound.Find(b.Address)!;
        await Eventually.Holds(
            () => link.Waits.Unavailable?.Message == $"nobody listens at {b.Address}", () => $"{link.Waits.Unavailable}");
    }

    [Fact]
    public async Task A_socket_that_finds_no_route_is_not_blamed_on_the_peer()
    {
        var hasRoute = true;
        var error = new SocketException((int)SocketError.NetworkUnreachable);
        var network = new FaultyNetwork { Buffers = buffers => hasRoute ? buffers : throw error };
        await using Node a = Node.Start("a", network, "path = udp"), b = Node.Start("b");
        hasRoute = false;

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(b.Address));

        Assert.Equal(
            (UnavailableReason.NoRoute, $"this machine can't reach {b.Address}: {error.Message}"), (why.Reason, why.Message));
    }

    private sealed class FailingSocket(IDatagramSocket inner, StrongBox<SocketError> error) : FaultySocket(inner)
    {
        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            sent = 0;
            return error.Value;
        }
    }

    /// <summary>A socket on an interface with an MTU of 1,200.</summary>
    private sealed class SmallMtuSocket(IDatagramSocket inner) : FaultySocket(inner)
    {
        private const int Maximum = 1_172;

        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            sent = 0;
            return segment > Maximum ? SocketError.MessageSize : base.SendBatch(batch, segment, to, out sent);
        }
    }
}
