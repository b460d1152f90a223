using System.Buffers.Binary;
using ActorUdp.Protocol.Wire;
using ActorUdp.Workbench.Fuzz.Engine;

namespace ActorUdp.Workbench.Fuzz.Datagrams;

/// <summary>
/// Changes datagrams field by field: the header, frames, and numbers in them. Sometimes it changes only bytes. The checksum is
/// corrected just before a datagram is used, so mutations don't need to know about it.
/// </summary>
internal static class DatagramMutator
{
    /// <summary>Returns the first byte of an input with one datagram. One in eight keeps its checksum.</summary>
    public static byte Flags(Random random) => random.OneIn(8) ? (byte)0 : (byte)1;

    /// <summary>Returns the datagram of an input. If bit 0 of the first byte is set, its checksum is corrected.</summary>
    /// <param name="input">A byte of flags, perhaps other bytes, and the datagram.</param>
    /// <param name="start">The position of the datagram.</param>
    public static byte[] Open(byte[] input, int start = 1) =>
        input.Length < start ? [] : (input[0] & 1) == 0 ? input[start..] : Seal(input[start..]);

    /// <summary>Returns a copy with a correct checksum in the last four bytes.</summary>
    public static byte[] Seal(byte[] datagram)
    {
        var copy = datagram.AsSpan().ToArray();
        if (copy.Length - Datagram.TrailerSize is >= 0 and var end)
            BinaryPrimitives.WriteUInt32LittleEndian(copy.AsSpan(end), Crc32C.Compute(copy.AsSpan(0, end)));
        return copy;
    }

    /// <summary>Returns the mutator for inputs whose datagram begins at a position.</summary>
    public static Func<byte[], byte[], Random, byte[]> From(int start) => (input, other, random) =>
        input.Length <= start || other.Length <= start || random.OneIn(16)
            ? ByteMutator.Mutate(input, other, random)
            : [.. input[..start], .. Mutate(input[start..], other[start..], new(random, (ConnectionSide)random.Next(2)))];

    /// <summary>Makes one change.</summary>
    /// <param name="datagram">Header, body and trailer; may be no datagram at all.</param>
    /// <param name="other">Another datagram.</param>
    /// <param name="forge">Knows what is plausible.</param>
    public static byte[] Mutate(byte[] datagram, byte[] other, FrameForge forge)
    {
        var random = forge.Random;
        if (datagram.Length <= Datagram.MinimumSize || random.OneIn(6))
            return ByteMutator.Mutate(datagram, other, random);
        if (random.OneIn(8))
            return MutateHeader(datagram, forge, random);
        var body = BodyOf(datagram);
        var isData = (datagram[PacketHeader.VersionAndTypeOffset] & 0x0F) == (byte)PacketType.Data;
        return datagram.Splice(
            PacketHeader.Size, body.Length, isData ? MutateFrames(body, BodyOf(other), forge) : MutateFields(body, random));
    }

    private static byte[] BodyOf(byte[] datagram) =>
        datagram.Length < Datagram.MinimumSize ? [] : datagram[PacketHeader.Size..^Datagram.TrailerSize];

    private static byte[] MutateHeader(byte[] datagram, FrameForge forge, Random random)
    {
        var at = random.Next(PacketHeader.ConnectionIdOffset);
        return random.Next(6) switch
        {
            0 => datagram.Overwrite(PacketHeader.VersionAndTypeOffset, [(byte)(0x10 | random.Next(16))]),
            1 => datagram.Overwrite(at, [(byte)(datagram[at] ^ (1 << random.Next(8)))]),
            2 => datagram.Overwrite(
                PacketHeader.ConnectionIdOffset, BitConverter.GetBytes(random.OneIn(2) ? forge.ConnectionId : random.Edge())),
            _ => datagram.Overwrite(
                PacketHeader.PacketNumberOffset, BitConverter.GetBytes(random.Around(forge.PacketNumber + 12))),
        };
    }

    // Handshake messages have fields at fixed positions, then texts, then zeros.
    private static byte[] MutateFields(byte[] body, Random random)
    {
        var at = random.Next(random.OneIn(4) ? body.Length : Math.Min(body.Length, 64));
        return random.Next(4) switch
        {
            0 => body.Overwrite(at, [random.Byte()]),
            1 => body.Overwrite(at, [(byte)random.Edge()]),
            2 => body.Overwrite(at, BitConverter.GetBytes(random.Edge())),
            _ => body.Splice(at, 0, [random.Byte()]),
        };
    }

    private static byte[] MutateFrames(byte[] body, byte[] other, FrameForge forge)
    {
        var random = forge.Random;
        var map = new FrameMap(body);
        var frame = map.Frames.Take(random.Next(map.Frames.Count)).Sum(earlier => earlier.Length);
        switch (random.Next(8))
        {
            case 0 or 1 when map.Numbers.Count > 0:
                (var at, var length, var old) = random.Pick(map.Numbers);
                return body.Splice(
                    at, length, forge.Number(random.OneIn(2) ? random.Around(old) : old + (ulong)random.Between(-3, 3)));
            case 2:
                return body.Overwrite(frame, [random.OneIn(2) ? (byte)random.Next(0x12) : random.Byte()]);
            case 3:
                return body.Splice(random.OneIn(2) ? frame : body.Length, 0, forge.Frames(random.Between(8, 512)));
            default:
                return [.. ByteMutator.Rearrange<byte[]>([.. map.Frames], [.. new FrameMap(other).Frames], random)
                    .SelectMany(bytes => bytes)];
        }
    }
}
