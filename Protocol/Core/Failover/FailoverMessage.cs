using System.Buffers.Binary;

namespace ActorUdp.Protocol;

/// <summary>The kinds of <see cref="FailoverMessage"/>. Others are ignored.</summary>
internal enum FailoverKind : byte
{
    /// <summary>Asks for the failover port. Data is the IP address that the sender dials.</summary>
    Request = 1,

    /// <summary>Number is the port and Data the ticket. Value is 1 if the address belongs to the sender, otherwise 0.</summary>
    Offer = 2,

    /// <summary>Asks for a vote about Subject. Value is 1 if the sender has a proof. Number identifies its suspicion.</summary>
    Question = 3,

    /// <summary>
    /// Value is the <see cref="Vote"/>, and <see cref="FailoverMessage.IsRemoved"/>. Data says for how many milliseconds no
    /// singleton may be started early.
    /// </summary>
    Answer = 4,

    /// <summary>Only makes the receiver hear the sender.</summary>
    Beat = 5,
}

/// <summary>A message between the members of a cluster about the ends of processes (docs/wire.md).</summary>
/// <param name="Kind">The kind.</param>
/// <param name="From">Akka's UID of the sender.</param>
/// <param name="Secret">A random number that the asker sends only to this member. Replies must repeat it.</param>
/// <param name="Subject">Akka's UID of the suspect, or 0.</param>
/// <param name="Value">Depends on the kind.</param>
/// <param name="Number">Depends on the kind.</param>
/// <param name="Data">Depends on the kind.</param>
internal readonly record struct FailoverMessage(
    FailoverKind Kind, int From, ulong Secret, int Subject = 0, byte Value = 0, int Number = 0, UInt128 Data = default)
{
    public const int Size = 38;

    /// <summary>A bit of the value of an answer: the suspect isn't a member for the sender any more.</summary>
    public const byte IsRemoved = 0x80;

    /// <summary>Accepts any bytes. Later versions may append fields.</summary>
    /// <returns>Null if there are too few.</returns>
    public static FailoverMessage? Read(ReadOnlySpan<byte> bytes) => bytes.Length < Size ? null : new(
        (FailoverKind)bytes[0],
        BinaryPrimitives.ReadInt32LittleEndian(bytes[2..]),
        BinaryPrimitives.ReadUInt64LittleEndian(bytes[6..]),
        BinaryPrimitives.ReadInt32LittleEndian(bytes[14..]),
        bytes[1],
        BinaryPrimitives.ReadInt32LittleEndian(bytes[18..]),
        BinaryPrimitives.ReadUInt128LittleEndian(bytes[22..]));

    public byte[] ToBytes()
    {
        var bytes = new byte[Size];
        (bytes[0], bytes[1]) = ((byte)Kind, Value);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(2), From);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(6), Secret);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(14), Subject);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(18), Number);
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(22), Data);
        return bytes;
    }
}
