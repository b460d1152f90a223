using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// The formatter of .NET's types from which others can derive, such as <see cref="List{T}"/>. A derived object would arrive
/// without its type and its members, and its converter wouldn't run.
/// </summary>
/// <typeparam name="T">The declared type.</typeparam>
/// <param name="inner">Writes and reads objects of exactly that type.</param>
internal sealed class ExactFormatter<T>(IMessagePackFormatter<T> inner) : IMessagePackFormatter<T>
{
    private readonly Type _type = typeof(T);

    /// <inheritdoc/>
    public void Serialize(ref MessagePackWriter writer, T value, MessagePackSerializerOptions options)
    {
        if (value is null || value.GetType() == _type)
        {
            inner.Serialize(ref writer, value, options);
            return;
        }
        ((RecordOptions)options).Fail(value, $"contains {value.GetType()} where {_type} is declared");
        writer.WriteNil();
    }

    /// <inheritdoc/>
    public T Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        inner.Deserialize(ref reader, options);
}
