using Akka.Serialization;

namespace ActorUdp.TestKit.Persistence;

/// <summary>What one plugin has stored for one persistence ID.</summary>
internal sealed class Table
{
    public List<StoredEvent> Events { get; } = [];

    /// <summary>It stays when events are deleted.</summary>
    public long HighestSequenceNr { get; set; }

    public List<StoredSnapshot> Snapshots { get; } = [];
}

internal sealed record StoredEvent(long SequenceNr, Payload Payload, string Manifest, string Writer, long Timestamp)
{
    public required string[] Tags { get; init; }

    /// <summary>Its place among all events of the database, from 1.</summary>
    public long Offset { get; init; }
}

internal sealed record StoredSnapshot(long SequenceNr, DateTime Timestamp, Payload Payload);

/// <summary>A serialized object. Only the bytes are kept, so that nodes and tests notice faults of serializers.</summary>
/// <param name="Writer">The system that has serialized it. Its serializers also work after it has ended.</param>
/// <param name="Bytes">The serialized form.</param>
/// <param name="Serializer">The serializer's ID.</param>
/// <param name="Manifest">The serializer's name for the type.</param>
internal sealed record Payload(ExtendedActorSystem Writer, byte[] Bytes, int Serializer, string Manifest)
{
    /// <param name="value">The object.</param>
    /// <param name="system">Has the serializers.</param>
    /// <param name="fallback">The name of the serializer for types without a binding. Null: Akka's default.</param>
    public static Payload Of(object value, ExtendedActorSystem system, string? fallback)
    {
        var serializer = system.Serialization.FindSerializerFor(value, fallback);
        var bytes = Serialization.WithTransport(system, value, serializer.ToBinary);
        return new(system, bytes, serializer.Identifier, Serialization.ManifestFor(serializer, value));
    }

    public object Read(ExtendedActorSystem system) => system.Serialization.Deserialize(Bytes, Serializer, Manifest);
}
