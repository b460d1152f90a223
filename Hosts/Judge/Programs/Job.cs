using System.Text;
using Akka.Serialization;

namespace ActorUdp.Judge.Programs;

/// <summary>A piece of work that the <see cref="Jobs"/> follows. Jobs with the same key must begin in order.</summary>
/// <param name="Key">The ID of its entity, if it has one. The last character names the shard.</param>
/// <param name="Number">Unique within a run.</param>
internal sealed record Job(string Key, int Number)
{
    /// <summary>Makes it a large message.</summary>
    public byte[] Document { get; init; } = [];
}

/// <summary>Each new actor system would spend more time on preparing JSON than on a whole run.</summary>
internal sealed class JobSerializer(ExtendedActorSystem system) : Serializer(system)
{
    public const string Settings = """
        akka.actor {
          serializers.job = "ActorUdp.Judge.Programs.JobSerializer, ActorUdp.Judge"
          serialization-bindings { "ActorUdp.Judge.Programs.Job, ActorUdp.Judge" = job }
        }
        """;

    public override int Identifier => 4711;

    public override bool IncludeManifest => false;

    public override byte[] ToBinary(object obj)
    {
        var job = (Job)obj;
        return [.. BitConverter.GetBytes(job.Number), .. Encoding.UTF8.GetBytes(job.Key), .. job.Document];
    }

    // A document only has zeros, and a key has none.
    public override object FromBinary(byte[] bytes, Type type)
    {
        var rest = bytes.AsSpan(sizeof(int));
        var firstZero = rest.IndexOf((byte)0);
        var keyLength = firstZero < 0 ? rest.Length : firstZero;
        return new Job(Encoding.UTF8.GetString(rest[..keyLength]), BitConverter.ToInt32(bytes))
        {
            Document = firstZero < 0 ? [] : rest[keyLength..].ToArray(),
        };
    }
}
