using System.Buffers.Binary;
using System.Globalization;

namespace ActorUdp.Protocol;

/// <summary>
/// The number by which Akka knows one start of an actor system; the default value is none. This is the only place that knows its
/// size, and how it is a part of the transport's own UID.
/// </summary>
internal readonly record struct AkkaUid(int Value)
{
    /// <summary>Its size on the wire in bytes.</summary>
    public const int Size = sizeof(int);

    public bool IsKnown => Value != 0;

    public static implicit operator AkkaUid(int value) => new(value);

    /// <summary>Akka's part of a UID of the transport.</summary>
    public static AkkaUid In(ulong uid) => new((int)(uint)uid);

    public static AkkaUid Read(ReadOnlySpan<byte> bytes) => new(BinaryPrimitives.ReadInt32LittleEndian(bytes));

    /// <summary>
    /// The transport's UID for the same start. Its upper half is random, so that it can't be guessed from this one.
    /// </summary>
    public ulong Extend(ulong random) =>
        ((random & 0xFFFF_FFFF_0000_0000) | (uint)Value) is not 0 and ulong uid ? uid : 1UL << 32;

    public void Write(Span<byte> target) => BinaryPrimitives.WriteInt32LittleEndian(target, Value);

    public override string ToString() => Value.ToString(CultureInfo.InvariantCulture);
}
