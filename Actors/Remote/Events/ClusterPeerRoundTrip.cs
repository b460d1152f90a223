using Akka.Cluster;

namespace ActorUdp.Remote;

/// <summary>
/// The round-trip time to a member of the cluster, measured by the transport without mailboxes and serializers. Published to the
/// event stream every five seconds.
/// </summary>
/// <param name="Member">The member.</param>
/// <param name="Smoothed">The smoothed round-trip time.</param>
/// <param name="Minimum">The shortest round-trip time of the current connection.</param>
public sealed record ClusterPeerRoundTrip(UniqueAddress Member, TimeSpan Smoothed, TimeSpan Minimum);
