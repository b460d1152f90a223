using Akka.Serialization;

// Configurations name these types, so they keep this namespace.
namespace ActorUdp.Remote;

/// <summary>
/// A datagram that Akka's remoting sends; the receiver gets an array. If the node is gone, the datagram isn't reported as a dead
/// letter, because the messages inside it are.
/// </summary>
internal sealed record Datagram(byte[] Bytes) : IDeadLetterSuppression;

/// <summary>Makes Akka's remoting send the bytes of a <see cref="Datagram"/>.</summary>
internal sealed class DatagramSerializer(ExtendedActorSystem system) : Serializer(system)
{
    public static Config Configuration { get; } = ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers.actor-udp = "{{typeof(DatagramSerializer).FullName}}, ActorUdp.Remote"
          serialization-bindings { "{{typeof(Datagram).FullName}}, ActorUdp.Remote" = actor-udp }
        }
        """);

    /// <summary>Akka's own serializers have lower numbers.</summary>
    public override int Identifier => 9_000;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj) => ((Datagram)obj).Bytes;

    public override object FromBinary(byte[] bytes, Type type) => bytes;
}
