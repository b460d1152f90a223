using System.Buffers.Binary;
using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Datagrams;

/// <summary>
/// Writes Data datagrams of one end of a connection. Most frames are valid for it. Sometimes, a field is wrong.
/// </summary>
internal sealed class FrameForge(Random random, ConnectionSide sender)
{
    private static readonly FrameType[] _ofDialer =
        [
            FrameType.Stream, FrameType.Stream, FrameType.Stream, FrameType.Stream,
            FrameType.Blocked, FrameType.Datagram, FrameType.Ping,
        ];

    private static readonly FrameType[] _ofListener =
        [FrameType.Ack, FrameType.Ack, FrameType.Ack, FrameType.Ack, FrameType.Window, FrameType.Budget];

    // The next offset of each channel.
    private readonly Dictionary<byte, ulong> _offsets = [];

    public Random Random => random;

    /// <summary>The connection ID of the code under test.</summary>
    public ulong ConnectionId { get; set; } = 0x1001;

    /// <summary>The number of the next packet.</summary>
    public ulong PacketNumber { get; private set; } = 1;

    /// <summary>The highest packet number that the code under test has sent.</summary>
    public ulong LargestSent { get; set; } = 10;

    public int Channels { get; init; } = 6;

    /// <summary>The credit of a channel.</summary>
    public ulong Window { get; init; } = 65_536;

    /// <summary>Returns a datagram without a valid checksum.</summary>
    public byte[] Data()
    {
        var number = random.OneIn(12) ? random.Around(PacketNumber) : PacketNumber++;
        var frames = Frames(random.Between(44, Datagram.HelloMinimumSize - Datagram.MinimumSize));
        return
        [
            .. BitConverter.GetBytes(PacketHeader.Magic), (PacketHeader.Version << 4) | (byte)PacketType.Data, 0,
            .. BitConverter.GetBytes(ConnectionId), .. BitConverter.GetBytes(number),
            .. frames, .. new byte[Datagram.TrailerSize],
        ];
    }

    /// <summary>Returns a few frames. The last one may be cut off.</summary>
    public byte[] Frames(int room)
    {
        List<byte> body = [];
        if (sender == ConnectionSide.Dialer && random.OneIn(8))
        {
            // Single bytes at large distances. At the receiver, each may need its own chunk of memory.
            var reach = (int)(random.OneIn(2) ? Window : Window >> random.Next(5));
            ulong Scattered() => (ulong)random.Next(reach);
            while (body.Count + (2 * VarInt.MaximumLength) < room)
                body.AddRange([(byte)FrameType.Stream, (byte)random.Next(Channels), .. Number(Scattered()), 1, random.Byte()]);
        }
        else
        {
            for (var frames = random.Between(1, random.OneIn(8) ? 40 : 5); frames > 0 && body.Count < room; frames--)
                body.AddRange(Frame(ChooseType()));
        }
        return body.ToArray().Truncate(room);
    }

    public byte[] Frame(FrameType type) => type switch
    {
        FrameType.Ack => [(byte)type, .. Ack()],
        FrameType.Window or FrameType.Blocked => [(byte)type, Lane(), .. Number(random.Around(Window * 2))],
        FrameType.Budget => [(byte)type, .. Number(random.Around(Window)), .. Number(random.Around(4))],
        FrameType.Stream => [(byte)type, .. Stream()],

        // Targets use the tokens 1, 2, 3 and so on.
        FrameType.PathChallenge or FrameType.PathResponse =>
            [(byte)type, .. BitConverter.GetBytes(random.OneIn(16) ? random.UInt64() : (ulong)random.Between(1, 4))],
        FrameType.Datagram => [(byte)type, .. WithLength(random.Bytes(random.Next(64)))],
        FrameType.Close => [(byte)type, random.OneIn(4) ? random.Byte() : (byte)random.Next(5)],
        _ => [(byte)type],
    };

    /// <summary>Returns the shortest encoding of the lowest 62 bits, or sometimes the longest one, which is valid, too.</summary>
    public byte[] Number(ulong value)
    {
        Span<byte> encoded = stackalloc byte[VarInt.MaximumLength];
        BinaryPrimitives.WriteUInt64BigEndian(encoded, value | 0xC000_0000_0000_0000);
        return (random.OneIn(16) ? encoded : encoded[..VarInt.Write(encoded, value & VarInt.MaxValue)]).ToArray();
    }

    private FrameType ChooseType()
    {
        if (random.OneIn(128))
            return FrameType.Close;
        if (random.OneIn(64))
            return (FrameType)random.Byte();
        if (random.OneIn(32))
            return sender == ConnectionSide.Dialer ? FrameType.PathResponse : FrameType.PathChallenge;
        if (sender == ConnectionSide.Listener && random.OneIn(32))
            return FrameType.FlowStuck;
        return random.Pick(sender == ConnectionSide.Dialer || random.OneIn(64) ? _ofDialer : _ofListener);
    }

    private byte Lane() => random.OneIn(64) ? (byte)random.Edge() : (byte)random.Next(Channels);

    private byte[] Stream()
    {
        var channel = Lane();
        var next = _offsets.GetValueOrDefault(channel);
        var offset = random.Next(8) switch
        {
            0 => random.Around(Window),
            1 => random.Around(next),
            2 => next + (ulong)random.Next(128),
            _ => next,
        };

        // Random bytes, which are messages of any length, or a complete message.
        var data = random.OneIn(4)
            ? random.Bytes(random.Next(random.OneIn(4) ? 600 : 40))
            : WithLength(random.Bytes(random.Next(random.OneIn(8) ? 400 : 30)));
        if (offset == next)
            _offsets[channel] = next + (ulong)data.Length;
        return [channel, .. Number(offset), .. WithLength(data)];
    }

    private byte[] Ack()
    {
        var largest = random.Around(LargestSent);
        var further = random.OneIn(3) ? random.Next(random.OneIn(8) ? 70 : 5) : 0;
        ulong[] numbers =
        [
            largest, random.Around(1_000), random.OneIn(32) ? random.Edge() : (ulong)further,
            random.Around(random.OneIn(2) ? 3 : largest), .. Enumerable.Range(0, 2 * further).Select(_ => random.Around(2)),
        ];
        return [.. numbers.SelectMany(Number)];
    }

    // The length is usually correct.
    private byte[] WithLength(byte[] data) =>
        [.. Number(random.OneIn(32) ? random.Around(2 * (ulong)data.Length) : (ulong)data.Length), .. data];
}
