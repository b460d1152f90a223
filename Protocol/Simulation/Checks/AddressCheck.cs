using ActorUdp.Protocol.Wire;
using ActorUdp.Simulation.Nodes;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Checks;

/// <summary>
/// Checks what a node sends to addresses that it has not validated: at most three times the bytes received from there
/// (RFC 9000, section 8.1), and no Data frames except PATH_CHALLENGE.
/// </summary>
internal sealed class AddressCheck(SimulatedNode node)
{
    private readonly HashSet<Address> _validated = [];
    private readonly Dictionary<ulong, Address> _challenged = [];
    private readonly Dictionary<Address, long> _sendableBytes = [];

    /// <summary>Call for each datagram that the node receives.</summary>
    public void OnReceived(ReadOnlySpan<byte> datagram, Address source)
    {
        _sendableBytes[source] = _sendableBytes.GetValueOrDefault(source) + 3 * datagram.Length;
        if (_challenged.Count == 0)
        {
            node.World.Seals.FollowKeyUpdate(datagram);
            return;
        }
        if (node.World.Seals.Open(datagram, out var header, out var body) != Verdict.Ok || header.Type != PacketType.Data)
            return;
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
        {
            if (frame.Type == FrameType.PathResponse && _challenged.Remove(frame.Token, out var challenged))
                _validated.Add(challenged);
        }
    }

    /// <summary>Call when a Hello with a valid cookie arrives.</summary>
    public void OnValidated(Address source) => _validated.Add(source);

    /// <summary>Call for each datagram that the listener or an inbound connection sends.</summary>
    public void OnSent(ReadOnlySpan<byte> datagram, Address target)
    {
        if (_validated.Contains(target))
            return;
        var sendableBytes = _sendableBytes.GetValueOrDefault(target) - datagram.Length;
        if (sendableBytes < 0)
            throw new SimulationException($"{node} exceeds the anti-amplification limit of {target} by {-sendableBytes} bytes");
        _sendableBytes[target] = sendableBytes;
        node.World.Seals.Open(datagram, out var header, out var body);
        if (header.Type != PacketType.Data)
            return;
        var frames = new FrameReader(body);
        while (frames.TryNext(out var frame, out _))
        {
            if (frame.Type != FrameType.PathChallenge)
                throw new SimulationException($"{node} sends {frame.Type} to {target}, which is not validated");
            _challenged[frame.Token] = target;
        }
    }
}
