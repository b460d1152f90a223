using System.Runtime.CompilerServices;
using ActorUdp.Remote;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>What waits for peers stays within the limits, and healthy peers lose nothing because of others.</summary>
public sealed class MemoryLimitsSpec : HeapNodesSpec
{
    private const int MiB = 1 << 20;

    [Fact]
    public async Task A_backlog_keeps_no_objects_and_its_dead_letters_have_copies()
    {
        const int Messages = 200;
        var firewall = new Firewall { IsClosed = true };
        var a = Start($"{UdpOnly}actor-udp.send-queue.overflow = 4 MiB", new() { Network = firewall.Network });
        var deadLetters = Collect<DeadLetter>(a);
        var target = (UdpActorRef)a.Provider.ResolveActorRef($"{Start(UdpOnly).Address}/user/archive");

        var objects = Enumerable.Range(0, Messages).Select(number => TellWeakly(target, number)).ToArray();
        GC.Collect();

        Assert.InRange(objects.Count(sent => sent.IsAlive), 0, Messages / 10);
        target.Peer.Post((link, _) => link.GiveUp(Rejection.ShuttingDown));
        await Eventually.Holds(() => deadLetters.Count == Messages, () => $"{deadLetters.Count} are dead letters.");
        Assert.Equal(Enumerable.Range(0, Messages), deadLetters.Select(letter => ((Histogram)letter.Message).Number));
    }

    [Fact]
    public async Task A_backlog_without_objects_reaches_a_node_without_ActorUdp()
    {
        const int Messages = 100;
        var a = Start("actor-udp.send-queue.overflow = 4 MiB");
        var b = Start("", remoting: Remoting.DotNetty);
        var probe = b.Probe("archive");

        for (var number = 0; number < Messages; number++)
            a.System.ActorSelection($"{b.Address}/system/archive").Tell(Histogram.Of(number));

        for (var number = 0; number < Messages; number++)
            Assert.Equal(number, (await probe.ExpectMsgAsync<Histogram>(TimeLimit)).Number);
    }

