namespace ActorUdp.Specs.Transport.Endpoints;

public abstract class RefusedIncarnationSpec(bool isUnix)
{
    [Fact]
    public async Task A_refused_incarnation_is_rejected_when_it_dials()
    {
        await using var a = Node.Start("a", isUnix);
        await using var b = Node.Start("b", isUnix);
        var refused = b.Udp.Uid;
        a.Udp.Core.Refused.IsBlocked = (_, uid) => uid == refused;

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => b.Udp.ConnectAsync(a.Address));

        Assert.Equal(RejectReason.Refused, why.Reject);
        Assert.Contains("restarted", why.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refused_incarnation_that_answers_gets_no_messages()
    {
        await using var a = Node.Start("a", isUnix);
        var undelivered = a.Events<MessagesUndelivered>();
        a.Udp.Core.Refused.IsBlocked = (_, _) => true;

        // Open starts to dial. After the answer is refused, the channel accepts no messages.
        PeerAddress address;
        using (var mute = new MuteSocket(isUnix))
        {
            address = mute.Address;
            Assert.Equal(SendResult.Accepted, a.Udp.Open(address, ChannelKind.Ordinary, "inbox").TrySend("not for you"));
        }
        await using var b = Node.Start("b", at: address);
        var inbox = b.Named("inbox");

        Assert.Equal(
            (1, UndeliveredReason.Rejected),
            ((await undelivered.Next()) is var report ? (report.Count, report.Reason) : default));
        inbox.AssertNoMore();
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Category", "Slow")]
    public async Task Refusing_a_connected_incarnation_ends_its_connections_and_its_successor_is_accepted()
    {
        await using var a = Node.Start("a", isUnix);
        var events = a.Events<TransportEvent>();
        var inboxOfA = a.Named("inbox");
        PeerAddress address;
        ulong refused;
        await using (var old = Node.StartReplaceable("b", isUnix))
        {
            address = old.Address;
            refused = old.Udp.Uid;
            await a.Udp.ConnectAsync(old.Address);
            await old.Udp.ConnectAsync(a.Address);
            var eventsOfOld = old.Events<TransportEvent>();

            a.Udp.Core.Refused.IsBlocked = (_, uid) => uid == refused;
            a.Udp.Core.Outbound.DropRefused(address);

            Assert.Equal(a.Address, (await eventsOfOld.Next<PeerClosed>()).Peer);
            Assert.Equal(RejectReason.Refused, (await eventsOfOld.Next<PeerRejected>()).Reason);
        }
        await using var successor = Node.Start("b", at: address);
        var inboxOfB = successor.Named("inbox");
        await successor.Udp.ConnectAsync(a.Address);
        successor.Open(a, "inbox").TrySend("hello from the new one");
        Assert.Equal("hello from the new one", await inboxOfA.NextText());

        await ConnectedTo(a, successor);
        a.Open(successor, "inbox").TrySend("hello to the new one");
        Assert.Equal("hello to the new one", await inboxOfB.NextText());
        Assert.NotEqual(refused, successor.Udp.Uid);
        Assert.True(events.HasMore);
    }

    // Dials to the old node may have failed. The link reports that failure until the next dial succeeds.
    private static async Task ConnectedTo(Node from, Node to)
    {
        var connected = from.Events<PeerConnected>();
        try
        {
            await from.Udp.ConnectAsync(to.Address);
        }
        catch (PeerUnavailableException)
        {
            Assert.Equal(to.Udp.Uid, (await connected.Next()).Uid);
        }
    }
}

public sealed class UdpRefusedIncarnationSpec() : RefusedIncarnationSpec(isUnix: false);

public sealed class UnixRefusedIncarnationSpec() : RefusedIncarnationSpec(isUnix: true);
