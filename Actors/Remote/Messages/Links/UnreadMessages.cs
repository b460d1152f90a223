using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Messages that no process has received: another one has replaced the one that they were sent to. Their records use numbers of a
/// connection that has ended, so they are read and written again.
/// </summary>
internal sealed class UnreadMessages(RemoteRefs refs, TurnEncoder encoder, OutboundLink link, RemotePeer peer)
{
    private readonly Asker? _asker = peer.Snapshot.Incarnation?.Lifetime.LatestAsker;

    /// <summary>Sends the messages of Akka's remoting to a node, and takes them out of the list.</summary>
    public void SendAgain(List<(int Lane, byte[] Message)> unread)
    {
        foreach (var lane in unread.Select(message => message.Lane).Distinct().ToArray())
        {
            if (link.Numbered.LastOf(lane) is not { } numbers)
                continue;
            (var headings, var senders) = (numbers.Headings.ToParts(), numbers.Senders.ToParts());
            List<byte[]> messages = [];
            unread.RemoveAll(message => message.Lane == lane && TryTake(message.Message, messages));

            // They come before all messages that wait.
            var now = link.Services.Clock.Now.Value;
            peer.OverflowQueue.Prepare(lane, messages.Select((message, i) =>
                new Waiting<OutboundWireRecord>(Read(message, headings, senders), lane, now, Order: long.MinValue + i)));
        }
    }

    /// <returns>False if it isn't a message of Akka's remoting.</returns>
    private static bool TryTake(byte[] bytes, List<byte[]> messages)
    {
        var record = InboundWireRecord.Read(bytes);

        // Markers, latches and barriers are only useful together with messages that the last process has received.
        if (record.IsValid && record.Kind < WireRecordKind.Marker)
            messages.Add(bytes);
        return record.IsValid;
    }

    /// <returns>A record without a payload if this node can't read the message. Then it is reported as lost.</returns>
    private OutboundWireRecord Read(byte[] bytes, Dictionary<int, byte[]> headings, Dictionary<int, byte[]> senders)
    {
        var record = InboundWireRecord.Read(bytes);
        var temporary = new TemporaryActors(refs, _ => _asker);
        try
        {
            var message = Deserialize(PartOf(record.Type, headings), PayloadOf(record));
            var sender = record.Sender.IsNone ? null : PartOf(record.Sender, senders).Actor(refs, temporary);
            var recipient = (UdpActorRef)PartOf(record.Recipient, headings).Actor(refs, temporary);
            var trace = TraceFormat.Read(record.Trace);
            return encoder.EncodeAgain(message, trace is null ? sender : new TracedSender(sender, trace), recipient, peer);
        }
        catch (Exception)
        {
            // Some serializers can't read what they have written.
            var lost = new ConnectionEvent
            {
                Kind = ConnectionEventKind.Undelivered,
                Undelivered = UndeliveredReason.PeerRestarted,
                Count = 1,
                Bytes = bytes.Length,
            };
            peer.OverflowQueue.TryPost(_ => peer.Snapshot.Link!.Events.Publish(lost, refusal: null));
            return new() { Kind = WireRecordKind.Message };
        }
    }

    private object Deserialize(InboundPart type, byte[] payload)
    {
        if (!type.NeedsTurn(refs.Serializers, isControl: false))
            return type.Deserialize(refs.Local.System, encoder.Protobuf, payload);

        // The lanes may be reading messages of the next process.
        lock (peer.Turn.Reading)
            return type.Deserialize(refs.Local.System, encoder.Protobuf, payload);
    }

    private byte[] PayloadOf(in InboundWireRecord record)
    {
        if (record.Length == 0)
            return record.Payload.ToArray();
        var payload = new byte[record.Length];
        CompressedFormat.TryDecompress(link.Services.Compression, record.Payload, payload);
        return payload;
    }

    private static InboundPart PartOf(in InboundReference reference, Dictionary<int, byte[]> numbers)
    {
        if (!reference.IsNumberOnly && !reference.IsSibling)
            return new InboundPart(reference.Text.ToArray());
        var known = new InboundPart(numbers[reference.Number]);
        return reference.IsSibling ? known.Sibling(reference.Text) : known;
    }
}
