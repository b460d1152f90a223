using System.Collections.Concurrent;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>A long backlog waits as objects. For a node that confirms it, there is no limit.</summary>
public sealed class WaitingObjectsSpec : HeapNodesSpec
{
    private const int Heap = 8 << 20;
    private const int Size = 20_000;

    // Twice the heap.
    private const int Messages = 2 * Heap / Size;

    // The node doesn't become unreachable on a busy machine.
    private const string Settings = $"{UdpOnly}actor-udp.unreachable-timeout = 1 m";

    private static readonly string _document = new('x', Size);

    private readonly Firewall _firewall = new();
    private readonly RemoteNode _sender;
    private readonly RemoteNode _late;
    private readonly ConcurrentQueue<DeadLetter> _deadLetters;

    public WaitingObjectsSpec()
    {
        _sender = Start(Settings, new() { Heap = Heap });
        _late = Start(Settings, new() { Network = _firewall.Network });
        _deadLetters = Collect<DeadLetter>(_sender);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_burst_of_twice_the_heap_arrives_in_order_although_answers_are_late(bool isConnected)
    {
        var probe = _late.Probe("store");
        if (isConnected)
            await _sender.Reaches(_late);
        _firewall.IsClosed = true;

        var store = Send(_late, Messages);
        await Eventually.Holds(() => store.Peer.OverflowQueue.Limits.Objects > 0, () => "No objects wait.");
        Assert.InRange(BudgetOf(_sender).Sending.Used, 0, Heap / 2);
        _firewall.IsClosed = false;

        await Arrive(probe, Messages);
        Assert.Empty(_deadLetters);
        await Eventually.Holds(() => store.Peer.OverflowQueue.Limits.Objects == 0, () => "Objects still wait.");
    }

    [Fact]
    public async Task A_silent_node_gets_no_objects_beyond_the_budget()
    {
        var probe = _late.Probe("store");
        var store = await Stall();

        store.Tell(new Page(-1, new('x', Heap / 8)));
        _firewall.IsClosed = false;

        await Arrive(probe, Messages);
        Assert.Equal(-1, ((Page)Assert.Single(_deadLetters).Message).Number);
    }

    [Fact]
    public async Task A_node_that_has_never_answered_has_a_limit_in_bytes()
    {
        _firewall.IsClosed = true;
        var store = (UdpActorRef)_sender.Provider.ResolveActorRef($"{_late.Address}/system/store");

        for (var number = 0; number < Messages; number++)
            store.Tell(new Page(number, new('x', Size)));

        await Eventually.Holds(() => _deadLetters.Count >= Messages / 2, () => $"It has refused {_deadLetters.Count}.");
        var objects = store.Peer.OverflowQueue.Limits.Objects;
        var asBytes = Messages - _deadLetters.Count - objects;
        Assert.InRange(objects, 1, Messages);
        Assert.InRange(((2L * objects) + asBytes) * Size, Heap / 4, Heap / 2);
    }

    [Fact]
    public async Task A_node_that_confirms_its_backlog_has_no_limit()
    {
        const string Observed = $"{Settings}\n{ObservedSerializer.ParallelSettings}";
        var sender = Start(Observed, new() { Heap = Heap });
        var slow = Start(Observed, new() { Heap = Heap });
        var (probe, deadLetters, calls) = (slow.Probe("store"), Collect<DeadLetter>(sender), 0);
        var store = (UdpActorRef)sender.Provider.ResolveActorRef($"{slow.Address}/system/store");
        await sender.Reaches(slow);
        ObservedSerializer.Observer.Of(sender.System).Serializing = _ => Interlocked.Increment(ref calls);
        using var mayRead = new ManualResetEventSlim();
        ObservedSerializer.Observer.Of(slow.System).Deserializing = _ => mayRead.Wait(TimeLimit);

        // On a busy machine, an answer may be overdue for a moment, or later than the whole burst.
        var limits = store.Peer.OverflowQueue.Limits;
        bool Confirms() => limits.Bytes < Heap / 32 || limits.TryAvoidBytes("") is { Size: null };
        for (var number = 0; number < Messages; number++)
        {
            await Eventually.Holds(() => !limits.IsSilent && Confirms(), () => "The node confirms nothing.");
            store.Tell(new Numbered(new string('x', Size), number));
        }

        Assert.InRange(store.Peer.OverflowQueue.Limits.Objects, Messages / 4, Messages);
        mayRead.Set();
        for (var number = 0; number < Messages; number++)
            Assert.Equal(number, (await probe.ExpectMsgAsync<Numbered>(TimeLimit)).Number);
        Assert.Equal((0, Messages), (deadLetters.Count, calls));
    }

    [Fact]
    public async Task A_silent_node_gives_up_its_messages_if_a_large_one_needs_the_memory()
    {
        var store = await Stall();
        await Eventually.Holds(() => store.Peer.OverflowQueue.Limits.IsSilent, () => "The node isn't silent.");
        Assert.Empty(_deadLetters);

        BudgetOf(_sender).Sending.Lent = Heap / 4;

        await Eventually.Holds(() => BudgetOf(_sender).Sending.Admits(0), () => $"It has given up {_deadLetters.Count}.");
        Assert.True(store.Peer.Snapshot.Answers);
    }

    [Theory]
    [InlineData(Heap / 16)]
    [InlineData(Heap / 4)]
    public async Task A_few_messages_for_a_late_node_stay_beside_one_that_has_filled_the_heap(int received)
    {
        var firewall = new Firewall();
        var other = Start(Settings, new() { Network = firewall.Network });
        var probe = other.Probe("store");
        await _sender.Reaches(other);
        await Stall();
        firewall.IsClosed = true;
        var store = (UdpActorRef)_sender.Provider.ResolveActorRef($"{other.Address}/system/store");
        store.Tell("first");
        await Eventually.Holds(() => store.Peer.OverflowQueue.Limits.IsSilent, () => "The node isn't silent.");

        // A large message of a third node takes the rest of the budget.
        BudgetOf(_sender).Sending.Lent = received;
        store.Tell("second");
        firewall.IsClosed = false;

        await probe.ExpectMsgAsync("first", TimeLimit);
        await probe.ExpectMsgAsync("second", TimeLimit);
    }

    [Fact]
    public async Task A_short_message_stays_behind_large_ones_that_have_filled_the_budget()
    {
        var probe = _late.Probe("store");
        await _sender.Reaches(_late);
        _firewall.IsClosed = true;
        var store = _sender.Provider.ResolveActorRef($"{_late.Address}/system/store");
        for (var number = 0; number < 6; number++)
            store.Tell(new byte[Heap / 16]);

        BudgetOf(_sender).Sending.Lent = Heap / 4;
        store.Tell("last");
        BudgetOf(_sender).Sending.Lent = 0;
        _firewall.IsClosed = false;

        await probe.FishForMessageAsync(message => message is "last", TimeLimit);
    }

    [Fact]
    public async Task A_node_that_stops_reports_its_objects()
    {
        await Stall();

        await _sender.System.Terminate();

        // The send queue's messages are reported in the log.
        Assert.InRange(_deadLetters.Count, Messages * 3 / 4, Messages);
    }

    private static async Task Arrive(TestProbe probe, int count)
    {
        for (var number = 0; number < count; number++)
            Assert.Equal(number, (await probe.ExpectMsgAsync<Page>(TimeLimit)).Number);
    }

    private async Task<UdpActorRef> Stall()
    {
        await _sender.Reaches(_late);
        _firewall.IsClosed = true;
        var store = Send(_late, Messages);
        await Eventually.Holds(() => store.Peer.OverflowQueue.Limits.Objects > 0, () => "No objects wait.");
        return store;
    }

    private UdpActorRef Send(RemoteNode to, int count)
    {
        var store = (UdpActorRef)_sender.Provider.ResolveActorRef($"{to.Address}/system/store");
        for (var number = 0; number < count; number++)
        {
            // Garbage, which must not count.
            GC.KeepAlive(new byte[Size]);
            store.Tell(new Page(number, _document));
        }
        return store;
    }

    public sealed record Page(int Number, string Text);
}
