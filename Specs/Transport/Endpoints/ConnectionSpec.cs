using System.Net.Sockets;
using ActorUdp.TestKit;

namespace ActorUdp.Specs.Transport.Endpoints;

public sealed class ConnectionSpec
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_peer_with_a_closed_port_is_unreachable_and_sends_fail_fast(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix);
        var unreachable = a.Events<PeerUnreachable>();
        var closed = FreeAddress(isUnix);
        var channel = a.Udp.Open(closed, ChannelKind.Ordinary, "inbox");

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(closed));
        var published = await unreachable.Next();

        Assert.Equal(UnavailableReason.Refused, why.Reason);
        Assert.Equal(new PeerUnreachable(closed, UnavailableReason.Refused), published);
        Assert.Equal(SendResult.NotConnected, channel.TrySend([1]));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_accepted_before_the_peer_starts_arrive_when_it_does()
    {
        await using var a = Node.Start("a", Node.ShortShutdown);
        var reachable = a.Events<PeerReachable>();
        var unreachable = a.Events<PeerUnreachable>();

        // Open starts to dial. After a refusal, the channel accepts no messages.
        PeerAddress address;
        using (var mute = new MuteSocket())
        {
            address = mute.Address;
            Assert.Equal(SendResult.Accepted, a.Udp.Open(address, ChannelKind.Ordinary, "inbox").TrySend("early"));
        }
        await unreachable.Next();

        await using var b = Node.Start("b");
        var inbox = b.Named("inbox");
        using var relay = new UdpRelay(b.EndPoint, address.Port);

        Assert.Equal("early", await inbox.NextText());
        Assert.Equal(address, (await reachable.Next()).Peer);
    }

    [Fact]
    public async Task An_unknown_host_name_is_reported()
    {
        await using var a = Node.Start("a");

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync("no-such-host.invalid:9000"));

        Assert.Equal(UnavailableReason.Unresolvable, why.Reason);
        Assert.Contains("no-such-host.invalid", why.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_that_dials_itself_is_rejected_as_SelfConnect(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix);
        var rejected = a.Events<PeerRejected>();

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(a.Address));

        Assert.Equal(RejectReason.SelfConnect, why.Reject);
        Assert.Equal(RejectReason.SelfConnect, (await rejected.Next()).Reason);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_of_another_cluster_is_rejected_as_ClusterMismatch(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix, "cluster-id = red");
        await using var b = Node.Start("b", isUnix, "cluster-id = blue");

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(b.Address));

        Assert.Equal(RejectReason.ClusterMismatch, why.Reject);
        Assert.Contains("blue", why.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Both_nodes_report_that_their_application_versions_differ(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix, "application-version = 2");
        await using var b = Node.Start("b", isUnix, "application-version = 3");
        var rejected = b.Events<DialerRejected>();

        var why = await Assert.ThrowsAsync<PeerUnavailableException>(() => a.Udp.ConnectAsync(b.Address));

        Assert.Equal(RejectReason.ApplicationMismatch, why.Reject);
        var there = await rejected.Next();
        Assert.Equal((RejectReason.ApplicationMismatch, "application version is 3, not 2"), (there.Reason, there.Text));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_peer_restart_is_reported_and_the_new_incarnation_gets_no_old_messages(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix);
        var events = a.Events<TransportEvent>();
        PeerAddress address;
        ulong oldUid;
        await using (var old = Node.StartReplaceable("b", isUnix))
        {
            address = old.Address;
            oldUid = old.Udp.Uid;
            var first = old.Named("inbox");
            a.Open(old, "inbox").TrySend("to the old one");
            Assert.Equal("to the old one", await first.NextText());
        }
        await events.Next<PeerClosed>();
        await using var successor = Node.Start("b", at: address);
        var inbox = successor.Named("inbox");

        var restarted = await events.Next<PeerRestarted>();
        a.Open(successor, "inbox").TrySend("to the new one");

        Assert.Equal((oldUid, successor.Udp.Uid), (restarted.OldUid, restarted.NewUid));
        Assert.Equal("to the new one", await inbox.NextText());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Accepted_messages_arrive_before_a_shutdown_completes(bool isUnix)
    {
        await using var b = Node.Start("b", isUnix);
        var inbox = b.Named("inbox");
        await using (var a = Node.Start("a", isUnix))
        {
            var remote = a.Open(b, "inbox");
            for (var i = 0; i < 5_000; i++)
                remote.TrySend("message " + i);
        }
        for (var i = 0; i < 5_000; i++)
            Assert.Equal("message " + i, await inbox.NextText());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_flush_completes_when_all_messages_are_acknowledged(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix);
        await using var b = Node.Start("b", isUnix);
        var inbox = b.Named("inbox");
        var channel = a.Udp.Open(b.Address, ChannelKind.Bulk, "inbox");
        for (var i = 0; i < 100; i++)
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(new byte[10_000]));
        Assert.True(await a.Udp.FlushAsync(b.Address, TimeSpan.FromSeconds(10)));

        for (var i = 0; i < 100; i++)
            Assert.Equal(10_000, (await inbox.Next()).Payload.Length);
    }

    [Fact]
    public async Task A_full_queue_applies_back_pressure_until_it_drains()
    {
        await using var a = Node.Start("a", $"send-queue.ordinary = 64 KiB, {Node.ShortShutdown}");
        await using var b = Node.Start("b");
        var inbox = b.Named("inbox");
        using var relay = new UdpRelay();

        // The relay drops everything, so the queue fills while the node keeps dialing.
        var channel = a.Udp.Open(relay.Address, ChannelKind.Ordinary, "inbox");
        var accepted = 0;
        SendResult result;
        while ((result = channel.TrySend(new byte[1_000])) == SendResult.Accepted)
            accepted++;
        Assert.Equal(SendResult.BackPressured, result);
        relay.Node = b.EndPoint;
        Assert.Equal(SendResult.Accepted, await channel.SendAsync(new byte[1_000]));

        Assert.InRange(accepted, 50, 70);
        for (var i = 0; i < accepted + 1; i++)
            Assert.Equal(1_000, (await inbox.Next()).Payload.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Watermarks_report_a_full_and_a_drained_queue(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix, "send-queue.bulk = 64 KiB");
        var watermarks = a.Events<Watermark>();
        PeerAddress address;
        using (var mute = new MuteSocket(isUnix))
        {
            address = mute.Address;
            var channel = a.Udp.Open(address, ChannelKind.Bulk, "inbox");
            while (channel.TrySend(new byte[1_000]) == SendResult.Accepted)
            {
            }
            Assert.Equal(new Watermark(address, ChannelKind.Bulk, WatermarkLevel.High), await watermarks.Next());
        }
        await using var b = Node.Start("b", at: address);

        Assert.Equal(new Watermark(address, ChannelKind.Bulk, WatermarkLevel.Low), await watermarks.Next());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_port_in_use_is_named_in_the_error(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix);
        await using var b = Node.Start("b", at: a.Address);

        var error = await Assert.ThrowsAsync<BindException>(() => b.Udp.Bound);

        Assert.Contains(a.Address.HostAndPort, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task IPv6_works()
    {
        if (!Socket.OSSupportsIPv6)
            return;
        await using var b = Node.Start("b", "hostname = \"::1\"");
        await using var a = Node.Start("a", "hostname = \"::1\"");
        var inbox = b.Named("inbox");

        a.Udp.Open($"udp://[::1]:{b.Address.Port}", ChannelKind.Ordinary, "inbox").TrySend("six");

        Assert.Equal("six", await inbox.NextText());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_send_after_a_disconnect_reconnects(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix);
        await using var b = Node.Start("b", isUnix);
        var inbox = b.Named("inbox");
        var channel = a.Udp.Open(b.Address, ChannelKind.Ordinary, "inbox");
        channel.TrySend("one");

        await a.Udp.DisconnectAsync(b.Address);
        Assert.Empty(a.Udp.Peers());
        channel.TrySend("two");

        Assert.Equal("one", await inbox.NextText());
        Assert.Equal("two", await inbox.NextText());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_flush_that_begins_while_the_peer_is_being_removed_completes(bool isUnix)
    {
        await using var a = Node.Start("a", isUnix);
        await using var b = Node.Start("b", isUnix);
        await a.Udp.ConnectAsync(b.Address);
        var link = a.Udp.Core.Outbound.Find(b.Address)!;

        await a.Udp.DisconnectAsync(b.Address);

        Assert.True(await link.Waits.WhenDrained().WaitAsync(TimeSpan.FromSeconds(20)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_disconnect_completes_after_the_report_of_undelivered_messages()
    {
        await using var a = Node.Start("a", "actor-udp.shutdown-flush-timeout = 50 ms");
        using var mute = new MuteSocket(isUnix: false);
        Task? disconnected = null;
        var wasEarly = new TaskCompletionSource<bool>();
        var subscriber = new Subscriber(() => wasEarly.TrySetResult(Volatile.Read(ref disconnected)?.Wait(200) == true));
        a.System.EventStream.Subscribe(subscriber, typeof(MessagesUndelivered));
        a.Udp.Open(mute.Address, ChannelKind.Ordinary, "inbox").TrySend("lost");

        Volatile.Write(ref disconnected, a.Udp.DisconnectAsync(mute.Address));

        Assert.False(await wasEarly.Task.WaitAsync(TimeSpan.FromSeconds(20)));
        await disconnected.WaitAsync(TimeSpan.FromSeconds(20));
    }

    private static PeerAddress FreeAddress(bool isUnix) => isUnix ? Node.NewAddress(isUnix) : new("127.0.0.1", Ports.Reserve());

    /// <summary>It isn't an actor, so it is called while the event is published.</summary>
    private sealed class Subscriber(Action onEvent) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "subscriber";

        public override IActorRefProvider Provider => throw new NotSupportedException();

        protected override void TellInternal(object message, IActorRef sender) => onEvent();
    }
}
