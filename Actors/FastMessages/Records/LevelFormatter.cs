using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>Counts a list, an array or a tuple as a level of the message. MessagePack only does that when it reads.</summary>
/// <typeparam name="T">A type whose items may contain further values.</typeparam>
/// <param name="inner">Writes and reads the content.</param>
internal sealed class LevelFormatter<T>(IMessagePackFormatter<T> inner) : IMessagePackFormatter<T>
{
    /// <inheritdoc/>
    public void Serialize(ref MessagePackWriter writer, T value, MessagePackSerializerOptions options)
    {
        var state = (RecordOptions)options;
        if (value is null)
        {
            writer.WriteNil();
        }
        else if (state.TryDescend(ref writer, typeof(T).IsValueType ? null : value))
        {
            inner.Serialize(ref writer, value, options);
            state.Ascend();
        }
    }

    /// <inheritdoc/>
    public T Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        inner.Deserialize(ref reader, options);
}
