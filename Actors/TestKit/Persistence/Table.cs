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

internal sealed record StoredEvent(long SequenceNr, Payload Payload, string Manifest, string Writer, long Timestamp);

internal sealed record StoredSnapshot(long SequenceNr, DateTime Timestamp, Payload Payload);

/// <summary>A serialized object. Nodes only read the bytes, so they notice faults of their serializers.</summary>
internal sealed record Payload(object Original, byte[] Bytes, int Serializer, string Manifest)
{
    public static Payload Of(object value, ExtendedActorSystem system)
    {
        var serializer = system.Serialization.FindSerializerFor(value);
        var bytes = system.Serialization.Serialize(value);
        return new(value, bytes, serializer.Identifier, Serialization.ManifestFor(serializer, value));
    }

    public object Read(ExtendedActorSystem system) => system.Serialization.Deserialize(Bytes, Serializer, Manifest);
}
