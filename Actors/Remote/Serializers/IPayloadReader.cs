namespace ActorUdp.Remote.Serializers;

/// <summary>
/// Reads the messages of a type as Akka's serializer would, but from memory that is used again afterwards. Thread-safe.
/// </summary>
internal interface IPayloadReader
{
    /// <summary>Accepts any bytes, and throws any exception if they are invalid.</summary>
    object Read(ArraySegment<byte> bytes);

    /// <summary>The same, with a copy.</summary>
    object Read(ReadOnlySpan<byte> bytes);
}
