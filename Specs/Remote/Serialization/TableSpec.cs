using System.Collections;
using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Runtime.Serialization;
using System.Security.Claims;
using System.Text;
using Akka.Util;
using Newtonsoft.Json.Serialization;
using Newtonsoft.Json;
using JsonSerializer = Newtonsoft.Json.JsonSerializer;
using static ActorUdp.Specs.Remote.Json.LostValues;
using Claim = System.Security.Claims.Claim;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>The types of .NET, C# and Akka that Akka's JSON loses or can't read.</summary>
public sealed class TableSpec(DefaultFormatSpec.Shared shared) : CopyingSpec(shared)
{
    private const string Secret = "4242 4242";

    [Fact]
    public void Encodings_arrive()
    {
        Encoding[] encodings = [Encoding.UTF8, new UTF8Encoding(false, true), Encoding.BigEndianUnicode, Encoding.Latin1];

        foreach (var encoding in encodings)
            CheckValue(encoding, copy => Assert.Equal(encoding, copy));
    }

    [Fact]
    public void Comparers_of_texts_arrive()
    {
        CheckValue(StringComparer.OrdinalIgnoreCase, copy => Assert.Same(StringComparer.OrdinalIgnoreCase, copy));
        CheckValue(StringComparer.InvariantCulture, copy => Assert.Equal(StringComparer.InvariantCulture, copy));
    }

    [Fact]
    public void An_identity_arrives_with_its_claims()
    {
        var group = new Claim("group", "admin", "text", "shop", "head office") { Properties = { ["a"] = "b" } };
        var identity = new ClaimsIdentity([new("login", "ann"), group], "cookie", "login", "group") { Actor = new("robot") };

        Check(new One<ClaimsIdentity>(identity), message =>
        {
            var copy = message.Value;
            var claim = copy.FindFirst("group")!;
            Assert.Equal(("ann", "cookie", "robot"), (copy.Name, copy.AuthenticationType, copy.Actor!.AuthenticationType));
            Assert.Equal(("shop", "head office", "b"), (claim.Issuer, claim.OriginalIssuer, claim.Properties["a"]));
            Assert.Same(copy, claim.Subject);
        });
    }

    [Fact]
    public void Slices_texts_and_priority_queues_have_their_content()
    {
        byte[] bytes = [1, 2, 3, 4];
        const string Date = "2027-01-02T03:04:05Z";

        CheckValue(bytes.AsMemory(1, 2), copy => Assert.Equal([2, 3], copy.ToArray()));
        CheckValue(new ArraySegment<byte>(bytes, 2, 1), copy => Assert.Equal([3], copy.ToArray()));
        CheckValue(System.Text.Json.JsonElement.Parse("[1]"), copy => Assert.Equal("[1]", copy.GetRawText()));
        CheckValue(new StringBuilder(Date), copy => Assert.Equal(Date, copy.ToString()));
        CheckValue(new PriorityQueue<string, int>([("a", 2), ("b", 1)]), copy => Assert.Equal("b", copy.Dequeue()));
        CheckValue(
            new NameValueCollection { { "a", "b" }, { "a", "c" }, { "d", null } },
            copy => Assert.Equal(("b,c", 2), (copy["a"], copy.Count)));
    }

    [Fact]
    public void Collections_whose_type_nobody_can_name_arrive_as_ordinary_ones_also_at_Akka()
    {
        var counts = new Dictionary<string, int> { ["a"] = 1, ["b"] = 2 };
        IReadOnlyList<int> expression = [1, 2];

        foreach (var numbers in (IEnumerable<int>[])[expression, counts.Values, counts.Select(pair => pair.Value)])
        {
            var bytes = BytesOf(Uncompiled, new One<IEnumerable<int>>(numbers));

            Assert.Equal([1, 2], ((One<IEnumerable<int>>)Uncompiled.FromBinary(bytes, null!)).Value);
            Assert.Equal([1, 2], ((One<IEnumerable<int>>)Akkas.FromBinary(bytes, null!)).Value);
        }
        CheckValue<IReadOnlyDictionary<string, int>>(counts.ToFrozenDictionary(), copy => Assert.Equal(counts, copy));
    }

