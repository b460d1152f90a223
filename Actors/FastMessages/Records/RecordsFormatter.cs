using System.Runtime.InteropServices;
using MessagePack;
using MessagePack.Formatters;

namespace ActorUdp.FastMessages.Records;

/// <summary>
/// Writes a list or an array of records with the bytes of MessagePack's own formatters. Runs of flat records need no call of its
/// writer or reader (<see cref="FlatCode{T}"/>). Thread-safe.
/// </summary>
/// <param name="single">Has the flat code, and handles all other items.</param>
internal sealed class RecordsFormatter<T>(RecordFormatter<T> single) : IMessagePackFormatter<List<T?>?>, IMessagePackFormatter<T?[]?>
    where T : class
{
    // Enough for most items. The writer gives all the room that it has.
    private const int LeastRoom = 512;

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

    private static int WriteRun(ref MessagePackWriter writer, FlatCode<T> flat, ReadOnlySpan<T?> items, RecordOptions state)
    {
        var target = writer.GetSpan(LeastRoom);
        var output = new FlatOutput(target);
        var count = 0;
        var written = 0;
        foreach (var item in items)
        {
            var isWritten = item?.GetType() == typeof(T) && flat.TryWrite(ref output, item);
            if (!isWritten || !state.TryAddFlat(item!))
                break;
            count++;
            written = target.Length - output.Room;
        }
        writer.Advance(written);
        return count;
    }

    private static int ReadRun(ref MessagePackReader reader, FlatCode<T> flat, Span<T?> items, RecordOptions state)
    {
        var input = state.Input;
        input.TakeOver(ref reader);
        var count = 0;
        for (; count < items.Length; count++)
        {
            var start = input.Position;
            if (flat.TryRead(input) is not { } item)
            {
                input.Position = start;
                break;
            }
            items[count] = item;
            state.Remember(item);
        }
        input.HandBack(ref reader);
        return count;
    }

    private void Write(ref MessagePackWriter writer, ReadOnlySpan<T?> items, RecordOptions state)
    {
        writer.WriteArrayHeader(items.Length);
        for (var next = 0; next < items.Length; next++)
        {
            if (single.Flat is { } flat)
                next += WriteRun(ref writer, flat, items[next..], state);
            if (next < items.Length)
                single.Serialize(ref writer, items[next], state);
        }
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
