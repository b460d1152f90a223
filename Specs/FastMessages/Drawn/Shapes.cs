using System.Runtime.Serialization;
using Akka.Util;
using MemoryPack;
using Newtonsoft.Json;

// The methods Draw are found by their name, and belong to each constructed type.
#pragma warning disable CA1000

namespace ActorUdp.Specs.FastMessages.Drawn;

/// <summary>A message that can become MessagePack.</summary>
public sealed record Envelope<T>(T Content)
{
    public static Envelope<T> Draw(Drawing draw) => new(draw.Next<T>());
}

/// <summary>A message that can become MemoryPack.</summary>
[MemoryPackable]
public sealed partial record PackedEnvelope<T>(T Content)
{
    public static PackedEnvelope<T> Draw(Drawing draw) => new(draw.Next<T>());
}

public enum Level : byte
{
    Low,
    High,
    Secret,
}

[JsonConverter(typeof(GradeMask))]
public enum Grade
{
    Low,
    High,
    Secret,
}

[MemoryPackable]
public sealed partial record Card(string Number)
{
    public static Card? Draw(Drawing draw) => draw.OneOf(null, new Card("5500 0004"), new Card("5500 0012"));
}

[MemoryPackable]
[MemoryPackUnion(0, typeof(Cat))]
[MemoryPackUnion(1, typeof(Dog))]
public partial interface IPet
{
    static IPet? Draw(Drawing draw) => draw.OneOf<IPet?>(null, new Cat(draw.Next<long>()), new Dog(draw.Next<Card>()));
}

[MemoryPackable]
public sealed partial record Cat(long Number) : IPet;

[MemoryPackable]
public sealed partial record Dog(Card? Card) : IPet;

/// <summary>MemoryPack copies the memory of such a struct, whatever its attributes say.</summary>
public struct Pin
{
    public int Length { get; set; }

    [JsonIgnore, MemoryPackIgnore]
    public int Digits { get; set; }

    public static Pin Draw(Drawing draw) => new() { Length = 4, Digits = draw.HasArrived ? 0 : 1234 };
}

[MemoryPackable]
public sealed partial record Buffers(Memory<byte> Memory, ReadOnlyMemory<byte> ReadOnly, ArraySegment<byte> Segment)
{
    public static Buffers Draw(Drawing draw) => new(Bytes(draw), Bytes(draw), Bytes(draw));

    private static byte[] Bytes(Drawing draw) => draw.OneOf<byte[]>([7], [1, 2, 200]);
}

/// <summary>Has a serializer of its own, which Akka only uses for whole messages.</summary>
[MemoryPackable]
public sealed partial record Bound(long Number)
{
    public static Bound Draw(Drawing draw) => new(draw.Next<long>());
}

[MemoryPackable]
[JsonObject(ItemConverterType = typeof(TextMask))]
public sealed partial record Masked(string Text)
{
    public static Masked Draw(Drawing draw) => new(draw.MaskedText);
}

public sealed class OwnList<T>(IEnumerable<T> items) : List<T>(items);

[MemoryPackable]
public sealed partial record Positional<T>(T Value, int Number)
{
    public static Positional<T>? Draw(Drawing draw) => draw.OneOf(null, new Positional<T>(draw.Next<T>(), draw.Next<int>()));
}

[MemoryPackable]
public sealed partial class Initial<T>
{
    // Most seeds draw another value than the default.
    public T Value { get; set; } = new Drawing(seed: 2, Stage.Sent).Next<T>();

    public bool IsOn { get; init; } = true;

    public string? Note { get; set; } = "initial";

    public static Initial<T> Draw(Drawing draw) =>
        new() { Value = draw.Next<T>(), IsOn = draw.Next<bool>(), Note = draw.Next<string>() };
}

/// <summary>The constructor has an initial value for its parameter, and has the last word at the receiver.</summary>
[MemoryPackable]
public sealed partial record Defaulted<T>(T Value, string? Note)
{
    public string? Note { get; init; } = Note ?? "initial";

    public static Defaulted<T> Draw(Drawing draw) =>
        draw.HasArrived ? new(draw.Next<T>(), draw.Next<string>()) : new(draw.Next<T>(), null) { Note = draw.Next<string>() };
}

[MemoryPackable]
public sealed partial class Fields<T>
{
    public T? Value;
    public int Retries = 3;

    public static Fields<T> Draw(Drawing draw) => new() { Value = draw.Next<T>(), Retries = draw.Next<int>() };
}

[MemoryPackable]
public sealed partial class PrivateSetter<T>
{
    public T? Value { get; private set; }

    public int? Limit { get; private set; } = 7;

    public static PrivateSetter<T> Draw(Drawing draw) => new() { Value = draw.Next<T>(), Limit = draw.Next<int?>() };
}

[MemoryPackable]
public sealed partial class Renamed<T>
{
    [JsonProperty("v")]
    public T? Value { get; set; }

    public static Renamed<T> Draw(Drawing draw) => new() { Value = draw.Next<T>() };
}

[MemoryPackable]
public readonly partial record struct Value<T>(T Content)
{
    public static Value<T> Draw(Drawing draw) => new(draw.Next<T>());
}

[MemoryPackable]
public partial class Base<T>
{
    public T? Value { get; set; }

    public static Base<T> Draw(Drawing draw) =>
        draw.OneOf(new Base<T> { Value = draw.Next<T>() }, new Derived<T> { Value = draw.Next<T>(), Card = draw.Next<Card>() });
}

