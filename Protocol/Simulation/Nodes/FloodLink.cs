using ActorUdp.Protocol;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Nodes;

/// <summary>A connection of an attacker on a node's machine. It advertises a false address and never carries a message.</summary>
internal sealed class FloodLink(SimulatedNode node, Address target, string claimed) : EndpointLink(node)
{
    private readonly OutboundConnection _connection = new(
        node.Settings, new LocalIdentity(node.NewId(), node.Identity.ClusterId, "flood", claimed),
        node.NewId, 1, node.Clock.Now, node.NewTls(target));

    private readonly SimulatedSocket _socket =
        new SimulatedSocket(node, null, new Address(node.Place.Address.Machine, node.World.NewPort()), target).Open();

    public void Die()
    {
        IsOver = true;
        _socket.Close();
    }

    public override string ToString() => $"flood of {Node} -> {target}";

    protected override void Work()
    {
        if (_connection.State == OutboundState.Idle)
            _connection.Open(Now);
        while (TryTake() is var (datagram, _, _))
            _connection.OnDatagram(new(datagram, Now));
        _connection.OnTimeout(Now);
        while (_connection.PollEvent(out _))
            MadeProgress = true;
        int length;
        while ((length = _connection.PollTransmit(Node.Buffer, Now)) > 0)
        {
            MadeProgress = true;
            Node.Route(this, _connection);
            _socket.Send(Node.Buffer.AsSpan(0, length), target);
        }
        Node.Route(this, _connection);
        SetDeadline(_connection.NextTimeout);
    }
}
