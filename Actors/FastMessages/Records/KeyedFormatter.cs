using ActorUdp.FastMessages.Contracts;
using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// The formatter of sets and dictionaries. A comparer that the application has chosen would be lost. One that occurs twice in a
/// message arrives as one, as with Akka's default serializer.
/// </summary>
/// <typeparam name="T">The type of collection.</typeparam>
/// <param name="inner">Writes and reads the content.</param>
internal sealed class KeyedFormatter<T>(IMessagePackFormatter<T> inner) : IMessagePackFormatter<T?>
{
    private readonly ValueCheck _checkComparer = Comparers.CheckOf(typeof(T))!;

    /// <inheritdoc/>
    public void Serialize(ref MessagePackWriter writer, T? value, MessagePackSerializerOptions options)
    {
        var state = (RecordOptions)options;
        if (value is null)
        {
            writer.WriteNil();
            return;
        }
        if (_checkComparer(value) is { } problem)
            state.Fail(value, problem);
        if (state.TryEnter(ref writer, value))
        {
            inner.Serialize(ref writer, value, options);
            state.Leave(value);
        }
    }

    /// <inheritdoc/>
    public T? Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options)
    {
        var state = (RecordOptions)options;
        if (reader.NextMessagePackType == MessagePackType.Integer)
            return (T)state.Find(reader.ReadInt32());
        var value = inner.Deserialize(ref reader, options);
        if (value is not null)
            state.Remember(value);
        return value;
    }
}
