using System.Net;

namespace ActorUdp.TestKit.Network;

/// <summary>The data that a link returns with each datagram.</summary>
/// <param name="Sender">The socket that has sent the datagram. A refusal returns to it.</param>
/// <param name="To">The destination.</param>
/// <param name="IsRefusal">Whether this is the ICMP message "port unreachable" about an earlier datagram.</param>
internal readonly record struct Flight(SimulatedSocket Sender, IPEndPoint To, bool IsRefusal)
{
    /// <summary>The source address that a NAT has given it; null: the sender's own.</summary>
    public IPEndPoint? From { get; init; }
}
