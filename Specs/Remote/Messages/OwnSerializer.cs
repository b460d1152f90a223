using System.Buffers.Binary;
using Akka.Serialization;

namespace ActorUdp.Specs.Remote;

/// <summary>A message of <see cref="OwnSerializer"/>. Each byte after the two numbers depends on them.</summary>
internal sealed class Parcel(byte[] bytes)
{
    public const int MinimumSize = 2 * sizeof(int);

    public byte[] Bytes => bytes;

    public int Sender => BinaryPrimitives.ReadInt32LittleEndian(bytes);

    public int Number => BinaryPrimitives.ReadInt32LittleEndian(bytes.AsSpan(sizeof(int)));

    public bool IsIntact => !bytes.AsSpan(MinimumSize).ContainsAnyExcept((byte)(Sender + Number));

    public static Parcel Of(int number, int sender = 0, int size = 16)
    {
        var bytes = new byte[size];
        bytes.AsSpan().Fill((byte)(sender + number));
        BinaryPrimitives.WriteInt32LittleEndian(bytes, sender);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(sizeof(int)), number);
        return new(bytes);
    }
}

/// <summary>
/// Works with Akka.Remote and one other node, but isn't thread-safe. It returns the same array for all messages of one size, and
/// keeps the arrays that it reads.
/// </summary>
internal sealed class OwnSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const string Name = "own";

    public const string Settings = """
        akka.actor {
          serializers.own = "ActorUdp.Specs.Remote.OwnSerializer, ActorUdp.Specs.Remote"
          serialization-bindings { "ActorUdp.Specs.Remote.Parcel, ActorUdp.Specs.Remote" = own }
        }

        """;

    // Locked, so that a fault changes messages, and doesn't make this table loop.
    private readonly Dictionary<int, byte[]> _buffers = [];

    public override int Identifier => 90_002;

    public override string Manifest(object o) => Calls.Of(system).Writing.Run(parcel: null, () => "parcel");

    public override byte[] ToBinary(object obj) => Calls.Of(system).Writing.Run((Parcel)obj, () =>
    {
        var bytes = ((Parcel)obj).Bytes;
        lock (_buffers)
        {
            _buffers.TryAdd(bytes.Length, new byte[bytes.Length]);
            bytes.CopyTo(_buffers[bytes.Length], 0);
            return _buffers[bytes.Length];
        }
    });

    public override object FromBinary(byte[] bytes, string manifest)
    {
        var parcel = new Parcel(bytes);
        return Calls.Of(system).Reading.Run(parcel, () => parcel);
    }

    /// <summary>The calls of one node. Akka creates a serializer more than once, but this object only once.</summary>
    public sealed class Calls : IExtension
    {
        public Direction Writing { get; } = new();

        public Direction Reading { get; } = new();

        public static Calls Of(ActorSystem system) => system.WithExtension<Calls, Provider>();

        private sealed class Provider : ExtensionIdProvider<Calls>
        {
            public override Calls CreateExtension(ExtendedActorSystem system) => new();
        }
    }

    public sealed class Direction
    {
        private int _running;
        private int _overlaps;

        /// <summary>Called with each message, inside the serializer.</summary>
        public Action<Parcel> During { get; set; } = _ => { };

        public int Running => Volatile.Read(ref _running);

        /// <summary>How many calls have begun during another one.</summary>
        public int Overlaps => Volatile.Read(ref _overlaps);

        public T Run<T>(Parcel? parcel, Func<T> call)
        {
            if (Interlocked.Increment(ref _running) > 1)
                Interlocked.Increment(ref _overlaps);
            try
            {
                if (parcel is not null)
                    During(parcel);
                return call();
            }
            finally
            {
                Interlocked.Decrement(ref _running);
            }
        }
    }
}
