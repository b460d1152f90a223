using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Text;
using ActorUdp.Messaging;

namespace ActorUdp.Remote.Serializers;

/// <summary>The encoded types of messages: the serializer's ID and its manifest. The format is frozen. Thread-safe.</summary>
internal static class TypePart
{
    // A serializer may make a new manifest for each message.
    private const int Maximum = 4_096;

    private static readonly ConcurrentDictionary<(int, string), EnvelopePart> _known = new();

    [ThreadStatic]
    private static (int Serializer, string? Manifest, EnvelopePart? Part) _last;

    public static EnvelopePart Of(int serializer, string manifest)
    {
        (var lastSerializer, var lastManifest, var part) = _last;
        if (lastSerializer == serializer && lastManifest == manifest)
            return part!;
        if (!_known.TryGetValue((serializer, manifest), out part))
        {
            var bytes = new byte[sizeof(int) + Encoding.UTF8.GetByteCount(manifest)];
            BinaryPrimitives.WriteInt32LittleEndian(bytes, serializer);
            Encoding.UTF8.GetBytes(manifest, bytes.AsSpan(sizeof(int)));
            part = new EnvelopePart(bytes, PartKind.Lasting);
            if (_known.Count < Maximum)
                part = _known.GetOrAdd((serializer, manifest), part);
        }
        _last = (serializer, manifest, part);
        return part;
    }
}
