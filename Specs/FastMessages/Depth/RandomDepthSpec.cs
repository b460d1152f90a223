using Akka.Event;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace ActorUdp.Specs.FastMessages.Depth;

/// <summary>
/// Draws nesting, cycles and shared references through classes, records, structs, lists, arrays and dictionaries.
/// </summary>
[Trait("Category", "Slow")]
public sealed class RandomDepthSpec
{
    private const int Messages = 60;

    // Akka's own serializers survive so many containers.
    private const int Safe = 40;

    // A container has at most so many levels in any format.
    private const int Levels = 5;

    [Theory]
    [Trait("Runs", "Audit")]
    [InlineData(Format.Json, 64)]
    [InlineData(Format.Fast, 499)]
    [InlineData(Format.Hyperion, 50_000)]
    [InlineData(Format.AkkasHyperion, 50_000)]
    [InlineData(Format.Protobuf, 100)]
    public async Task A_message_arrives_as_it_was_sent_or_is_reported(Format format, int limit)
    {
        await using var pair = new FormatPair(format, "akka.log-dead-letters = on");
        var akkas = AkkasSerializer(format, (ExtendedActorSystem)pair.Sender.System);
        var random = new Random((int)SpecSeed.Value + (int)format);
        var arrived = 0;
        for (var i = 0; i < Messages; i++)
        {
            var length = i == 0 ? 60_000 : random.Next(1, random.GetItems([4, 10, Safe, Safe, 200, 3_000], 1)[0]);
            var cycles = random.Next(3) == 0 ? random.Next(1, 3) : 0;
            var message = Tangles.Draw(random, length, cycles, shared: random.Next(4), format == Format.Protobuf);

            // With Akka's serializer, such a cycle would end the process.
            var isSafe = length <= Safe && (cycles == 0 || (format != Format.Protobuf && !Tangles.HasCycleOfRecords(message)));
            var byAkka = isSafe ? Copy(akkas, message) : null;
            var mustArrive = Tangles.AreAlike(message, byAkka) || (cycles == 0 && Levels * (length + 1) <= limit);
            var outcome = await pair.Send(random.Next(3) == 0 ? new ActorSelectionMessage(message, []) : message);

            var isAlike = Tangles.AreAlike(message, outcome);
            if (!isAlike && (mustArrive || !await IsAllowed(message, outcome)))
                Assert.Fail($"Seed {SpecSeed.Value}, message {i}, {length} containers, {cycles} cycles: {CauseOf(outcome)}");
            arrived += isAlike ? 1 : 0;
        }
        Assert.InRange(arrived, Messages / 10, Messages);

        // Hyperion changes some cycles, also without ActorUdp.
        async Task<bool> IsAllowed(object message, object outcome) => outcome is DeadLetter or MessageDropped
            || (akkas is HyperionSerializer && Tangles.AreAlike(await Tangles.OnLargeStack(() => Copy(akkas, message)), outcome));

        string CauseOf(object outcome) => outcome switch
        {
            MessageDropped dropped => dropped.Detail,
            DeadLetter letter => $"{Record.Exception(() => pair.Sender.System.Serialization.Serialize(letter.Message))}",
            _ => "another message has arrived",
        };
    }

    private static Serializer AkkasSerializer(Format format, ExtendedActorSystem system) => format switch
    {
        Format.Hyperion or Format.AkkasHyperion => new HyperionSerializer(system),
        Format.Protobuf => new ProtobufSerializer(system),
        _ => new NewtonSoftJsonSerializer(system),
    };

    /// <returns>Null if the serializer doesn't carry the message.</returns>
    private static object? Copy(Serializer serializer, object message)
    {
        try
        {
            return serializer.FromBinary(serializer.ToBinary(message), message.GetType());
        }
        catch (Exception)
        {
            return null;
        }
    }
}
