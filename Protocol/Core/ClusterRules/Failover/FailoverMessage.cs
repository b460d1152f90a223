using System.Buffers.Binary;

namespace ActorUdp.Protocol;

/// <summary>
/// A message between the members of a cluster about the ends of processes. All kinds have the same fields on the wire
/// (docs/internals/wire.md), and only this class knows what they mean. The format is frozen.
/// </summary>
/// <param name="From">The sender.</param>
/// <param name="Secret">A random number that the asker sends only to this member. Replies must repeat it.</param>
internal abstract record FailoverMessage(AkkaUid From, ulong Secret)
{
    public const int Size = 38;

    /// <summary>The most entries of a <see cref="SuspectList"/>. It then fits into the smallest frame that Akka allows.</summary>
    public const int MaximumEntries = 256;

    private const byte RemovedBit = 0x80;

    private enum Kind : byte
    {
        Request = 1,
        Offer = 2,
        Question = 3,
        Answer = 4,
        Beat = 5,
        List = 6,
    }

    /// <summary>Accepts any bytes. Later versions may append fields, and add kinds.</summary>
    /// <returns>Null if there are too few, the kind is unknown, or a list is invalid.</returns>
    public static FailoverMessage? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < Size)
            return null;
        var value = bytes[1];
        var from = AkkaUid.Read(bytes[2..]);
        var secret = BinaryPrimitives.ReadUInt64LittleEndian(bytes[6..]);
        var subject = AkkaUid.Read(bytes[14..]);
        var number = BinaryPrimitives.ReadInt32LittleEndian(bytes[18..]);
        var data = BinaryPrimitives.ReadUInt128LittleEndian(bytes[22..]);
        return (Kind)bytes[0] switch
        {
            Kind.Request => new Request(from, secret, Address: data),
            Kind.Offer => new Offer(from, secret, Port: number, Ticket: data, IsOwnAddress: value == 1),
            Kind.Question => new Question(from, secret, subject, Round: number, HasProof: value == 1),
            Kind.Answer => new Answer(
                from, secret, subject, Round: number, (Vote)(value & ~RemovedBit), (value & RemovedBit) != 0,
                DoubtMilliseconds: (long)UInt128.Min(data, long.MaxValue)),
            Kind.Beat => new Beat(from),
            Kind.List => ReadList(from, count: number, bytes[Size..]),
            _ => null,
        };
    }

    public byte[] ToBytes() => this switch
    {
        Request request => Write(Kind.Request, data: request.Address),
        Offer offer => Write(Kind.Offer, Convert.ToByte(offer.IsOwnAddress), number: offer.Port, data: offer.Ticket),
        Question question => Write(Kind.Question, Convert.ToByte(question.HasProof), question.Suspect, question.Round),
        Answer answer => Write(
            Kind.Answer, (byte)((byte)answer.Vote | (answer.HasSeenRemoval ? RemovedBit : 0)), answer.Suspect, answer.Round,
            (ulong)answer.DoubtMilliseconds),
        SuspectList list => WriteList(list.Entries),
        _ => Write(Kind.Beat),
    };

    private static SuspectList? ReadList(AkkaUid from, int count, ReadOnlySpan<byte> bytes)
    {
        if (count is < 1 or > MaximumEntries || bytes.Length < count * Size)
            return null;
        var entries = new FailoverMessage[count];
        for (var i = 0; i < count; i++)
        {
            var entry = Read(bytes.Slice(i * Size, Size));
            if (entry is not (Question or Answer) || entry.From != from)
                return null;
            entries[i] = entry;
        }
        return new(from, entries);
    }

    private byte[] WriteList(IReadOnlyList<FailoverMessage> entries)
    {
        var bytes = new byte[(1 + entries.Count) * Size];
        Write(Kind.List, number: entries.Count).CopyTo(bytes, 0);
        for (var i = 0; i < entries.Count; i++)
            entries[i].ToBytes().CopyTo(bytes, (1 + i) * Size);
        return bytes;
    }

    private byte[] Write(Kind kind, byte value = 0, AkkaUid subject = default, int number = 0, UInt128 data = default)
    {
        var bytes = new byte[Size];
        (bytes[0], bytes[1]) = ((byte)kind, value);
        From.Write(bytes.AsSpan(2));
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(6), Secret);
        subject.Write(bytes.AsSpan(14));
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(18), number);
        BinaryPrimitives.WriteUInt128LittleEndian(bytes.AsSpan(22), data);
        return bytes;
    }

    /// <summary>Asks for the failover port at the IP address that the sender dials.</summary>
    public sealed record Request(AkkaUid From, ulong Secret, UInt128 Address) : FailoverMessage(From, Secret);

    /// <summary>
    /// Names the failover port and its ticket, and says whether the dialed address belongs to the sender's machine.
    /// </summary>
    public sealed record Offer(AkkaUid From, ulong Secret, int Port, UInt128 Ticket, bool IsOwnAddress)
        : FailoverMessage(From, Secret);

    /// <summary>Asks for a vote about a suspect. The number of the round identifies the sender's suspicion.</summary>
    public sealed record Question(AkkaUid From, ulong Secret, AkkaUid Suspect, int Round, bool HasProof)
        : FailoverMessage(From, Secret);

    /// <summary>
    /// A vote. It also says whether the sender has seen the suspect's removal, and for how long no singleton may start early.
    /// </summary>
    public sealed record Answer(
        AkkaUid From, ulong Secret, AkkaUid Suspect, int Round, Vote Vote, bool HasSeenRemoval, long DoubtMilliseconds)
        : FailoverMessage(From, Secret);

    /// <summary>Questions and answers about several suspects.</summary>
    public sealed record SuspectList(AkkaUid From, IReadOnlyList<FailoverMessage> Entries) : FailoverMessage(From, Secret: 0);

    /// <summary>Only makes the receiver hear the sender.</summary>
    public sealed record Beat(AkkaUid From) : FailoverMessage(From, Secret: 0);
}
