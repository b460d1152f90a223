using ActorUdp.Messaging;

namespace ActorUdp.Specs.Remote;

/// <summary>A lane has fewer numbers than a node has entities. The others are named beside an actor with a number.</summary>
public sealed class ManySendersSpec : NodesSpec
{
    private const int Parents = 5;

    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    // Also names that are too long for the short form, and names that only Akka's parser may read.
    private static readonly string[] _prefixes = ["", "cart-", "a%20b", "a.b:c@", new('x', 55), new('x', 150), new('x', 600)];

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Each_sender_arrives_with_its_own_path_and_gets_its_answers()
    {
        RemoteNode a = Start("a", Remoting.Udp), b = Start("b", Remoting.Udp);
        var (inbox, answers, random) = (b.Probe("inbox"), a.Probe(), new Random((int)SpecSeed.Value));
        var target = a.Provider.ResolveActorRef(inbox.Ref.Path.ToSerializationFormatWithAddress(b.Address));
        IActorRef[] parents =
            [.. Enumerable.Range(0, Parents).Select(_ => a.System.ActorOf(Props.Create(() => new Member(answers.Ref))))];
        var children = await Task.WhenAll(Enumerable.Range(0, 2 * Messaging.Envelope.MaximumNumber).Select(number =>
            parents[random.Next(Parents)].Ask<IActorRef>($"{_prefixes[random.Next(_prefixes.Length)]}{number}", _timeout)));
        IActorRef[] senders = [.. children, .. parents, a.Provider.Guardian, a.Provider.RootGuardian];

        // The first round assigns the numbers.
        for (var round = 0; round < 3; round++)
        {
            foreach (var sender in senders)
                target.Tell(round, sender);
            foreach (var sender in senders)
            {
                await inbox.ExpectMsgAsync(round, _timeout);
                Assert.Equal(
                    sender.Path.ToSerializationFormatWithAddress(a.Address), inbox.LastSender.Path.ToSerializationFormat());
                if (round == 2 && sender.Path.Depth > 1)
                    inbox.Reply(sender.Path.Uid);
            }
        }

        foreach (var _ in children.Concat(parents))
            await answers.ExpectMsgAsync(true, _timeout);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Messages_keep_their_actors_and_their_order_while_other_threads_retire_numbers()
    {
        const int Threads = 6, Each = 40_000, Actors = 300;
        const string OneLane = "actor-udp.ordinary-lanes = 1";
        RemoteNode a = Start("a", Remoting.Udp, OneLane), b = Start("b", Remoting.Udp, OneLane);
        var verdicts = new System.Collections.Concurrent.ConcurrentQueue<bool>();
        IActorRef[] senders = [.. Enumerable.Range(0, Actors).Select(name => a.Echo($"{name}"))];
        var recipients = await Task.WhenAll(Enumerable.Range(0, Actors).Select(name =>
            a.Resolve(b, b.System.ActorOf(Props.Create(() => new Judge(verdicts.Enqueue)), $"{name}").Path.Name)));

        var sent = Task.WhenAll(Enumerable.Range(0, Threads).Select(thread => Task.Run(() =>
        {
            var random = new Random((int)SpecSeed.Value + thread);
            for (var number = 0; number < Each; number++)
            {
                var from = ((number / 300) + random.Next(3)) % Actors;
                var to = ((number / 200) + random.Next(3)) % Actors;
                recipients[to].Tell($"{from} {to} {thread} {number}", senders[from]);
            }
        })));
        while (!sent.IsCompleted)
        {
            foreach (var table in UdpTransport.Get(a.System).Core.Outbound.SelectMany(link => link.Numbered.Tables))
                table.Sweep();
        }

        await Eventually.Holds(() => verdicts.Count == Threads * Each, () => $"{verdicts.Count} messages have arrived.");
        Assert.DoesNotContain(false, verdicts);
    }

    [Fact]
    public void A_hundred_thousand_entities_leave_numbers_for_their_shards_and_for_other_actors()
    {
        var table = new NumberTable(new(capacity: 1, highWatermark: 1), epoch: 0, new(() => []));
        EnvelopePart[] shards =
            [.. Enumerable.Range(0, 200).Select(shard => Part($"akka.tcp://shop@host:1/system/sharding/carts/{shard}/"))];
        EnvelopePart[] entities =
            [.. Enumerable.Range(0, 100_000).Select(id =>
                new EnvelopePart(shards[id % shards.Length], $"{id}#123456789", PartKind.Actor))];
        var header = new byte[OutboundReference.MaximumKnownLength];

        foreach (var entity in entities)
            new OutboundReference(entity, table, allowsSiblings: true).OnSent();

        // An entity that has just won a number of its own is written in full once.
        var lengths = Array.ConvertAll(
            entities, entity => OutboundReference.TryWriteKnown(entity, table, allowsSiblings: true, header));
        Assert.All(entities.Zip(lengths), one => Assert.InRange(one.Second, 0, 3 + one.First.Name.Length));
        Assert.InRange(lengths.Count(length => length == 0), 0, entities.Length / 50);
        Assert.All(shards, shard => Assert.True(shard.NumberIn(table)?.IsAnnounced));
        var callers = Part("akka.tcp://shop@host:1/temp/");
        Assert.Contains(Enumerable.Range(0, 100), _ => callers.NumberIn(table) is not null);

        static EnvelopePart Part(string path) => new(System.Text.Encoding.UTF8.GetBytes(path), PartKind.Container);
    }

    /// <summary>Says whether a message names its sender and its recipient, and follows the earlier ones of its thread.</summary>
    private sealed class Judge(Action<bool> report) : UntypedActor
    {
        private readonly Dictionary<int, int> _last = [];

        protected override void OnReceive(object message)
        {
            var parts = Array.ConvertAll(((string)message).Split(' '), int.Parse);
            var isInOrder = parts[3] > _last.GetValueOrDefault(parts[2], -1);
            _last[parts[2]] = parts[3];
            report(isInOrder && $"{parts[0]} {parts[1]}" == $"{Sender.Path.Name} {Self.Path.Name}");
        }
    }

    /// <summary>Creates a child for a name. Says whether an answer contains its own UID.</summary>
    private sealed class Member(IActorRef answers) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is string name)
                Sender.Tell(Context.ActorOf(Props.Create(() => new Member(answers)), name));
            else
                answers.Tell(Self.Path.Uid.Equals(message));
        }
    }
}
