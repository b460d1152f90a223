using System.Buffers.Binary;
using System.Net;
using ActorUdp.Sockets;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>The payloads of Akka's TCP frames that contain a train of datagrams (docs/internals/wire.md). The format is frozen.</summary>
internal static class TrainFrames
{
    // No message of Protocol Buffers begins with it.
    private const byte Mark = 0;
    private const int HeadSize = 1 + sizeof(ushort);

    // Field 13, a number. Akka skips it.
    private const byte Offer = 0x68;

    /// <summary>Adds the offer to read such frames to the first frame of a connection.</summary>
    public static ByteString AddOffer(ByteString first) => ByteString.CopyFrom([.. first.Span, Offer, 1]);

    /// <summary>Any bytes are allowed.</summary>
    public static bool HasOffer(ByteString first) => PduInternals.HasField(first, Offer);

    public static bool IsTrain(ReadOnlySpan<byte> payload) => payload is [Mark, ..];

    public static ByteString Of(ReadOnlySpan<byte> train, int segment)
    {
        var payload = GC.AllocateUninitializedArray<byte>(HeadSize + train.Length);
        payload[0] = Mark;
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(1), checked((ushort)segment));
        train.CopyTo(payload.AsSpan(HeadSize));
        return UnsafeByteOperations.UnsafeWrap(payload);
    }

    /// <summary>Passes the datagrams on. Any bytes are allowed; a frame that isn't a train has none.</summary>
    public static void Read(ReadOnlySpan<byte> payload, IDatagramHandler handler, SocketAddress source)
    {
        if (payload.Length <= HeadSize)
            return;
        var segment = BinaryPrimitives.ReadUInt16LittleEndian(payload[1..]);
        var train = payload[HeadSize..];
        if (train.Length > segment * IDatagramSocket.MaximumTrainSegments)
            return;
        for (var start = 0; start < train.Length; start += segment)
            handler.OnDatagram(train.Slice(start, Math.Min(segment, train.Length - start)), source, memory: null);
        handler.OnBatchEnd();
    }
}
