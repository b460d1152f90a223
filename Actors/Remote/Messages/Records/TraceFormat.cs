using System.Diagnostics;
using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// The trace that precedes the record of a message. docs/internals/wire.md describes the format. Existing fields are frozen.
/// </summary>
internal static class TraceFormat
{
    /// <summary>The most items and bytes of baggage that W3C requires to be passed on.</summary>
    public const int MaximumItems = 64, MaximumBaggage = 8_192;

    private const int TraceIdLength = 16;
    private const int SpanIdLength = 8;
    private const int FixedLength = TraceIdLength + SpanIdLength + 1;

    // In the byte of the depth.
    private const int UnsampledBit = 0x80;

    // The flags follow the baggage, as an empty key and a byte. W3C requires that unknown ones are cleared.
    private const byte EmptyKey = 0;
    private const int FlagsLength = 2;
    private const ActivityTraceFlags FurtherFlags = ActivityTraceFlags.RandomTraceId;

    // Each text has a length of at most two bytes.
    private const int MaximumWithoutBaggage = FixedLength + 2 + TraceState.MaximumLength + FlagsLength;
    private const int MaximumLength = MaximumWithoutBaggage + MaximumBaggage + (2 * 2 * MaximumItems);

    /// <summary>An upper limit for the bytes that <see cref="Write"/> writes.</summary>
    public static int RoomFor(MessageTrace trace) =>
        1 + sizeof(ushort) + (trace.Baggage.Length > 0 ? MaximumLength : MaximumWithoutBaggage);

    /// <summary>Writes the kind and the trace. It leaves out what exceeds the limits.</summary>
    /// <param name="writer">The target.</param>
    /// <param name="trace">The trace.</param>
    /// <param name="allowsFlags">Whether the receiver has <see cref="Features.TraceFlags"/>. Others ignore the trace.</param>
    public static void Write(ref SpanWriter writer, MessageTrace trace, bool allowsFlags)
    {
        writer.WriteByte((byte)WireRecordKind.Traced);
        var length = writer.Reserve(sizeof(ushort));
        var start = writer.Position;
        trace.Parent.TraceId.CopyTo(writer.Reserve(TraceIdLength));
        trace.Parent.SpanId.CopyTo(writer.Reserve(SpanIdLength));
        writer.WriteByte((byte)(trace.Depth | (trace.IsSampled ? 0 : UnsampledBit)));
        WriteText(ref writer, TraceState.Fit(trace.Parent.TraceState));
        (var items, var bytes) = (0, 0);
        foreach ((var key, var value) in trace.Baggage)
        {
            var size = Encoding.UTF8.GetByteCount(key ?? "") + Encoding.UTF8.GetByteCount(value ?? "");
            if (string.IsNullOrEmpty(key) || items == MaximumItems || size > MaximumBaggage - bytes)
                continue;
            (items, bytes) = (items + 1, bytes + size);
            WriteText(ref writer, key);
            WriteText(ref writer, value ?? "");
        }
        var flags = trace.Parent.TraceFlags & FurtherFlags;
        if (allowsFlags && flags != ActivityTraceFlags.None)
        {
            writer.WriteByte(EmptyKey);
            writer.WriteByte((byte)flags);
        }
        new SpanWriter(length).WriteUInt16((ushort)(writer.Position - start));
    }

    /// <summary>Reads what follows the length. Accepts any bytes.</summary>
    /// <returns>Null if the trace is invalid or exceeds a limit.</returns>
    public static MessageTrace? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length is <= FixedLength or > MaximumLength)
            return null;
        ReadOnlySpan<byte> trace = bytes[..TraceIdLength], span = bytes.Slice(TraceIdLength, SpanIdLength);
        var reader = new SpanReader(bytes[FixedLength..]);
        var total = 0;
        var state = ReadText(ref reader, ref total);
        total = 0;
        List<KeyValuePair<string, string?>>? baggage = null;
        while (!reader.Failed && reader.Rest is not ([] or [EmptyKey, _]))
        {
            (baggage ??= []).Add(new(ReadText(ref reader, ref total), ReadText(ref reader, ref total)));
            if (baggage.Count > MaximumItems || total > MaximumBaggage || baggage[^1].Key.Length == 0)
                return null;
        }
        if (reader.Failed || !TraceState.IsValid(state))
            return null;
        var hasBothIds = trace.ContainsAnyExcept((byte)0) && span.ContainsAnyExcept((byte)0);
        if (!hasBothIds)
            return null;
        var depth = bytes[FixedLength - 1];
        var sampled = depth < UnsampledBit ? ActivityTraceFlags.Recorded : ActivityTraceFlags.None;
        var flags = reader.Rest is [EmptyKey, var further] ? (ActivityTraceFlags)further & FurtherFlags : ActivityTraceFlags.None;
        var parent = new ActivityContext(
            ActivityTraceId.CreateFromBytes(trace),
            ActivitySpanId.CreateFromBytes(span),
            sampled | flags,
            state.Length == 0 ? null : state,
            isRemote: true);
        return new MessageTrace(parent, baggage?.ToArray() ?? [], Math.Min(depth & ~UnsampledBit, MessageTrace.MaximumDepth));
    }

    private static void WriteText(ref SpanWriter writer, string text)
    {
        var length = Encoding.UTF8.GetByteCount(text);
        writer.WriteVarInt((ulong)length);
        Encoding.UTF8.GetBytes(text, writer.Reserve(length));
    }

    private static string ReadText(ref SpanReader reader, ref int total)
    {
        var text = reader.ReadBytes(reader.ReadVarInt());
        total += text.Length;
        if (!WireText.IsValid(text))
            reader.Fail();
        return WireText.Decode(text);
    }
}
