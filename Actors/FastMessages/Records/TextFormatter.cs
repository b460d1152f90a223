using System.Text;
using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>Writes text as UTF-8, which can't contain halves of surrogate pairs.</summary>
internal sealed class TextFormatter : IMessagePackFormatter<string?>
{
    public static void Write(ref MessagePackWriter writer, string? value, MessagePackSerializerOptions options)
    {
        if (value is not null && DirectOutput.TryWrite(ref writer, value))
            return;
        if (value.AsSpan().ContainsAnyInRange('\uD800', '\uDFFF') && !IsValid(value))
            ((RecordOptions)options).Fail(value!, "has half of a surrogate pair");
        writer.Write(value);
    }

    /// <inheritdoc/>
    public void Serialize(ref MessagePackWriter writer, string? value, MessagePackSerializerOptions options) =>
        Write(ref writer, value, options);

    /// <inheritdoc/>
    public string? Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options) => reader.ReadString();

    private static bool IsValid(ReadOnlySpan<char> text)
    {
        while (Rune.DecodeFromUtf16(text, out _, out var consumed) == System.Buffers.OperationStatus.Done)
            text = text[consumed..];
        return text.IsEmpty;
    }
}
