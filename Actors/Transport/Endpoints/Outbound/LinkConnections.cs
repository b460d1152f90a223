using ActorUdp.Messaging;
using ActorUdp.Protocol;

namespace ActorUdp.Endpoints;

/// <summary>Gives outbound links their connections, and makes those known to routers. Thread-safe.</summary>
internal sealed class LinkConnections(
    NodeServices services, ConnectionFactory factory, ConnectionTable<EndpointLink, InboundLink> table, NumberBudget numbers)
{
    public NumberedConnection Create(PeerAddress peer, EndpointLink sender)
    {
        services.Mesh.Look();
        return new(factory.Create(peer, sender), services.Protocol.LaneCount, numbers);
    }

    /// <inheritdoc cref="ConnectionTable{TLink, TInbound}.Route"/>
    public (ulong Own, ulong Remote) Register(
        EndpointLink link, OutboundConnection? connection, (ulong Own, ulong Remote) present) =>
        table.Route(link, connection, present);
}
