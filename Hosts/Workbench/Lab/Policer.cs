namespace ActorUdp.Workbench.Lab;

/// <summary>The size of a policer's bucket: bytes, or the time in which the rate fills it.</summary>
internal sealed record BucketSize(double Bytes = 0, double Milliseconds = 0)
{
    public static BucketSize Deep { get; } = new(Milliseconds: 1_000);

    public static BucketSize Shallow { get; } = new(Milliseconds: 5);
}

/// <summary>A token bucket that drops what exceeds a rate. The properties are keys of <c>--json</c>.</summary>
/// <param name="PerSecond">Bytes or packets per second.</param>
/// <param name="CountsPackets">Whether a token is a packet or a byte.</param>
internal sealed record Policer(long PerSecond, bool CountsPackets = false)
{
    /// <summary>The size of a full packet. It converts between bytes and packets.</summary>
    public const int Mtu = 1_500;

    // A smaller bucket wouldn't hold a full packet with its Ethernet header.
    private const int LeastPackets = 2;

    /// <summary>The tokens in a full bucket.</summary>
    public long Tokens => Math.Max(LeastPackets * Mtu, (long)(Bucket.Bytes + (Bucket.Milliseconds * BytesPerSecond / 1_000)))
        / (CountsPackets ? Mtu : 1);

    /// <summary>The rate with full packets.</summary>
    public long BytesPerSecond => CountsPackets ? PerSecond * Mtu : PerSecond;

    internal BucketSize Bucket { get; init; } = BucketSize.Deep;

    public override string ToString() => CountsPackets
        ? $"policer {PerSecond} packets/s, bucket {Tokens} packets"
        : $"policer {PerSecond / 1e6:0.###} MB/s, bucket {Tokens / 1e3:0.#} kB";
}
