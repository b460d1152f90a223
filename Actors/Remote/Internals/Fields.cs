using System.Collections.Concurrent;
using System.Reflection;

namespace ActorUdp.Remote.Internals;

/// <summary>Reads non-public fields for ActorUdp.TestKit, which compiles this file, too. Thread-safe.</summary>
internal static class Fields
{
    private static readonly ConcurrentDictionary<(Type Type, string Name), FieldInfo?> _known = [];

    /// <summary>Returns null if the object has no such field.</summary>
    public static object? Read(object? owner, string name) => owner is null
        ? null
        : _known.GetOrAdd((owner.GetType(), name), static key => Find(key.Type, key.Name))?.GetValue(owner);

    /// <summary>The values of an object's fields whose names begin with a prefix.</summary>
    public static IEnumerable<object?> All(object? owner, string prefix = "") => (owner?.GetType().GetFields(AkkaEntry.Any) ?? [])
        .Where(field => field.Name.StartsWith(prefix, StringComparison.Ordinal))
        .Select(field => field.GetValue(owner));

    public static FieldInfo? Find(Type? type, string name) =>
        type is null ? null : type.GetField(name, AkkaEntry.Any) ?? Find(type.BaseType, name);
}
