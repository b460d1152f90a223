using ActorUdp.FastMessages;
using Akka.Remote.Serialization;
using Akka.Serialization;
using Google.Protobuf.WellKnownTypes;
using Newtonsoft.Json.Linq;

namespace ActorUdp.Specs.FastMessages.Depth;

/// <summary>The limits in docs/reference/serializers.md. Without them, most of these specs end the process.</summary>
public sealed class DepthSpec
{
    [Theory]
    [InlineData("list")]
    [InlineData("array")]
    [InlineData("struct")]
    public async Task A_cycle_in_a_fast_message_is_reported(string through)
    {
        await using var pair = new FormatPair(Format.Fast);
        List<object> list = [];
        var array = new object[1];
        var strand = new Strand([], null);
        list.Add(list);
        array[0] = array;
        strand.Strands!.Add(strand);
        object cycle = through switch { "list" => list, "array" => array, _ => strand };

        var refusal = await pair.Refusal(new Tangle { Content = cycle });

        Assert.Contains("loop", refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_reference_to_a_parent_is_found_in_the_first_round_and_arrives()
    {
        await using var pair = new FormatPair(Format.Fast);
        var parent = new Parent();
        parent.Children.Add(parent);
        var format = FastFormats.Of(pair.Sender.System).FormatOfPart(typeof(Parent))!;

        // The search for the cause of a first report reads members, too.
        format.TryReport();
        Assert.Null(format.Serialize(parent));
        Assert.Equal(1, parent.Reads);

        var copy = Assert.IsType<Parent>(await pair.Send(parent));
        Assert.Same(copy, Assert.Single(copy.Children));
    }

    [Fact]
    public async Task A_part_that_equals_the_object_around_it_is_no_cycle()
    {
        await using var pair = new FormatPair(Format.Json);
        var message = new Labelled { Label = new() { Text = "tea" } };

        Assert.Equal("tea", Assert.IsType<Labelled>(await pair.Send(message)).Label?.Text);
    }

    [Theory]
    [InlineData(Format.Json)]
    [InlineData(Format.Hyperion)]
    [InlineData(Format.AkkasHyperion)]
    public async Task A_cycle_of_records_arrives(Format format)
    {
        await using var pair = new FormatPair(format);
        var first = new Pearl();
        first.Next = new Pearl { Next = new Pearl { Next = first } };
        var message = new Tangle { Content = first };

        Assert.True(Tangles.AreAlike(message, await pair.Send(message)));
    }

    [Fact]
    public async Task A_large_integer_arrives_with_our_Hyperion_and_is_refused_with_Akkas()
    {
        await using FormatPair ours = new(Format.Hyperion), akkas = new(Format.AkkasHyperion);
        var message = new Tangle { Content = System.Numerics.BigInteger.Pow(10, 40) };

        Assert.Equal(message.Content, Assert.IsType<Tangle>(await ours.Send(message)).Content);
        Assert.Contains("BigInteger", await akkas.Refusal(message), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Format.Json, 60, 64, "64")]
    [InlineData(Format.Json, 60, 200_000, "1,000")]
    [InlineData(Format.Fast, 490, 200_000, "1,000")]
    [InlineData(Format.Protobuf, 50, 51, "100")]
    [InlineData(Format.Protobuf, 50, 200_000, "100")]
    public async Task A_message_with_too_many_levels_is_refused_with_its_type_and_the_limit(
        Format format, int allowed, int tooMany, string limit)
    {
        await using var pair = new FormatPair(format);

        Assert.True(Tangles.AreAlike(Chain(allowed), await pair.Send(Chain(allowed))));
        var refusal = await pair.Refusal(Chain(tooMany));

        Assert.Contains(format == Format.Protobuf ? nameof(Value) : nameof(Tangle), refusal, StringComparison.Ordinal);
        Assert.Contains(limit, refusal, StringComparison.Ordinal);

        object Chain(int length) => format == Format.Protobuf
            ? Enumerable.Range(0, length).Aggregate(Value.ForNull(), (inner, _) => Value.ForList(inner))
            : Tangles.Chain(length);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(Format.Hyperion)]
    [InlineData(Format.AkkasHyperion)]
    public async Task Hyperion_carries_its_levels_and_the_sender_refuses_more(Format format)
    {
        await using var pair = new FormatPair(format);
        var probe = pair.Sender.Probe();

        var arrived = await pair.Send(Tangles.Chain(49_990, last: probe.Ref));
        var refusal = await pair.Refusal(Tangles.Chain(1_000_000));

        var last = (Knot)Assert.IsType<Tangle>(arrived).Content!;
        while (last.Next is { } next)
            last = next;
        Assert.IsAssignableFrom<IActorRef>(last.Other).Tell("found");
        await probe.ExpectMsgAsync("found", Node.Timeout);
        Assert.Matches("Tangle.*50,000", refusal);
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [InlineData(Format.Hyperion, 200_000, 0, "Tangle.*50,000")]
    [InlineData(Format.AkkasHyperion, 200_000, 0, "Tangle.*50,000")]
    [InlineData(Format.AkkasHyperion, 10_000, 20_000, "Tangle")]
    public async Task The_receiver_survives_deep_Hyperion_that_it_cannot_read(Format format, int knots, int cut, string expected)
    {
        await using var pair = new FormatPair(format);
        var akkas = new HyperionSerializer((ExtendedActorSystem)pair.Sender.System);
        var bytes = await Tangles.OnLargeStack(() => akkas.ToBinary(Tangles.Chain(knots)));

        Assert.Matches(expected, await pair.Refusal(Raw.Message(pair.Sender, akkas.Identifier, bytes[..^cut])));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(1_000, 2_000, "1000")]
    [InlineData(null, 900, "Unexpected end")]
    [InlineData(null, 200_000, "3,000")]
    public async Task The_receiver_survives_deep_JSON_with_a_raised_limit(int? limit, int knots, string expected)
    {
        var setup = NewtonSoftJsonSerializerSetup.Create(json => json.MaxDepth = limit);
        await using var pair = new FormatPair(Format.Json, "", setup);
        var head = $"{{\"$type\":\"{typeof(Knot).FullName}, {typeof(Knot).Assembly.GetName().Name}\",\"Other\":";
        var unfinished = System.Text.Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(head, knots)));

        Assert.True(Tangles.AreAlike(Tangles.Chain(900), await pair.Send(Tangles.Chain(900))));
        Assert.Contains(expected, await pair.Refusal(Raw.Message(pair.Sender, 1, unfinished)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Format.Json)]
    [InlineData(Format.Fast)]
    public async Task The_Equals_of_a_record_does_not_follow_a_chain_or_a_ring(Format format)
    {
        await using var pair = new FormatPair(format);
        var ring = new Bead { Next = new() };
        ring.Next.Next = ring;
        var chain = Enumerable.Range(0, 500_000).Aggregate(new Bead(), (next, _) => new() { Next = next });

        // Code is compiled for the later ones.
        for (var i = 0; i < 300; i++)
        {
            var copy = (Bead)((Tangle)await pair.Send(new Tangle { Content = ring })).Content!;
            Assert.True(ReferenceEquals(copy, copy.Next!.Next));
        }
        Assert.Contains("1,000", await pair.Refusal(new Tangle { Content = chain }), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_sender_survives_a_failure_deep_inside_JSON()
    {
        await using var pair = new FormatPair(Format.Json);
        List<object> cycle = [];
        cycle.Add(cycle);

        Assert.Contains("loop", await pair.Refusal(Tangles.Chain(990, last: cycle)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Format.Json)]
    [InlineData(Format.Fast)]
    [InlineData(Format.AkkasHyperion)]
    public async Task Shared_lists_that_double_the_size_are_only_written_until_the_limit(Format format)
    {
        await using var pair = new FormatPair(format, """
            actor-udp.maximum-message-size = 1 MiB
            akka.actor.serialization-settings.hyperion.preserve-object-references = false
            """);

        Assert.Matches("Tangle.*maximum-message-size = 1048576", await pair.Refusal(Tangles.Doubling(28)));
    }

    [Fact]
    public async Task The_dead_letter_of_a_deep_message_can_be_printed()
    {
        await using var pair = new FormatPair(Format.Json);
        var deep = Enumerable.Range(0, 200_000).Aggregate(new JArray(), (inner, _) => new JArray { inner });

        Assert.Contains(nameof(JArray), $"{await pair.Send(deep)}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Too_many_envelopes_are_refused()
    {
        await using var pair = new FormatPair(Format.Json);

        Assert.Equal("text", await pair.Send(Wrap(500)));
        Assert.Contains("500", await pair.Refusal(Wrap(200_000)), StringComparison.Ordinal);

        static object Wrap(int envelopes) =>
            Enumerable.Range(0, envelopes).Aggregate((object)"text", (inner, _) => new ActorSelectionMessage(inner, []));
    }

    [Fact]
    public async Task The_receiver_survives_a_failure_inside_many_envelopes()
    {
        await using var pair = new FormatPair(Format.Json);
        var unreadable = Raw.Message(pair.Sender, 1, "{"u8.ToArray());

        var message = Enumerable.Range(0, 500).Aggregate(unreadable, (inner, _) => new ActorSelectionMessage(inner, []));

        Assert.IsType<MessageDropped>(await pair.Send(message));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_long_selection_arrives_and_both_nodes_refuse_a_longer_one(bool isRaw)
    {
        await using var pair = new FormatPair(Format.Json);

        Assert.Equal("text", await pair.Send(Selection("text", 65_536, "inbox")));
        Assert.Contains("65,536", await pair.Refusal(Pass(Selection("text", 500_000, "inbox"))), StringComparison.Ordinal);
        Assert.IsNotType<string>(await pair.Send(Pass(Selection(Selection("text", 60_000, "inbox"), 2, "inbox"))));
        Assert.IsNotType<string>(await pair.Send(Pass(Selection("text", 60_000, "inb*"))));

        object Pass(ActorSelectionMessage selection)
        {
            var akkas = new MessageContainerSerializer((ExtendedActorSystem)pair.Sender.System);
            return isRaw ? Raw.Message(pair.Sender, akkas.Identifier, akkas.ToBinary(selection)) : selection;
        }

        static ActorSelectionMessage Selection(object message, int elements, string name) => new(
            message, new ActorSelection(ActorRefs.Nobody, string.Join('/', Enumerable.Repeat($"../{name}", elements / 2))).Path);
    }

    [Theory]
    [InlineData("/../echo", 8_000, "1,000")]
    [InlineData("/../echo", 500_000, "131,072")]
    [InlineData("/a", 500_000, "131,072")]
    public async Task A_reference_with_a_path_beyond_the_limits_is_refused(string step, int steps, string limit)
    {
        await using var pair = new FormatPair(Format.Json);
        pair.Receiver.Echo();

        Assert.IsType<Tangle>(await pair.Send(Reference(1_000)));
        Assert.Contains(limit, await pair.Refusal(Reference(steps)), StringComparison.Ordinal);

        Tangle Reference(int count) => new()
        {
            Content = new ActorRefBase.Surrogate(
                $"{pair.Receiver.Address}/user/echo{string.Concat(Enumerable.Repeat(step, count))}"),
        };
    }
}

public sealed record Bead
{
    public Bead? Next { get; set; }
}

public sealed class Labelled
{
    public TextLabel? Label { get; set; }

    // An attribute leaves the type to Newtonsoft's own writer.
    [Newtonsoft.Json.JsonExtensionData]
    public Dictionary<string, object> Rest { get; } = [];

    public override string ToString() => $"{Label}";
}

/// <summary>As <c>MailAddress</c>, it equals each object with the same text.</summary>
public sealed class TextLabel
{
    public string Text { get; set; } = "";

    public override bool Equals(object? obj) => Text == obj?.ToString();

    public override int GetHashCode() => Text.GetHashCode(StringComparison.Ordinal);

    public override string ToString() => Text;
}

/// <summary>It counts how often a serializer reads it.</summary>
public sealed class Parent
{
    public string? Name
    {
        get
        {
            Reads++;
            return field;
        }
        set;
    }

    public List<Parent> Children { get; set; } = [];

    [Newtonsoft.Json.JsonIgnore]
    public int Reads { get; set; }
}

/// <summary>Sends any bytes in the name of another serializer, as a node without limits would.</summary>
internal sealed class Raw(ExtendedActorSystem system, int identifier) : Serializer(system)
{
    public override int Identifier => identifier;

    public override bool IncludeManifest => false;

    public static object Message(Node sender, int serializer, byte[] bytes)
    {
        sender.System.Serialization.AddSerializationMap(typeof(Bytes), new Raw((ExtendedActorSystem)sender.System, serializer));
        return new Bytes(bytes);
    }

    public override byte[] ToBinary(object obj) => ((Bytes)obj).Content;

    public override object FromBinary(byte[] bytes, System.Type type) => throw new NotSupportedException();

    private sealed record Bytes(byte[] Content);
}
