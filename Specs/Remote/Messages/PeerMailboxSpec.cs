using ActorUdp.Remote.Messages;
using Akka.Dispatch.SysMsg;

namespace ActorUdp.Specs.Remote;

/// <summary>The order in which the messages for one node leave its mailbox. One thread plays all writers.</summary>
public sealed class PeerMailboxSpec : NodesSpec
{
    private static readonly string[] _regions = ["/system/sharding/carts", "/system/sharding/users"];

    private readonly PeerMailbox _mailbox = new();
    private readonly Random _random = new((int)SpecSeed.Value);
    private readonly RemoteNode _node;

    // The messages that aren't written yet, and those that a writer has, with their queues.
    private readonly List<Outgoing> _waiting = [];
    private readonly List<MailboxQueue> _served = [];
    private int _scheduled;

    public PeerMailboxSpec() => _node = Start("a", Remoting.Udp);

    [Fact]
    public void Drawn_messages_keep_their_order_and_all_find_a_writer()
    {
        for (var round = 0; round < 300; round++)
        {
            for (var step = _random.Next(100); step > 0; step--)
                _random.GetItems<Action>([Add, Add, Add, Write, Write], 1)[0]();

            while (_scheduled + _served.Count > 0)
                Write();

            Assert.Equal((0, 0), (_waiting.Count, _mailbox.Count));
        }
    }

    [Fact]
    public void A_message_that_follows_many_queues_is_one_entry()
    {
        foreach (var worker in Enumerable.Range(0, 4_000))
            _mailbox.TryAdd(new("job", null, Ref($"/user/w{worker}"), default), mustWait: true, out _);
        Outgoing ended = new(new DeathWatchNotification(ActorRefs.Nobody, true, false), null, Ref("/user/watcher"), default);
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var session = 0; session < 3_000; session++)
            Assert.True(_mailbox.TryAdd(ended, mustWait: false, out _));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 3_000 * 500);
    }

    [Fact]
    public void A_shutdown_takes_all_messages_but_those_that_are_being_written()
    {
        MailboxQueue? queue = null;
        for (var i = 0; i < 200; i++)
            Add();
        _mailbox.TakeNext(ref queue, continues: true, out var written);

        var taken = _mailbox.TakeAll();
        _mailbox.TakeNext(ref queue, continues: true, out _);

        Assert.Equal(_waiting.Select(message => message.Message).Except([written.Message]), taken.Select(own => own.Message));
        Assert.Null(queue);
        Assert.Equal(0, _mailbox.Count);
    }

    private static bool MustFollow(Outgoing later, Outgoing earlier)
    {
        if (later.Message is DeathWatchNotification ended)
            return earlier.Sequence.Region is null || earlier.Sequence.Region == ended.Actor.Path.ToStringWithoutAddress();
        if (earlier.Recipient.IsDaemon)
            return later.Lane != 0 || later.Recipient.IsDaemon;
        if (later.Lane == LaneChoice.AllLanes || earlier.Lane == LaneChoice.AllLanes)
            return IsForActor(later) && IsForActor(earlier);
        if (later.Sequence is { Region: { } region, Name: null })
            return earlier.Sequence.Region == region;
        var hasSameRecipient = later.Recipient.Equals(earlier.Recipient) && later.Sequence == earlier.Sequence;
        return hasSameRecipient && earlier.Message is not DeathWatchNotification;
    }

    private static bool IsForActor(Outgoing message) => message is { Lane: not LaneIds.Control, Sequence.Region: null };

    private UdpActorRef Ref(string path) => (UdpActorRef)_node.Provider.ResolveActorRef($"akka.tcp://b@127.0.0.1:1{path}");

    private Outgoing Draw()
    {
        var number = _random.Next(6);
        var region = _random.Next(_regions.Length);
        var worker = new Outgoing(new object(), null, Ref($"/user/w{number}"), default) { Lane = LaneIds.FirstOrdinary };
        var forRegion = worker with { Recipient = Ref(_regions[region]) };
        return _random.Next(20) switch
        {
            0 => new(new object(), null, Ref("/remote"), default),
            1 => worker with { Message = new DeathWatchNotification(Ref("/user/session"), true, false) },
            2 => worker with { Message = new DeathWatchNotification(forRegion.Recipient, true, false) },
            3 or 4 => forRegion with { Sequence = new(_regions[region], Name: null) },
            5 when _random.Next(4) == 0 => new(new object(), null, Ref("/"), default) { Lane = LaneChoice.AllLanes },
            < 12 => forRegion with { Sequence = new(_regions[region], $"{number}") },
            _ => worker,
        };
    }

    private void Add()
    {
        var message = Draw() with { NeedsTurn = _random.Next(4) == 0 };
        var mustWait = message.NeedsTurn || _random.Next(2) == 0;
        if (!(mustWait || _mailbox.MayPrecede(message)) || !_mailbox.TryAdd(message, mustWait, out var needsWriter))
        {
            Assert.DoesNotContain(_waiting, earlier => MustFollow(message, earlier));
            return;
        }
        _waiting.Add(message);
        _scheduled += needsWriter ? 1 : 0;
    }

    private void Write()
    {
        if (_scheduled + _served.Count == 0)
            return;
        var writer = _random.Next(_scheduled + _served.Count);
        var queue = writer < _served.Count ? _served[writer] : null;
        if (queue is null)
            _scheduled--;
        else
            _waiting.RemoveAt(PlaceOf(queue.Peek()));
        _served.RemoveAll(served => served == queue);
        _scheduled += _mailbox.TakeNext(ref queue, continues: queue is null || _random.Next(5) > 0, out var next) ? 1 : 0;
        if (queue is null)
            return;
        _served.Add(queue);

        Assert.DoesNotContain(_waiting.Take(PlaceOf(next)), earlier => MustFollow(next, earlier));
        Assert.InRange(_served.Count(served => served.Peek().NeedsTurn), 0, 1);
        Assert.InRange(_served.Count, 1, ReadyQueues.MaximumWriters + 1);
    }

    private int PlaceOf(Outgoing message) => _waiting.FindIndex(waiting => ReferenceEquals(waiting.Message, message.Message));
}
