using System.Text;
using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>The identity of this node. Peers receive it in the handshake.</summary>
/// <param name="Uid">The incarnation UID, not 0. It must be random and different after each start.</param>
/// <param name="ClusterId">
/// The cluster ID; at most 255 bytes in UTF-8. Nodes with different cluster IDs refuse connections from each other.
/// </param>
/// <param name="NodeName">A name for logs; at most 255 bytes in UTF-8.</param>
/// <param name="AdvertisedAddress">
/// The address at which this node can be dialed, "host:port"; empty if it can't be dialed.
/// </param>
internal sealed record LocalIdentity(ulong Uid, string ClusterId, string NodeName, string AdvertisedAddress)
{
    /// <summary>The version of the application. Nodes with different versions refuse connections from each other.</summary>
    public uint ApplicationVersion { get; init; }

    /// <summary>The address by which messages name this node, "host:port"; empty if it has none.</summary>
    public string Address { get; init; } = AdvertisedAddress;

    /// <summary>The name of the actor system if this node takes Akka's messages; otherwise empty.</summary>
    public string System { get; init; } = "";

    /// <summary>Returns the <see cref="HandshakeField.Series"/> of the connections to a listener with some UID.</summary>
    public Func<ulong, ulong> SeriesWith { get; init; } = static _ => 0;

    /// <summary>What this node understands.</summary>
    public Features Features { get; init; } = Features.Always;

    /// <summary>What a listener says about itself in a Retry or Welcome.</summary>
    public (byte[] Address, byte[] System) EncodeNames() =>
        (Encoding.UTF8.GetBytes(Address),
            WireText.Truncate(Encoding.UTF8.GetBytes(System), WireText.MaximumShortLength).ToArray());
}
