using ActorUdp.Endpoints;
using ActorUdp.Messaging;
using ActorUdp.Protocol;

namespace ActorUdp.Remote.Messages;

/// <summary>
/// Messages that were still in the send queue when another process replaced the one that they were queued for. Their records use
/// numbers of a connection that has ended, so they are read, and wait as objects.
/// </summary>
internal sealed class UnsentMessages(RemoteRefs refs, DirectProtobuf protobuf, OutboundLink link, RemotePeer peer)
{
    private readonly Asker? _asker = peer.Snapshot.Incarnation?.Lifetime.LatestAsker;

    /// <summary>Sends the messages of Akka's remoting to a node, and takes them out of the list.</summary>
    public void SendAgain(List<(int Lane, byte[] Message)> unsent)
    {
        peer.OverflowQueue.OnReturning();
        foreach (var lane in unsent.Select(message => message.Lane).Distinct().ToArray())
        {
            if (link.Numbered.LastOf(lane) is not { } numbers)
                continue;
            (var headings, var senders) = (numbers.Headings.ToParts(), numbers.Senders.ToParts());
            List<byte[]> messages = [];
            unsent.RemoveAll(message => message.Lane == lane && TryTake(message.Message, messages));

            // They come before all messages that wait.
            var now = link.Services.Clock.Now.Value;
            peer.OverflowQueue.Writer.Prepare(lane, messages.Select((message, i) =>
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

    /// <returns>A record without a payload if the message is reported as lost.</returns>
    private OutboundWireRecord Read(byte[] bytes, Dictionary<int, byte[]> headings, Dictionary<int, byte[]> senders)
    {
        var record = InboundWireRecord.Read(bytes);
        var temporary = new TemporaryActors(refs, _ => _asker);
        try
        {
            var message = Deserialize(PartOf(record.Type, headings), PayloadOf(record));
            var sender = record.Sender.IsNone ? null : PartOf(record.Sender, senders).Actor(refs, temporary);
            var recipient = (UdpActorRef)PartOf(record.Recipient, headings).Actor(refs, temporary);

            // Its place among the messages of the other lanes isn't known any more.
            if (recipient.LaneFor(message) == LaneChoice.AllLanes)
                return Lost(bytes);
            var trace = TraceFormat.Read(record.Trace);
            var from = trace is null ? sender : new TracedSender(sender, trace);
            return OutboundWireRecord.OfObject(message, from, recipient, new());
        }
        catch (Exception)
        {
            // Some serializers can't read what they have written.
            return Lost(bytes);
        }
    }

    private OutboundWireRecord Lost(byte[] bytes)
    {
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

    private object Deserialize(InboundPart type, byte[] payload)
    {
        if (!type.NeedsTurn(refs.Serializers, isControl: false))
            return type.Deserialize(refs.Local.System, protobuf, payload);

        // The lanes may be reading messages of the next process.
        lock (peer.Turn.Reading)
            return type.Deserialize(refs.Local.System, protobuf, payload);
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
