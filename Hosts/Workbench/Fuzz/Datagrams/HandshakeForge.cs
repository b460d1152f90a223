using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Datagrams;

/// <summary>Writes valid handshake datagrams with the production code. Mutations then change them.</summary>
internal static class HandshakeForge
{
    public static byte[] Hello(ulong connectionId, ulong uid, byte[] clusterId, byte[] cookie, Random random) => Written(target => new HelloMessage
    {
        MinimumVersion = (byte)(random.OneIn(8) ? random.Between(1, 3) : 1),
        MaximumVersion = (byte)random.Between(3, 4),
        IsSecure = random.OneIn(4),
        OrdinaryLanes = (byte)(1 << random.Next(7)),
        Uid = uid,
        Cookie = cookie,
        ClusterId = clusterId,
        NodeName = random.Text(),
        AdvertisedAddress = random.Text(),
        ApplicationVersion = random.OneIn(8) ? (uint)random.Edge() : 0,
    }.Write(target, connectionId, (ulong)random.Next(5)));

    public static byte[] Retry(ulong connectionId, Random random) => Written(target => new RetryMessage
    {
        Uid = 5,
        Cookie = random.Bytes(random.OneIn(4) ? random.Between(1, byte.MaxValue) : Cookie.Size),
    }.Write(target, connectionId, 0));

    public static byte[] Welcome(ulong connectionId, ulong ownId, ulong uid, ResetToken token, Random random) => Written(target => new WelcomeMessage
    {
        Version = (byte)(random.OneIn(32) ? random.Between(1, 255) : 1),
        OrdinaryLanes = (byte)(random.OneIn(8) ? random.Between(1, 64) : 4),
        MaximumAckDelayMicroseconds = (ushort)(random.OneIn(4) ? random.Edge() : 1_000),
        DatagramSize = (ushort)(random.OneIn(4) ? random.Between(1_200, 65_507) : 1_200),
        Compression = (Compression)random.Next(2),
        AllowsTraces = random.OneIn(2),
        AllowsSiblings = random.OneIn(2),
        AcceptsFormats = random.OneIn(2),
        TracesActors = random.OneIn(2),
        MaximumMessageSize = random.OneIn(4) ? Math.Max(1, (uint)random.Edge()) : 65_536,
        InitialWindow = random.OneIn(4) ? Math.Max(1, (uint)random.Edge()) : 65_536,
        ConnectionId = ownId,
        Uid = uid,
        ResetToken = token,
        NodeName = random.Text(),
    }.Write(target, connectionId));

    public static byte[] Reject(ulong connectionId, ulong uid, Random random) => Written(
        target => new RejectMessage { Reason = (RejectReason)random.Next(11), Uid = uid, Text = random.Text() }.Write(target, connectionId));

    public static byte[] Reset(ulong connectionId, ResetToken token) =>
        Written(target => new ResetMessage(token).Write(target, connectionId, Datagram.HelloMinimumSize));

    public static byte[] Handshake(ulong connectionId, ulong sourceId, Random random) => Written(target => new HandshakeMessage
    {
        SourceId = sourceId,
        Start = (uint)random.Around(HandshakeMessage.MaximumStream),
        Acknowledged = (uint)random.Around(HandshakeMessage.MaximumStream),
        Bytes = random.Bytes(random.Next(1_000)),
    }.Write(target, connectionId));

    private static byte[] Written(Func<byte[], int> write)
    {
        var datagram = new byte[Datagram.HelloMinimumSize];
        return datagram[..write(datagram)];
    }
}
