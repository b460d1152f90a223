using System.Buffers.Binary;
using System.Net;
using System.Runtime.InteropServices;
using ActorUdp.Sockets;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace ActorUdp.Remote.Tcp;

/// <summary>
/// The payloads of Akka's TCP frames that contain a batch of datagrams (docs/internals/wire.md). The format is frozen.
/// </summary>
internal static class BatchFrames
{
    // No message of Protocol Buffers begins with it.
    private const byte Mark = 0;
    private const int HeadSize = 1 + sizeof(ushort);

    // Field 13, a number. Akka skips it.
    private const byte Offer = 0x68;

    /// <summary>Adds the offer to read such frames, up to a size, to the first frame of a connection.</summary>
    public static ByteString AddOffer(ByteString first, long maximumFrame)
    {
        using var frame = new MemoryStream();
        first.WriteTo(frame);
        using (var field = new CodedOutputStream(frame, leaveOpen: true))
        {
            field.WriteRawTag(Offer);
            field.WriteInt64(maximumFrame);
        }
        return ByteString.CopyFrom(frame.ToArray());
    }

    /// <summary>The size in the offer; null if there is none. Any bytes are allowed.</summary>
    public static ulong? OfferIn(ByteString first) => PduInternals.NumberIn(first, Offer);

    /// <summary>The bytes of datagrams in one frame, for a node that says that it reads frames up to a size.</summary>
    public static int LimitFor(ulong maximumFrame)
    {
        const int Heads = ClassicFrames.HeadSize + HeadSize;
        return (int)Math.Clamp(maximumFrame, AkkaSocket.MaximumDatagram + Heads, IDatagramSocket.MaximumBatch + Heads) - Heads;
    }

    public static bool IsBatch(ReadOnlySpan<byte> payload) => payload is [Mark, ..];

    /// <summary>
    /// Writes a batch in as few frames as the limit allows. Returns false if the connection has ended, or is full.
    /// </summary>
    public static bool TryWrite(AssociationHandle connection, ReadOnlySpan<byte> batch, int segment, int limit)
    {
        while (batch.Length > limit)
        {
            var length = Math.Max(1, limit / segment) * segment;
            if (!connection.Write(Of(batch[..length], segment)))
                return false;
            batch = batch[length..];
        }
        return connection.Write(Of(batch, segment));
    }

    public static ByteString Of(ReadOnlySpan<byte> batch, int segment)
    {
        var payload = GC.AllocateUninitializedArray<byte>(HeadSize + batch.Length);
        payload[0] = Mark;
        BinaryPrimitives.WriteUInt16LittleEndian(payload.AsSpan(1), checked((ushort)segment));
        batch.CopyTo(payload.AsSpan(HeadSize));
        return UnsafeByteOperations.UnsafeWrap(payload);
    }

    /// <summary>Passes the datagrams on. Any bytes are allowed; a frame that isn't a batch has none.</summary>
    public static void Read(ReadOnlyMemory<byte> payload, IDatagramHandler handler, SocketAddress source)
    {
        if (payload.Length <= HeadSize)
            return;
        var segment = BinaryPrimitives.ReadUInt16LittleEndian(payload.Span[1..]);
        var batch = payload.Span[HeadSize..];
        if (batch.Length > segment * IDatagramSocket.MaximumBatchSegments)
            return;
        var memory = ReceiveBuffer.IsLong(batch.Length) && MemoryMarshal.TryGetArray(payload, out var bytes)
            ? new ReceiveBuffer(bytes.Array!)
            : null;
        for (var start = 0; start < batch.Length; start += segment)
            handler.OnDatagram(batch.Slice(start, Math.Min(segment, batch.Length - start)), source, memory);
        handler.OnBatchEnd();
    }
}
