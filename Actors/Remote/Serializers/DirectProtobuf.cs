using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using ActorUdp.Messaging;
using Akka.Remote.Serialization;
using Akka.Serialization;
using Google.Protobuf;

namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Does what Akka's <see cref="ProtobufSerializer"/> does, without its arrays and its searches for the type. Whatever fails here
/// is left to Akka, which then reports it: code from old versions of Protobuf's compiler, for example, only works with arrays.
/// Thread-safe.
/// </summary>
internal sealed class DirectProtobuf(ActorSystem system)
{
    private readonly Serialization _serialization = system.Serialization;

    // By the handles of the types, which are compared without virtual calls. Akka keeps these types loaded.
    private readonly ConcurrentDictionary<nint, KnownType> _types = new();

    /// <summary>Reads a message with the result of <see cref="ParserOf"/>.</summary>
    public static bool TryRead(MessageParser parser, ReadOnlySpan<byte> payload, [NotNullWhen(true)] out object? message)
    {
        try
        {
            message = parser.ParseFrom(payload);
            return true;
        }
        catch (Exception)
        {
            message = null;
            return false;
        }
    }

    /// <summary>Writes a message, if the serializer that Akka has chosen for it would, and if it fits.</summary>
    /// <returns>Its encoded type; null if it isn't written.</returns>
    public EnvelopePart? TryWrite(IBufferMessage message, Serializer? serializer, Span<byte> target, out int length)
    {
        length = 0;
        if (serializer?.GetType() != typeof(ProtobufSerializer))
            return null;
        var type = message.GetType();
        KnownType? known = null;
        try
        {
            if (!_types.TryGetValue(type.TypeHandle.Value, out known))
            {
                _types[type.TypeHandle.Value] = known = new(
                    TypePart.Of(serializer.Identifier, Serialization.ManifestFor(serializer, message)));
            }
            if (!known.Attempts.MayTry() || (length = message.CalculateSize()) > target.Length)
                return null;
            message.WriteTo(target[..length]);
            known.Attempts.OnResult(isSuccess: true);
            return known.Encoded;
        }
        catch (Exception)
        {
            known?.Attempts.OnResult(isSuccess: false);
            return null;
        }
    }

    /// <summary>Returns the parser for further messages like one that Akka has read; null if only Akka can read them.</summary>
    public MessageParser? ParserOf(IBufferMessage message, int serializerId)
    {
        try
        {
            var serializer = _serialization.FindSerializerFor(message);
            return serializer.GetType() == typeof(ProtobufSerializer) && serializer.Identifier == serializerId
                ? message.Descriptor.Parser
                : null;
        }
        catch (SerializationException)
        {
            return null;
        }
    }

    private sealed class KnownType(EnvelopePart encoded)
    {
        public Backoff Attempts;

        public EnvelopePart Encoded => encoded;
    }
}
