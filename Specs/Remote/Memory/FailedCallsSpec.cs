using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using ActorUdp.Endpoints;
using ActorUdp.Remote.Messages;
using ActorUdp.Sockets;

namespace ActorUdp.Specs.Remote;

/// <summary>
/// One call after the other throws an exception, at a sender or a receiver: each allocation of a buffer, each datagram for the
/// socket, and each member of a message that a serializer reads or writes.
/// </summary>
public sealed class FailedCallsSpec : HeapNodesSpec
{
    private const int Recipients = 3;
    private const int MessagesPerRound = 12;

    // The limit of restarts would end the connection, which has a spec of its own.
    private const string Restarts = "actor-udp.restart { maximum = 1000, minimum-backoff = 1 ms, maximum-backoff = 1 ms }";

    // Serializers only reach static members.
    private static volatile Fault? _ofMembers;

    private readonly Fault _fault = new();
    private readonly ConcurrentQueue<(int Recipient, int Number)> _arrived = [];
    private long _reported;
    private volatile bool _fails;

    [Theory]
    [InlineData("receiver's allocations")]
    [InlineData("sender's allocations")]
    public Task After_a_failed_allocation_later_messages_arrive_once_and_in_order(string calls) => FailEach(calls, rounds: 8);

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData("receiver's allocations")]
    [InlineData("sender's allocations")]
    [InlineData("receiver's socket")]
    [InlineData("sender's socket")]
    [InlineData("members")]
    public Task After_each_failed_call_later_messages_arrive_once_and_in_order(string calls) => FailEach(calls, rounds: 500);

    [Fact]
    public async Task A_receiver_that_fails_for_good_reports_what_it_has_confirmed_and_gets_a_new_connection()
    {
        var a = Start(UdpOnly);
        var b = Start($"{UdpOnly}actor-udp.restart.maximum = 2", new() { BeforeAllocation = FailWhileHandingOver });
        var probe = b.Probe("store");
        var dropped = Collect<MessageDropped>(b);
        await a.Reaches(b);
        var store = a.Provider.ResolveActorRef($"{b.Address}/system/store");

        _fails = true;
        store.Tell("lost");
        await Eventually.Holds(() => !dropped.IsEmpty, () => "Nothing is reported.");
        _fails = false;

        Assert.Equal(MessageDropReason.ReceiverFailed, Assert.Single(dropped).Reason);
        await a.Reaches(b);
        store.Tell("later");
        await probe.ExpectMsgAsync("later", TimeLimit);
    }

    [Fact]
    public async Task A_sender_that_fails_while_it_changes_its_connection_replaces_it_and_reports_its_messages()
    {
        var firewall = new Firewall();
        var a = Start(UdpOnly, new() { Network = firewall.Network });
        var b = Start(UdpOnly);
        var probe = b.Probe("store");
        var undelivered = Collect<MessagesUndelivered>(a);
        await a.Reaches(b);
        var store = (UdpActorRef)a.Provider.ResolveActorRef($"{b.Address}/system/store");
        var link = store.Peer.Snapshot.Link!;
        var before = link.Connection;
        firewall.IsClosed = true;
        store.Tell("lost");

        link.Post(_ => throw new InsufficientMemoryException());

        await Eventually.Holds(() => link.Connection != before && !undelivered.IsEmpty, () => "The connection remains.");
        store.Tell("later");
        firewall.IsClosed = false;
        await probe.ExpectMsgAsync("later", TimeLimit);
    }

    /// <summary>
    /// A connection that is being replaced may report a question as lost, so each such report causes another one.
    /// </summary>
    private async Task Answers(IActorRef store)
    {
        List<Task> questions = [];
        var reported = -1L;
        await Eventually.Holds(
            () =>
            {
                var before = reported;
                reported = Interlocked.Read(ref _reported);
                if (reported != before)
                    questions.Add(store.Ask("ping", TimeLimit));
                return questions.Exists(question => question.IsCompletedSuccessfully);
            },
            () => $"{store} gets no more messages.");
    }

    private static object MessageOf(int number, Random random)
    {
        var size = (int)Math.Pow(200_000, 0.2 + (0.8 * random.NextDouble()));
        if (random.Next(2) == 0)
            return new Order { Text = $"{number,10}".PadRight(size) };
        var bytes = new byte[size];
        BitConverter.TryWriteBytes(bytes, number);
        return bytes;
    }

    // The message is stored and acknowledged by then.
    private void FailWhileHandingOver()
    {
        if (_fails && Environment.StackTrace.Contains(nameof(InboundMessages), StringComparison.Ordinal))
            throw new InsufficientMemoryException();
    }

    private TransportEnvironment EnvironmentOf(string node, string calls) => new()
    {
        BeforeAllocation = calls == $"{node}'s allocations" ? _fault.Call : null,
        Network = new FaultyNetwork { Socket = socket => calls == $"{node}'s socket" ? new Socket(socket, _fault) : socket },
    };

    private async Task FailEach(string calls, int rounds)
    {
        var a = Start(UdpOnly + Restarts, EnvironmentOf("sender", calls));
        var b = Start(UdpOnly + Restarts, EnvironmentOf("receiver", calls));
        _ofMembers = calls == "members" ? _fault : null;
        Subscriber.Add<DeadLetter>(a, letter => Interlocked.Add(ref _reported, letter.Message is Order or byte[]? 1 : 0));
        Subscriber.Add<MessagesUndelivered>(a, lost => Interlocked.Add(ref _reported, lost.Count));
        Subscriber.Add<MessageDropped>(b, _ => Interlocked.Increment(ref _reported));
        var stores = new IActorRef[Recipients];
        for (var i = 0; i < Recipients; i++)
        {
            var store = i;
            b.System.ActorOf(Props.Create(() => new Store(store, _arrived)), $"store-{i}");
            stores[i] = await a.Resolve(b, $"store-{i}");
        }

        // The messages are the same in each round, so a round without an exception has had fewer calls.
        var round = 0;
        do
        {
            round++;
            await RunRound(stores, round);
        }
        while (_fault.HasThrown && round < rounds);

        Assert.InRange(round, 2, rounds);
        foreach (var ofStore in _arrived.GroupBy(arrived => arrived.Recipient, arrived => arrived.Number))
            Assert.Equal(ofStore.Distinct().Order(), ofStore);

        // Only a message that can't be queued, written or read is lost.
        if (calls is not ("sender's allocations" or "members"))
            Assert.Equal(0, _reported);
    }

    private async Task RunRound(IActorRef[] stores, int round)
    {
        var random = new Random((int)SpecSeed.Value);
        var first = round * 100;
        var reportedBefore = Interlocked.Read(ref _reported);
        _fault.Arm(call: round);
        for (var i = 0; i < MessagesPerRound; i++)
            stores[random.Next(Recipients)].Tell(MessageOf(first + i, random));
        await Eventually.Holds(
            () => Accounted() >= MessagesPerRound, () => $"Call {round}: {Accounted()} arrive or are reported.");
        _fault.Disarm();

        await Task.WhenAll(stores.Select(Answers));

        long Accounted() => _arrived.Count(arrived => arrived.Number >= first) + Interlocked.Read(ref _reported) - reportedBefore;
    }

    public sealed class Order
    {
        public int Number
        {
            get => Call(field);
            set => field = Call(value);
        }

        public string Text { get; set; } = "";

        private static int Call(int value)
        {
            _ofMembers?.Call();
            return value;
        }
    }

    /// <summary>Throws at one call. Thread-safe.</summary>
    private sealed class Fault
    {
        private int _left;
        private volatile bool _hasThrown;

        public bool HasThrown => _hasThrown;

        /// <param name="call">The number of the call, from 1.</param>
        public void Arm(int call)
        {
            _hasThrown = false;
            Volatile.Write(ref _left, call);
        }

        public void Disarm() => Volatile.Write(ref _left, 0);

        public void Call()
        {
            if (Interlocked.Decrement(ref _left) != 0)
                return;
            _hasThrown = true;
            throw new InsufficientMemoryException();
        }
    }

    private sealed class Socket(IDatagramSocket inner, Fault fault) : FaultySocket(inner)
    {
        public override SocketError SendBatch(ReadOnlySpan<byte> batch, int segment, SocketAddress to, out int sent)
        {
            fault.Call();
            return base.SendBatch(batch, segment, to, out sent);
        }
    }

    private sealed class Store(int number, ConcurrentQueue<(int Recipient, int Number)> arrived) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is byte[] bytes)
                arrived.Enqueue((number, BitConverter.ToInt32(bytes)));
            else if (message is Order order)
                arrived.Enqueue((number, int.Parse(order.Text.AsSpan(0, 10), provider: null)));
            else
                Sender.Tell(message);
        }
    }
}
