namespace ActorUdp.Protocol;

/// <summary>
/// Statistics of an inbound connection. If another thread reads them, the values may be from slightly different times.
/// </summary>
internal readonly record struct InboundStats
{
    /// <summary>Data datagrams accepted.</summary>
    public long PacketsReceived { get; init; }

    /// <summary>Bytes of Data datagrams accepted.</summary>
    public long BytesReceived { get; init; }

    /// <summary>Duplicate Data datagrams.</summary>
    public long PacketsDuplicate { get; init; }

    /// <summary>Datagrams dropped with any other verdict.</summary>
    public long PacketsRejected { get; init; }

    /// <summary>Datagrams sent.</summary>
    public long PacketsSent { get; init; }

    /// <summary>Reliable messages delivered to the application.</summary>
    public long MessagesDelivered { get; init; }

    /// <summary>Unreliable messages delivered to the application.</summary>
    public long UnreliableDelivered { get; init; }

    /// <summary>Unreliable messages dropped because the receive queue was full.</summary>
    public long UnreliableDropped { get; init; }

    /// <summary>Bytes received on reliable lanes and not delivered yet.</summary>
    public long BytesBuffered { get; init; }
}
