using ActorUdp.Protocol.Wire;

namespace ActorUdp.Protocol;

/// <summary>A dialer, according to a Hello with a valid cookie.</summary>
/// <param name="Uid">Its incarnation UID.</param>
/// <param name="ConnectionId">Its connection ID, for datagrams to the dialer.</param>
/// <param name="ClusterId">Its cluster ID, equal to that of this node.</param>
/// <param name="NodeName">Its node name.</param>
/// <param name="AdvertisedAddress">The address at which it can be dialed, "host:port"; empty if it can't be dialed.</param>
/// <param name="OrdinaryLanes">The number of ordinary lanes that it uses.</param>
internal sealed record HelloInfo(
    ulong Uid,
    ulong ConnectionId,
    string ClusterId,
    string NodeName,
    string AdvertisedAddress,
    int OrdinaryLanes)
{
    /// <summary>
    /// Whether the dialer wants to use TLS. Its Hello then contains no names: pass it to
    /// <see cref="InboundHandshakes.OnHello"/>, which returns the complete one later.
    /// </summary>
    public bool WantsTls { get; init; }

    /// <summary>Whether the connection is encrypted. It then never sends a Welcome outside of TLS.</summary>
    public bool IsEncrypted => Protection is PacketSeal;

    /// <summary>The address that this node must have; empty: any.</summary>
    public string WantedAddress { get; init; } = "";

    /// <summary>The dialer's actor system. A dialer only names it if that differs from its node name.</summary>
    public string System { get => field is [_, ..] ? field : NodeName; init; } = "";

    /// <summary>The connection replaces earlier ones of the same process with this value; 0: the dialer doesn't say.</summary>
    public ulong Series { get; init; }

    /// <summary>Whether the dialer uses a flow that this node has opened.</summary>
    public bool IsOverFlow { get; init; }

    /// <summary>The lowest and the highest version that the dialer supports.</summary>
    internal (byte Lowest, byte Highest) Versions { get; init; }

    /// <summary>Protects the datagrams of the connection.</summary>
    internal PacketProtection Protection { get; init; } = PacketProtection.Checksum;
}
