using ActorUdp.Configuration;
using ActorUdp.Timing;

namespace ActorUdp.Streams;

/// <summary>What senders and receivers of streams need from their node. Thread-safe.</summary>
/// <param name="Clock">The transport's clock.</param>
/// <param name="Settings">Its settings.</param>
/// <param name="Events">Publishes the ends of streams.</param>
/// <param name="IsShuttingDown">Whether the node is shutting down.</param>
internal sealed record StreamHost(TransportClock Clock, UdpSettings Settings, EventQueue Events, Func<bool> IsShuttingDown);
