using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Messaging;

/// <summary>
/// The envelope of a message: the head, then the heading unless the head refers to it by number. The payload follows. A heading
/// consists of two names: the recipient and where replies go. Allocates nothing per message. The format is frozen. Thread-safe.
/// </summary>
internal static class Envelope
{
    /// <summary>The name that receives the answers to all streams of a node.</summary>
    public const string StreamReplies = "actor-udp-streams";

    /// <summary>The highest number of a heading; the lowest is 1.</summary>
    public const int MaximumNumber = 1023;

    // The highest number that fits into one byte with the lowest bit.
    private const int MaximumShortNumber = 31;

    /// <summary>The longest heading in bytes that gets a number. Limits the memory of a receiver.</summary>
    public const int MaximumNumberedLength = 2 * (sizeof(byte) + RecipientName.MaximumNameBytes);

    /// <summary>The longest envelope in bytes.</summary>
    public const int MaximumLength = sizeof(ushort) + MaximumNumberedLength;

    /// <summary>Encodes a heading.</summary>
    /// <param name="recipient">The recipient's name at the peer.</param>
    /// <param name="replyTo">The name at this node that gets the replies, or null.</param>
    /// <exception cref="ArgumentException">A name is empty or longer than 255 bytes of UTF-8.</exception>
    public static byte[] Heading(string recipient, string? replyTo)
    {
        RecipientName.Check(recipient);
        if (replyTo is not null)
            RecipientName.Check(replyTo);
        var heading = new byte[MaximumNumberedLength];
        var writer = new SpanWriter(heading);
        writer.WriteShortBytes(Encoding.UTF8.GetBytes(recipient));
        writer.WriteShortBytes(Encoding.UTF8.GetBytes(replyTo ?? ""));
        return heading[..writer.Position];
    }

    /// <summary>Splits a valid heading into its names.</summary>
    /// <param name="heading">The heading.</param>
    /// <param name="recipient">The recipient's name as UTF-8.</param>
    /// <param name="replyTo">The name that gets the replies as UTF-8; empty if there is none.</param>
    public static void Split(ReadOnlySpan<byte> heading, out ReadOnlySpan<byte> recipient, out ReadOnlySpan<byte> replyTo)
    {
        var reader = new SpanReader(heading);
        recipient = reader.ReadShortBytes();
        replyTo = reader.ReadShortBytes();
    }

    /// <summary>Writes an envelope.</summary>
    /// <param name="target">At least <see cref="MaximumLength"/> bytes.</param>
    /// <param name="number">
    /// The heading's number, or with a full heading the number to assign to it. 0 if a full heading gets no number.
    /// </param>
    /// <param name="heading">The full heading; empty to refer to it by number.</param>
    /// <returns>The number of bytes written.</returns>
    public static int Write(Span<byte> target, int number, ReadOnlySpan<byte> heading)
    {
        if (heading.IsEmpty && number is > 0 and <= MaximumShortNumber)
        {
            target[0] = (byte)(2 * number);
            return 1;
        }
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)number, (uint)MaximumNumber, nameof(number));
        var writer = new SpanWriter(target);
        writer.WriteVarInt((2 * (ulong)number) + (number > 0 && !heading.IsEmpty ? 1u : 0u));
        writer.WriteBytes(heading);
        return writer.Position;
    }

    /// <summary>Reads an envelope of one byte, which refers to a heading by its number. Any bytes are allowed.</summary>
    /// <param name="message">The whole message.</param>
    /// <param name="number">The number; nobody may have assigned it.</param>
    /// <returns>False if the message begins differently.</returns>
    public static bool TryReadNumber(ReadOnlySpan<byte> message, out int number)
    {
        var head = message.IsEmpty ? 0 : message[0];
        number = head / 2;
        return head % 2 == 0 && number is > 0 and <= MaximumShortNumber;
    }

    /// <summary>Reads a message. Any bytes are allowed.</summary>
    /// <param name="message">The whole message.</param>
    /// <param name="number">As in <see cref="Write"/>.</param>
    /// <param name="heading">As in <see cref="Write"/>.</param>
    /// <param name="payload">The payload.</param>
    /// <returns>False if the envelope is invalid.</returns>
    public static bool TryRead(
        ReadOnlySpan<byte> message, out int number, out ReadOnlySpan<byte> heading, out ReadOnlySpan<byte> payload)
    {
        heading = payload = default;
        number = 0;
        var reader = new SpanReader(message);
        var head = reader.ReadShortestVarInt();
        if (reader.Failed || head is 1 or > (2 * MaximumNumber) + 1)
            return false;
        if (head == 0 || head % 2 == 1)
        {
            var rest = reader.Rest;
            var recipient = reader.ReadShortBytes();
            var replyTo = reader.ReadShortBytes();
            if (reader.Failed || recipient.IsEmpty || !WireText.IsValid(recipient) || !WireText.IsValid(replyTo))
                return false;
            heading = rest[..^reader.Rest.Length];
        }
        number = (int)(head / 2);
        payload = reader.Rest;
        return true;
    }
}
