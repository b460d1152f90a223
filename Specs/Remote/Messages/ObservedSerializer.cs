using System.Globalization;
using System.Text;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote;

/// <summary>A message that <see cref="ObservedSerializer"/> serializes.</summary>
internal sealed record Numbered(string Entity, int Number);

/// <summary>Lets a spec decide how long deserialization takes, and whether it succeeds.</summary>
internal sealed class ObservedSerializer(ExtendedActorSystem system) : Serializer(system)
{
    public const int Id = 90_001;

    public const string Settings = """
        akka.actor {
          serializers.observed = "ActorUdp.Specs.Remote.ObservedSerializer, ActorUdp.Specs.Remote"
          serialization-bindings { "ActorUdp.Specs.Remote.Numbered, ActorUdp.Specs.Remote" = observed }
        }
        """;

    /// <summary>For specs about calls in parallel.</summary>
    public const string ParallelSettings = $"{Settings}\nactor-udp.thread-safe-serializers = [observed]";

    public override int Identifier => Id;

    public override bool IncludeManifest => false;

    public static byte[] Serialize(Numbered message) => Encoding.UTF8.GetBytes($"{message.Number} {message.Entity}");

    public override byte[] ToBinary(object obj)
    {
        Observer.Of(system).Serializing((Numbered)obj);
        return Serialize((Numbered)obj);
    }

    public override object FromBinary(byte[] bytes, Type type)
    {
        var parts = Encoding.UTF8.GetString(bytes).Split(' ');
        var message = new Numbered(parts[1], int.Parse(parts[0], CultureInfo.InvariantCulture));
        Observer.Of(system).Deserializing(message);
        return message;
    }

    /// <summary>
    /// What a spec does while a node deserializes. Akka creates a serializer more than once, but this object only once.
    /// </summary>
    public sealed class Observer : IExtension
    {
        /// <summary>Called with each message, on the thread that deserializes it.</summary>
        public Action<Numbered> Deserializing { get; set; } = _ => { };

        /// <summary>Called with each message, on the thread that serializes it.</summary>
        public Action<Numbered> Serializing { get; set; } = _ => { };

        public static Observer Of(ActorSystem system) => system.WithExtension<Observer, Provider>();

        private sealed class Provider : ExtensionIdProvider<Observer>
        {
            public override Observer CreateExtension(ExtendedActorSystem system) => new();
        }
    }
}
