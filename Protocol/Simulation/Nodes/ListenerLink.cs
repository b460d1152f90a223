namespace ActorUdp.Simulation.Nodes;

/// <summary>Accepts connections. It follows the <c>Listener</c> actor.</summary>
internal sealed class ListenerLink(SimulatedNode node) : EndpointLink(node)
{
    public override string ToString() => $"{Node} <- dialers";

    protected override void Work()
    {
        var handshakes = Node.Endpoint.Handshakes;
        while (TryTake() is var (datagram, _, source))
            Node.CountVerdict(handshakes.OnDatagram(datagram, Now), datagram, source);
        var before = (handshakes.Count, handshakes.Kept);
        handshakes.OnTimeout(Now);
        MadeProgress |= (handshakes.Count, handshakes.Kept) != before;
        while (Node.Endpoint.PollAccepted(Now, out _) is { } connection)
        {
            MadeProgress = true;
            if (Node.IsShuttingDown || Node.Refuses(connection.Peer.Uid))
            {
                throw new SimulationException(
                    $"{this} accepts {connection.Peer.NodeName}, although the node shuts down or refuses it");
            }
            var link = new ReceiverLink(Node, connection);
            connection.Owner = link.Owner;
            Node.Connections.Add(link);
            var sender = Node.Senders.FirstOrDefault(sender => $"{sender.Name}" == connection.Peer.AdvertisedAddress);
            if (sender?.Connection.IsInDoubt(connection.Peer.Uid) == true)
                sender.Request(turn => turn.OnPeerDialed(sender.Connection, connection.Peer.Uid));
            link.Wake();
        }
        while (handshakes.PollFailure(out var failure))
        {
            MadeProgress = true;
            if (failure.Failure.Problem != SecureExchangeProblem.Incomplete)
                throw new SimulationException($"{this} fails: {failure.Failure.Text}");
        }
        int length;
        while ((length = Node.Endpoint.PollTransmit(Node.Buffer, Now, out var path)) > 0)
        {
            MadeProgress = true;
            var (socket, target) = (SimulatedPath)path!;
            Node.Answer(socket, Node.Buffer.AsSpan(0, length), target);
        }
        SetDeadline(handshakes.NextTimeout);
    }
}
