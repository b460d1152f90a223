using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Datagrams;

/// <summary>
/// Writes valid handshake datagrams with the production code. Mutations then change them. <c>id</c> is the connection ID.
/// </summary>
internal static class HandshakeForge
{
    public static byte[] Hello(ulong id, ulong uid, byte[] cluster, byte[] cookie, Random random) => Write(to => new HelloMessage
    {
        MinimumVersion = (byte)(random.OneIn(8) ? random.Between(1, 3) : 1),
        MaximumVersion = (byte)random.Between(3, 4),
        IsSecure = random.OneIn(4),
        OrdinaryLanes = (byte)(1 << random.Next(7)),
        Uid = uid,
        Cookie = cookie,
        ClusterId = cluster,
        NodeName = random.Text(),
        AdvertisedAddress = random.Text(),
        ApplicationVersion = random.OneIn(8) ? (uint)random.Edge() : 0,
        Fields = cookie.Length > HandshakeFields.MaximumCookie ? default : Fields(random),
    }.Write(to, id, (ulong)random.Next(5)));

    public static byte[] Retry(ulong id, Random random) => Write(to => new RetryMessage
    {
        Uid = 5,
        Cookie = random.Bytes(random.OneIn(4) ? random.Between(1, byte.MaxValue) : Cookie.Size),
        Fields = Fields(random),
    }.Write(to, id, 0));

    public static byte[] Welcome(ulong id, ulong own, ulong uid, ResetToken key, Random random) => Write(to => new WelcomeMessage
    {
        Version = (byte)(random.OneIn(32) ? random.Between(1, 255) : HandshakeFields.FirstVersion),
        OrdinaryLanes = (byte)(random.OneIn(8) ? random.Between(1, 64) : 4),
        MaximumAckDelayMicroseconds = (ushort)(random.OneIn(4) ? random.Edge() : 1_000),
        DatagramSize = (ushort)(random.OneIn(4) ? random.Between(1_200, 65_507) : 1_200),
        Compression = (Compression)random.Next(2),
        Features = (Features)random.Next(256),
        MaximumMessageSize = random.OneIn(4) ? Math.Max(1, (uint)random.Edge()) : 65_536,
        InitialWindow = random.OneIn(4) ? Math.Max(1, (uint)random.Edge()) : 65_536,
        ConnectionId = own,
        Uid = uid,
        ResetToken = key,
        NodeName = random.Text(),
        Fields = Fields(random),
    }.Write(to, id));

    public static byte[] Reject(ulong id, ulong uid, Random random) => Write(
        to => new RejectMessage { Reason = (RejectReason)random.Next(11), Uid = uid, Text = random.Text() }.Write(to, id));

    public static byte[] Reset(ulong id, ResetToken token) =>
        Write(to => new ResetMessage(token).Write(to, id, Datagram.HelloMinimumSize));

    public static byte[] Handshake(ulong id, ulong sourceId, Random random) => Write(to => new HandshakeMessage
    {
        SourceId = sourceId,
        Start = (uint)random.Around(HandshakeMessage.MaximumStream),
        Acknowledged = (uint)random.Around(HandshakeMessage.MaximumStream),
        Bytes = random.Bytes(random.Next(1_000)),
    }.Write(to, id));

    /// <summary>Some are those of releases that get no connection.</summary>
    public static HandshakeFields Fields(Random random) => random.OneIn(8) ? default : new()
    {
        Version = (byte)random.Between(HandshakeFields.FirstVersion, 4),
        Address = random.OneIn(4) ? random.Text() : [],
        Series = random.OneIn(2) ? random.Edge() : 0,
        IsOverFlow = random.OneIn(4),
        Features = random.OneIn(8) ? Features.None : (Features)random.Next(),
    };

    private static byte[] Write(Func<byte[], int> write)
    {
        var datagram = new byte[Datagram.HelloMinimumSize];
        return datagram[..write(datagram)];
    }
}
