using System.Buffers.Binary;
using System.Text;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Lets a waiting record drop the object of its message, which may be many times as large as its bytes. A dead letter, another
/// format or Akka's own remoting then gets a deserialized copy. Thread-safe.
/// </summary>
/// <param name="local">This node.</param>
/// <param name="turn">That of the records' node.</param>
internal sealed class StoredMessages(LocalNode local, SerializerTurn turn)
{
    /// <summary>Returns a record without the object, unless that needs no memory of its own, or has no bytes yet.</summary>
    public static OutboundWireRecord Store(in OutboundWireRecord record)
    {
        if (record is not { Kind: WireRecordKind.Message, IsSystem: false, AsObject: null })
            return record;
        if (ReferenceEquals(record.Message, record.Payload) || record.Message is StoredMessage)
            return record;
        var isSelection = record.Message is ActorSelectionMessage;
        return record with
        {
            Message = isSelection ? new(record.HomeOf(lane: 0), record.Asker) : StoredMessage.Ordinary,

            // Every process reads the default format, and another one would now gain nothing.
            Reader = record.Reader is { Uid: 0 } ? null : record.Reader,
        };
    }

    /// <summary>Finds the object of a record's message. It may call a serializer of the application.</summary>
    /// <param name="record">The record.</param>
    /// <param name="message">The object. After a failure, it is the payload.</param>
    /// <returns>Why the payload can't be read; null if there is the object.</returns>
    public Exception? TryRestore(in OutboundWireRecord record, out object message)
    {
        message = record.Message;
        if (message is not StoredMessage)
            return null;
        try
        {
            ReadOnlySpan<byte> type = record.Type.Bytes;
            var serializer = BinaryPrimitives.ReadInt32LittleEndian(type);
            var manifest = type.Length == sizeof(int) ? null : Encoding.UTF8.GetString(type[sizeof(int)..]);

            // The lanes may be reading messages from that node.
            lock (turn.Reading)
                message = local.System.Serialization.Deserialize(record.Payload, serializer, manifest);
            return null;
        }
        catch (Exception e)
        {
            // Some serializers can't read what they have written.
            message = record.Payload;
            return e;
        }
    }
}
