using System.Diagnostics;
using ActorUdp.Remote;
using Akka.Remote.Transport;
using static Akka.Remote.Transport.FailureInjectorTransportAdapter;
using Direction = Akka.Remote.Transport.ThrottleTransportAdapter.Direction;

namespace ActorUdp.Specs.Remote.Paths;

/// <summary>The commands with which Akka's multi-node tests disturb a link. Node a gets them.</summary>
public sealed class TestAdaptersSpec : NodesSpec
{
    internal const string Adapters = "akka.remote.dot-netty.tcp.applied-adapters = [trttl, gremlin]\n";

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(30);

    // No event says that Akka's adapters have dropped a message.
    private static readonly TimeSpan _quiet = TimeSpan.FromSeconds(2);

    private RemoteNode _a = null!, _b = null!;
    private TestProbe _atA = null!, _atB = null!;
    private IActorRef _toA = null!, _toB = null!;

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(Remoting.DotNetty, Remoting.DotNetty, "")]
    [InlineData(Remoting.Udp, Remoting.DotNetty, "")]
    [InlineData(Remoting.Udp, Remoting.Udp, "")]
    [InlineData(Remoting.Udp, Remoting.Udp, "actor-udp.path = tcp")]
    public async Task A_blackhole_drops_the_messages_of_its_direction_for_good(Remoting a, Remoting b, string settings)
    {
        await Connect(a, b, settings);
        foreach (var direction in Enum.GetValues<Direction>())
        {
            await Throttle(direction, Blackhole.Instance);
            await Exchange(reachesA: direction == Direction.Send, reachesB: direction == Direction.Receive);
            await Throttle(direction, Unthrottled.Instance);
            await Exchange();
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty)]
    [InlineData(Remoting.Udp)]
    public async Task Before_the_first_contact_a_blackhole_cuts_both_directions(Remoting remoting)
    {
        Create(remoting, remoting, "");
        await Throttle(Direction.Send, Blackhole.Instance);
        await Exchange(reachesA: false, reachesB: false);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty)]
    [InlineData(Remoting.Udp)]
    public async Task System_messages_arrive_after_a_blackhole(Remoting remoting)
    {
        await Connect(remoting, remoting, "akka.remote.watch-failure-detector.acceptable-heartbeat-pause = 60 s");
        IActorRef ofA = _a.Echo("echo"), ofB = _b.Echo("echo");
        await _atA.WatchAsync(await _a.Resolve(_b, "echo"));
        await _atB.WatchAsync(await _b.Resolve(_a, "echo"));
        await Throttle(Direction.Both, Blackhole.Instance);

        _a.System.Stop(ofA);
        _b.System.Stop(ofB);

        await Exchange(reachesA: false, reachesB: false);
        await Throttle(Direction.Both, Unthrottled.Instance);
        Assert.False((await _atA.ExpectMsgAsync<Terminated>(_timeout)).AddressTerminated);
        Assert.False((await _atB.ExpectMsgAsync<Terminated>(_timeout)).AddressTerminated);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(Remoting.DotNetty, Direction.Send)]
    [InlineData(Remoting.DotNetty, Direction.Receive)]
    [InlineData(Remoting.Udp, Direction.Send)]
    [InlineData(Remoting.Udp, Direction.Receive)]
    public async Task A_throttle_delays_messages_and_keeps_their_order(Remoting remoting, Direction direction)
    {
        await Connect(remoting, remoting);
        var (to, probe) = direction == Direction.Send ? (_toB, _atB) : (_toA, _atA);
        await Throttle(direction, new TokenBucket(1_000, 5_000, 0, 0));
        var start = Stopwatch.GetTimestamp();

        for (var i = 0; i < 20; i++)
            to.Tell(new byte[500 + i], ActorRefs.NoSender);

        for (var i = 0; i < 20; i++)
            Assert.Equal(500 + i, (await probe.ExpectMsgAsync<byte[]>(_timeout)).Length);
        Assert.InRange(Stopwatch.GetElapsedTime(start), TimeSpan.FromSeconds(1.8), _timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_end_of_a_throttle_releases_a_message_that_is_too_large_for_DotNetty()
    {
        await Connect(Remoting.Udp, Remoting.Udp);
        await Throttle(Direction.Send, new TokenBucket(1_000, 1_000, 0, 0));
        _toB.Tell(new byte[1 << 20], ActorRefs.NoSender);
        await _atB.ExpectNoMsgAsync(_quiet);

        await Throttle(Direction.Send, Unthrottled.Instance);

        await _atB.ExpectMsgAsync<byte[]>(_timeout);
        await _a.HasPath(_b.Address, RemotePath.Udp);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Remoting.DotNetty)]
    [InlineData(Remoting.Udp)]
    public async Task A_gremlin_drops_messages(Remoting remoting)
    {
        await Connect(remoting, remoting);
        await Command(new One(_b.Address, new Drop(outboundDropP: 1, inboundDropP: 0)));
        await Exchange(reachesB: false);
        await Command(new One(_b.Address, new Drop(outboundDropP: 0, inboundDropP: 1)));
        await Exchange(reachesA: false);
        await Command(new One(_b.Address, PassThru.Instance));
        await Exchange();
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(Remoting.DotNetty)]
    [InlineData(Remoting.Udp)]
    public async Task After_a_disconnection_messages_are_dead_letters_until_the_gate_opens(Remoting remoting)
    {
        await Connect(remoting, remoting);
        TestProbe events = _a.Subscribe(typeof(AssociationEvent)), dead = _a.Subscribe(typeof(DeadLetter));

        await Command(new ForceDisassociateExplicitly(_b.Address, DisassociateInfo.Unknown));

        await events.FishForMessageAsync(happened => happened is DisassociatedEvent, _timeout);
        _toB.Tell("gated", ActorRefs.NoSender);
        await dead.FishForMessageAsync(letter => letter is DeadLetter { Message: "gated" }, _timeout);
        await Eventually.Holds(
            () =>
            {
                _toB.Tell("again", ActorRefs.NoSender);
                return _atB.HasMessages;
            },
            () => "The gate doesn't open.");
        await events.FishForMessageAsync(happened => happened is AssociatedEvent, _timeout);
    }

    [Fact]
    public async Task A_disconnection_without_a_reason_has_no_gate()
    {
        await Connect(Remoting.Udp, Remoting.Udp);
        var events = _a.Subscribe(typeof(DisassociatedEvent));

        await Command(new ForceDisassociate(_b.Address));

        await events.ExpectMsgAsync<DisassociatedEvent>(_timeout);
        await Exchange();
    }

    private void Create(Remoting a, Remoting b, string settings)
    {
        (_a, _b) = (Start("a", a, Adapters + settings), Start("b", b, Adapters + settings));
        (_atA, _atB) = (_a.Probe(), _b.Probe());
        _toA = _b.Provider.ResolveActorRef(_atA.Ref.Path.ToStringWithAddress(_a.Address));
        _toB = _a.Provider.ResolveActorRef(_atB.Ref.Path.ToStringWithAddress(_b.Address));
    }

    private async Task Connect(Remoting a, Remoting b, string settings = "")
    {
        Create(a, b, settings);
        _b.Echo("first");
        await _a.Resolve(_b, "first");
    }

    private async Task Command(object command) => Assert.True(await _a.Provider.Transport.ManagementCommand(command));

    private Task Throttle(Direction direction, ThrottleMode mode) => Command(new SetThrottle(_b.Address, direction, mode));

    private Task Exchange(bool reachesA = true, bool reachesB = true)
    {
        return Task.WhenAll(Send(_toA, _atA, reachesA), Send(_toB, _atB, reachesB));

        static async Task Send(IActorRef to, TestProbe probe, bool arrives)
        {
            to.Tell(arrives ? "passed" : "dropped", ActorRefs.NoSender);
            if (arrives)
                await probe.ExpectMsgAsync("passed", _timeout);
            else
                await probe.ExpectNoMsgAsync(_quiet);
        }
    }
}
