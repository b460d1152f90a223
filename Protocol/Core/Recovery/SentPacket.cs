using System.Runtime.CompilerServices;

namespace ActorUdp.Protocol;

/// <summary>A range of lane data in a packet. Offsets are those of the wire format.</summary>
internal readonly record struct SentRange(int Lane, long Offset, int Length)
{
    public long End => Offset + Length;
}

/// <summary>The ranges of one packet.</summary>
[InlineArray(Capacity)]
internal struct SentRanges
{
    public const int Capacity = 4;

    private SentRange _first;
}

internal enum SentPacketState : byte
{
    /// <summary>The slot is unused.</summary>
    None,
    InFlight,
    Acknowledged,
    Lost,
}

/// <summary>A sent packet that may still be in flight.</summary>
internal struct SentPacket
{
    public long SentAt;
    public int Size;
    public SentPacketState State;
    public byte RangeCount;

    /// <summary>Whether it contains a CLOSE frame.</summary>
    public bool IsClose;

    /// <summary>Whether it is a path MTU probe. Congestion control ignores those.</summary>
    public bool IsPathProbe;

    /// <summary>Whether it has no data of any lane.</summary>
    public bool IsBare;

    /// <summary>Whether it was sent while lost data waited. Such data goes first.</summary>
    public bool IsRepair;

    /// <summary>
    /// Whether it was sent together with the packet before it, and is at most as large. Both fit into one batch.
    /// </summary>
    public bool JoinsBurst;

    public BurstKind Burst;

    public SentRanges Ranges;

    public void Add(int lane, long offset, int length) =>
        Ranges[RangeCount++] = new SentRange(lane, offset, length);
}
