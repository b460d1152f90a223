using System.Runtime.InteropServices;
using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Writes a list or an array of records with the bytes of MessagePack's own formatters. Runs of flat records need no call of its
/// writer or reader (<see cref="FlatCode{T}"/>). Thread-safe.
/// </summary>
/// <param name="single">Has the flat code, and handles all other items.</param>
[ExcludeFormatterFromSourceGeneratedResolver]
internal sealed class RecordsFormatter<T>(RecordFormatter<T> single)
    : IMessagePackFormatter<List<T?>?>, IMessagePackFormatter<T?[]?>
    where T : class
{
    // Enough for most items. The writer gives all the room that it has.
    private const int LeastRoom = 512;

    private readonly bool _isSealed = typeof(T).IsSealed;

    public void Serialize(ref MessagePackWriter writer, List<T?>? value, MessagePackSerializerOptions options)
    {
        if (value is null)
            writer.WriteNil();
        else
            Write(ref writer, CollectionsMarshal.AsSpan(value), (RecordOptions)options);
    }

    public void Serialize(ref MessagePackWriter writer, T?[]? value, MessagePackSerializerOptions options)
    {
        if (value is null)
            writer.WriteNil();
        else
            Write(ref writer, value, (RecordOptions)options);
    }

    List<T?>? IMessagePackFormatter<List<T?>?>.Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options)
    {
        if (reader.TryReadNil())
            return null;
        List<T?> items = [];
        CollectionsMarshal.SetCount(items, reader.ReadArrayHeader());
        Read(ref reader, CollectionsMarshal.AsSpan(items), (RecordOptions)options);
        return items;
    }

    T?[]? IMessagePackFormatter<T?[]?>.Deserialize(ref MessagePackReader reader, MessagePackSerializerOptions options)
    {
        if (reader.TryReadNil())
            return null;
        var items = new T?[reader.ReadArrayHeader()];
        Read(ref reader, items, (RecordOptions)options);
        return items;
    }

    private static int ReadRun(ref MessagePackReader reader, FlatCode<T> flat, Span<T?> items, RecordOptions state)
    {
        var source = state.Message.AsSpan((int)reader.Consumed);
        var count = 0;
        var consumed = 0;
        for (; count < items.Length && flat.TryRead(source[consumed..], out var length) is { } item; count++)
        {
            items[count] = item;
            consumed += length;
        }
        if (count == 0)
            return 0;
        state.RememberAll(ReadOnlySpan<object>.CastUp<T>(items[..count]!));
        reader.ReadRaw(consumed);
        return count;
    }

    private int WriteRun(ref MessagePackWriter writer, FlatCode<T> flat, ReadOnlySpan<T?> items, RecordOptions state)
    {
        var target = writer.GetSpan(LeastRoom);
        var count = 0;
        var written = 0;
        foreach (var item in items)
        {
            if (item is null || (!_isSealed && item.GetType() != typeof(T)))
                break;
            var length = flat.TryWrite(target[written..], item);
            if (length == 0 || !state.TryAddFlat(item))
                break;
            count++;
            written += length;
        }
        writer.Advance(written);
        return count;
    }

    private void Write(ref MessagePackWriter writer, ReadOnlySpan<T?> items, RecordOptions state)
    {
        // A cycle through this list also passes one of its items.
        if (!state.TryDescend(ref writer, value: null))
            return;
        writer.WriteArrayHeader(items.Length);
        for (var next = 0; next < items.Length; next++)
        {
            if (single.Flat is { } flat)
                next += WriteRun(ref writer, flat, items[next..], state);
            if (next < items.Length)
                single.Serialize(ref writer, items[next], state);
        }
        state.Ascend();
    }

    private void Read(ref MessagePackReader reader, Span<T?> items, RecordOptions state)
    {
        state.Security.DepthStep(ref reader);
        for (var next = 0; next < items.Length; next++)
        {
            if (single.Flat is { } flat)
                next += ReadRun(ref reader, flat, items[next..], state);
            if (next < items.Length)
                items[next] = single.Deserialize(ref reader, state);
        }
        reader.Depth--;
    }
}
