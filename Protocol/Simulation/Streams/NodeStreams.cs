using ActorUdp.Protocol;
using ActorUdp.Simulation.Nodes;

namespace ActorUdp.Simulation.Streams;

/// <summary>
/// The streams that an incarnation of a node sends and receives. It follows <c>StreamSender</c> and <c>StreamReceiver</c>.
/// </summary>
internal sealed class NodeStreams(SimulatedNode node)
{
    private readonly Dictionary<Guid, StreamSendLink> _sends = [];
    private readonly Dictionary<Guid, SimulatedReceive> _receives = [];

    public void Send(Transfer transfer)
    {
        var link = new StreamSendLink(node, transfer);
        _sends.Add(link.Id, link);
        link.Wake();
    }

    public void Remove(StreamSendLink link) => _sends.Remove(link.Id);

    /// <summary>Processes a message of a stream.</summary>
    /// <param name="message">The message. It is only valid during the call.</param>
    /// <param name="from">Index of the sender's place.</param>
    public void OnMessage(ReadOnlySpan<byte> message, int from)
    {
        if (StreamFrame.Chunk.TryRead(message, out var id, out var offset, out var bytes))
            _receives.GetValueOrDefault(id)?.OnChunk(offset, bytes);
        else if (!StreamFrame.TryDecode(message, out var frame))
            throw new SimulationException($"{node} can't read a message of a stream");
        else if (frame is not (StreamFrame.Offer or StreamFrame.Finish or StreamFrame.Query))
            _sends.GetValueOrDefault(frame.Id)?.OnAnswer(frame);
        else if (_receives.TryGetValue(frame.Id, out var stream))
            stream.OnFrame(frame);
        else if (frame is StreamFrame.Offer offer)
            Begin(offer);
        else
            Answer(from, new StreamFrame.OfferAgain(frame.Id));
    }

    /// <summary>Sends an answer. It is lost if the connection doesn't accept it.</summary>
    public void Answer(int to, StreamFrame frame) =>
        node.FindSender(to)?.SendOfStream(Protocol.Wire.LaneIds.FirstOrdinary, frame.Encode());

    /// <summary>All faults have ended.</summary>
    public void Resume()
    {
        foreach (var link in _sends.Values)
            link.Resume();
    }

    public void OnClockJump()
    {
        foreach (var link in _sends.Values)
            link.OnClockJump();
    }

    private void Begin(StreamFrame.Offer offer)
    {
        var transfer = node.World.Streams[offer.Content];
        if (transfer.To != node.Place.Index)
        {
            // This node has taken over the receiver's address.
            return;
        }
        foreach (var earlier in _receives.Values.Where(r => r.Transfer == transfer).ToArray())
            earlier.Supersede();
        var stream = new SimulatedReceive(node, transfer, offer);
        _receives.Add(offer.Id, stream);
        stream.Open();
    }
}
