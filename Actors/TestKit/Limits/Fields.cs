using System.Collections.Concurrent;
using System.Reflection;

namespace ActorUdp.TestKit.Limits;

/// <summary>Reads the fields of .NET's timers and tasks. Thread-safe.</summary>
internal static class Fields
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ConcurrentDictionary<(Type Type, string Name), FieldInfo?> _known = [];

    /// <summary>Returns null if the object has no such field.</summary>
    public static object? Read(object? owner, string name) => owner is null
        ? null
        : _known.GetOrAdd((owner.GetType(), name), static key => Find(key.Type, key.Name))?.GetValue(owner);

    public static IEnumerable<object?> All(object? owner) =>
        owner?.GetType().GetFields(Any).Select(field => field.GetValue(owner)) ?? [];

    public static FieldInfo? Find(Type? type, string name) =>
        type is null ? null : type.GetField(name, Any) ?? Find(type.BaseType, name);
}
