using System.Runtime.Serialization;
using System.Text;
using ActorUdp.Remote;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;
using static ActorUdp.Specs.Remote.Json.LostValues;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Our JSON has a closed list of the values that Akka's loses, and Akka's reader still reads it.</summary>
public sealed class AddedValuesSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    public static TheoryData<string> Kinds => [.. All.Keys];

    public static TheoryData<string> OtherKinds => [.. LeftToAkka.Keys];

    [Theory]
    [MemberData(nameof(Kinds))]
    public void A_value_that_Akka_changes_arrives_as_it_was_sent(string kind)
    {
        var message = All[kind]();
        var sent = ObjectText.Of(message);
        var byAkka = ByAkkaAlone(message);
        var bytes = BytesOf(Uncompiled, message);

        Assert.NotEqual(sent, byAkka);
        Assert.Equal(sent, TryRead(Uncompiled, bytes));
        System.Text.Json.JsonElement.Parse(bytes);

        // Akka's reader gives each of these messages new IDs.
        if (byAkka is not null && message is not Happened)
            Assert.Contains(TryRead(Akkas, bytes), new[] { byAkka, sent });
    }

    [Theory]
    [MemberData(nameof(OtherKinds))]
    public void Any_other_value_arrives_as_with_Akka(string kind)
    {
        var message = LeftToAkka[kind]();

        // Newtonsoft reads an ArrayList in another way after it has written one.
        Akkas.ToBinary(message);

        Assert.Equal(ByAkkaAlone(message), TryRead(Uncompiled, BytesOf(Uncompiled, message)));
    }

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Kinds))]
    [MemberData(nameof(OtherKinds))]
    public void Compiled_code_writes_and_reads_the_same(string kind)
    {
        var message = (All.GetValueOrDefault(kind) ?? LeftToAkka[kind])();
        var bytes = BytesOf(Uncompiled, message);

        Assert.Equal(Encoding.UTF8.GetString(bytes), Encoding.UTF8.GetString(BytesOf(Compiled, message)));
        Assert.Equal(TryRead(Uncompiled, bytes), TryRead(Compiled, bytes));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public void Bytes_without_the_mark_are_read_as_Akka_reads_them(string kind)
    {
        var message = All[kind]();
        var text = Encoding.UTF8.GetString(BytesOf(Uncompiled, message));
        var unmarked = text.Replace("\"$ref\":null,", "", StringComparison.Ordinal);

        foreach (var bytes in (byte[][])[Akkas.ToBinary(message), Encoding.UTF8.GetBytes(unmarked)])
            Assert.True(message is Happened || TryRead(Akkas, bytes) == TryRead(Uncompiled, bytes));
    }

    [Fact]
    public void The_format_is_the_documented_one() => Assert.All(Both, json => Assert.Equal(
        $$"""
        {"$ref":null,"$id":"1","$type":"{{typeof(Version1).FullName}}, ActorUdp.Specs.Remote","=IsOpen":0,"Removed":{"$":"I1"}{{'}'}}
        """,
        Encoding.UTF8.GetString(BytesOf(json, new Version1 { IsOpen = false }))));

    [Fact]
    public void Ordinary_messages_have_Akkas_bytes()
    {
        var line = new Line(null, 0, 0);
        object[] messages =
        [
            line, new Options(), new Amount(), new Two<Line, Line>(line, line), new Two<decimal, DateTime>(0, default),
            new One<object[]>([1, 2L, "a", "/user/a", 2.5, true, DateTime.UnixEpoch]), new One<IActorRef>(ActorRefs.Nobody),
            new Derived(0, null), new Checked(0, null), (0, false), new Two<Guid, TimeSpan>(default, default),
            new One<TimeOnly>(new(9, 8)), new One<Dictionary<Line, int>>([]),
        ];

        foreach (var json in Both)
            Assert.All(messages, message => Assert.Equal(Akkas.ToBinary(message), BytesOf(json, message)));
    }

    [Fact]
    public void What_the_application_leaves_out_is_not_sent()
    {
        var message = new Choices { IsOpen = false, Name = null, Hidden = 0, Count = 0, Secret = null };

        Assert.All(Both, json => Assert.Equal(Akkas.ToBinary(message), BytesOf(json, message)));
    }

    [Fact]
    public void What_a_converter_removes_is_not_sent()
    {
        var message = new Masked(new Declared { Size = 0, Name = "secret" });

        Assert.DoesNotContain("secret", Encoding.UTF8.GetString(BytesOf(Uncompiled, message)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_converter_that_only_writes_delivers_what_it_has_written() =>
        Assert.Equal(new One<object>("***"), Copy(Uncompiled, new One<object>(new Card())));

    [Fact]
    public void Extension_data_gets_no_names_of_zeros() => CheckLikeAkka(new Extended { IsOpen = false });

    [Fact]
    public void A_computed_property_does_not_change_the_state_that_it_shows() =>
        CheckAllFields(new Limits { Size = 3, IsOn = false });

    [Fact]
    public void A_setter_with_code_gets_no_zero() => Check(new Guarded(), copy => Assert.Null(copy.Name));

    [Fact]
    public void Akkas_reader_still_finds_an_object_that_an_addition_has_first()
    {
        var line = new Line("a", 1, 2);
        object[] firsts = [(Answer)line, new Memory<Line>([line]), new TableSpec.UsualException { Data = { ["line"] = line } }];

        foreach (var first in firsts)
        {
            var message = new Two<object, Line>(first, line);
            var byAkka = (Two<object, Line>)Akkas.FromBinary(Akkas.ToBinary(message), null!);

            Assert.Equal(byAkka.Second, ((Two<object, Line>)Akkas.FromBinary(BytesOf(Uncompiled, message), null!)).Second);
        }
    }

    [Fact]
    public void A_member_that_the_senders_version_lacks_keeps_its_initial_value()
    {
        foreach (var json in Both)
        {
            var bytes = BytesOf(json, new Version1 { IsOpen = false, Removed = 0 });
            var renamed = Encoding.UTF8.GetString(bytes).Replace(nameof(Version1), nameof(Version2), StringComparison.Ordinal);

            Assert.Equal(new Version2 { IsOpen = false, Added = 5 }, json.FromBinary(Encoding.UTF8.GetBytes(renamed), null!));
        }
    }

    [Fact]
    public void The_contracts_of_the_applications_resolver_count()
    {
        var json = Create(usesBeforeCompiling: 0);
        json.Settings.ContractResolver = new DefaultContractResolver { NamingStrategy = new SnakeCaseNamingStrategy() };
        var message = new Two<Options, Answer>(new() { SendsMail = false }, Level.High);

        Assert.Equal(ObjectText.Of(message), ObjectText.Of(Copy(json, message)));
    }

    [Fact]
    public void A_contract_that_the_application_changes_later_counts()
    {
        var json = Create(usesBeforeCompiling: 1);
        var message = new Options { Name = "secret", SendsMail = false };
        Copy(json, message);

        ((JsonObjectContract)json.Settings.ContractResolver!.ResolveContract(typeof(Options))).Properties["Name"].Ignored = true;

        Assert.Equal(("none", false), (Copy(json, message).Name, Copy(json, message).SendsMail));
    }

    [Theory]
    [InlineData(DefaultValueHandling.Include, NullValueHandling.Ignore)]
    [InlineData(DefaultValueHandling.Include, NullValueHandling.Include)]
    [InlineData(DefaultValueHandling.IgnoreAndPopulate, NullValueHandling.Include)]
    public void Values_also_arrive_with_other_settings_for_zeros(DefaultValueHandling zeros, NullValueHandling nulls)
    {
        var json = Create(usesBeforeCompiling: 0);
        json.Settings.DefaultValueHandling = zeros;
        json.Settings.NullValueHandling = nulls;
        var message = new Two<Options, Happened>(new() { SendsMail = false, Name = null }, new());

        Assert.Equal(ObjectText.Of(message), ObjectText.Of(Copy(json, message)));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Generated_messages_arrive_alike_before_and_after_compiling_and_at_least_as_well_as_with_Akka()
    {
        var first = (int)SpecSeed.Value;
        var count = int.TryParse(Environment.GetEnvironmentVariable("ACTORUDP_JSON_OBJECTS"), out var chosen) ? chosen : 500;
        for (var seed = first; seed < first + count; seed++)
        {
            if (Serializers.TrySerialize(seed) is not { } akkas || TryRead(Akkas, akkas) is not { } byAkka)
                continue;

            // Serializing may change a message.
            var message = Serializers.Message(seed);
            Akkas.ToBinary(message);
            var sent = ObjectText.Of(message);
            byte[][] bytes = [.. Both.Select(Write)];
            string?[] results = [.. Both.Select(json => TryRead(json, bytes[0])), TryRead(Akkas, bytes[0])];
            var context = string.Join('\n', [$"seed {seed}", .. bytes.Select(Encoding.UTF8.GetString), sent, byAkka, .. results]);

            Assert.True(bytes[0].AsSpan().SequenceEqual(bytes[1]) && results[0] == results[1], context);
            Assert.True(results.All(result => result is not null && (byAkka != sent || result == sent)), context);

            // Some getters return the number of calls.
            byte[] Write(AkkaJsonSerializer json)
            {
                var own = Serializers.Message(seed);
                Calls.Take();
                return BytesOf(json, own);
            }
        }
    }

    public sealed class Extended
    {
        public bool IsOpen { get; set; } = true;

        [JsonExtensionData]
        public Dictionary<string, object> Others { get; } = [];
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

    public sealed class Guarded
    {
        public string? Name
        {
            get => field?.Trim();
            set => field = value ?? throw new ArgumentNullException(nameof(value));
        }
    }
}
