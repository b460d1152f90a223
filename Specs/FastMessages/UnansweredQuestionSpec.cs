using System.Net;
using System.Net.Sockets;
using ActorUdp.FastMessages;
using ActorUdp.Remote.Messages;
using ActorUdp.Specs.FastMessages.Messages;
using Akka.Event;

namespace ActorUdp.Specs.FastMessages;

/// <summary>A sender that the receiver neither dials nor answers over its flow never learns which formats are accepted.</summary>
public sealed class UnansweredQuestionSpec : IAsyncLifetime, IDisposable
{
    // The sender's public port. Nobody answers there.
    private readonly Socket _port = Ports.OccupyUdp(out _);
    private readonly Node _sender;
    private readonly Node _receiver = Node.Start($"{Node.Fast}\nakka.remote.use-passive-connections = off");
    private readonly TestProbe _probe;
    private readonly UdpActorRef _target;

    public UnansweredQuestionSpec()
    {
        _sender = Node.Start($"""
            {Node.Fast}
            akka.scheduler.implementation = "Akka.TestKit.TestScheduler, Akka.TestKit"
            akka.remote.flush-wait-on-shutdown = 1 m
            akka.remote.dot-netty.tcp.public-port = {((IPEndPoint)_port.LocalEndPoint!).Port}
            """);
        _probe = _receiver.Probe("target");
        _target = (UdpActorRef)_sender.Resolve(_receiver, "system/target");
    }

    private TestScheduler Time => (TestScheduler)_sender.System.Scheduler;

    public async Task InitializeAsync()
    {
        _target.Tell("before");
        await _probe.ExpectMsgAsync("before", Node.Timeout);
    }

    public Task DisposeAsync() => Task.WhenAll(_sender.DisposeAsync().AsTask(), _receiver.DisposeAsync().AsTask());

    public void Dispose() => _port.Dispose();

    [Fact]
    public async Task Messages_arrive_in_the_default_format_and_the_log_says_why()
    {
        var log = _sender.Probe();
        _sender.System.EventStream.Subscribe(log, typeof(Warning));

        _target.Tell(OrderPlaced.Create(1));
        _target.Tell("after");

        await PassTimeUntilMessagesArrive();
        await _probe.ExpectMsgAsync(OrderPlaced.Create(1), Node.Timeout);
        await _probe.ExpectMsgAsync("after", Node.Timeout);
        await log.FishForMessageAsync(
            line => $"{line}".Contains("hasn't said within 15 s which formats", StringComparison.Ordinal), Node.Timeout);

        // Other types don't wait again.
        _target.Tell(new AnyContent("text"));
        await _probe.ExpectMsgAsync(new AnyContent("text"), Node.Timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_arrive_if_the_sender_shuts_down_meanwhile()
    {
        _target.Tell(OrderPlaced.Create(1));

        await _sender.DisposeAsync();

        await _probe.ExpectMsgAsync(OrderPlaced.Create(1), Node.Timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task The_question_is_asked_again_after_a_time_without_a_connection()
    {
        // Like a process to which there is no connection at the moment, it isn't the one that gets the messages.
        var process = new Incarnation(_target.Peer, 1, Protocol.Wire.Features.Formats);
        var formats = FastFormats.Of(_sender.System);
        var format = formats.FormatOfPart(typeof(OrderPlaced))!;
        Assert.Null(formats.IsAccepted(process, [format]));
        await AnnouncerIsIdle();

        Time.Advance(TimeSpan.FromSeconds(2));
        await AnnouncerIsIdle();

        Assert.True(process.AnswerOf(format).MustAsk());
    }

    private Task<IActorRef> AnnouncerIsIdle() =>
        _sender.System.ActorSelection(LaneChoice.Announcer).ResolveOne(Node.Timeout);

    private Task PassTimeUntilMessagesArrive() => Eventually.Holds(
        () =>
        {
            Time.Advance(TimeSpan.FromSeconds(2));
            return _probe.HasMessages;
        },
        () => "The messages still wait.");
}