    [Fact]
    public void Content_that_cannot_be_written_or_read_does_not_cost_a_message_that_Akka_delivers()
    {
        var json = Create(usesBeforeCompiling: 0);
        json.Settings.SerializationBinder = new NoArrays();

        Assert.Equal(5, Copy(json, new Two<Memory<int>, int>(new([1]), 5)).Second);
        Check(new Two<Memory<Throwing>, int>(new([new()]), 5), copy => Assert.Equal(5, copy.Second));
    }

    [Fact]
    public void A_part_of_an_exception_that_the_receiver_cannot_create_is_left_out() =>
        CheckValue(new ValuedException(Slug.Of("a")), copy => Assert.Equal("Invalid", copy.Message));

    [Fact]
    public void Bits_bytes_and_lookups_arrive()
    {
        CheckValue(new BitArray([true, false, true]), copy => Assert.Equal([true, false, true], copy.Cast<bool>()));
        CheckValue(Akka.IO.ByteString.FromString("ab"), copy => Assert.Equal("ab", copy.ToString()));
        CheckValue(Google.Protobuf.ByteString.CopyFromUtf8("ab"), copy => Assert.Equal("ab", copy.ToStringUtf8()));
        CheckValue(Enumerable.Range(1, 3).ToLookup(number => number % 2), copy => Assert.Equal([1, 3], copy[1]));
    }

    [Fact]
    public void A_success_arrives() => CheckValue(new Try<int>(0), copy => Assert.Equal(0, copy.Get()));

    [Fact]
    public void A_failure_arrives_with_any_exception()
    {
        Exception[] causes =
        [
            new TimeoutException("a"), new AskTimeoutException("a"), new ArgumentException("a", "b"), new UsualException("a"),
            new PrefixedException("a"), new DescribingException(new("a", 1, 2)), new MarkedException(5), new CodedException(5, 6),
            new AggregateException(new UsualException("a"), new MarkedException(5)),
        ];

        foreach (var cause in causes.Select(Thrown))
        {
            CheckValue(new Status.Failure(cause, "b"), copy => Assert.Equal((Text(cause), "b"), (Text(copy.Cause), copy.State)));
            CheckValue(new Try<int>(cause), copy => Assert.Equal(Text(cause), Text(copy.Failure.Value)));
        }

        static string Text(Exception e) => $"{e.GetType()} {e.Message} {e.StackTrace} {e.Data["a"]} {e.InnerException?.Message}";
    }

    [Fact]
    public void An_exception_that_does_not_write_its_fields_keeps_its_properties() =>
        CheckValue(new MarkedException(5), copy => Assert.Equal(5, copy.Code));

    [Fact]
    public void An_exception_sends_nothing_that_the_application_keeps_out_of_JSON()
    {
        Exception[] causes = [new ChoosingException { Token = Secret }, new HidingException { Token = Secret, Card = Secret }];

        foreach (var (json, cause) in Both.SelectMany(json => causes.Select(cause => (json, cause))))
        {
            Assert.DoesNotContain(Secret, Encoding.UTF8.GetString(BytesOf(json, cause)), StringComparison.Ordinal);
            Assert.DoesNotContain(Secret, Encoding.UTF8.GetString(json.TryWriteCause(cause) ?? []), StringComparison.Ordinal);
        }
    }

    [Fact]
    public void A_cause_that_describes_itself_arrives_with_all_its_fields_or_as_with_Akka()
    {
        Assert.Null(CopyOf(new CountingException(3)));
        Assert.Null(CopyOf(new InvalidOperationException("a", new CountingException(3)))!.InnerException);
        Assert.Equal("a, b at ", CopyOf(new ListingException(["a", "b"], place: null))!.Message);

        Exception? CopyOf(Exception cause) => Compiled.TryReadCause(Compiled.TryWriteCause(cause)!);
    }