    [Fact]
    public async Task The_limit_for_one_node_covers_its_send_queues()
    {
        const int Limit = 20 * MiB, Size = 100_000, Messages = 600;
        var firewall = new Firewall();
        var a = Start($"{UdpOnly}actor-udp.send-queue.overflow = {Limit}");
        var b = Start(UdpOnly, new() { Network = firewall.Network });
        var deadLetters = Collect<DeadLetter>(a);
        await a.Reaches(b);
        firewall.IsClosed = true;

        for (var i = 0; i < Messages; i++)
            a.Provider.ResolveActorRef($"{b.Address}/user/store-{i % 50}").Tell(new byte[Size]);

        Assert.InRange((Messages - deadLetters.Count) * Size, Limit - MiB, Limit);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task A_closed_port_has_its_limit_also_after_the_link_to_its_process_has_ended()
    {
        var a = Start("");
        var b = Start("");
        var warnings = Collect<Warning>(a);
        b.Echo("store");
        var store = (UdpActorRef)await a.Resolve(b, "store");
        var name = store.Peer.Name;
        await b.Vanish();
        var links = NodeWiring.Of(a.System)!.Local.Outbound;
        await Eventually.Holds(() => links.Find(name) is null, () => "The link hasn't ended.");

        for (var i = 0; i < 40; i++)
            store.Tell(new byte[MiB]);

        await Warns(warnings, "nothing listens at its node's port, and more than 32 MiB");
    }

    [Fact]
    public async Task A_silent_node_gives_way_to_one_that_answers()
    {
        const int Heap = 16 * MiB;
        var firewall = new Firewall();
        var a = Start(UdpOnly, new() { Heap = Heap });
        var silent = Start(UdpOnly, new() { Network = firewall.Network });
        var healthy = Start(UdpOnly);
        var deadLetters = Collect<DeadLetter>(a);
        var probe = healthy.Probe("store");
        await a.Reaches(silent);
        await a.Reaches(healthy);
        firewall.IsClosed = true;
        var lost = (UdpActorRef)a.Provider.ResolveActorRef($"{silent.Address}/user/store");
        for (var i = 0; i < 200; i++)
            lost.Tell(new byte[100_000]);
        Assert.InRange(BudgetOf(a).Sending.Used, Heap * 3 / 8, Heap / 2);
        await Eventually.Holds(() => lost.Peer.OverflowQueue.Limits.IsSilent, () => "The node isn't silent.");
        var refused = deadLetters.Count;

        a.Provider.ResolveActorRef($"{healthy.Address}/system/store").Tell(new byte[Heap / 4]);

        await probe.ExpectMsgAsync<byte[]>(TimeLimit);
        await Eventually.Holds(() => deadLetters.Count > refused, () => "The silent node has given up nothing.");
        Assert.All(deadLetters, letter => Assert.Equal(silent.Address, letter.Recipient.Path.Address));
    }

    [Fact]
    public async Task Large_messages_for_nodes_that_have_just_stopped_give_way_too()
    {
        const int Heap = 16 * MiB;
        const string Settings = $"{UdpOnly}actor-udp.unreachable-timeout = 1 m";
        var a = Start(Settings, new() { Heap = Heap });
        var firewalls = Enumerable.Range(0, 4).Select(_ => new Firewall()).ToArray();
        var stopped = Array.ConvertAll(firewalls, firewall => Start(Settings, new() { Network = firewall.Network }));
        var healthy = Start(Settings);
        var probe = healthy.Probe("store");
        await Task.WhenAll(stopped.Append(healthy).Select(node => a.Reaches(node)));
        Array.ForEach(firewalls, firewall => firewall.IsClosed = true);

        // An empty lane would take each of them.
        var stores = Array.ConvertAll(stopped, node => (UdpActorRef)a.Provider.ResolveActorRef($"{node.Address}/user/store"));
        for (var i = 0; i < 12; i++)
            stores[i % stores.Length].Tell(new byte[Heap / 10]);
        await Eventually.Holds(() => stores.All(store => store.Peer.OverflowQueue.Limits.IsSilent), () => "A node isn't silent.");
        BudgetOf(a).Sending.Lent = Heap / 4;
        await Eventually.Holds(() => BudgetOf(a).Sending.HasRoomFor(0), () => "The send queues keep the memory.");
        a.Provider.ResolveActorRef($"{healthy.Address}/system/store").Tell(new byte[Heap / 8]);

        await probe.ExpectMsgAsync<byte[]>(TimeLimit);
    }

    [Fact]
    public async Task An_idle_node_that_answers_gets_a_large_message_although_others_have_filled_the_budget()
    {
        const int Heap = 16 * MiB;
        var a = Start(UdpOnly, new() { Heap = Heap });
        var healthy = Start(UdpOnly);
        var probe = healthy.Probe("store");
        await a.Reaches(healthy);
        var store = (UdpActorRef)a.Provider.ResolveActorRef($"{healthy.Address}/system/store");

        // As if many nodes had just stopped, and none of them were known to be silent.
        BudgetOf(a).Sending.AddWaiting(Heap / 2);
        var since = NodeWiring.Of(a.System)!.Peers.Memory.CheckShortage();
        await Eventually.Holds(() => store.Peer.OverflowQueue.Limits.HeardAt >= since, () => "The node isn't asked.");
        store.Tell(new byte[Heap / 8]);

        await probe.ExpectMsgAsync<byte[]>(TimeLimit);
    }

    [Fact]
    public async Task A_small_receiver_gets_large_messages_for_many_actors_and_refuses_what_never_fits()
    {
        const int Heap = 8 * MiB;
        var a = Start(UdpOnly);
        MemoryWatch watch = new();
        var b = Start(UdpOnly, new() { Heap = Heap, BeforeAllocation = watch.Look });
        watch.Budget = BudgetOf(b);
        var warnings = Collect<Warning>(a);
        TestProbe[] probes = [.. Enumerable.Range(0, 16).Select(i => b.Probe($"store-{i}"))];
        IActorRef[] stores = [.. probes.Select(probe => a.Provider.ResolveActorRef($"{b.Address}/system/{probe.Ref.Path.Name}"))];

        stores[0].Tell(new byte[Heap / 2]);
        Array.ForEach(stores, store => store.Tell(new byte[Heap / 4]));

        foreach (var probe in probes)
            Assert.Equal(Heap / 4, (await probe.ExpectMsgAsync<byte[]>(TimeLimit)).Length);
        await Warns(warnings, "or a quarter of its memory");

        // For a moment, a complete message counts twice.
        Assert.InRange(watch.Most, Heap / 4, Heap * 5 / 8);
    }

    [Fact]
    public async Task An_array_that_is_sent_to_many_actors_counts_once()
    {
        const int Heap = 8 * MiB, Messages = 20;
        var firewall = new Firewall { IsClosed = true };
        var a = Start(UdpOnly, new() { Heap = Heap, Network = firewall.Network });
        var b = Start(UdpOnly);
        var probe = b.Probe("store");
        var document = new byte[Heap / 8];

        for (var i = 0; i < Messages; i++)
            a.Provider.ResolveActorRef($"{b.Address}/system/store").Tell(document);
        firewall.IsClosed = false;

        for (var i = 0; i < Messages; i++)
            await probe.ExpectMsgAsync<byte[]>(TimeLimit);
        await Eventually.Holds(() => BudgetOf(a).Sending is { Shared.Repeated: 0, Waiting: 0 }, () => "The array still counts.");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_small_message_that_is_sent_again_and_again_waits_once(bool isArray)
    {
        const int Messages = 500;
        var firewall = new Firewall { IsClosed = true };

        // With that setting, no objects wait.
        var a = Start($"{UdpOnly}actor-udp.send-queue.overflow = 16 MiB", new() { Network = firewall.Network });
        var target = a.Provider.ResolveActorRef($"{Start(UdpOnly).Address}/user/archive");
        object message = isArray ? new byte[10_000] : Histogram.Of(1);

        for (var i = 0; i < Messages; i++)
            target.Tell(message);

        Assert.InRange(BudgetOf(a).Sending.Waiting, Messages * 10_000, long.MaxValue);
        Assert.InRange(BudgetOf(a).Sending.Used, 0, Messages * 1_000);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference TellWeakly(IActorRef target, int number)
    {
        var message = Histogram.Of(number);
        target.Tell(message);
        return new(message);
    }

    public sealed record Histogram(int Number, long[] Counts)
    {
        public static Histogram Of(int number) => new(number, new long[5_000]);
    }

    private sealed class MemoryWatch
    {
        public MemoryBudget? Budget { get; set; }

        public long Most { get; private set; }

        public void Look() => Most = Math.Max(Most, Budget?.Receiving.Used ?? 0);
    }
}
