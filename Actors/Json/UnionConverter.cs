using Newtonsoft.Json.Converters;

namespace ActorUdp.Json;

/// <summary>
/// Converts F# unions. Newtonsoft asks each converter for each value of a message, and this one would read the attributes of the
/// value's type each time: a third of the time for a message.
/// </summary>
internal sealed class UnionConverter : DiscriminatedUnionConverter
{
    // Newtonsoft keeps the same types as long.
    private readonly ConcurrentDictionary<Type, bool> _unions = new();

    public override bool CanConvert(Type objectType) =>
        _unions.TryGetValue(objectType, out var isUnion) ? isUnion : _unions.GetOrAdd(objectType, base.CanConvert(objectType));
}
