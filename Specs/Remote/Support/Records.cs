using System.Buffers.Binary;
using System.Text;
using ActorUdp.Remote.Messages;

namespace ActorUdp.Specs.Remote;

/// <summary>Writes records as in docs/internals/wire.md, also such that no node would send.</summary>
internal static class Records
{
    /// <summary>The ID of Akka's serializer for byte arrays.</summary>
    public const int Bytes = 4;

    public static byte[] Message(string recipient, string? sender, ReadOnlySpan<byte> payload) =>
        Message(WireRecordKind.Message, recipient, sender, Bytes, payload);

    /// <param name="kind">The kind.</param>
    /// <param name="recipient">The recipient's path.</param>
    /// <param name="sender">The sender's path; null: none.</param>
    /// <param name="serializer">The serializer's ID.</param>
    /// <param name="payload">The payload.</param>
    /// <param name="checkpoint">The number of the marker or gate.</param>
    /// <param name="number">The number that the recipient's path gets; 0: none.</param>
    /// <param name="manifest">The serializer's manifest.</param>
    public static byte[] Message(
        WireRecordKind kind,
        string recipient,
        string? sender,
        int serializer,
        ReadOnlySpan<byte> payload,
        byte checkpoint = 0,
        ulong number = 0,
        string manifest = "")
    {
        var record = new byte[payload.Length + recipient.Length + (sender?.Length ?? 0) + manifest.Length + 100];
        var writer = new SpanWriter(record);
        writer.WriteByte((byte)kind);
        if (kind != WireRecordKind.Message)
            writer.WriteByte(checkpoint);
        byte[] type = [.. new byte[sizeof(int)], .. Encoding.UTF8.GetBytes(manifest)];
        BinaryPrimitives.WriteInt32LittleEndian(type, serializer);
        Write(ref writer, Encoding.UTF8.GetBytes(recipient), number);
        if (sender is null)
            writer.WriteVarInt(0);
        else
            Write(ref writer, Encoding.UTF8.GetBytes(sender), 0);
        Write(ref writer, type, 0);
        writer.WriteBytes(payload);
        return record[..writer.Position];
    }

    /// <summary>A message to the actor with this name beside the one whose path has the number.</summary>
    public static byte[] Beside(ulong number, string name, ReadOnlySpan<byte> payload)
    {
        var record = new byte[payload.Length + name.Length + 100];
        var writer = new SpanWriter(record);
        writer.WriteByte((byte)WireRecordKind.Message);
        writer.WriteVarInt(2_048 + (2 * number));
        writer.WriteVarInt((ulong)name.Length);
        writer.WriteBytes(Encoding.UTF8.GetBytes(name));
        writer.WriteVarInt(0);
        Write(ref writer, [Bytes, 0, 0, 0], 0);
        writer.WriteBytes(payload);
        return record[..writer.Position];
    }

    /// <summary>
    /// A serialized message to an <see cref="ActorSelection"/> with another one inside it, and so on, and bytes in the last one.
    /// </summary>
    public static byte[] NestedSelections(int levels, ReadOnlySpan<byte> content)
    {
        // Written from the end, because each level begins with the length of the rest.
        var bytes = new byte[content.Length + (levels * 16)];
        var start = bytes.Length - content.Length;
        content.CopyTo(bytes.AsSpan(start));
        for (var level = 0; level < levels; level++)
        {
            WriteHead(bytes, ref start);
            bytes[--start] = (byte)(level == 0 ? Bytes : 6);
            bytes[--start] = 0x10;
            WriteHead(bytes, ref start);
        }
        return bytes[start..];

        // Field 1 with all that follows.
        static void WriteHead(byte[] bytes, ref int start)
        {
            var length = bytes.Length - start;
            var size = 1;
            for (var rest = length >> 7; rest > 0; rest >>= 7)
                size++;
            start -= size;
            for (var i = 0; i < size; i++)
                bytes[start + i] = (byte)((length >> (7 * i) & 0x7F) | (i < size - 1 ? 0x80 : 0));
            bytes[--start] = 0x0A;
        }
    }

    /// <summary>Sends a record and waits until the node has confirmed it.</summary>
    public static void SendRecord(this HostilePeer peer, byte[] record, int channel = LaneIds.FirstOrdinary)
    {
        Assert.Equal(SendResult.Accepted, peer.Connection.Send(new OutboundMessage { Lane = channel, Body = record }, out _));
        peer.Run(() => peer.Connection.IsDrained);
    }

    private static void Write(ref SpanWriter writer, byte[] part, ulong number)
    {
        writer.WriteVarInt((2 * number) + 1);
        writer.WriteVarInt((ulong)part.Length);
        writer.WriteBytes(part);
    }
}
