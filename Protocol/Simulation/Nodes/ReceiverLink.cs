using ActorUdp.Protocol;
using ActorUdp.Simulation.Checks;
using ActorUdp.Simulation.Worlds;

namespace ActorUdp.Simulation.Nodes;

/// <summary>The path to a peer: the local socket and the address of the peer.</summary>
internal sealed record SimulatedPath(SimulatedSocket Socket, Address Source);

/// <summary>An inbound connection. It follows the <c>PeerReceiver</c> actor.</summary>
internal sealed class ReceiverLink(SimulatedNode node, InboundConnection connection) : EndpointLink(node), IInboundLink
{
    /// <summary>More datagrams in one turn than this indicate an endless loop.</summary>
    private const int MaximumDatagrams = 4;

    // An encrypted Welcome is a part of the handshake.
    private object? _welcomePath = connection.Peer.IsEncrypted ? null : connection.ValidatedPath;
    private int _turns;

    public InboundConnection Connection => connection;

    /// <summary>The machine of the dialer when it connected.</summary>
    public ulong Host { get; } = ((SimulatedPath)connection.ValidatedPath!).Source.Machine;

    /// <summary>The validated address of the dialer. Acknowledgements go there.</summary>
    public Address Path => ((SimulatedPath)connection.ValidatedPath!).Source;

    public void RequestWelcome(object path)
    {
        if (connection.Peer.IsEncrypted)
            return;
        _welcomePath = path;
        Wake();
    }

    public void Evict()
    {
        if (connection.HasReceivedMessages)
            throw new SimulationException($"{this} is evicted, although it is in use");
        End();
    }

    /// <summary>Sends one CLOSE and ends, as the actor does when its node shuts down.</summary>
    public void Close(CloseReason reason)
    {
        using var owned = Owner.Enter();
        connection.Close(reason, Now);
        Transmit();
        End();
    }

    /// <summary>Removes the connection from the node. From now on the node answers its datagrams with a Reset.</summary>
    public void End()
    {
        if (IsOver)
            return;
        // Acknowledged messages are delivered as long as the node runs.
        Deliver();
        IsOver = true;
        World.Trace?.Event(Node, $"removes the connection {connection.LocalConnectionId:x16} of {connection.Peer.NodeName}");
        Node.Remove(this);
    }

    public override string ToString() => $"{Node} <- {connection.Peer.NodeName}";

    protected override void Work()
    {
        if (_welcomePath is { } to)
        {
            _welcomePath = null;
            MadeProgress = true;
            Send(connection.WriteWelcome(Node.Buffer), (SimulatedPath)to);
        }
        var isConsuming = Node.ConsumptionPausedUntil <= World.Clock.NowNanos;
        if (isConsuming)
            Deliver();
        while (TryTake() is var (datagram, from, source))
        {
            Node.CountVerdict(connection.OnDatagram(new(datagram, Now, new SimulatedPath(from, source))), datagram, source);
            if (isConsuming)
                Deliver();
        }
        if (connection.NextTimeout is { } due && due <= Now)
            connection.OnTimeout(Now);
        connection.FlushAcknowledgements(Now);
        Transmit();
        if (!TakeEvents())
        {
            End();
            return;
        }
        if (_turns++ % MemoryBounds.CheckInterval == 0)
            MemoryBounds.Check(connection, Node.Settings, this);
        SetDeadline(connection.NextTimeout);
    }

    private void Deliver()
    {
        while (connection.PollMessage(out var message))
        {
            MadeProgress = true;
            World.Ledger.OnMessage(this, message);
        }
    }

    private void Transmit()
    {
        int length, sent = 0;
        while ((length = connection.PollTransmit(Node.Buffer, Now)) > 0)
        {
            Send(length, (SimulatedPath)connection.Destination!);
            if (++sent > MaximumDatagrams)
                throw new SimulationException($"{this} sends more than {MaximumDatagrams} datagrams in one turn");
        }
    }

    private void Send(int length, SimulatedPath to)
    {
        MadeProgress = true;
        Node.Answer(to.Socket, Node.Buffer.AsSpan(0, length), to.Source);
    }

    /// <summary>Returns false if the connection has ended.</summary>
    private bool TakeEvents()
    {
        var lives = true;
        while (connection.PollEvent(out var e))
        {
            MadeProgress = true;
            World.Trace?.Event(this, e);
            if (e.Kind == InboundEventKind.Violation)
                throw new SimulationException($"{this} reports a protocol violation by its peer: {e.Verdict}");
            lives &= e.Kind != InboundEventKind.Ended;
        }
        return lives;
    }
}
