using System.Collections.Immutable;
using ActorUdp.Specs.FastMessages.Messages;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace ActorUdp.Specs.FastMessages;

/// <summary>Stored events.</summary>
public sealed class PersistenceSpec
{
    private const string Journal = """
        akka.persistence.journal {
          plugin = "spec-journal"
        }
        spec-journal.class = "ActorUdp.Specs.FastMessages.PersistenceSpec+RecordingJournal, ActorUdp.Specs.FastMessages"
        """;

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Events_keep_the_default_format_when_the_same_type_is_a_fast_message()
    {
        await using Node a = Node.Start(Node.Fast + "\n" + Journal), b = Node.Start(Node.Fast);
        b.Echo();
        var order = OrderPlaced.Create(1);
        await a.UsesFastFormat(b, order);
        var storing = a.System.ActorOf(Props.Create(() => new StoringActor()));
        var probe = a.Probe();

        storing.Tell(order, probe);

        var stored = await probe.ExpectMsgAsync<StoredEvent>(Node.Timeout);
        Assert.Equal(1, stored.Serializer);
        Assert.Contains("\"Id\":\"order-1\"", stored.Text, StringComparison.Ordinal);
    }

    public sealed record StoredEvent(int Serializer, string Text);

    /// <summary>Serializes events as journals with a database do.</summary>
    public sealed class RecordingJournal : MemoryJournal
    {
        public static StoredEvent? Last { get; private set; }

        protected override Task<IImmutableList<Exception>> WriteMessagesAsync(
            IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
        {
            AtomicWrite[] writes = [.. messages];
            foreach (var persistent in writes.SelectMany(write => (IImmutableList<IPersistentRepresentation>)write.Payload))
            {
                var serializer = Context.System.Serialization.FindSerializerFor(persistent.Payload);
                Last = new StoredEvent(
                    serializer.Identifier, System.Text.Encoding.UTF8.GetString(serializer.ToBinary(persistent.Payload)));
            }
            return base.WriteMessagesAsync(writes, cancellationToken);
        }
    }

    private sealed class StoringActor : ReceivePersistentActor
    {
        public StoringActor() => Command<OrderPlaced>(order => Persist(order, _ => Sender.Tell(RecordingJournal.Last)));

        public override string PersistenceId => "orders";
    }
}
