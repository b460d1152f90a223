using System.Collections.Concurrent;
using Akka.Remote.Serialization;
using Akka.Serialization;

namespace ActorUdp.Remote.Serializers;

/// <summary>What is known about a class of serializers.</summary>
internal enum SerializerKind
{
    /// <summary>One of Akka or ActorUdp that calls no other serializer. It is thread-safe.</summary>
    SelfContained,

    /// <summary>Any other one of Akka. It is thread-safe itself, but may pass a part of a message to any serializer.</summary>
    Composite,

    /// <summary>All others, also subclasses of Akka's. They may use a buffer or other state for several calls.</summary>
    OfApplication,
}

/// <summary>Tells the application's serializers from those of Akka and ActorUdp. Thread-safe.</summary>
internal static class SerializerKinds
{
    private static readonly string[] _ownAssemblies = ["ActorUdp.Remote", "ActorUdp.FastMessages", "ActorUdp.Hyperion"];

    private static readonly Type[] _selfContained =
    [
        typeof(NewtonSoftJsonSerializer), typeof(ByteArraySerializer), typeof(NullSerializer), typeof(PrimitiveSerializers),
        typeof(ProtobufSerializer),
    ];

    private static readonly ConcurrentDictionary<Type, SerializerKind> _kinds = new();

    public static SerializerKind Of(Serializer serializer)
    {
        // Most messages need no lookup.
        if (serializer is AkkaJsonSerializer || serializer.GetType() == typeof(ByteArraySerializer))
            return SerializerKind.SelfContained;
        if (serializer.GetType() == typeof(ProtobufSerializer))
            return SerializerKind.SelfContained;
        return _kinds.GetOrAdd(serializer.GetType(), Examine);
    }

    private static SerializerKind Examine(Type type)
    {
        if (type == typeof(FailureSerializer))
            return SerializerKind.Composite;
        if (_ownAssemblies.Contains(type.Assembly.GetName().Name))
            return SerializerKind.SelfContained;
        if (!Makers.IsOfAkka(type))
            return SerializerKind.OfApplication;
        var isSelfContained = _selfContained.Contains(type) || type.FullName == SerializerInternals.Hyperion;
        return isSelfContained ? SerializerKind.SelfContained : SerializerKind.Composite;
    }
}
