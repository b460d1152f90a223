using System.Text;
using System.Text.RegularExpressions;
using Akka.Serialization;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>
/// Akka's default serializer and the one that replaces it write the same bytes, read the same objects, and call the application's
/// code in the same way. <c>ACTORUDP_JSON_OBJECTS</c> is the number of messages that each spec compares, and
/// <c>ACTORUDP_JSON_SEED</c> the first of them.
/// </summary>
public sealed class DefaultFormatSpec(DefaultFormatSpec.Shared shared) : IClassFixture<DefaultFormatSpec.Shared>
{
    private static readonly int _objects = Setting("ACTORUDP_JSON_OBJECTS") ?? 1_000;
    private static readonly int _seed = Setting("ACTORUDP_JSON_SEED") ?? (int)SpecSeed.Value;

    public static TheoryData<string> Settings =>
    [
        "encode-type-names = off",
        "preserve-object-references = off",
        "use-pooled-string-builder = off",
        $"converters = [\"{typeof(LineConverter).FullName}, ActorUdp.Specs.Remote\"]",
    ];

    [Fact]
    [Trait("Category", "Slow")]
    public void Bytes_are_identical() =>
        Check(_objects, shared.Serializers.CompareBytes);

    [Fact]
    [Trait("Category", "Slow")]
    public void Messages_are_read_with_the_same_result() =>
        Check(_objects, seed => CompareResults(shared.Serializers, seed, bytes => bytes));

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public void Messages_of_other_versions_are_read_with_the_same_result() =>
        Check(_objects, seed => CompareResults(shared.Serializers, seed, bytes => OtherVersion.Of(bytes, new Random(seed))));

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public void Nothing_changes_when_code_is_compiled_for_some_of_the_types()
    {
        using var serializers = new SerializerPair(usesBeforeCompiling: 10);
        Check(_objects, seed =>
        {
            serializers.CompareBytes(seed);
            CompareResults(serializers, seed, bytes => bytes);
        });
    }

    [Fact]
    [Trait("Category", "Slow")]
    public void Damaged_messages_are_read_with_the_same_result() =>
        Check(_objects, seed => CompareResults(shared.Serializers, seed, bytes => Damage(bytes, new Random(seed))));

    [Theory]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    [MemberData(nameof(Settings))]
    public void Settings_have_the_same_effect(string settings)
    {
        using var serializers = new SerializerPair(settings);
        Check(_objects / 10, seed =>
        {
            serializers.CompareBytes(seed);
            CompareResults(serializers, seed, bytes => bytes);
        });
    }

    [Fact]
    [Trait("Category", "Slow")]
    [Trait("Runs", "Audit")]
    public void Newtonsofts_settings_have_the_same_effect()
    {
        using var serializers = new SerializerPair(
            setup: NewtonSoftJsonSerializerSetup.Create(settings => settings.DateFormatString = "yyyy"));
        Check(_objects / 10, serializers.CompareBytes);
    }

    [Fact]
    public void An_object_in_the_place_of_a_number_is_an_error()
    {
        using var serializers = new SerializerPair();
        var bytes = Encoding.UTF8.GetBytes(
            """{"$id":"1","$type":"ActorUdp.Specs.Remote.Json.Line, ActorUdp.Specs.Remote","Count":{}}""");

        // Akka's serializer ends the process with a stack overflow.
        Assert.Throws<JsonSerializationException>(() => serializers.Ours.FromBinary(bytes, null!));
    }

    [Fact]
    public void Structs_have_their_initial_values_in_all_messages()
    {
        using var serializers = new SerializerPair(usesBeforeCompiling: 5);
        var bytes = Encoding.UTF8.GetBytes("""{"$type":"ActorUdp.Specs.Remote.Json.Retry, ActorUdp.Specs.Remote","Name":"a"}""");

        Assert.All(
            Enumerable.Range(0, 20),
            _ => Assert.Equal(new Retry { Limit = 3, Name = "a" }, serializers.Ours.FromBinary(bytes, null!)));
    }

    [Theory]
    [InlineData("""
        {"$id":"1","$type":"ActorUdp.Specs.Remote.Json.Line, ActorUdp.Specs.Remote","New":{"$id":"2","a":[1,"x"]},"Article":"a","Other":5,"Price":2.5}
        """)]
    [InlineData("""
        {"$id":"1","$type":"ActorUdp.Specs.Remote.Json.Line, ActorUdp.Specs.Remote, Version=9.9.9.9","Price":2.5,"article":"a"}
        """)]
    public void Messages_of_other_versions_are_read(string json)
    {
        using var serializers = new SerializerPair();

        Assert.Equal(new Line("a", 0, 2.5), serializers.Ours.FromBinary(Encoding.UTF8.GetBytes(json), null!));
    }

    private static void CompareResults(SerializerPair serializers, int seed, Func<byte[], byte[]> change)
    {
        if (serializers.TrySerialize(seed) is { } bytes)
            serializers.CompareResults(seed, change(bytes));
    }

    /// <summary>Changes, removes, repeats or moves a part.</summary>
    private static byte[] Damage(byte[] bytes, Random random)
    {
        var tokens = Regex.Split(Encoding.UTF8.GetString(bytes), "([{}\\[\\],:]|\"(?:[^\"\\\\]|\\\\.)*\")");
        for (var i = random.Next(1, 3); i > 0; i--)
        {
            var at = random.Next(tokens.Length);
            var other = tokens[random.Next(tokens.Length)];
            tokens[at] = random.Next(9) switch
            {
                0 => "",
                1 => tokens[at] + tokens[at],
                2 => other,
                3 => " " + tokens[at],
                4 => tokens[at].ToUpperInvariant(),
                5 => tokens[at] + ",\"Other\":" + other,
                6 => tokens[at].Replace("1", "01", StringComparison.Ordinal),
                7 => tokens[at].Replace("\"", "'", StringComparison.Ordinal),
                _ => OtherVersion.AnyValue(random),
            };
        }
        return Encoding.UTF8.GetBytes(string.Concat(tokens));
    }

    private static void Check(int objects, Action<int> holds)
    {
        for (var i = 0; i < objects; i++)
            holds(_seed + i);
    }

    private static int? Setting(string name) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out var value) ? value : null;

    /// <summary>Serializers with the default settings. Compiling code for all types takes longer than the comparisons.</summary>
    public sealed class Shared : IDisposable
    {
        internal SerializerPair Serializers { get; } = new();

        public void Dispose() => Serializers.Dispose();
    }

    /// <summary>A converter of an application.</summary>
    public sealed class LineConverter : JsonConverter<Line>
    {
        public override void WriteJson(JsonWriter writer, Line? value, JsonSerializer serializer) =>
            writer.WriteValue(value!.Article);

        public override Line ReadJson(
            JsonReader reader, Type objectType, Line? existingValue, bool hasExistingValue, JsonSerializer serializer) =>
            new((string?)reader.Value, 1, 2);
    }
}
