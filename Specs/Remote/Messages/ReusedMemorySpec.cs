using System.Text;
using ActorUdp.Remote.Messages;
using ActorUdp.Remote.Serializers;
using ActorUdp.Specs.Remote.Json;

namespace ActorUdp.Specs.Remote;

/// <summary>A node reads JSON from memory that it uses again. No message may notice that.</summary>
public sealed class ReusedMemorySpec
{
    private static readonly TimeSpan _timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Large_messages_keep_their_content_and_their_order()
    {
        await using RemoteNode a = RemoteNode.Start("a"), b = RemoteNode.Start("b");
        var probe = b.Probe("probe");
        var remote = a.Provider.ResolveActorRef($"{b.Address}{probe.Ref.Path.ToStringWithoutAddress()}");
        var random = new Random((int)SpecSeed.Value);
        object[] sent = [.. Enumerable.Range(1, 600).Select(number => Message(number, random))];

        foreach (var message in sent)
            remote.Tell(message);

        // All are received before the first one is compared, so that later ones could have changed it.
        var received = probe.ReceiveN(sent.Length, _timeout);
        Assert.All(sent.Zip(received), pair => Assert.Equal(TextOf(pair.First), TextOf(pair.Second)));
    }

    [Theory]
    [InlineData(1, false, true)]
    [InlineData(1, true, false)]
    [InlineData(Records.Bytes, false, false)]
    public async Task A_payload_only_gets_rented_memory_if_it_can_be_read_from_there(
        byte serializer, bool isTraced, bool isRented)
    {
        await using var node = RemoteNode.Start("node");
        var line = new Line("text", 1, 1);
        var payload = node.System.Serialization.Serialize(line);
        var headers = new HeaderReader(new KeptSenders());

        // The first record gives the numbers 1 and 2 to the recipient "/" and to the type.
        byte[] first = [(byte)WireRecordKind.Message, 3, 1, (byte)'/', 0, 5, 4, serializer, 0, 0, 0, .. payload];
        byte[] trace = isTraced ? [(byte)WireRecordKind.Traced, 1, 0, 0] : [];
        byte[] header = [.. trace, (byte)WireRecordKind.Message, 2, 0, 4];
        Assert.False(HeaderReader.Separate(first, headers).MayBeRented);
        headers.PartsOf(InboundWireRecord.Read(first))!.Value.Type.Deserialize(
            node.System, new DirectProtobuf(node.System), payload);

        Assert.Equal(new(header.Length, isRented), HeaderReader.Separate([.. header, .. payload], headers));
    }

    private static object Message(int number, Random random)
    {
        // Some have the size of an array in the pool.
        var length = random.Next(4) == 0 ? 1 << random.Next(14, 17) : random.Next(100, 80_000);
        var text = $"{{\"${number}".PadRight(length, (char)('a' + (number % 26)));

        // The bytes only look like JSON.
        return number % 3 == 0 ? Encoding.ASCII.GetBytes(text) : new Line(text, number, 1);
    }

    private static string TextOf(object message) => message is byte[] bytes ? Encoding.ASCII.GetString(bytes) : $"{message}";
}