public sealed class Derived<T> : Base<T>
{
    public Card? Card { get; set; }
}

public sealed record Any<T>(object? Value)
{
    public static Any<T> Draw(Drawing draw) => new(draw.Next(typeof(T), isDeclared: false));
}

[MemoryPackable]
public sealed partial record Ignored<T>(T Value)
{
    [JsonIgnore]
    public string Secret { get; set; } = "initial";

    public static Ignored<T> Draw(Drawing draw) => new(draw.Next<T>()) { Secret = draw.Secret };
}

[MemoryPackable]
public sealed partial record IgnoredByBoth<T>(T Value)
{
    [JsonIgnore, MemoryPackIgnore]
    public string Secret { get; set; } = "initial";

    // No format can carry it.
    [JsonIgnore, MemoryPackIgnore]
    public Memory<Action> Callbacks { get; set; }

    public static IgnoredByBoth<T> Draw(Drawing draw) => new(draw.Next<T>()) { Secret = draw.Secret };
}

[MemoryPackable]
public sealed partial record IgnoredByMemoryPack<T>(T Value)
{
    [MemoryPackIgnore]
    public int Number { get; set; } = 3;

    public static IgnoredByMemoryPack<T> Draw(Drawing draw) => new(draw.Next<T>()) { Number = draw.Next<int>() };
}

/// <summary>Counts how often an ignored member is read. The receiver wouldn't notice that it was written.</summary>
[MemoryPackable]
public sealed partial record IgnoredGetter<T>(T Value)
{
    private static int _reads;

    [JsonIgnore]
    public int Secret => Interlocked.Increment(ref _reads);

    public int Reads { get; init; }

    public static IgnoredGetter<T> Draw(Drawing draw) => new(draw.Next<T>()) { Reads = Volatile.Read(ref _reads) };
}

[MemoryPackable]
public sealed partial record PrivateState<T>(T Value)
{
    [MemoryPackInclude]
    private string _secret = "initial";

    public static PrivateState<T> Draw(Drawing draw) => new(draw.Next<T>()) { _secret = draw.Secret };
}

[MemoryPackable]
public sealed partial record PrivateGetter<T>(T Value)
{
    public string Secret { private get; set; } = "initial";

    public static PrivateGetter<T> Draw(Drawing draw) => new(draw.Next<T>()) { Secret = draw.Secret };
}

[MemoryPackable]
public sealed partial record PrivateMember<T>(T Value)
{
    [JsonProperty]
    private int Number { get; set; } = 3;

    public static PrivateMember<T> Draw(Drawing draw) => new(draw.Next<T>()) { Number = draw.Next<int>() };
}

[MemoryPackable]
[DataContract]
public sealed partial class OptIn<T>
{
    [DataMember]
    public T? Value { get; set; }

    public string Secret { get; set; } = "initial";

    public static OptIn<T> Draw(Drawing draw) => new() { Value = draw.Next<T>(), Secret = draw.Secret };
}

[MemoryPackable]
public sealed partial record Conditional<T>(T Value)
{
    public string Secret { get; set; } = "initial";

    public static Conditional<T> Draw(Drawing draw) => new(draw.Next<T>()) { Secret = draw.Secret };

    public bool ShouldSerializeSecret() => Secret.Length == 0;
}

[MemoryPackable]
public sealed partial record MaskedMember<T>(T Value, [property: JsonConverter(typeof(TextMask))] string Text)
{
    public static MaskedMember<T> Draw(Drawing draw) => new(draw.Next<T>(), draw.MaskedText);
}

[MemoryPackable]
public sealed partial record MaskedItems<T>(
    T Value, [property: JsonProperty(ItemConverterType = typeof(TextMask))] string[] Texts)
{
    public static MaskedItems<T> Draw(Drawing draw) => new(draw.Next<T>(), [draw.MaskedText]);
}

[MemoryPackable]
public sealed partial record MaskedParameter<T>(T Value, [JsonConverter(typeof(ReadingTextMask))] string Text)
{
    public static MaskedParameter<T> Draw(Drawing draw) => new(draw.Next<T>(), draw.MaskedText);
}

[MemoryPackable]
public sealed partial record Callback<T>(T Value)
{
    public bool HasArrived { get; set; }

    public static Callback<T> Draw(Drawing draw) => new(draw.Next<T>()) { HasArrived = draw.HasArrived };

    [OnDeserialized]
    private void OnDeserialized(StreamingContext context) => HasArrived = true;
}

[MemoryPackable]
public sealed partial record Surrogated<T>(T Value, string Secret) : ISurrogated
{
    // Hyperion uses surrogates, too.
    public static Surrogated<T> Draw(Drawing draw) => new(draw.Next<T>(), draw.Stage == Stage.Sent ? "secret" : "initial");

    public ISurrogate ToSurrogate(ActorSystem system) => new Surrogate<T>(Value);
}

public sealed record Surrogate<T>(T Value) : ISurrogate
{
    public ISurrogated FromSurrogate(ActorSystem system) => new Surrogated<T>(Value, "initial");
}

/// <summary>MemoryPack writes the value, but its constructor doesn't take it.</summary>
[MemoryPackable]
public sealed partial class TwoConstructors<T>
{
    [MemoryPackConstructor]
    public TwoConstructors()
    {
    }

    [JsonConstructor]
    public TwoConstructors(T value) => Value = value;

    public T? Value { get; }

    public static TwoConstructors<T> Draw(Drawing draw) => new(draw.Next<T>());
}
