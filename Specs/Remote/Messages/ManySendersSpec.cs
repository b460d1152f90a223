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
    public void A_hundred_thousand_entities_leave_numbers_for_their_shards_and_for_other_actors()
    {
        var table = new NumberTable(new(capacity: 1, highWatermark: 1), epoch: 0, new(() => []));
        EnvelopePart[] shards = [.. Enumerable.Range(0, 200).Select(shard => Part($"akka.tcp://shop@host:1/system/sharding/carts/{shard}/"))];
        EnvelopePart[] entities =
            [.. Enumerable.Range(0, 100_000).Select(id => new EnvelopePart(shards[id % shards.Length], $"{id}#123456789", PartKind.Actor))];
        var header = new byte[OutboundReference.MaximumKnownLength];

        foreach (var entity in entities)
            new OutboundReference(entity, table, allowsSiblings: true).OnSent();

        // An entity that has just won a number of its own is written in full once.
        var lengths = Array.ConvertAll(entities, entity => OutboundReference.TryWriteKnown(entity, table, allowsSiblings: true, header));
        Assert.All(entities.Zip(lengths), one => Assert.InRange(one.Second, 0, 3 + one.First.Name.Length));
        Assert.InRange(lengths.Count(length => length == 0), 0, entities.Length / 50);
        Assert.All(shards, shard => Assert.True(shard.NumberIn(table)?.IsAnnounced));
        var callers = Part("akka.tcp://shop@host:1/temp/");
        Assert.Contains(Enumerable.Range(0, 100), _ => callers.NumberIn(table) is not null);

        static EnvelopePart Part(string path) => new(System.Text.Encoding.UTF8.GetBytes(path), PartKind.Container);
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
