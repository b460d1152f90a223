using ActorUdp.Remote;
using Akka.Serialization;
using Newtonsoft.Json;

namespace ActorUdp.Specs.Remote.Json;

/// <summary>Passes messages through the JSON for other nodes, with Newtonsoft and with compiled code.</summary>
public abstract class CopyingSpec(DefaultFormatSpec.Shared shared) : IClassFixture<DefaultFormatSpec.Shared>
{
    protected Serializer Akkas => shared.Serializers.Akkas;

    private protected AkkaJsonSerializer Uncompiled =>
        new(shared.Serializers.System, NewtonSoftJsonSerializerSettings.Default, int.MaxValue, compilesAtOnce: true);

    private protected AkkaJsonSerializer[] Both => [Uncompiled, (AkkaJsonSerializer)shared.Serializers.Ours];

    protected void Check<T>(T message, Action<T> check)
        where T : notnull
    {
        foreach (var json in Both)
            check((T)json.FromBinary(json.ToCorrectedBinary(message), null!));
    }

    protected void CheckAllFields(object message) =>
        Check(message, copy => Assert.Equal(ObjectText.Of(message), ObjectText.Of(copy)));

    /// <summary>Only the receiver refuses it, so nodes with Akka's reader get it as before.</summary>
    protected void CheckRefused(object message, string member)
    {
        foreach (var json in Both)
        {
            var bytes = json.ToCorrectedBinary(message);
            var refusal = Assert.Throws<JsonSerializationException>(() => json.FromBinary(bytes, null!));

            Assert.Contains($"{member} would arrive", refusal.Message, StringComparison.Ordinal);
            Assert.IsType(message.GetType(), Akkas.FromBinary(bytes, null!));
        }
    }
}
