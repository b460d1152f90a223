using System.Collections.Immutable;
using ActorUdp.FastMessages;
using ActorUdp.Remote;
using ActorUdp.Specs.FastMessages.Drawn;
using Akka.Serialization;
using Xunit.Abstractions;

namespace ActorUdp.Specs.FastMessages;

/// <summary>
/// Values of drawn types arrive as they were sent: with the members of their JSON contract, after its converters. Two nodes get
/// and lose converters while they run.
/// </summary>
public sealed class RandomValuesSpec(ITestOutputHelper output)
{
    private const int ValuesOfEachType = 6;

    private const string OwnSerializer = """
        akka.actor {
          serializers.own = "ActorUdp.Specs.FastMessages.MessagingSpec+BasketSerializer, ActorUdp.Specs.FastMessages"
          serialization-bindings { "ActorUdp.Specs.FastMessages.Drawn.Bound, ActorUdp.Specs.FastMessages" = own }
        }
        """;

    private readonly Random _random = new((int)SpecSeed.Value);
    private readonly List<string> _faults = [];
    private readonly List<WireFormat> _formats = [];

    public enum Format
    {
        Json,
        CompiledJson,
        MessagePack,
        MemoryPack,
        Hyperion,
    }

    public static TheoryData<Format> Formats => [.. Enum.GetValues<Format>()];

    [Theory]
    [MemberData(nameof(Formats))]
    public Task Values_of_a_few_types_arrive_as_they_were_sent(Format format) => Check(format, [.. DrawTypes(6)]);

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Formats))]
    public async Task Values_of_many_types_arrive_as_they_were_sent(Format format)
    {
        await Check(format, [.. TypeDrawing.EachOnce(_random), .. Drawing.SimpleTypes, .. DrawTypes(200)]);

        // JSON alone would deliver the same values.
        if (format is Format.MessagePack or Format.MemoryPack)
            Assert.InRange(_formats.Count(used => $"{used}" == $"{format}"), _formats.Count / 5, _formats.Count);
    }

    private static Node Start(Format format, Type[] messages) => format switch
    {
        Format.Json => Node.StartWithOwnJson(OwnSerializer),
        Format.CompiledJson => Node.StartWithOwnJson(OwnSerializer, SerializationSetup.Create(CompilingAtOnce)),
        Format.Hyperion => Node.StartWithOwnJson(HyperionFor(messages)),
        _ => Node.StartWithOwnJson($"{Node.Fast}\n{OwnSerializer}"),
    };

    private static ImmutableHashSet<SerializerDetails> CompilingAtOnce(ExtendedActorSystem system)
    {
        var json = new AkkaJsonSerializer(
            system, NewtonSoftJsonSerializerSettings.Default, usesBeforeCompiling: 0, compilesAtOnce: true);
        return [SerializerDetails.Create("json", json, [typeof(object)])];
    }

    private static string HyperionFor(Type[] messages)
    {
        Type[] inside =
        [
            typeof(Uri), typeof(Card), typeof(Cat), typeof(Dog),
            typeof(Memory<Action>), typeof(Memory<byte>), typeof(ReadOnlyMemory<byte>), typeof(ArraySegment<byte>),
        ];
        var allowed = messages.Concat(inside).SelectMany(PartsOf).Distinct().Select(type => $"\"{TypeNames.Of(type)}\"");

        // Hyperion's own table of references takes equal objects for one, and loses count in some collections.
        return $$"""
            akka.actor {
              serialization-settings.hyperion.preserve-object-references = false
              serializers.hyperion = "ActorUdp.Hyperion.AllowListHyperionSerializer, ActorUdp.Hyperion"
              serialization-bindings { "System.Object" = hyperion }
              serialization-settings.hyperion.allowed-types = [{{string.Join(", ", allowed)}}]
            }
            """;

        static IEnumerable<Type> PartsOf(Type type)
        {
            var arguments = type.IsArray ? [type.GetElementType()!] : type.GetGenericArguments();
            Type[] chosenLater = [typeof(OwnList<>), typeof(Derived<>), typeof(Surrogate<>), typeof(Hidden<>)];
            var related = arguments.Length == 1 ? chosenLater.Select(other => other.MakeGenericType(arguments)) : [];
            return [type, .. related, .. arguments.SelectMany(PartsOf)];
        }
    }

    /// <summary>Hyperion takes an array of immutable collections for such a collection. Interfaces may hold arrays.</summary>
    private static bool HyperionKnows(Type type)
    {
        var inner = type.IsArray ? [type.GetElementType()!] : type.GetGenericArguments();
        var isConfused = (type.IsArray || type.IsInterface) && type.ToString().Contains("Immutable", StringComparison.Ordinal);

        // Hyperion would need all private classes inside those of .NET in its list.
        return !isConfused && type != typeof(OfLibraries) && inner.All(HyperionKnows);
    }

    /// <summary>Gives a node a converter, and returns the action that removes it.</summary>
    private static Action Add(Node node, Mask mask, bool byResolver)
    {
        var settings = node.JsonSettings;
        var resolver = settings.ContractResolver;
        if (byResolver)
        {
            settings.ContractResolver = OwnResolver.With(mask);
            return () => settings.ContractResolver = resolver;
        }
        settings.Converters.Insert(0, mask);
        return () => settings.Converters.Remove(mask);
    }

    private IEnumerable<Type> DrawTypes(int count) => Enumerable.Range(0, count).Select(_ => TypeDrawing.Next(_random));

    private async Task Check(Format format, Type[] types)
    {
        var envelope = format == Format.MemoryPack ? typeof(PackedEnvelope<>) : typeof(Envelope<>);
        var known = types.Where(type => format != Format.Hyperion || HyperionKnows(type));
        Type[] messages = [.. known.Select(type => envelope.MakeGenericType(type))];
        await using Node sender = Start(format, messages), receiver = Start(format, messages);

        foreach (var type in messages)
        {
            for (var i = 0; i < ValuesOfEachType; i++)
                await Send(sender, receiver, format, type);
        }

        output.WriteLine(string.Join(", ", _formats.CountBy(used => used)));
        Assert.True(_faults.Count == 0, $"{_faults.Count} faults with seed {SpecSeed.Value}:\n{string.Join('\n', _faults)}");
    }

    private async Task Send(Node sender, Node receiver, Format format, Type type)
    {
        var seed = _random.Next();
        var hasMask = format != Format.Hyperion && _random.Next(3) == 0;
        var mask = hasMask ? new Mask(Mask.Targets[_random.Next(Mask.Targets.Length)], reads: _random.Next(2) == 0) : null;
        var byResolver = _random.Next(3) == 0;
        var remove = mask is null ? null : Add(mask.CanRead ? receiver : sender, mask, byResolver);
        var sent = new Drawing(seed, Stage.Sent).Next(type, isDeclared: false)!;

        var received = await sender.Send(receiver, sent);

        var stage = format == Format.Hyperion ? Stage.ArrivedByHyperion : Stage.Arrived;
        var expected = new Drawing(seed, stage, mask).Next(type, isDeclared: false);
        var used = format is Format.MessagePack or Format.MemoryPack ? sender.FormatOf(receiver, sent) : WireFormat.Default;
        _formats.Add(used);
        var fault = received.GetType() == type ? Comparison.Differences(expected, received) : $"lost: {received}";
        var converter = mask is null ? "" : $", with {mask} in the {(byResolver ? "resolver" : "settings")}";
        if (fault.Length > 0)
            _faults.Add($"{Comparison.NameOf(type)} as {used}{converter}: {fault}");
        remove?.Invoke();
    }
}
