using System.Buffers.Binary;

namespace ActorUdp.Protocol;

/// <summary>
/// The question why a node's heartbeats are late, or the answer of its transport. Both have the same fields
/// (docs/internals/wire.md), so that an answer is hardly longer than its question. The format is frozen.
/// </summary>
/// <param name="IsAnswer">Whether it is the answer.</param>
/// <param name="Secret">A random number that the asker sends only to this process. The answer repeats it.</param>
/// <param name="AskedAt">The asker's time. The answer repeats it.</param>
internal sealed record LivenessMessage(bool IsAnswer, ulong Secret, long AskedAt)
{
    public const int Size = 40;
    public const int MaximumAwaited = 32;

    private const byte Question = 1, Answer = 2;

    /// <summary>Whether the sender has neither removed nor downed the asker, and doesn't see it as unreachable.</summary>
    public bool Accepts { get; init; }

    /// <summary>The sender's <c>busy-node-patience</c> in nanoseconds.</summary>
    public long Patience { get; init; }

    /// <inheritdoc cref="StallWatch.Pool"/>
    public Stall Pool { get; init; }

    /// <inheritdoc cref="StallWatch.Pause"/>
    public Stall Pause { get; init; }

    /// <summary>The busy members that the sender is patient with. Only a node that is joining gets them.</summary>
    public IReadOnlyList<AkkaUid> Awaited { get; init; } = [];

    /// <summary>Accepts any bytes.</summary>
    /// <returns>Null if there are too few, or the kind is unknown.</returns>
    public static LivenessMessage? Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < Size || bytes[0] is not (Question or Answer))
            return null;
        var awaited = new AkkaUid[Math.Min(MaximumAwaited, (bytes.Length - Size) / AkkaUid.Size)];
        for (var i = 0; i < awaited.Length; i++)
            awaited[i] = AkkaUid.Read(bytes[(Size + (i * AkkaUid.Size))..]);
        return new(
            bytes[0] == Answer, BinaryPrimitives.ReadUInt64LittleEndian(bytes[2..]),
            BinaryPrimitives.ReadInt64LittleEndian(bytes[10..]))
        {
            Accepts = (bytes[1] & 1) != 0,
            Patience = ReadTime(bytes[18..]),
            Pool = ReadStall(bytes[22..]),
            Pause = ReadStall(bytes[31..]),
            Awaited = awaited,
        };
    }

    public byte[] ToBytes()
    {
        var count = Math.Min(MaximumAwaited, Awaited.Count);
        var bytes = new byte[Size + (count * AkkaUid.Size)];
        (bytes[0], bytes[1]) = (IsAnswer ? Answer : Question, Convert.ToByte(Accepts));
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(2), Secret);
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(10), AskedAt);
        Write(bytes.AsSpan(18), Patience);
        Write(bytes.AsSpan(22), Pool);
        Write(bytes.AsSpan(31), Pause);
        for (var i = 0; i < count; i++)
            Awaited[i].Write(bytes.AsSpan(Size + (i * AkkaUid.Size)));
        return bytes;
    }

    private static long ReadTime(ReadOnlySpan<byte> bytes) =>
        BinaryPrimitives.ReadUInt32LittleEndian(bytes) * MonotonicNanos.PerMillisecond;

    // A cause of a later version is one that this version can't explain.
    private static Stall ReadStall(ReadOnlySpan<byte> bytes) =>
        new((StallCause)Math.Min(bytes[0], (byte)StallCause.Pause), ReadTime(bytes[1..]), ReadTime(bytes[5..]));

    // Rounded up, because 0 has a meaning of its own.
    private static void Write(Span<byte> bytes, long nanos) => BinaryPrimitives.WriteUInt32LittleEndian(
        bytes, (uint)Math.Min(uint.MaxValue, (nanos + MonotonicNanos.PerMillisecond - 1) / MonotonicNanos.PerMillisecond));

    private static void Write(Span<byte> bytes, Stall stall)
    {
        bytes[0] = (byte)stall.Cause;
        Write(bytes[1..], stall.Length);
        Write(bytes[5..], stall.Age);
    }
}
