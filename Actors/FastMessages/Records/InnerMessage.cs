using ActorUdp.Remote.Settings;
using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// An object whose type isn't that of its member. Its format precedes it: the manifest, or if the message already contains that,
/// its position among all of them.
/// </summary>
internal static class InnerMessage
{
    public static void Write(ref MessagePackWriter writer, object value, Type declared, MessagePackSerializerOptions options)
    {
        var state = (RecordOptions)options;
        var type = value is IActorRef ? typeof(IActorRef) : value.GetType();
        var format = state.Problem is null ? state.Formats?.FormatOfPart(type) : null;
        if (format is null)
        {
            state.Fail(
                value,
                $"contains {type} where {declared} is declared, and {MessageSelection.Key} doesn't select that type, "
                    + "or it doesn't fit itself");
            writer.WriteNil();
            return;
        }
        if (format.IsUnnamedInJson && !SimpleTypes.KeepsTypeAsObject(value))
        {
            state.Fail(value, $"contains a {type} where {declared} is declared, which JSON delivers with another type");
            writer.WriteNil();
            return;
        }

        // A struct has no other identity than its box.
        if (!state.TryDescend(ref writer, type.IsValueType ? value : null))
            return;
        writer.WriteArrayHeader(2);
        var known = state.Parts.Count - 1;
        while (known >= 0 && !ReferenceEquals(state.Parts[known], format))
            known--;
        if (known >= 0)
        {
            writer.Write(known);
        }
        else
        {
            state.Parts.Add(format);
            writer.WriteString(format.EncodedManifest);
        }
        format.Write(ref writer, value, options);
        state.Ascend();
    }

    public static T Read<T>(ref MessagePackReader reader, MessagePackSerializerOptions options)
    {
        var state = (RecordOptions)options;
        if (reader.ReadArrayHeader() != 2)
            throw new MessagePackSerializationException("invalid object inside a message");
        MessageFormat format;
        if (reader.NextMessagePackType == MessagePackType.Integer)
        {
            format = state.Parts[reader.ReadInt32()];
        }
        else
        {
            format = state.Formats!.Accepted(reader.ReadString());
            state.Parts.Add(format);
        }
        options.Security.DepthStep(ref reader);
        var value = (T)format.Read(ref reader, options)!;
        reader.Depth--;
        return value;
    }
}

/// <summary>The formatter of members whose type has no objects: <see cref="object"/>, interfaces and abstract classes.</summary>
/// <typeparam name="T">The declared type.</typeparam>
internal sealed class InnerMessageFormatter<T> : IMessagePackFormatter<T?>
{
    /// <inheritdoc/>
    public void Serialize(ref MessagePackWriter writer, T? value, MessagePackSerializerOptions options)
    {
        if (value is null)
            writer.WriteNil();
        else
            InnerMessage.Write(ref writer, value, typeof(T), options);
    }

    /// <inheritdoc/>
    public T? Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) =>
        reader.TryReadNil() ? default : InnerMessage.Read<T>(ref reader, options);
}
