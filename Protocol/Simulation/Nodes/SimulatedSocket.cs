using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Nodes;

/// <summary>
/// A UDP socket. A connected socket accepts datagrams of its peer only, and receives "port unreachable". While the node is
/// suspended, datagrams wait in the receive buffer. If that is full, they are dropped.
/// </summary>
internal sealed class SimulatedSocket(SimulatedNode node, SenderLink? owner, Address address, Address peer)
{
    private readonly Queue<(byte[] Datagram, Address Source)> _buffer = new();
    private int _buffered;
    private bool _isOpen;

    /// <summary>The public address: behind a NAT, the one that the NAT assigned.</summary>
    public Address Address { get; private set; } = address;

    /// <summary>The forged source address of sent datagrams. Null means <see cref="Address"/>.</summary>
    public Address? ForgedSource { get; set; }

    public SimulatedSocket Open()
    {
        node.World.Network.Open(this);
        _isOpen = true;
        return this;
    }

    public void Close()
    {
        if (_isOpen)
            node.World.Network.Close(this);
        _isOpen = false;
        _buffer.Clear();
        _buffered = 0;
    }

    public void Send(ReadOnlySpan<byte> datagram, Address target)
    {
        if (_isOpen)
            node.World.Network.Send(ForgedSource ?? Address, target, datagram);
    }

    public void OnDatagram(byte[] datagram, Address source)
    {
        if (!peer.IsNone && source != peer)
            return;
        if (!node.IsStalled)
        {
            node.OnDatagram(datagram, this, source);
            return;
        }
        if (_buffered + datagram.Length > node.Place.Plan.ReceiveBuffer)
            return;
        _buffered += datagram.Length;
        _buffer.Enqueue((datagram, source));
    }

    public void OnRefused(Address source)
    {
        if (owner is not null && source == peer)
            owner.Request(turn => turn.OnRefused());
    }

    /// <summary>Processes the datagrams in the receive buffer.</summary>
    public void Drain()
    {
        while (_buffer.TryDequeue(out var waiting))
            node.OnDatagram(waiting.Datagram, this, waiting.Source);
        _buffered = 0;
    }

    /// <summary>A NAT assigns another port.</summary>
    public void Rebind()
    {
        if (!_isOpen)
            return;
        node.World.Network.Close(this);
        Address = Address with { Port = node.World.NewPort() };
        node.World.Network.Open(this);
    }
}
