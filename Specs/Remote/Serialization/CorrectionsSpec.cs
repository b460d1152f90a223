using System.Collections.Immutable;
using System.Diagnostics;
using System.Runtime.Serialization;
using System.Text;
using ActorUdp.Remote;
using Akka.Serialization;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;
using static ActorUdp.Specs.Remote.Json.LostValues;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>The JSON for other nodes has what Akka's loses, and Akka's reader still reads it.</summary>
public sealed class CorrectionsSpec(DefaultFormatSpec.Shared shared) : IClassFixture<DefaultFormatSpec.Shared>
{
    public static TheoryData<string> Kinds => [.. All.Keys];

    private Serializer Akkas => shared.Serializers.Akkas;

    private AkkaJsonSerializer Compiled => (AkkaJsonSerializer)shared.Serializers.Ours;

    private AkkaJsonSerializer Uncompiled => field ??= Create(usesBeforeCompiling: int.MaxValue);

    private AkkaJsonSerializer[] Both => [Uncompiled, Compiled];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_value_that_Akka_changes_arrives_as_it_was_sent(string kind)
    {
        var message = All[kind]();
        var sent = ObjectText.Of(message);

        Assert.NotEqual(sent, ReadByAkka(Akkas.ToBinary(message)));
        Assert.Equal(sent, ObjectText.Of(Copy(Uncompiled, message)));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Kinds))]
    public void Compiled_code_delivers_the_same(string kind)
    {
        var message = All[kind]();
        var bytes = Compiled.ToCorrectedBinary(message);

        Assert.Equal(ObjectText.Of(message), ObjectText.Of(Compiled.FromBinary(bytes, null!)));
        Assert.Equal(ObjectText.Of(message), ObjectText.Of(Compiled.Read(bytes.AsSpan())));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Akkas_reader_gets_Akkas_bytes_and_a_comment(string kind)
    {
        var message = All[kind]();
        var akkas = Akkas.ToBinary(message);
        var corrected = Uncompiled.ToCorrectedBinary(message);

        Assert.Equal(akkas, Uncompiled.ToBinary(message));
        Assert.Equal(akkas, corrected[..akkas.Length]);
        if (message is not Happened)
            Assert.Equal(ReadByAkka(akkas), ReadByAkka(corrected));
    }

    [Fact]
    public void Ordinary_messages_have_no_corrections()
    {
        var line = new Line(null, 0, 0);
        object[] messages =
        [
            line, new Options(), new Amount(), new Two<Line, Line>(line, line), new Two<decimal, DateTime>(0, default),
            new One<object[]>([1, 2L, "a", "/user/a", 2.5, true, DateTime.UnixEpoch]), new One<IActorRef>(ActorRefs.Nobody),
            new Derived(0, null), new Checked(0, null), (0, false), new Two<Guid, TimeSpan>(default, default),
        ];

        foreach (var json in Both)
            Assert.All(messages, message => Assert.Equal(Akkas.ToBinary(message), json.ToCorrectedBinary(message)));
    }

    [Fact]
    public void What_the_application_leaves_out_is_not_sent()
    {
        var message = new Choices { IsOpen = false, Name = null, Hidden = 0, Count = 0, Secret = null };

        foreach (var json in Both)
            Assert.Equal(Akkas.ToBinary(message), json.ToCorrectedBinary(message));
    }

    [Fact]
    public void What_a_converter_removes_is_not_sent()
    {
        var message = new Masked(new Declared { Size = 5, Name = "secret" });

        Assert.Equal(Akkas.ToBinary(message), Uncompiled.ToCorrectedBinary(message));
    }

    [Fact]
    public void A_converter_that_only_writes_delivers_what_it_has_written() =>
        Assert.Equal(new One<object>("***"), Copy(Uncompiled, new One<object>(new Card())));

    [Fact]
    public void An_empty_text_for_a_value_is_not_taken_for_null() =>
        Assert.Equal("", Copy<object>(Uncompiled, new Uri("", UriKind.Relative)));

    [Fact]
    public void Members_that_the_receiver_creates_itself_keep_their_objects()
    {
        foreach (var json in Both)
        {
            var sent = new Equipped();
            sent.Names.Add("a");
            var copy = Copy(json, sent);

            Assert.Same(Policy.Usual, copy.Policy);
            Assert.Same(Equipped.Constants, copy.Numbers);
            Assert.True(copy.Watch.IsRunning);
            Assert.Contains("A", copy.Names);
        }
    }

    [Fact]
    public void A_computed_property_does_not_change_the_state_that_it_shows()
    {
        var message = new Limits { Size = 3, IsOn = false };

        Assert.All(Both, json => Assert.Equal(message, Copy(json, message)));
    }

    [Fact]
    public void A_shared_initial_object_is_not_changed()
    {
        Assert.All(Both, json => Assert.Equal("strict", Copy(json, new Equipped([], Policy.Strict)).Policy.Name));
        Assert.Equal("usual", Policy.Usual.Name);
    }

    [Fact]
    public void A_shared_initial_collection_is_not_changed()
    {
        Assert.Equal([7], Copy(Uncompiled, new Equipped([7], Policy.Usual)).Numbers);
        Assert.Equal([1], Equipped.Constants);
    }

    [Fact]
    public void A_setter_is_not_called_for_the_value_that_its_member_already_has() =>
        Assert.Null(Copy(Uncompiled, new Guarded()).Name);

    [Fact]
    public void Slices_JsonElements_and_priority_queues_have_their_content()
    {
        byte[] bytes = [1, 2, 3, 4];
        var slices = Copy(Uncompiled, new Two<Memory<byte>, ArraySegment<byte>>(bytes.AsMemory(1, 2), new(bytes, 2, 1)));
        var element = Copy(Uncompiled, new One<System.Text.Json.JsonElement>(System.Text.Json.JsonElement.Parse("[1]")));

        Assert.Equal([2, 3, 3], [.. slices.First.Span, .. slices.Second]);
        Assert.Equal("[1]", element.Value.GetRawText());
        Assert.Equal("b", Copy(Uncompiled, new PriorityQueue<string, int>([("a", 2), ("b", 1)])).Dequeue());
    }

    [Fact]
    public void A_collection_can_refer_to_an_object_whose_constructor_gets_it()
    {
        var parent = Parent.WithChild();
        parent.Children[0].Relatives = [parent];

        Assert.All(Both, json => Assert.Equal(ObjectText.Of(parent), ObjectText.Of(Copy(json, parent))));
        Assert.Equal(ReadByAkka(Akkas.ToBinary(parent)), ReadByAkka(Uncompiled.ToCorrectedBinary(parent)));
    }

    [Fact]
    public void A_member_that_the_senders_version_lacks_keeps_its_initial_value()
    {
        foreach (var json in Both)
        {
            var bytes = json.ToCorrectedBinary(new Version1 { IsOpen = false, Removed = 0 });
            var renamed = Encoding.UTF8.GetString(bytes).Replace(nameof(Version1), nameof(Version2), StringComparison.Ordinal);

            Assert.Equal(new Version2 { IsOpen = false, Added = 5 }, json.FromBinary(Encoding.UTF8.GetBytes(renamed), null!));
        }
    }

    [Fact]
    public void A_value_whose_type_the_receiver_lacks_arrives_as_with_Akka()
    {
        foreach (var json in Both)
        {
            var text = Encoding.UTF8.GetString(json.ToCorrectedBinary(new One<object>(Level.High)));
            var renamed = text.Replace("+Level", "+Other", StringComparison.Ordinal);

            Assert.Equal(new One<object>(1L), json.FromBinary(Encoding.UTF8.GetBytes(renamed), null!));
        }
    }

    [Fact]
    public void The_contracts_of_the_applications_resolver_count()
    {
        var json = Create(usesBeforeCompiling: 0);
        json.Settings.ContractResolver = new DefaultContractResolver { NamingStrategy = new SnakeCaseNamingStrategy() };
        var message = new Two<Options, object>(new() { SendsMail = false }, Level.High);

        Assert.Equal(ObjectText.Of(message), ObjectText.Of(Copy(json, message)));
    }

    [Theory]
    [InlineData("1")]
    [InlineData("-1,0,0:")]
    [InlineData("3,0,0:")]
    [InlineData("1,2,0:")]
    [InlineData("0,0,9:a")]
    [InlineData("2147483647,2147483647,0:")]
    public void Malformed_corrections_are_an_error(string corrections) => Assert.Throws<JsonSerializationException>(
        () => Uncompiled.FromBinary(Encoding.UTF8.GetBytes($"{{}}/*={corrections}*/"), null!));

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public void Generated_messages_arrive_alike_before_and_after_compiling_and_whenever_Akka_delivers_them()
    {
        var first = (int)SpecSeed.Value;
        var count = int.TryParse(Environment.GetEnvironmentVariable("ACTORUDP_JSON_OBJECTS"), out var chosen) ? chosen : 1_000;
        for (var seed = first; seed < first + count; seed++)
        {
            if (shared.Serializers.TrySerialize(seed) is not { } akkas || ReadByAkka(akkas) is not { } byAkka)
                continue;

            // Serializing may change a message.
            var message = shared.Serializers.Message(seed);
            Akkas.ToBinary(message);
            var sent = ObjectText.Of(message);
            string[] results = [.. Both.Select(json => Describe(json, shared.Serializers.Message(seed)))];
            var context = string.Join('\n', [$"seed {seed}", Encoding.UTF8.GetString(akkas), sent, byAkka, .. results]);

            Assert.True(results[0] == results[1], context);
            Assert.True(byAkka != sent || results[0] == sent, context);
            Assert.True(!results[0].StartsWith('!') || results[0].Contains("would arrive", StringComparison.Ordinal), context);
        }
    }

    private static T Copy<T>(AkkaJsonSerializer json, T message) => (T)json.FromBinary(json.ToCorrectedBinary(message!), null!);

    private static string Describe(AkkaJsonSerializer json, object message)
    {
        try
        {
            return ObjectText.Of(Copy(json, message));
        }
        catch (Exception e)
        {
            return $"!{e.Message}";
        }
    }

    private AkkaJsonSerializer Create(int usesBeforeCompiling) =>
        new(shared.Serializers.System, NewtonSoftJsonSerializerSettings.Default, usesBeforeCompiling, compilesAtOnce: true);

    /// <summary>Returns null if Akka can't read the message.</summary>
    private string? ReadByAkka(byte[] bytes)
    {
        try
        {
            return ObjectText.Of(Akkas.FromBinary(bytes, null!));
        }
        catch (Exception)
        {
            return null;
        }
    }

    public record Base(int Count);

    public sealed record Derived(int Count, string? Name) : Base(Count);

    public sealed class Checked
    {
        public Checked(int count, string? name)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(count);
            Count = count;
            Name = name;
        }

        public int Count { get; }

        public string? Name { get; set; }
    }

    public sealed record Limits
    {
        private int _size;

        public int Size
        {
            get => _size;
            init => _size = value;
        }

        public int Effective => IsOn ? _size : -1;

        public bool IsOn { get; init; } = true;
    }

    public sealed record Version1
    {
        public bool IsOpen { get; init; } = true;

        public int Removed { get; init; } = 1;
    }

    public sealed record Version2
    {
        public bool IsOpen { get; init; } = true;

        public int Added { get; init; } = 5;
    }

    public sealed class Choices
    {
        private readonly int _state = 4;

        [JsonProperty(DefaultValueHandling = DefaultValueHandling.Ignore)]
        public bool IsOpen { get; set; } = true;

        [JsonProperty(NullValueHandling = NullValueHandling.Ignore)]
        public string? Name { get; set; } = "a";

        public int Hidden { get; set; } = 1;

        [JsonIgnore]
        public string? Secret { get; set; } = "b";

        [IgnoreDataMember]
        public int Count { get; set; } = 2;

        public int Computed => _state + 1;

        public bool ShouldSerializeHidden() => Hidden > 0;
    }

    public sealed record Masked([property: JsonConverter(typeof(Remover))] Declared Content);

    public sealed class Remover : JsonConverter<Declared>
    {
        public override void WriteJson(JsonWriter writer, Declared? value, JsonSerializer serializer)
        {
            var json = JObject.FromObject(value!, serializer);
            json.Remove(nameof(Declared.Name));
            json.WriteTo(writer);
        }

        public override Declared ReadJson(
            JsonReader reader, Type type, Declared? existing, bool hasExisting, JsonSerializer serializer) =>
            throw new NotSupportedException();
    }

    [JsonConverter(typeof(CardConverter))]
    public sealed record Card;

    public sealed class CardConverter : JsonConverter<Card>
    {
        public override void WriteJson(JsonWriter writer, Card? value, JsonSerializer serializer) => writer.WriteValue("***");

        public override Card ReadJson(
            JsonReader reader, Type type, Card? existing, bool hasExisting, JsonSerializer serializer) =>
            throw new NotSupportedException();
    }

    /// <summary>Akka's reader can't create it.</summary>
    public sealed class Policy
    {
        private Policy(string name) => Name = name;

        public static Policy Usual { get; } = new("usual");

        public static Policy Strict { get; } = new("strict");

        public string Name { get; }
    }

    public sealed class Equipped(List<int> numbers, Policy policy)
    {
        public Equipped()
            : this(Constants, Policy.Usual)
        {
        }

        public static List<int> Constants { get; } = [1];

        public List<int> Numbers { get; } = numbers;

        public Policy Policy { get; } = policy;

        public Stopwatch Watch { get; } = Stopwatch.StartNew();

        public HashSet<string> Names { get; } = new(StringComparer.OrdinalIgnoreCase);

        public ImmutableArray<int> Empty { get; } = [];
    }

    public sealed class Guarded
    {
        public string? Name
        {
            get => field?.Trim();
            set => field = value ?? throw new ArgumentNullException(nameof(value));
        }
    }
}
