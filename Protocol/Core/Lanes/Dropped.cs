namespace ActorUdp.Protocol;

/// <summary>The messages that send queues have dropped before they were acknowledged. Sizes are in bytes.</summary>
/// <param name="Messages">Their number.</param>
/// <param name="Bytes">Their size.</param>
/// <param name="OverheadMessages">
/// How many of them are <see cref="OutboundMessage.IsOverhead"/>, minus their <see cref="OutboundMessage.FurtherMessages"/>.
/// </param>
/// <param name="OverheadBytes">The size of those.</param>
internal readonly record struct Dropped(long Messages, long Bytes, long OverheadMessages, long OverheadBytes)
{
    public static Dropped operator +(Dropped a, Dropped b) => new(
        a.Messages + b.Messages, a.Bytes + b.Bytes, a.OverheadMessages + b.OverheadMessages, a.OverheadBytes + b.OverheadBytes);

    public static Dropped operator -(Dropped a, Dropped b) => new(
        a.Messages - b.Messages, a.Bytes - b.Bytes, a.OverheadMessages - b.OverheadMessages, a.OverheadBytes - b.OverheadBytes);

    public static Dropped One(int size, bool isOverhead) => isOverhead ? new(1, size, 1, size) : new(1, size, 0, 0);
}

/// <summary>Copies of dropped messages, for a process that replaces their recipient.</summary>
internal sealed class DroppedCopies
{
    // The transport's thread, which serves all peers, makes the copies.
    private const long MaximumBytes = 16 << 20;

    private readonly HashSet<byte[]> _overhead = [];

    /// <summary>How many more bytes may be copied.</summary>
    public long Room { get; private set; } = MaximumBytes;

    public List<(int Lane, byte[] Message)> Messages { get; } = [];

    /// <summary>Counts those that are still in <see cref="Messages"/>.</summary>
    public Dropped Total => Messages.Aggregate(
        default(Dropped), (sum, copy) => sum + Dropped.One(copy.Message.Length, _overhead.Contains(copy.Message)));

    public void Add(int lane, byte[] message, bool isOverhead)
    {
        Messages.Add((lane, message));
        Room -= message.Length;
        if (isOverhead)
            _overhead.Add(message);
    }

    public void Clear()
    {
        Messages.Clear();
        _overhead.Clear();
        Room = MaximumBytes;
    }
}