    [Fact]
    public void A_failed_request_over_HTTP_keeps_its_status() => CheckValue(
        new HttpRequestException("a", inner: null, System.Net.HttpStatusCode.NotFound),
        copy => Assert.Equal(System.Net.HttpStatusCode.NotFound, copy.StatusCode));

    [Fact]
    public void Dictionaries_with_compound_keys_arrive()
    {
        var byTuple = new Dictionary<(int, string), Options> { [(0, "a")] = new() { SendsMail = false } };
        var byStruct = new Dictionary<Attempts, int> { [new() { Limit = 0 }] = 1, [new()] = 2 }.ToImmutableDictionary();

        CheckValue(byTuple, copy => Assert.Equal(ObjectText.Of(byTuple), ObjectText.Of(copy)));
        CheckValue(byStruct, copy => Assert.Equal(byStruct, copy));
        CheckAllFields(new Two<object, object>(byTuple, byTuple));
    }

    private static Exception Thrown(Exception exception)
    {
        exception.Data["a"] = "b";
        return Record.Exception(void () => throw exception);
    }

    private void CheckValue<T>(T value, Action<T> check)
        where T : notnull
    {
        Check(new One<T>(value), copy => check(copy.Value));
        Check(new One<object>(value), copy => check((T)copy.Value));
    }

    public sealed class UsualException : Exception
    {
        public UsualException()
        {
        }

        public UsualException(string message)
            : base(message, new IOException("inner"))
        {
        }
    }

    [DataContract]
    public sealed class ChoosingException : Exception
    {
        public string? Token { get; set; }
    }

    public sealed class HidingException : Exception
    {
        public string? Token { get; set; }

        [JsonConverter(typeof(Masking))]
        public string? Card { get; set; }

        public bool ShouldSerializeToken() => Token is null;
    }

    public sealed class Masking : JsonConverter<string>
    {
        public override void WriteJson(JsonWriter writer, string? value, JsonSerializer serializer) => writer.WriteValue("***");

        public override string? ReadJson(
            JsonReader reader, Type objectType, string? existingValue, bool hasExistingValue, JsonSerializer serializer) =>
            (string?)reader.Value;
    }

    public sealed class CountingException(int count) : Exception
    {
        public override string Message => $"{count} errors";
    }

    public sealed class ListingException(List<string> errors, string? place) : Exception
    {
        public List<string> Errors => errors;

        public string? Place => place;

        public override string Message => $"{string.Join(", ", errors)} at {place}";
    }

    public sealed class PrefixedException(string message) : Exception($"Failed: {message}");

    public sealed class DescribingException(Line line) : Exception($"{line.Article} is sold out");

    [Serializable]
    public sealed class MarkedException(int code) : Exception("Failed")
    {
        public int Code => code;
    }

    public sealed class CodedException : Exception
    {
        public CodedException(int code)
            : this(code, 0)
        {
        }

        public CodedException(int code, int line)
            : base($"Code {code} in line {line}")
        {
        }
    }

    public sealed class Slug
    {
        private Slug(string title) => Text = title.Trim().Replace(' ', '-');

        public string Text { get; }

        public static Slug Of(string title) => new(title);
    }

    [Serializable]
    public sealed class ValuedException(Slug slug) : Exception("Invalid")
    {
        [Obsolete("As in .NET.")]
        public override void GetObjectData(SerializationInfo info, StreamingContext context)
        {
            base.GetObjectData(info, context);
            info.AddValue("Slug", slug);
        }
    }

    public sealed class Throwing
    {
        public int Size => throw new InvalidOperationException($"{this}");
    }

    private sealed class NoArrays : DefaultSerializationBinder
    {
        public override Type BindToType(string? assemblyName, string typeName) =>
            typeName is [.., '[', ']'] ? throw new NotSupportedException() : base.BindToType(assemblyName, typeName);
    }
}
