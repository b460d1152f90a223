namespace ActorUdp.Workbench.Lab;

/// <summary>The length of the queue at a bottleneck: bytes, a time, or a multiple of the bandwidth-delay product.</summary>
internal sealed record QueueSize(double Bytes = 0, double Milliseconds = 0, double Bdps = 0);

/// <summary>
/// The path between the hosts of a lab. Both directions are the same. The properties are keys of <c>--json</c>.
/// </summary>
/// <param name="LossPercent">The share of lost packets in each direction.</param>
/// <param name="RttMs">The round-trip time that the path adds, half of it in each direction.</param>
/// <param name="JitterMs">The maximum random delay that is added in each direction. Packets keep their order.</param>
/// <param name="BitsPerSecond">The rate in each direction; 0: no limit.</param>
/// <param name="Hosts">2, or 3 if a third host also sends large messages to the same receiver.</param>
internal sealed record LabPath(
    double LossPercent = 0, double RttMs = 0, double JitterMs = 0, long BitsPerSecond = 0, int Hosts = 2)
{
    /// <summary>The size of a full packet with its Ethernet header, as the traffic shaper counts it.</summary>
    public const int PacketSize = 1514;

    // A shorter queue would drop the bursts of any sender.
    private const int LeastQueuedPackets = 16;

    /// <summary>The length of the queue at the bottleneck in bytes; 0: there is no bottleneck.</summary>
    public long QueueBytes => BitsPerSecond == 0 ? 0
        : Math.Max(LeastQueuedPackets * PacketSize, (long)(Queue.Bytes + BytesIn(Queue.Milliseconds + (Queue.Bdps * RttMs))));

    /// <summary>The time to send a full packet at the rate of the bottleneck.</summary>
    public double SerialisationMs => BitsPerSecond == 0 ? 0 : PacketSize / BytesIn(1);

    internal QueueSize Queue { get; init; } = new(Bdps: 1);

    /// <summary>Whether packets pass the forwarder.</summary>
    internal bool IsDelayed => RttMs + JitterMs > 0;

    /// <summary>How many bytes the shaper may send at once, because its timer can be a millisecond late.</summary>
    internal long BurstBytes => Math.Max(2 * PacketSize, (long)BytesIn(1));

    /// <summary>
    /// The length of ActorUdp's send queues. A queue is refilled when a quarter of it is left, which must be enough for the path
    /// and its queue. It is no longer, because a measurement ends when it is empty.
    /// </summary>
    internal long SendQueueBytes =>
        BitsPerSecond == 0 ? 16 << 20 : (long)Math.Clamp(4 * (BytesIn(RttMs) + QueueBytes), 1 << 20, 16 << 20);

    /// <summary>How long a transfer runs before it is measured. By then, congestion control has adapted to the path.</summary>
    internal TimeSpan WarmUp => TimeSpan.FromMilliseconds(2_000 + (20 * RttMs));

    private double BytesIn(double milliseconds) => BitsPerSecond * milliseconds / 8_000;
}
