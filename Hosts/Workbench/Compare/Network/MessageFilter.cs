using System.Runtime.Serialization;
using ActorUdp.Remote;
using ActorUdp.Workbench.Bench.Records;
using Akka.Serialization;
using Shop;

namespace ActorUdp.Workbench.Compare.Network;

/// <summary>
/// Reads received messages in place of one of Akka's serializers, and refuses all that the comparison doesn't send. Otherwise,
/// another machine could name any type, and Akka would create it. Accepted messages go to Akka's serializer, so they take as long
/// as in an application.
/// </summary>
internal sealed class MessageFilter : SerializerWithStringManifest
{
    // Such a message may contain another one, so this also limits their depth.
    private const int MaximumLookup = 1_024;

    // Those of the filters in Create.
    private static readonly int[] _identifiers = [0, 1, 2, 3, 4, 6, 16, 17, 22, 9_000];

    private readonly Lazy<Serializer> _original;
    private readonly Func<byte[], string, bool> _accepts;

    /// <param name="system">The actor system.</param>
    /// <param name="identifier">That of the serializer.</param>
    /// <param name="written">A type that the serializer writes. Null: it writes null.</param>
    /// <param name="accepts">Checks the bytes and the manifest of a message.</param>
    private MessageFilter(ExtendedActorSystem system, int identifier, Type? written, Func<byte[], string, bool> accepts)
        : base(system)
    {
        (Identifier, _accepts) = (identifier, accepts);
        _original = new(() => written is null ? new NullSerializer(system) : system.Serialization.FindSerializerForType(written));
    }

    /// <summary>Replaces all serializers for reading. No type is bound to a filter, so writing doesn't change.</summary>
    public static SerializationSetup Setup { get; } = SerializationSetup.Create(system =>
        [.. Create(system).Select(filter => SerializerDetails.Create(NameOf(filter.Identifier), filter, []))]);

    /// <summary>Lets ActorUdp call the filters in parallel, as it calls the serializers that they replace.</summary>
    public static string Settings { get; } =
        $"actor-udp.thread-safe-serializers = [{string.Join(", ", _identifiers.Select(NameOf))}]";

    public override int Identifier { get; }

    public override object FromBinary(byte[] bytes, string manifest) =>
        !_accepts(bytes, manifest ?? "") ? throw new SerializationException("compare doesn't send this message")
        : _original.Value is SerializerWithStringManifest named ? named.FromBinary(bytes, manifest)
        : _original.Value.FromBinary(bytes, type: null);

    public override string Manifest(object o) => throw new NotSupportedException("A filter only reads.");

    public override byte[] ToBinary(object obj) => throw new NotSupportedException("A filter only reads.");

    private static string NameOf(int identifier) => $"filter-{identifier}";

    private static MessageFilter[] Create(ExtendedActorSystem system)
    {
        object[] orders = [Order.Create(OrderNumber.Of(0)), Order.Create(OrderNumber.Of(0, isLast: true))];
        var json = new Lazy<byte[][]>(() => [.. orders.Select(system.Serialization.Serialize)]);
        var text = new Lazy<string>(() => Serialization.ManifestFor(system.Serialization.FindSerializerFor(""), ""));
        return
        [
            new(system, 0, null, (_, _) => true),
            new(system, 1, typeof(Order), (bytes, _) => IsOneOf(json.Value, bytes)),
            new(system, 4, typeof(byte[]), (_, _) => true),
            new(system, 6, typeof(ActorSelectionMessage), (bytes, _) => bytes.Length <= MaximumLookup),
            new(system, 16, typeof(Identify), (bytes, manifest) => manifest is "ID" or "AID" && bytes.Length <= MaximumLookup),
            new(system, 17, typeof(string), (_, manifest) => manifest == text.Value),
            new(system, new DatagramSerializer(system).Identifier, typeof(byte[]), (_, _) => true),

            // Protocol Buffers, remote deployment, and system messages.
            .. ((int[])[2, 3, 22]).Select(id => new MessageFilter(system, id, typeof(object), (_, _) => false)),
        ];
    }

    private static bool IsOneOf(byte[][] known, ReadOnlySpan<byte> bytes) =>
        bytes.SequenceEqual(known[0]) || bytes.SequenceEqual(known[1]);
}
