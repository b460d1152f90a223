using System.Text.Json;
using ActorUdp.Remote;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Passes messages through the JSON for nodes and journals, with Newtonsoft and with compiled code.</summary>
public abstract class CopyingSpec(DefaultFormatSpec.Shared shared) : IClassFixture<DefaultFormatSpec.Shared>
{
    private protected SerializerPair Serializers => shared.Serializers;

    protected Serializer Akkas => Serializers.Akkas;

    private protected AkkaJsonSerializer Uncompiled => field ??= Create(usesBeforeCompiling: int.MaxValue);

    private protected AkkaJsonSerializer Compiled => (AkkaJsonSerializer)Serializers.Ours;

    private protected AkkaJsonSerializer[] Both => [Uncompiled, Compiled];

    private protected static byte[] BytesOf(AkkaJsonSerializer json, object message)
    {
        using var text = json.Write(message);
        return text.ToArray();
    }

    private protected static T Copy<T>(AkkaJsonSerializer json, T message)
        where T : notnull => (T)json.FromBinary(BytesOf(json, message), null!);

    /// <summary>Describes what a serializer reads; null: it fails.</summary>
    protected static string? TryRead(Serializer serializer, byte[] bytes)
    {
        try
        {
            return ObjectText.Of(serializer.FromBinary(bytes, null!));
        }
        catch (Exception)
        {
            return null;
        }
    }

    private protected AkkaJsonSerializer Create(int usesBeforeCompiling) =>
        new(Serializers.System, NewtonSoftJsonSerializerSettings.Default, usesBeforeCompiling, compilesAtOnce: true);

    /// <summary>Checks the copy. The bytes must also be valid JSON, which Akka reads if it can read its own.</summary>
    protected void Check<T>(T message, Action<T> check)
        where T : notnull
    {
        foreach (var json in Both)
        {
            var bytes = BytesOf(json, message);

            check((T)json.FromBinary(bytes, null!));
            JsonElement.Parse(bytes);
            Assert.True(TryRead(Akkas, bytes) is not null || ByAkkaAlone(message) is null, "Akka can only read its own bytes.");
        }
    }

    protected void CheckAllFields(object message) =>
        Check(message, copy => Assert.Equal(ObjectText.Of(message), ObjectText.Of(copy)));

    /// <summary>The copy must be the one that Akka alone delivers.</summary>
    protected void CheckLikeAkka(object message) =>
        Assert.All(Both, json => Assert.Equal(ByAkkaAlone(message), TryRead(json, BytesOf(json, message))));

    /// <summary>Describes what Akka alone delivers; null: nothing.</summary>
    protected string? ByAkkaAlone(object message)
    {
        try
        {
            return TryRead(Akkas, Akkas.ToBinary(message));
        }
        catch (Newtonsoft.Json.JsonException)
        {
            return null;
        }
    }
}
