using System.Globalization;
using System.Net.Sockets;
using ActorUdp.Endpoints;

namespace ActorUdp.Specs.Transport.Endpoints;

/// <summary>A failed endpoint actor restarts without affecting others, and no accepted message is lost or repeated.</summary>
public abstract class SupervisionSpec(bool isUnix) : IAsyncLifetime
{
    private const int Count = 20_000;

    private readonly FaultyNetwork _network = new();
    private readonly Node _a = Node.Start("a", isUnix);
    private Node _b = null!;

    public Task InitializeAsync()
    {
        _b = Node.Start("b", _network, isUnix: isUnix);
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
    }

    [Fact]
    public async Task A_failed_listener_binds_the_same_port_again_and_the_stream_continues()
    {
        var before = _b.Address;
        var restarted = _b.Events<ListenerRestarted>();

        await StreamWhile(async () =>
        {
            _b.System.ActorSelection("/system/actor-udp/listener").Tell(Kill.Instance);
            Assert.Equal(before, (await restarted.Next()).Address);
        });
    }

    [Fact]
    public async Task A_failed_listener_retries_until_its_port_is_free_and_the_stream_continues()
    {
        const int Failures = 5;
        var restarted = _b.Events<ListenerRestarted>();
        var peerRestarted = _a.Events<PeerRestarted>();
        var undelivered = _a.Events<MessagesUndelivered>();
        using var other = new Socket(_b.EndPoint.AddressFamily, SocketType.Dgram, ProtocolType.Unspecified);
        var attempts = 0;
        _network.Binding = local =>
        {
            if (attempts == 0)
                other.Bind(local);
            else if (attempts == Failures)
                other.Dispose();
            attempts++;
        };

        await StreamWhile(async () =>
        {
            _b.System.ActorSelection("/system/actor-udp/listener").Tell(Kill.Instance);
            await restarted.Next();
        });

        Assert.Equal(Failures + 1, attempts);
        restarted.AssertNoMore();
        peerRestarted.AssertNoMore();
        undelivered.AssertNoMore();
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_failed_sender_restarts_without_losing_or_repeating_messages()
    {
        var restarted = _a.Events<EndpointRestarted>();

        await StreamWhile(async () =>
        {
            _a.System.ActorSelection("/system/actor-udp/sender-*").Tell(Kill.Instance);
            Assert.Equal((_b.Address, EndpointKind.Sender), await Endpoint(restarted));
        });
    }

    [Fact]
    public async Task A_failed_receiver_restarts_without_losing_or_repeating_messages()
    {
        var restarted = _b.Events<EndpointRestarted>();

        await StreamWhile(async () =>
        {
            _b.System.ActorSelection("/system/actor-udp/receiver-*").Tell(Kill.Instance);
            Assert.Equal((_a.Address, EndpointKind.Receiver), await Endpoint(restarted));
        });
    }

    [Fact]
    public async Task A_restart_of_one_endpoint_does_not_affect_others()
    {
        await using var c = Node.Start("c", isUnix);
        var restarted = _a.Events<EndpointRestarted>();
        await _a.Udp.ConnectAsync(_b.Address);
        await _a.Udp.ConnectAsync(c.Address);

        _a.Udp.Core.Outbound.Find(_b.Address)!.Actor!.Tell(Kill.Instance);
        await restarted.Next();
        var inbox = c.Named("inbox");
        _a.Open(c, "inbox").TrySend("hello");

        Assert.Equal("hello", await inbox.NextText());
        restarted.AssertNoMore();
    }

    [Fact]
    public async Task A_sender_that_fails_too_often_stops_and_its_peer_is_removed()
    {
        await using var fragile = Node.Start("fragile", isUnix, "restart { maximum = 2, within = 1 m }");
        var restarted = fragile.Events<EndpointRestarted>();
        await fragile.Udp.ConnectAsync(_b.Address);
        var sender = await fragile.System.ActorSelection("/system/actor-udp/sender-*").ResolveOne(TimeSpan.FromSeconds(10));

        for (var i = 0; i < 3; i++)
        {
            sender.Tell(Kill.Instance);
            await restarted.Next();
        }
        await sender.GracefulStop(TimeSpan.FromSeconds(10));
        Assert.Empty(fragile.Udp.Peers());
    }

    [Fact]
    public async Task Peers_reconnect_after_a_failure_of_the_supervisor()
    {
        var inbox = _b.Named("inbox");
        var connected = _a.Events<PeerConnected>();
        var remote = _a.Open(_b, "inbox");
        remote.TrySend("before");
        Assert.Equal("before", await inbox.NextText());
        await connected.Next();

        _a.System.ActorSelection("/system/actor-udp").Tell(new StartSender(null!));
        await Task.Run(() => SpinWait.SpinUntil(() => _a.Udp.Core.Outbound.Count == 0, TimeSpan.FromSeconds(20)));
        remote.TrySend("after");
        Assert.Equal("after", await inbox.NextText());
        await connected.Next();
        var dropped = _a.Events<MessageDropped>();
        _b.Open(_a, "nobody").TrySend("the listener listens again");
        await dropped.Next();
    }

    [Fact]
    public async Task A_channel_dials_again_as_soon_as_its_peer_is_no_longer_listed()
    {
        var inbox = _b.Named("inbox");
        var remote = _a.Open(_b, "inbox");
        remote.TrySend("before");
        Assert.Equal("before", await inbox.NextText());

        // The removal of a link needs this lock, so it stops halfway.
        lock (_a.Udp.Core.Threads.All)
        {
            _a.System.ActorSelection("/system/actor-udp/sender-*").Tell(EndLink.Instance);
            Assert.True(SpinWait.SpinUntil(() => _a.Udp.Core.Outbound.Count == 0, TimeSpan.FromSeconds(60)));
            Assert.Equal(SendResult.Accepted, remote.TrySend("after"));
        }

        Assert.Equal("after", await inbox.NextText());
    }

    [Fact]
    public async Task Messages_are_accepted_while_the_supervisor_restarts()
    {
        var inbox = _b.Named("inbox");
        using var silent = new ManualListener("127.0.0.1");
        _a.Udp.Open(PeerAddress.Parse(silent.Address), ChannelKind.Ordinary, "x").TrySend("lost");
        var sent = new TaskCompletionSource<SendResult>(TaskCreationOptions.RunContinuationsAsynchronously);

        // The supervisor reports the lost message during its restart.
        _a.System.EventStream.Subscribe(
            new Callback(_a.System, () => sent.TrySetResult(_a.Open(_b, "inbox").TrySend("hello"))), typeof(MessagesUndelivered));
        _a.System.ActorSelection("/system/actor-udp").Tell(new StartSender(null!));

        Assert.Equal(SendResult.Accepted, await sent.Task.WaitAsync(TimeSpan.FromSeconds(20)));
        Assert.Equal("hello", await inbox.NextText());
    }

    private static async Task<(PeerAddress Peer, EndpointKind Kind)> Endpoint(Collector<EndpointRestarted> restarted)
    {
        var happened = await restarted.Next();
        return (happened.Peer, happened.Kind);
    }

    /// <summary>
    /// Streams numbered messages from a to b, interrupts the stream in the middle, and checks that each message arrives once.
    /// </summary>
    private async Task StreamWhile(Func<Task> interrupt)
    {
        var inbox = _b.Named("inbox");
        var channel = _a.Udp.Open(_b.Address, ChannelKind.Ordinary, "inbox");
        await _a.Udp.ConnectAsync(_b.Address);

        var sending = Send(channel);
        for (var i = 0; i < Count; i++)
        {
            if (i == Count / 4)
                await interrupt();
            Assert.Equal(Text(i), await inbox.NextText());
        }
        await sending;
        inbox.AssertNoMore();
    }

    private static async Task Send(PeerChannel channel)
    {
        for (var i = 0; i < Count; i++)
            Assert.Equal(SendResult.Accepted, await channel.SendAsync(System.Text.Encoding.ASCII.GetBytes(Text(i))));
    }

    private static string Text(int i) => i.ToString(CultureInfo.InvariantCulture);

    /// <summary>Runs an action on the thread that sends it a message.</summary>
    private sealed class Callback(ActorSystem system, Action action) : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(new Address("akka", system.Name)) / "callback";

        public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

        protected override void TellInternal(object message, IActorRef sender) => action();
    }
}

public sealed class UdpSupervisionSpec() : SupervisionSpec(isUnix: false);

public sealed class UnixSupervisionSpec() : SupervisionSpec(isUnix: true);
