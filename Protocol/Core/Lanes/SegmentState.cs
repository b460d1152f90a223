namespace ActorUdp.Protocol;

/// <summary>
/// The reservations in a <see cref="LogSegment"/> as one word, so that producers can change them with one compare-and-swap.
/// Contains the number of bytes, records and two-byte record headers, whether the segment is closed, and its generation.
/// </summary>
/// <remarks>
/// The generation makes a compare-and-swap fail if the segment was reused in between. It has 21 bits, and each use takes two
/// values. They never repeat: a segment that has used them up is replaced.
/// </remarks>
internal readonly record struct SegmentState(ulong Word)
{
    /// <summary>The maximum size of a shared segment. The numbers of bytes and records have 16 bits each.</summary>
    public const int MaximumSize = 32 << 10;

    /// <summary>The maximum size of a record in a shared segment. Its header has at most two bytes.</summary>
    public const int MaximumSharedRecord = 16 << 10;

    /// <summary>The maximum size of the message in such a record.</summary>
    public const int MaximumSharedMessage = MaximumSharedRecord - 2;

    private const int RecordShift = 16;
    private const int TwoByteHeaderShift = 32;
    private const int GenerationShift = 43;
    private const ulong GenerationsPerUse = 2;
    private const int MaximumTwoByteHeaders = 0x3FF;
    private const ulong Closed = 1UL << 42;

    public int Used => (int)(Word & 0xFFFF);

    public int Records => (int)((Word >> RecordShift) & 0xFFFF);

    public bool IsClosed => (Word & Closed) != 0;

    public ulong Generation => Word >> GenerationShift;

    /// <summary>Whether enough generations are left to use the segment again.</summary>
    public bool CanBeReused => Generation + GenerationsPerUse <= ulong.MaxValue >> GenerationShift;

    /// <summary>The size of the messages in bytes, without headers.</summary>
    public int Payload => Used - Records - TwoByteHeaders;

    private int TwoByteHeaders => (int)(Word >> TwoByteHeaderShift) & MaximumTwoByteHeaders;

    /// <summary>Whether another record can be reserved.</summary>
    /// <param name="size">The size of the record in bytes.</param>
    /// <param name="header">The size of its header in bytes.</param>
    /// <param name="capacity">The capacity of the segment in bytes.</param>
    public bool HasRoom(int size, int header, int capacity) =>
        (Word & Closed) == 0 && Used + size <= capacity && (header == 1 || TwoByteHeaders < MaximumTwoByteHeaders);

    /// <summary>Adds a record.</summary>
    /// <param name="size">The size of the record in bytes.</param>
    /// <param name="header">The size of its header: one or two bytes.</param>
    public SegmentState With(int size, int header) =>
        new(Word + (uint)size + (1UL << RecordShift) + ((ulong)(header - 1) << TwoByteHeaderShift));


    public SegmentState AsClosed() => new(Word | Closed);

    /// <summary>The empty, open state of the next generation.</summary>
    public SegmentState NextGeneration() => new((Generation + 1) << GenerationShift);
}
