using ActorUdp.FastMessages.Contracts;
using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// The formatter of members that are declared as an interface of collections, such as <see cref="IReadOnlyList{T}"/>. The
/// collection arrives with the type that it had. Only a <see cref="RareCollection"/> may arrive as a <see cref="List{T}"/>,
/// <see cref="HashSet{T}"/> or <see cref="Dictionary{TKey, TValue}"/>.
/// </summary>
/// <typeparam name="T">The interface.</typeparam>
internal sealed class CollectionFormatter<T> : IMessagePackFormatter<T?>
{
    // Their positions are in messages.
    private readonly Type?[] _types = RecordSchema.CollectionsOf(typeof(T));
    private readonly IObjectFormatter?[] _formatters;

    public CollectionFormatter() =>
        _formatters = [.. _types.Select(type =>
            type is null ? null : (IObjectFormatter)Activator.CreateInstance(typeof(ObjectFormatter<>).MakeGenericType(type))!)];

    /// <inheritdoc/>
    public void Serialize(ref MessagePackWriter writer, T? value, MessagePackSerializerOptions options)
    {
        if (value is null)
        {
            writer.WriteNil();
            return;
        }
        object collection = value;
        var position = Array.IndexOf(_types, value.GetType());
        if (position < 0)
        {
            var state = (RecordOptions)options;
            if (RareCollection.FindChange(value, state.Formats?.Json) is { } problem)
            {
                state.Fail(value, problem);
                writer.WriteNil();
                return;
            }
            position = Array.FindIndex(_types, type => type is not null);
            collection = Activator.CreateInstance(_types[position]!, value)!;
        }
        writer.WriteArrayHeader(2);
        writer.Write(position);
        _formatters[position]!.Write(ref writer, collection, options);
    }

    /// <inheritdoc/>
    public T? Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options)
    {
        if (reader.TryReadNil())
            return default;
        return reader.ReadArrayHeader() == 2 && _formatters[reader.ReadInt32()] is { } formatter
            ? (T?)formatter.Read(ref reader, options)
            : throw new MessagePackSerializationException("unknown type of collection");
    }
}

/// <summary>A formatter for objects whose type is only known at run time.</summary>
internal interface IObjectFormatter
{
    void Write(ref MessagePackWriter writer, object value, MessagePackSerializerOptions options);

    object? Read(ref MessagePackReader reader, MessagePackSerializerOptions options);
}

/// <inheritdoc/>
/// <typeparam name="T">The type.</typeparam>
internal sealed class ObjectFormatter<T> : IObjectFormatter
{
    private readonly IMessagePackFormatter<T> _formatter = RecordResolver.Instance.GetFormatter<T>()!;

    public void Write(ref MessagePackWriter writer, object value, MessagePackSerializerOptions options) =>
        _formatter.Serialize(ref writer, (T)value, options);

    public object? Read(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        _formatter.Deserialize(ref reader, options);
}
